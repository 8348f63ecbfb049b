#!/usr/bin/env bash
# Installs, builds and runs phases of tests (docs/development/testing.md), and ends with a table of
# their results and the line "N passed, M failed, K skipped". Exit code 1 if a phase failed.
#
#   tests/run-all.sh [quick | full | PHASE...]     default: full
#
# A phase that passes without skips on a clean tree writes the commit to build/test-logs/passed/PHASE.
# `full` skips the phases that have passed on the same code; phases that are named always run.
#
# Logs are in build/test-logs. KONSUL_FUZZ_SECONDS (20), KONSUL_SEARCH_SEEDS (50 of each scenario),
# KONSUL_DETERMINISM_SEEDS (8) and KONSUL_SOAK_MINUTES (60) make the full run shorter or longer;
# such a run is not recorded.
# shellcheck disable=SC2317,SC2329  # phases are called by name
set -u
cd "$(dirname "$0")/.." || exit 1
quick="lint ui unit seeds planted corpora smoke"
full="$quick timing determinism search mutants cluster browser netem conformance clients holders sdk operator upgrades packages soak fuzz asan tsan"
simulated="search determinism mutants"  # these use the CPU time that the process tests leave idle
alone="timing fuzz asan tsan"           # these run against the clock, so nothing runs beside them
PATH=$PWD/build/tools/bin:$PATH:/usr/sbin:/sbin
jobs=$(nproc)
# shellcheck source=tests/phases.sh
. tests/phases.sh

# build PRESET [TARGET...]: once in a run, also if it fails.
build() {
  local preset=$1 began=$SECONDS result
  result=$state/$(tr / - <<<"build-$*")
  shift
  exec 9>"$state/$preset.lock"  # a background phase may be building the same tree
  flock 9
  [ ! -e "$state/build-$preset" ] || result=$state/build-$preset
  if [ ! -e "$result" ]; then
    say "building $preset ${*:-everything}"
    { [ -e "$state/configured-$preset" ] || step "configure-$preset" cmake --preset "$preset" -DKONSUL_TESTS=ON; } &&
      touch "$state/configured-$preset" && cmake/build.sh "build/$preset" "$@"
    echo $? >"$result"
    cmake/compile-times.sh "build/$preset"
    # The servers' own syncs would wait behind what the build wrote.
    sync
    echo $((SECONDS - began)) >>"$state/$phase.builds"
  fi
  exec 9>&-
  [ "$(<"$result")" = 0 ] || { count "build $preset" 0 1; exit 1; }
}

# The phases beyond the quick ones test the optimised programs, which are those that ship.
build_release() { build release konsul konsulctl konsul-chaos konsul-edge konsul-sim konsul-bench history-verdicts; }

# The runtime looks only for the symbolizer of its own LLVM version, which is not installed.
build_asan() {
  build asan "$@"
  ASAN_SYMBOLIZER_PATH=$(command -v llvm-symbolizer || command -v addr2line)
  export ASAN_SYMBOLIZER_PATH
}

# ctests NAME PRESET CTEST_ARGUMENT...: $within may name a command to run ctest with.
ctests() {
  local name=$1 preset=$2 log=$logs/$1.log bad=0
  shift 2
  if ! ${within:-} ctest --test-dir "build/$preset" -j"$jobs" --timeout "${timeout:-300}" \
    --output-on-failure --no-tests=error "$@" >"$log" 2>&1; then
    # What failed and what it said, without the tests around it.
    awk '/ (Start|Test) +#?[0-9]+: / {p = /\*\*\*/ && !/Skipped/} /tests FAILED|No tests/ {p = 1} p' "$log" |
      cut -c1-300 | tail -n 100
    sed -n '/tests FAILED/,$p' "$log" | grep -E '^\s+[0-9]+ - ' | cut -c1-200 | head >>"$state/failed-tests"
    bad=$(sed -nE 's/.* ([1-9][0-9]*) tests? failed out of.*/\1/p' "$log")
  fi
  sed -nE 's/^\s*[0-9]+ - (.*) \(Skipped\).*/        skipped: \1/p' "$log"
  count "$name" "$(grep -cE 'Test +#.* Passed ' "$log")" "${bad:-1}" "$(grep -cF '***Skipped' "$log")"
}

