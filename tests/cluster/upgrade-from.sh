#!/bin/sh
# Tests the upgrade from an earlier version, which is built in a directory of its own.
#
#   upgrade-from.sh COMMIT [BUILD]
#
# BUILD (build/release) has the present programs, konsul-bench among them.
set -eu

if [ $# -lt 1 ]; then
  echo "usage: $0 COMMIT [BUILD]" >&2
  exit 2
fi
here=$(cd "$(dirname "$0")" && pwd)
commit=$(git -C "$here" rev-parse --verify "$1^{commit}")
build=$(cd "${2:-$here/../../build/release}" && pwd)
earlier=$(dirname "$build")/earlier/$commit
if [ ! -x "$earlier/build/release/bin/konsulctl" ]; then
  mkdir -p "$earlier"
  git -C "$here/../.." archive "$commit" | tar -x -C "$earlier"
  # Unoptimised and in batches, which takes a fraction of the time of its own build.
  (cd "$earlier" && cmake --preset release -DKONSUL_TESTS=OFF -DKONSUL_UI=OFF -DCMAKE_BUILD_TYPE=Debug \
    -DCMAKE_CXX_FLAGS_DEBUG='-O0 -w' -DCMAKE_PROJECT_INCLUDE="$here/batch_earlier.cmake" \
    --no-warn-unused-cli >/dev/null && ninja -C build/release konsul konsulctl)
fi
KONSUL_BIN=$build/bin KONSUL_PREVIOUS=$earlier/build/release/bin/konsul \
  exec python3 "$here/test_upgrade.py"
