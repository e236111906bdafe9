#!/usr/bin/env bash
# Usage: sysroot.sh ARCH. Unpacks the Debian packages that a release bundles into build/static-ARCH/sysroot.
#
# apt uses the host's mirrors and keys, but keeps its state in build/apt-ARCH. It needs no root and installs nothing.
# Besides the packages' files, the sysroot contains:
#   src/PACKAGE               the source code of the libraries that cmake/static/dependencies.cmake compiles
#   third-party-licenses.txt  the versions and licenses of everything that the programs contain
#   image-licenses.txt        the same for the other files in the container image
# shellcheck disable=SC2016  # dpkg-deb expands the ${...} in its format strings
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.."
shopt -s nullglob

arch=${1:?Usage: sysroot.sh ARCH}
state=$PWD/build/apt-$arch
build=$PWD/build/static-$arch
sysroot=$build/sysroot

with_dependencies=(libc6-dev libcrypt-dev libprotobuf-dev libre2-dev libssl-dev libutf8proc-dev libyaml-cpp-dev
  libzstd-dev zlib1g-dev)
with_source=(libfmt-dev libsimdjson-dev libxxhash-dev prometheus-cpp-dev)
without_dependencies=(libcli11-dev libjs-chart.js libspdlog-dev node-react node-react-dom rapidjson-dev)
for_image=(busybox-static ca-certificates)
# Dependencies of which no code ends up in the programs.
not_bundled='^(libnsl-dev|libtirpc-dev|linux-libc-dev)$'

private_apt() { apt-get -qq -c "$state/apt.conf" "$@"; }

configure_apt() {
  local file
  rm -rf "$state/sources"
  mkdir -p "$state"/{sources,lists/partial,cache}
  # Copy the host's sources, with source packages and without a restriction to the host's architecture.
  for file in /etc/apt/sources.lis[t] /etc/apt/sources.list.d/*.{list,sources}; do
    sed -E -e 's/^Types:.*/Types: deb deb-src/; /^Architectures:/d' \
      -e 's/\barch=[^] ]*//; /^deb-src/d; /^deb\s/{p; s/^deb/deb-src/}' "$file" >"$state/sources/${file##*/}"
  done
  cat >"$state/apt.conf" <<CONF
#clear APT::Architectures;
#clear APT::Update;
APT::Architecture "$arch";
APT::Architectures { "$arch"; };
APT::Install-Recommends "false";
APT::Sandbox::User "$(id -un)";
Acquire::Languages "none";
Acquire::Retries "3";
Dir::Cache "$state/cache";
Dir::Etc::SourceList "/dev/null";
Dir::Etc::SourceParts "$state/sources";
Dir::State "$state";
Dir::State::Lists "$state/lists";
Dir::State::status "/dev/null";
CONF
}

# print_license DEB
print_license() {
  local package
  package=$(dpkg-deb --field "$1" Package)
  dpkg-deb --show --showformat='\n======== ${source:Package} ${source:Version} ========\n\n' "$1"
  cat "$sysroot/usr/share/doc/$package/copyright"
}

# print_licenses DEB...: prints one section for each source package, and the license texts that the sections refer to.
print_licenses() {
  local deb source sections name
  local -A seen
  echo "Each section names a Debian source package and its version. https://snapshot.debian.org has the source code."
  sections=$(for deb; do
    source=$(dpkg-deb --show --showformat='${source:Package}' "$deb")
    [[ -v seen[$source] ]] || print_license "$deb" || exit
    seen[$source]=1
  done)
  echo "$sections"
  for name in /usr/share/common-licenses/*; do
    if grep -qwF "$name" <<<"$sections"; then printf '\n======== %s ========\n\n%s\n' "$name" "$(<"$name")"; fi
  done
}

configure_apt
# A third-party source may lack this architecture or source packages. If a Debian source fails, the next steps fail.
private_apt update || echo "sysroot.sh: some package lists could not be updated." >&2
boost=$(apt-cache -c "$state/apt.conf" pkgnames libboost-url1. | grep -e '-dev$' | sort -V | sed -n 1p)
resolved=$(private_apt --simulate install "$boost" "${with_dependencies[@]}" | awk '$1 == "Inst" { print $2 }')
mapfile -t packages <<<"$resolved"
packages+=("${with_source[@]}" "${without_dependencies[@]}" "${for_image[@]}")

# Files in a package keep their dates, so Ninja would not notice an update. The build starts over instead.
wanted=$(private_apt --print-uris download "${packages[@]}" | cut -d ' ' -f 2 | sort -u)
[[ $wanted != "$(cat "$sysroot/packages.txt" 2>/dev/null)" ]] || exit 0
rm -rf "$build" "$state/downloads"
mkdir -p "$sysroot/src" "$state/downloads"
cd "$state/downloads"

private_apt download "${packages[@]}"
bundled=()
for deb in *.deb; do
  dpkg-deb --extract "$deb" "$sysroot"
  if [[ ${deb%%_*} =~ -dev$|^libjs-|^node- && ! ${deb%%_*} =~ $not_bundled ]]; then bundled+=("$deb"); fi
done
for package in "${with_source[@]}"; do
  # Debian 13 has a static simdjson.
  if [[ $package == libsimdjson-dev && -n $(find "$sysroot/usr/lib" -name libsimdjson_static.a) ]]; then continue; fi
  mkdir "$package"
  (cd "$package" && private_apt --download-only source "$package" >/dev/null)
  dpkg-source --no-check --no-copy --extract "$package"/*.dsc "$sysroot/src/$package" >/dev/null 2>&1 # apt has verified it
done
print_licenses "${bundled[@]}" >"$sysroot/third-party-licenses.txt"
print_licenses busybox-static_*.deb ca-certificates_*.deb >"$sysroot/image-licenses.txt"
echo "$wanted" >"$sysroot/packages.txt"