# labelled LABEL: the process tests with this label, on the optimised programs.
labelled() {
  build_release
  ctests "$1" release -L "^$1\$"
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

# Runs before phase_lint, whose checks take only the CPU time that the other quick phases leave idle.
prepare_lint() {
  # Configuration and the first steps of a cold build leave a core idle.
  step install-lint sh -c '.ci/install-tools lint && .ci/install-tools ui && .ci/install-tools mutation' &
  local installer=$!
  build dev
  must wait "$installer"
  # ctest writes the lists of tests on first use, and this phase runs beside others that read them.
  must step list-tests ctest --test-dir build/dev -N
  grep '^No clang-tidy plugin' "$logs/install-lint.log"
  return 0
}

phase_lint() {
  # In the background, a test may wait long for a core.
  timeout=1200 ctests lint dev -L '^lint$'
  counted mutation-sites mutation-python -B tests/mutation/test_sites.py
  counted phases python3 -B tests/test_phases.py
  counted linters python3 -B tests/lint/lint.py build/dev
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
of_scenarios='ScheduleTest\.(ACopyRunsAsTheOriginal|AnExplicitScheduleIsTheSameRun|ExplicitTunablesAreTheSameRun)'
of_scenarios+='|RunnerTest\.TheScenariosPassAndTheirFaultsHappen'
exhaustive="^($of_scenarios"'|ExplorerTest\.(OldEntries|Snapshots)|ShrinkTest\..*'
exhaustive+='|Kept/Regression\.Passes/segments_starve_read.*'
exhaustive+='|Archive\.NoChangedBitOfAFileGoesUnnoticedByItsSum|LinearizabilityProperty\.WindowsAreIllegalAndMinimal)$'

phase_unit() {
  build dev
  RC_PARAMS=${RC_PARAMS:-seed=1} ctests unit dev -LE . -E "$exhaustive"
}

phase_seeds() {
  build dev konsul-sim
  counted seeds build/dev/bin/konsul-sim search all --seeds 3 --bundle "$logs/seeds.bundle.yaml"
  counted trials build/dev/bin/konsul-sim trials --seeds 2
}

# Planted bugs that take weeks of certificates, or many seeds: the mutants phase has them.
slow_mutants='leaf-not-renewed|intermediate-not-renewed|cut-off-server-trusts|rotation-skips-servers'
slow_mutants+='|cut-over-ignores-late-write'

# search_mutants GREP_OPTION: those of the simulator that are slow (-e), or the others (-v).
search_mutants() {
  build/dev/bin/konsul-sim mutants | sed -n 's/^\([a-z][a-z-]*\) .*/\1/p' | grep -xE "$1" "$slow_mutants" |
    xargs -P "$jobs" -n 1 build/dev/bin/konsul-sim mutants --search --seeds 1000 --jobs 1
}

phase_planted() {
  build dev
  counted planted-simulator search_mutants -v
  counted planted tests/planted.sh build/dev
}

phase_corpora() {
  build dev
  ctests corpora dev -L '^corpora$'
}

# These tests mostly wait.
phase_smoke() {
  build dev
  jobs=$((2 * jobs)) ctests smoke dev -L '^smoke$'
}

phase_cluster() {
  must .ci/install-tools cluster
  labelled cluster
}

phase_browser() {
  must step install-ui .ci/install-tools ui
  build_release
  KONSUL_BIN=$PWD/build/release/bin npm_tests browser e2e
}

phase_netem() {
  must .ci/install-tools netem
  build_release
  build release chaos_real_test
  counted netem tests/netem/guest.sh build/release leader-partition packet-loss network-latency
}

phase_timing() {
  build_release
  KONSUL_TIMING=1 jobs=1 ctests timing release -R '^cluster\.(cluster_api|leader_election|lock|lost_quorum|membership|rolling_restart)$'
}

phase_conformance() {
  must .ci/install-tools conformance
  build_release
  CONSUL=$(command -v consul) within=isolated ctests conformance release -R '^conformance\.'
}

phase_clients() {
  must .ci/install-tools clients
  KONSUL_PROMETHEUS=$(command -v upstream-prometheus) labelled clients
}

phase_holders() {
  must .ci/install-tools holders
  labelled holders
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
  build_release
  local release
  for release in tests/cluster/released/*.tar.xz; do
    release=$(basename "$release" .tar.xz)
    counted "upgrade-$release" tests/cluster/upgrade-from.sh "$release"
  done
}

phase_packages() {
  must .ci/install-tools packages
  must make --no-print-directory dist
  counted workflows actionlint
  labelled packages
  must cmake/build.sh build/dist-arm64 konsul-sim
  counted arm64 python3 -B tests/sim/every_scenario.py build/release/bin/konsul-sim tests/sim/arm64-sim.sh
}

phase_soak() {
  local previous
  must .ci/install-tools conformance
  must make --no-print-directory dist CROSS=
  previous=$(tests/cluster/build-earlier.sh e7af7d6) || { count "build e7af7d6" 0 1; exit 1; }
  counted soak isolated python3 -B tests/soak/test_soak.py out/dist "$previous" build/soak
}

phase_search() {
  build dev
  build_release
  # In the background, a test may wait long for a core.
  timeout=3600 ctests exhaustive dev -R "$exhaustive"
  counted search build/release/bin/konsul-sim search all --seeds "${KONSUL_SEARCH_SEEDS:-50}" \
    --coverage --cover --bundle "$logs/search.bundle.yaml"
  grep -E '^(seeds|simulated|never|verdict|finding|repeat|[0-9]+ cells)' "$logs/search.log"
  counted everything build/release/bin/konsul-sim search everything --start 51 \
    --seeds $((${KONSUL_SEARCH_SEEDS:-50} * 10)) --bundle "$logs/everything.bundle.yaml"
  counted incidents build/release/bin/konsul-sim run tests/sim/incidents.yaml --seed 1
  counted alert-limits build/release/bin/konsul-sim run tests/sim/alert-limits.yaml --seed 1
  counted anomaly-limits build/release/bin/konsul-sim run tests/sim/anomaly-limits.yaml --seed 1
  counted large-removals build/release/bin/konsul-sim search tests/sim/large-removals.yaml --seeds 8 --bundle=
  counted weeks build/release/bin/konsul-sim search weeks --seeds 10 --bundle "$logs/weeks.bundle.yaml"
  counted trials build/release/bin/konsul-sim trials --seeds "${KONSUL_SEARCH_SEEDS:-50}"
}

phase_determinism() {
  build_release
  build gcc konsul-sim konsul konsul-identity konsulctl konsul-chaos konsul-edge
  counted determinism tests/sim/determinism.sh "${KONSUL_DETERMINISM_SEEDS:-8}" build/{release,gcc}/bin/konsul-sim
  build_asan konsul-sim
  counted compilers python3 -B tests/sim/every_scenario.py build/{release,gcc,asan}/bin/konsul-sim
  must step install-lint .ci/install-tools lint
  build dev
  counted linters-alone python3 -B tests/lint/lint.py build/dev --alone
}

phase_mutants() {
  build dev konsul-sim
  counted slow-mutants search_mutants -e
  counted mutants tests/sim/mutants.sh build/dev/bin/konsul-sim
  counted nondeterminism tests/sim/nondeterminism.sh build/dev/bin/konsul-sim
  build_release
  counted targeted python3 -B tests/mutation/targeted.py --jobs "$jobs"
}

phase_fuzz() {
  build asan fuzz/all
  counted fuzz fuzz/run.sh build/asan "${KONSUL_FUZZ_SECONDS:-20}"
  counted fuzz-planted fuzz/planted.sh build/asan
}

stress() {
  build "$1" konsul konsulctl
  KONSUL_BIN=$PWD/build/$1/bin counted "$1-stress" python3 tests/cluster/test_stress.py
}

# Property tests take random seeds here. The determinism phase runs the scenarios with sanitizers.
phase_asan() {
  build_asan
  stress asan
  ctests asan asan -LE . -E "^($of_scenarios)\$"
}

phase_tsan() { stress tsan; }

phase_secrets() {
  must .ci/install-tools secrets
  counted secrets gitleaks detect --config tests/lint/gitleaks.toml --redact --verbose
}

phases=${*:-full}
[[ $phases != full ]] || resume=yes
[ -z "${KONSUL_FUZZ_SECONDS:-}${KONSUL_SEARCH_SEEDS:-}${KONSUL_DETERMINISM_SEEDS:-}${KONSUL_SOAK_MINUTES:-}" ] || record=
phases=${phases/full/$full}
phases=${phases/quick/$quick}
needs=--test
for phase in $phases; do
  declare -F "phase_$phase" >/dev/null || { echo "Unknown phase $phase. Phases: $full secrets" >&2; exit 2; }
  [[ " $quick secrets search determinism mutants " == *" $phase "* ]] || needs=--full
done
{ .ci/install-packages $needs && .ci/install-tools python; } || { echo "0 passed, 1 failed, 0 skipped"; exit 1; }
for phase in $phases; do
  [[ " $alone " != *" $phase "* ]] || wait
  if [[ " $simulated " == *" $phase "* ]]; then queue_phase; else run_phase; fi
done
# shellcheck disable=SC2086  # a list of words
finish $phases
