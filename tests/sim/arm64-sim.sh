#!/usr/bin/env bash
# konsul-sim for ARM64 under qemu-user.
root=$(dirname "$(realpath "$0")")/../..
ulimit -v $((16 << 20))  # without a limit, tables reserve 64 GiB, which qemu cannot map
exec qemu-aarch64 -L "$root/build/tools/sysroot-arm64" "$root/build/dist-arm64/bin/konsul-sim" "$@"
