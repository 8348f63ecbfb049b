#!/usr/bin/env bash
# Installs, builds and runs phases of tests (docs/development/testing.md). Stops at the first phase
# that fails, with exit code 1. The last line is "N passed, M failed, K skipped".
#
#   tests/run-all.sh [quick | full | PHASE...]     default: full
#
# Logs are in build/test-logs. KONSUL_FUZZ_SECONDS (20), KONSUL_SEARCH_SEEDS (50 of each scenario) and
# KONSUL_DETERMINISM_SEEDS (8) make the full run shorter or longer.
# shellcheck disable=SC2317,SC2329  # phases are called by name
set -u
cd "$(dirname "$0")/.." || exit 1
quick="lint ui unit seeds corpora smoke"
full="$quick cluster browser netem timing conformance clients sdk operator upgrades packages search determinism mutants fuzz asan tsan"
PATH=$PWD/build/tools/bin:$PATH:/usr/sbin:/sbin
jobs=$(nproc)
logs=build/test-logs
passed=0 failed=0 skipped=0
linters=  # their process, while they run in the background
declare -A built
mkdir -p "$logs"

say() { printf '[%2d:%02d] %s\n' $((SECONDS / 60)) $((SECONDS % 60)) "$*"; }

finish() {
  await_linters
  say "done"
  echo "$passed passed, $failed failed, $skipped skipped"
  exit $((failed > 0))
}

# count NAME PASSED FAILED [SKIPPED]
count() {
  passed=$((passed + $2)) failed=$((failed + $3)) skipped=$((skipped + ${4:-0}))
  say "$1: $2 passed, $3 failed, ${4:-0} skipped"
}

# must COMMAND...: a preparation, without which nothing can be tested.
must() { "$@" || { count "$*" 0 1; finish; }; }

# step NAME COMMAND...: its output goes to the log, and is shown when it fails.
step() {
  local name=$1
  shift
  "$@" >"$logs/$name.log" 2>&1 && return
  tail -n 40 "$logs/$name.log"
  say "$name failed; see $logs/$name.log"
  return 1
}

# build PRESET [TARGET...]
build() {
  local preset=$1 tests=OFF
  [ -z "${built[$*]:-}${built[$1]:-}" ] || return 0
  built[$*]=1
  shift
  case $preset in release | mutants | asan) tests=ON ;; esac
  say "building $preset ${*:-everything}"
  must step "configure-$preset" cmake --preset "$preset" -DKONSUL_TESTS="$tests"
  must cmake/build.sh "build/$preset" "$@"
  # The servers' own syncs would wait behind what the build wrote.
  sync
}

# counted NAME COMMAND...: a script whose last "N passed, M failed" counts; without one, it is a
# single test.
counted() {
  step "$@"
  count_log "$1" $?
}

# count_log NAME EXIT_CODE: the same for a step that has ended.
count_log() {
  local name=$1 ok=$(($2 == 0)) good bad
  read -r good _ bad _ < <(grep -oE '[0-9]+ passed, [0-9]+ failed' "$logs/$name.log" | tail -n 1)
  # A script that failed in spite of its own count must not be taken for a success.
  count "$name" "${good:-$ok}" $((${bad:-0} > 0 ? bad : 1 - ok))
}

# ctests NAME PRESET CTEST_ARGUMENT...: $within may name a command to run ctest with.
ctests() {
  local name=$1 preset=$2 log=$logs/$1.log bad=0
  shift 2
  if ! ${within:-} ctest --test-dir "build/$preset" -j"$jobs" --output-on-failure --no-tests=error "$@" >"$log" 2>&1; then
    # What failed and what it said, without the tests around it.
    awk '/ (Start|Test) +#?[0-9]+: / {p = /\*\*\*/ && !/Skipped/} /tests FAILED|No tests/ {p = 1} p' "$log" |
      cut -c1-300 | tail -n 100
    bad=$(sed -nE 's/.* ([1-9][0-9]*) tests? failed out of.*/\1/p' "$log")
  fi
  sed -nE 's/^\s*[0-9]+ - (.*) \(Skipped\).*/        skipped: \1/p' "$log"
  count "$name" "$(grep -cE 'Test +#.* Passed ' "$log")" "${bad:-1}" "$(grep -cF '***Skipped' "$log")"
}

