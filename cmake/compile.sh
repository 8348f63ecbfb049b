#!/bin/sh
# compile.sh [NAME=VALUE...] COMMAND...: runs a compiler, and appends its CPU time and its source
# file to compile-times.txt in the build directory, for compile-times.sh.
env "$@" || exit
for source; do :; done
# In a pipeline, `times` would report on a subshell.
times >"times.$$"
echo "$(tail -n 1 "times.$$") $source" >>compile-times.txt
rm "times.$$"
