#!/usr/bin/env bash
# Tests the netem backend of the chaos runner on a kernel that has netem: Debian's User-Mode Linux,
# an ordinary process with no network device that sees this machine's files read-only.
#
#   tests/netem/guest.sh BUILD [EXPERIMENT...]
#
# Needs `.ci/install-tools netem`. The last line is "N passed, M failed".
set -u
PATH=$PATH:/usr/sbin:/sbin
self=$(realpath "$0")
root=${self%/tests/*}
uml=$root/build/tools/uml

if [ $$ -ne 1 ] || [ -z "${GUEST_BUILD:-}" ]; then
  [ $# -ge 1 ] || { sed -n '2,7s/^# \{0,1\}//p' "$self" >&2; exit 2; }
  [ -x "$uml/usr/bin/linux.uml" ] || { echo "Run .ci/install-tools netem first" >&2; exit 2; }
  scratch=$(mktemp -d)
  trap 'rm -rf "$scratch"' EXIT
  g++ -O2 -shared -fPIC "$root/tests/netem/xstate.cc" -o "$uml/xstate.so" || exit
  # The kernel signals its whole process group when it ends; `timeout` gives it one of its own.
  LD_PRELOAD=$uml/xstate.so \
    timeout -k 5 900 "$uml/usr/bin/linux.uml" quiet mem=1G rootfstype=hostfs rootflags=/ ro con=null \
    con0=null,fd:1 uml_dir="$scratch" init="\"$self\"" TERM=dumb \
    GUEST_BUILD="\"$(realpath "$1")\"" GUEST_EXPERIMENTS="\"${*:2}\"" </dev/null 2>&1 |
    tr -d '\r' | tee "$scratch/log" | sed '/^[0-9]* passed, /,$d'
  result=$(grep -E '^[0-9]+ passed, ' "$scratch/log") || result="0 passed, 1 failed"
  echo "$result"
  [[ $result == *" 0 failed" ]]
  exit
fi

# From here on, this is the guest's init.
build=$GUEST_BUILD
mount -t proc proc /proc
mount -t tmpfs -o mode=1777 tmpfs /run
export TMPDIR=/run
cd /run || exit
uname -sr
passed=0 failed=0

check() {
  if "$@"; then passed=$((passed + 1)); else failed=$((failed + 1)); fi
}
module() { "$uml/bin/busybox" "$1" "$(find "$uml" -name "$2.ko")"; }
# fabric BACKEND FILTER [USER]: `auto` must choose this backend.
fabric() {
  echo "auto is $1, as user ${3:-0}: $2"
  # Through a descriptor, since the user may have no access to the build directory.
  KONSUL_TEST_BACKEND=$1 setpriv --reuid "${3:-0}" --regid "${3:-0}" --clear-groups \
    /proc/self/fd/9 --gtest_brief=1 --gtest_filter="$2" 9<"$build/chaos/real/chaos_real_test"
}
# System calls are slow here: a tenth of the load, and no objectives for speed.
experiment() {
  sed -E 's|(rate: [0-9]+)0/s|\1/s|; /^  invariants:$/d; /\{type: slo,/d' \
    "$root/chaos/experiments/$1.yaml" >"$1.yaml"
  timeout -k 5 120 "$build/bin/konsul-chaos" run -mode real -seed 1 -out out "$1.yaml" &&
    grep -q '"backend": *"netem"' "out/$1/1/real/result.json"
}

# Nothing is loaded on demand here. Any one missing module must lead to the user-space switch.
modules=(sch_netem sch_prio sch_ingress cls_u32 act_mirred)
for name in veth "${modules[@]}"; do module insmod "$name"; done
for name in "${modules[@]}"; do
  # Namespaces that use a module are destroyed asynchronously.
  for _ in {1..100}; do "$uml/bin/busybox" rmmod "$name" 2>/dev/null && break; sleep 0.1; done
  check fabric userspace 'MakeFabric*' 65534
  module insmod "$name"
done
check fabric netem '*Fabric*'
check fabric netem '*Fabric*/auto' 65534
for name in $GUEST_EXPERIMENTS; do check experiment "$name"; done

echo "$passed passed, $failed failed"
echo o >/proc/sysrq-trigger
sleep 60
