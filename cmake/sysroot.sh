#!/usr/bin/env bash
# sysroot.sh ARCH: unpacks this distribution's libraries for another architecture (arm64 or armhf)
# into build/tools/sysroot-ARCH. Installs nothing. Delete that directory to get newer versions.
set -euo pipefail
cd "$(dirname "$0")/.."
root=$PWD/build/tools/sysroot-$1
[ ! -e "$root/complete" ] || exit 0

work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
database=$root/var/lib/dpkg
rm -rf "$root"
mkdir -p "$work"/{lists,archives}/partial "$database/info" "$root/usr/lib"
ln -s usr/lib "$root/lib"
apt=(apt-get -qq -o APT::Architecture="$1" -o APT::Architectures="$1" -o APT::Sandbox::User="$(id -un)"
  -o Dir::State="$work" -o Dir::State::status=/dev/null -o Dir::Cache="$work" -o Debug::NoLocking=true)
mapfile -t packages < <(.ci/install-packages --libraries)
"${apt[@]}" update
"${apt[@]}" install --download-only --no-install-recommends "libstdc++-$(/usr/bin/g++ -dumpversion)-dev" "${packages[@]}"

# With enough of dpkg's database for the SBOM.
for deb in "$work"/archives/*.deb; do
  dpkg-deb --fsys-tarfile "$deb" | tar -xv --keep-directory-symlink -C "$root" |
    sed -n 's|^\.\(.*[^/]\)$|\1|p' >"$database/info/$(dpkg-deb --field "$deb" Package).list"
  dpkg-deb --field "$deb" Package Version Architecture Source Maintainer Description
  printf 'Status: install ok installed\n\n'
done >"$database/status"
find "$root" -type l -lname '/*' | while read -r link; do
  ln -sfnr "$root$(readlink "$link")" "$link"
done
touch "$root/complete"
