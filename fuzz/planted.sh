#!/usr/bin/env bash
# Does the search for schedules find anything? Plants bugs, one after the other, and lets
# schedule_fuzz look for each. What finds it must pass without it.
#
#   fuzz/planted.sh [BUILD_DIR [SECONDS [NAME...]]]     default: build/asan 240, and the four below
#
# One search for each processor looks for it, each with a random seed of its own: how many runs a
# search needs is a matter of luck, and any change of the code makes it another number. So the four
# are bugs that are found within ten seconds: who misses one in 240 had no bad luck, but searches
# badly. The first finding ends all of them, or SECONDS do. Exit code 1 when a bug was not found, or what found it
# fails anyhow; the logs are BUILD_DIR/fuzz/planted/NAME/SEED.log.
set -u
build=${1:-build/asan}
seconds=${2:-240}
[ $# -gt 2 ] && shift 2 || set -- ack-before-sync clear-vote-on-step-down forget-vote roll-back-to-commit
dir=$(cd "$build/fuzz" 2>/dev/null && pwd) && [ -x "$dir/schedule_fuzz" ] ||
  { echo "no schedule_fuzz in $build" >&2; exit 1; }
# As in run.sh.
export ASAN_OPTIONS="detect_stack_use_after_return=0:${ASAN_OPTIONS:-}"

# look NAME SEED: searches until it finds something; in a process of its own.
look() {
  local mine=$dir/planted/$1/$2
  mkdir -p "$mine/corpus"
  KONSUL_FUZZ_MUTANT=$1 exec "$dir/schedule_fuzz" -seed="$2" -max_total_time="$seconds" -timeout=30 \
    -rss_limit_mb=2048 -max_len=514 -artifact_prefix="$mine/" \
    "$mine/corpus" "$dir/corpus/schedule" > "$mine.log" 2>&1
}

passed=0
failed=0
for name; do
  mine=$dir/planted/$name
  rm -rf "$mine"
  began=$SECONDS
  declare -A searches=()  # the seed of each process
  for seed in $(seq "$(nproc)"); do
    look "$name" "$seed" &
    searches[$!]=$seed
  done
  input=
  while [ -z "$input" ] && [ ${#searches[@]} -gt 0 ]; do
    wait -n -p ended "${!searches[@]}"
    log=$mine/${searches[$ended]}.log
    input=$(compgen -G "${log%.log}/crash-*")
    unset "searches[$ended]"
  done
  # One may have ended by itself since.
  [ ${#searches[@]} -gt 0 ] && kill "${!searches[@]}" 2>/dev/null
  wait
  took=$((SECONDS - began))
  good=no
  if [ -z "$input" ]; then
    what="not found in $took s"
  elif "$dir/schedule_fuzz" "$input" > "$mine/without.log" 2>&1; then
    oracle=$(sed -n 's/^\([a-z-]*\): .*/\1/p' "$log" | grep -v '^artifact' | head -n 1)
    what="found by ${oracle:-?} in $took s"
    [ -n "$oracle" ] && good=yes
  else
    what="what finds it fails without it, too: $input"
  fi
  if [ $good = yes ]; then passed=$((passed + 1)); else failed=$((failed + 1)); fi
  echo "fuzz planted $name: $what"
done
echo "planted: $passed passed, $failed failed"
[ "$failed" -eq 0 ]
