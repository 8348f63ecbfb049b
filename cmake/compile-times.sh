#!/bin/sh
# compile-times.sh BUILD: prints the CPU seconds of the compilations since the last call, by folder.
# What came from ccache counts as the little time that it took.
set -eu
log=$1/compile-times.txt
[ -s "$log" ] || exit 0
awk -v root="$(cd "$(dirname "$0")/.." && pwd)/" -v build="$(cd "$1" && pwd)/" '
  function seconds(text,    parts) { split(text, parts, /[ms]/); return 60 * parts[1] + parts[2] }
  {
    path = $3
    if (index(path, build) == 1) path = substr(path, length(build) + 1)
    if (index(path, root) == 1) path = substr(path, length(root) + 1)
    sub(/^batches\/[^\/]*\//, "", path)
    test = path ~ /_test\.cc$|^(tests|fuzz)\/|konsul_test_headers/
    sub(/^tests\/support\//, "", path)
    count = split(path, parts, "/")
    folder = path ~ /_headers/ ? "precompiled-headers" : count > 2 ? parts[1] "/" parts[2] : parts[1]
    spent[folder, test] += seconds($1) + seconds($2)
    spent["total", test] += seconds($1) + seconds($2)
    folders[folder]
  }
  END {
    folders["total"]
    printf "%-24s %8s %8s %8s\n", "compile CPU seconds", "code", "tests", "both"
    fflush()
    for (f in folders) {
      printf "%-24s %8.0f %8.0f %8.0f\n", f, spent[f, 0], spent[f, 1], spent[f, 0] + spent[f, 1] | "sort -k4nr"
    }
  }' "$log"
mv "$log" "$log.old"