# labelled LABEL [CTEST_ARGUMENT...]
labelled() {
  build release
  ctests "$1" release -L "^$1\$" "${@:2}"
}

# Runs a command in a network namespace that has only loopback.
isolated() {
  local flags=-rn
  [ "$(id -u)" -ne 0 ] || flags=-n
  unshare "$flags" sh -c 'ip link set lo up && exec "$@"' - "$@"
}

# npm_tests NAME SCRIPT: a script of ui/package.json that ends with the summary of Vitest or Playwright.
npm_tests() {
  local ok=1 kind counts=()
  NO_COLOR=1 step "$1" npm --prefix ui run "$2" || ok=0
  for kind in passed failed skipped; do
    counts+=("$(grep -E '^ +(Tests  )?[0-9]+ [a-z]+' "$logs/$1.log" | grep -oP "\d+(?= $kind)" | tail -n 1)")
  done
  count "$1" "${counts[0]:-0}" "${counts[1]:-$((1 - ok))}" "${counts[2]:-0}"
}

await_linters() {
  [ -n "$linters" ] || return 0
  wait "$linters"
  count_log linters $?
  linters=
}

phase_lint() {
  # Configuration and the first steps of a cold build leave a core idle.
  step install-lint sh -c '.ci/install-tools lint && .ci/install-tools ui && .ci/install-tools mutation' &
  local installer=$!
  build release
  wait "$installer" || { count install-lint 0 1; finish; }
  grep '^No clang-tidy plugin' "$logs/install-lint.log"
  # At the lowest priority, the linters take only the CPU time that the quick phases leave idle.
  # Background jobs ignore Ctrl-C unless it is restored.
  step linters env --default-signal=INT nice -n 19 python3 tests/lint/lint.py build/release &
  linters=$!
  labelled lint
  counted mutation-sites mutation-python -B tests/mutation/test_sites.py
}

phase_ui() {
  must step install-ui .ci/install-tools ui
  step ui-types npm --prefix ui run typecheck &
  local types=$!
  counted ui-lint npm --prefix ui run lint
  if wait "$types"; then count ui-types 1 0; else count ui-types 0 1; fi
  counted sdk-typescript-lint sdk/typescript/lint.sh
  npm_tests ui test
}

# Unit tests that run every scenario or state, or shrink whole runs, and so belong to the search phase.
exhaustive='^(ScheduleTest\.(ACopyRunsAsTheOriginal|AnExplicitScheduleIsTheSameRun|ExplicitTunablesAreTheSameRun)'
exhaustive+='|ExplorerTest\.(OldEntries|Snapshots)|RunnerTest\.TheScenariosPassAndTheirFaultsHappen|ShrinkTest\..*'
exhaustive+='|Archive\.NoChangedBitOfAFileGoesUnnoticedByItsSum|LinearizabilityProperty\.WindowsAreIllegalAndMinimal)$'

phase_unit() {
  build release
  RC_PARAMS=${RC_PARAMS:-seed=1} ctests unit release -LE . -E "$exhaustive"
}

phase_seeds() {
  build release konsul-sim
  counted seeds build/release/bin/konsul-sim search all --seeds 3 --bundle "$logs/seeds.bundle.yaml"
  counted trials build/release/bin/konsul-sim trials --seeds 2
}

phase_corpora() { labelled corpora; }

# These tests mostly wait.
phase_smoke() { jobs=$((2 * jobs)) labelled smoke; }

phase_cluster() {
  must .ci/install-tools cluster
  labelled cluster
}

phase_browser() {
  must step install-ui .ci/install-tools ui
  build release konsul konsulctl konsul-chaos
  KONSUL_BIN=$PWD/build/release/bin npm_tests browser e2e
}

