#!/usr/bin/env bash
# Adds images to the output of `make dist`, as OCI archives with checksums. The agent's image contains
# that output's deb. Needs buildah, and qemu-user-static for another architecture.
#
#   cmd/packages/images.sh DIRECTORY ARCHITECTURE IMAGE...    amd64 or arm64; konsul or konsul-operator
set -euo pipefail
usage() { sed -n '2,5s/^# \{0,1\}//p' "$0" >&2; exit 2; }
[ $# -ge 3 ] || usage
dist=$(realpath "$1") arch=$2 top=$(realpath "$(dirname "$0")/../..")
deb=$dist/$(grep -o "konsul_.*_$arch.deb" "$dist/SHA256SUMS") || { echo "$dist has no deb for $arch" >&2; usage; }
version=$(dpkg-deb --field "$deb" Version)
epoch=${SOURCE_DATE_EPOCH:-$(git -C "$top" log -1 --no-show-signature --format=%ct)}
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
install -D -m 644 -t "$work/stage/konsul/out/dist" "$deb"

for name in "${@:3}"; do
  case $name in
    konsul) recipe=(-f "$top/cmd/packages/container/Containerfile" --build-context "build=$work/stage"
      --build-arg "SOURCE_DATE_EPOCH=$epoch") ;;
    konsul-operator) recipe=(-f "$top/cmd/konsul-operator/Containerfile") ;;
    *) usage ;;
  esac
  archive=$name-$version-$arch.oci.tar
  buildah build --platform "linux/$arch" --timestamp "$epoch" "${recipe[@]}" -t "$name:$version-$arch" "$top"
  # buildah's own archives carry the time of the build.
  buildah push "$name:$version-$arch" "oci:$work/$name:$name:$version"
  tar --owner=0 --group=0 --mode=u=rwX,go=rX --sort=name --mtime="@$epoch" -cf "$dist/$archive" -C "$work/$name" .
  (cd "$dist" && sed -i "/  $archive\$/d" SHA256SUMS && sha256sum "$archive" >>SHA256SUMS)
done
