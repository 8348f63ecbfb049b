#!/bin/sh
# konsul-sim for ARM64 under qemu-user.
root=$(dirname "$(realpath "$0")")/../..
exec qemu-aarch64 -L "$root/build/tools/sysroot-arm64" "$root/build/dist-arm64/bin/konsul-sim" "$@"
