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
build=$(cd "${2:-$here/../../build/release}" && pwd)
earlier=$("$here/build-earlier.sh" "$1")
KONSUL_BIN=$build/bin KONSUL_PREVIOUS=$earlier/konsul exec python3 "$here/test_upgrade.py"
