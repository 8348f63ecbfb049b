#!/usr/bin/env bash
# build.sh DIRECTORY [TARGET...]: runs ninja. Without a terminal, progress takes one line every ten
# seconds instead of one for each file.
set -euo pipefail

export NINJA_STATUS='[%p %f/%t] '
[ ! -t 1 ] || exec ninja -C "$@"
next=0
ninja -C "$@" | while IFS= read -r line; do
  if [[ $line == \[*%* ]]; then
    [ $SECONDS -ge $next ] || continue
    next=$((SECONDS + 10))
  fi
  echo "$line"
done
