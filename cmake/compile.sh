#!/bin/sh
# compile.sh [NAME=VALUE...] COMMAND...: runs a compiler, and appends its CPU time and its source
# file to compile-times.txt in the build directory, for compile-times.sh.

# A compiler takes less CPU time with a heap on huge pages that grows in large steps.
m=glibc.malloc
export GLIBC_TUNABLES="${GLIBC_TUNABLES-$m.hugetlb=1:$m.top_pad=67108864:$m.mmap_threshold=33554432:$m.tcache_count=4096}"
env "$@" || exit
for source; do :; done
# In a pipeline, `times` would report on a subshell.
times >"times.$$"
echo "$(tail -n 1 "times.$$") $source" >>compile-times.txt
rm "times.$$"
