#!/usr/bin/env bash
# Sourced by run-all.sh, in the root of the repository: runs phases, counts their tests, records
# those that passed, and prints the table. A phase NAME is the function phase_NAME, which runs in a
# subshell and calls `count`. With a function prepare_NAME, that runs first, and the phase itself
# runs in the background at the lowest priority.
logs=build/test-logs
phase=      # the current one
resume=     # not empty: skip phases that have passed on this code
record=yes  # empty: a pass does not count for later runs
mkdir -p "$logs/passed"
state=$(mktemp -d)  # of this run: PHASE.counts, PHASE.builds, PHASE.row and failed-tests
trap 'rm -rf "$state"' EXIT

say() { printf '[%2d:%02d] %s\n' $((SECONDS / 60)) $((SECONDS % 60)) "$*"; }

# count NAME PASSED FAILED [SKIPPED]
count() {
  echo "$2 $3 ${4:-0}" >>"$state/$phase.counts"
  say "$1: $2 passed, $3 failed, ${4:-0} skipped"
}

# must COMMAND...: a preparation, without which the phase cannot go on.
must() { "$@" || { count "$*" 0 1; exit 1; }; }

# step NAME COMMAND...: its output goes to the log, and is shown when it fails.
step() {
  local name=$1
  shift
  "$@" >"$logs/$name.log" 2>&1 && return
  tail -n 40 "$logs/$name.log"
  say "$name failed; see $logs/$name.log"
  return 1
}

# counted NAME COMMAND...: a script whose last "N passed, M failed" counts; without one, it is a
# single test.
counted() {
  local ok=1 good bad
  step "$@" || ok=0
  read -r good _ bad _ < <(grep -oE '[0-9]+ passed, [0-9]+ failed' "$logs/$1.log" | tail -n 1)
  # A script that failed in spite of its own count must not be taken for a success.
  count "$1" "${good:-$ok}" $((${bad:-0} > 0 ? bad : 1 - ok))
}

# has_code_of COMMIT: the working tree equals the commit. Markdown counts only for the phase that
# checks its links, so that pages can be written during a run.
has_code_of() {
  local paths=(. ':!*.md')
  [ "$phase" != lint ] || paths=(.)
  git diff --quiet "$1" -- "${paths[@]}" 2>/dev/null &&
    [ -z "$(git ls-files --others --exclude-standard -- "${paths[@]}")" ]
}

# conclude COMMIT BEGAN EXIT_CODE: writes the phase's row. COMMIT is empty if the tree was not clean.
conclude() {
  local good bad skipped built result=passed
  read -r good bad skipped < <(awk '{a += $1; b += $2; c += $3} END {print a + 0, b + 0, c + 0}' "$state/$phase.counts")
  built=$(awk '{a += $1} END {print a + 0}' "$state/$phase.builds")
  # A phase that ended early, or tested nothing, has not passed.
  ((bad > 0 || ($3 == 0 && good + skipped > 0))) || bad=1
  ((skipped == 0)) || result=incomplete
  ((bad == 0)) || result=FAILED
  if [ $result = passed ] && [ -n "$record" ] && [ -n "$1" ] && has_code_of "$1"; then
    echo "$1" >"$logs/passed/$phase"
  elif [ $result = FAILED ]; then
    rm -f "$logs/passed/$phase"
  fi
  echo "$phase $result $good $bad $skipped $built $((SECONDS - $2 - built))" >"$state/$phase.row"
}

become_background() {
  trap - INT  # background jobs ignore Ctrl-C unless it is restored
  renice -n 19 -p $BASHPID >/dev/null
}

run_phase() {
  local began=$SECONDS commit
  if [ -n "$resume" ] && commit=$(cat "$logs/passed/$phase" 2>/dev/null) && has_code_of "$commit"; then
    say "phase $phase passed at ${commit:0:8}"
    echo "$phase passed@${commit:0:8} 0 0 0 0 0" >"$state/$phase.row"
    return
  fi
  say "phase $phase"
  touch "$state/$phase".{counts,builds}
  commit=$(git rev-parse HEAD 2>/dev/null) && has_code_of "$commit" || commit=
  if ! declare -F "prepare_$phase" >/dev/null; then
    ("phase_$phase"; exit 0)
    conclude "$commit" "$began" $?
  elif ("prepare_$phase"); then
    {
      become_background
      ("phase_$phase"; exit 0)
      conclude "$commit" "$began" $?
    } &
  else
    conclude "" "$began" 1
  fi
}

# Runs the phase in the background, at the lowest priority. Queued phases run one at a time.
queue_phase() {
  {
    become_background
    flock 8
    run_phase
  } 8>"$state/queue.lock" &
}

# finish PHASE...: prints the table and exits.
finish() {
  wait
  say "done"
  [ ! -s "$state/failed-tests" ] || { echo "Failed tests:"; cat "$state/failed-tests"; }
  for name; do cat "$state/$name.row" 2>/dev/null || echo "$name FAILED 0 1 0 0 0"; done | awk '
    function clock(s) { return sprintf("%d:%02d", s / 60, s % 60) }
    BEGIN { row = "%-12s %-16s %6s %6s %7s %7s %7s\n"; printf row, "phase", "result", "passed", "failed", "skipped", "build", "run" }
    { printf row, $1, $2, $3, $4, $5, clock($6), clock($7); good += $3; bad += $4; skipped += $5 }
    END { printf "%d passed, %d failed, %d skipped\n", good, bad, skipped; exit bad > 0 }'
  exit
}
