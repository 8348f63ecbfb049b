#!/bin/sh
# build-earlier.sh COMMIT: builds konsul and konsulctl of that commit once, and prints their directory.
set -eu
here=$(cd "$(dirname "$0")" && pwd)
commit=$(git -C "$here" rev-parse --verify "$1^{commit}")
earlier=${here%/tests/cluster}/build/earlier/$commit
if [ ! -x "$earlier/build/release/bin/konsulctl" ]; then
  mkdir -p "$earlier"
  git -C "$here/../.." archive "$commit" | tar -x -C "$earlier"
  # Unoptimised and in batches, which takes a fraction of the time of its own build.
  # Earlier releases were written for the distribution's libstdc++.
  (cd "$earlier" && cmake --preset release -DKONSUL_TESTS=OFF -DKONSUL_UI=OFF -DCMAKE_BUILD_TYPE=Debug \
    -DCMAKE_CXX_COMPILER=clang++-22 -DCMAKE_CXX_FLAGS=--no-default-config \
    -DCMAKE_CXX_FLAGS_DEBUG='-O0 -w' -DCMAKE_PROJECT_INCLUDE="$here/batch_earlier.cmake" \
    -Wno-unused-cli >/dev/null && ninja -C build/release konsul konsulctl >&2)
fi
echo "$earlier/build/release/bin"
