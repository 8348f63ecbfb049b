#!/usr/bin/env bash
# Planted bugs of what is not simulated: each makes a unit test fail that passes without it.
#
#   tests/planted.sh [BUILD_DIR]     default: build/dev, with the programs below
set -u
build=${1:-build/dev}
passed=0
failed=0
while read -r name program test; do
  # One that never ends has found something, too.
  find() { timeout 20 "$build/$program" --gtest_filter="$test" >/dev/null 2>&1; }
  if ! find; then
    result="$test fails without it, or is not there"
  elif KONSUL_MUTANT=$name find; then
    result="not found by $test"
  else
    result=
  fi
  if [ -z "$result" ]; then passed=$((passed + 1)); else failed=$((failed + 1)); fi
  echo "planted $name: ${result:-found by $test}"
done <<END
dns-pointer-loops core/dns/core_dns_test ReaderTest.FollowsPointersBackOnly
template-before-answers cmd/konsulctl/cmd_konsulctl_test TemplateCommandTest.WritesNothingBeforeAllIsAnswered
END
echo "planted: $passed passed, $failed failed"
[ "$failed" -eq 0 ]
