#!/usr/bin/env bash
# link-static.sh COMPILER ARGUMENT...: runs a link command with the archive in place of every shared
# library but glibc's, since the distributions' CMake packages export only shared ones. Lists the
# archives in OUTPUT.archives, for the SBOM. The libraries named in KONSUL_SHARED stay shared.
set -euo pipefail

compiler=("$1")
for word; do [[ $word != --@(target=*|sysroot=*|no-default-config) ]] || compiler+=("$word"); done
read -ra private <<<"$(pkg-config --static --libs-only-l re2 cjose jansson libssl)"
shared="c m dl rt pthread ${KONSUL_SHARED:-}"
command=() archives=() previous=
for word in "$@" "${private[@]}"; do
  [ "$previous" != -o ] || output=$word
  previous=$word
  name=${word##*/}
  name=${name/#-l:/}
  name=${name/#-l/lib}
  name=${name%%.*}
  if [[ $word =~ ^-l|\.so(\.[0-9.]+)?$ && " $shared " != *" ${name#lib} "* ]]; then
    word=$("${compiler[@]}" -print-file-name="$name.a")
    [ -f "$word" ] || { echo "$name.a is missing: install the static library" >&2; exit 1; }
    archives+=("$word")
  fi
  command+=("$word")
done
realpath "${archives[@]}" "$("${compiler[@]}" -print-file-name=libstdc++.a)" \
  "$("${compiler[@]}" -print-libgcc-file-name)" | sort -u >"$output.archives"
exec "${command[@]}" -static-libstdc++ -static-libgcc