phase_netem() {
  must .ci/install-tools netem
  build release chaos_real_test konsul konsul-chaos
  counted netem tests/netem/guest.sh build/release leader-partition packet-loss network-latency
}

phase_timing() {
  build release
  KONSUL_TIMING=1 jobs=1 ctests timing release -R '^cluster\.(cluster_api|leader_election|lock|membership|rolling_restart)$'
}

phase_conformance() {
  must .ci/install-tools conformance
  build release
  CONSUL=$(command -v consul) within=isolated ctests conformance release -R '^conformance\.'
}

phase_clients() {
  must .ci/install-tools clients
  KONSUL_PROMETHEUS=$(command -v upstream-prometheus) labelled clients
}

phase_sdk() {
  must .ci/install-tools sdk
  labelled sdk
}

phase_operator() {
  must .ci/install-tools operator
  labelled operator
}

phase_upgrades() {
  build release
  local release
  for release in tests/cluster/released/*.tar.xz; do
    release=$(basename "$release" .tar.xz)
    counted "upgrade-$release" tests/cluster/upgrade-from.sh "$release"
  done
}

phase_packages() {
  must .ci/install-tools packages
  must make --no-print-directory dist
  labelled packages
}

phase_search() {
  build release
  ctests exhaustive release -R "$exhaustive"
  counted search build/release/bin/konsul-sim search all --seeds "${KONSUL_SEARCH_SEEDS:-50}" \
    --coverage --cover --bundle "$logs/search.bundle.yaml"
  grep -E '^(seeds|simulated|never|verdict|finding|repeat|[0-9]+ cells)' "$logs/search.log"
  counted weeks build/release/bin/konsul-sim search weeks --seeds 10 --bundle "$logs/weeks.bundle.yaml"
  counted trials build/release/bin/konsul-sim trials --seeds "${KONSUL_SEARCH_SEEDS:-50}"
}

phase_determinism() {
  build release konsul-sim
  build gcc konsul-sim konsul konsul-identity konsulctl konsul-chaos
  counted determinism tests/sim/determinism.sh "${KONSUL_DETERMINISM_SEEDS:-8}" \
    build/{release,gcc}/bin/konsul-sim
}

phase_mutants() {
  build mutants konsul-sim core_dns_test cmd_konsulctl_test
  counted mutants tests/sim/mutants.sh build/mutants/bin/konsul-sim
  counted nondeterminism tests/sim/nondeterminism.sh build/mutants/bin/konsul-sim
  counted planted tests/planted.sh build/mutants
  build release konsul-sim
  counted targeted python3 -B tests/mutation/targeted.py --jobs "$jobs"
}

phase_fuzz() {
  build fuzz fuzz/all
  counted fuzz fuzz/run.sh build/fuzz "${KONSUL_FUZZ_SECONDS:-20}"
  counted fuzz-planted fuzz/planted.sh build/fuzz
}

stress() {
  build "$1" konsul konsulctl
  KONSUL_BIN=$PWD/build/$1/bin counted "$1-stress" python3 tests/cluster/test_stress.py
}

# Property tests take random seeds here.
phase_asan() {
  build asan
  stress asan
  ctests asan asan -LE .
}

phase_tsan() { stress tsan; }

phase_secrets() {
  must .ci/install-tools secrets
  counted secrets gitleaks detect --config tests/lint/gitleaks.toml --redact --verbose
}

phases=${*:-full}
phases=${phases/full/$full}
phases=${phases/quick/$quick}
needs=--test
for phase in $phases; do
  declare -F "phase_$phase" >/dev/null || { echo "Unknown phase $phase. Phases: $full secrets" >&2; exit 2; }
  [[ " $quick secrets search determinism mutants " == *" $phase "* ]] || needs=--full
done
must .ci/install-packages $needs
for phase in $phases; do
  # Further phases rebuild, or need an idle machine.
  [[ " $quick " == *" $phase "* ]] || await_linters
  [ $failed -eq 0 ] || break
  say "phase $phase"
  "phase_$phase"
done
finish
