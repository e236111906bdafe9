#!/usr/bin/env bash
# Installs the build tools, builds static programs and writes the release artifacts to dist/. See --help.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/.."
umask 022 # the packages keep the permissions of the built files

usage() {
  cat <<'TEXT'
Usage: deploy/release.sh [amd64] [arm64]

Builds static programs for the given architectures (default: both) on Debian 12 or 13, and replaces dist/ with:
  tidemark-VERSION.linux-ARCH.tar.gz   programs, example configuration, guides, man pages and completion
  tidemark_VERSION-1_ARCH.deb          the same as a package, with a systemd unit and a default configuration
  tidemark-VERSION-1.ARCH.rpm
  tidemark-VERSION.tgz                 the Helm chart
  third-party-licenses.txt             versions and licenses of the bundled libraries
  sha256sums.txt

TIDEMARK_COMMIT sets the commit that --version prints, for a source tree without .git.
TEXT
}

for argument in "$@"; do
  case $argument in
    -h | --help) usage && exit ;;
    amd64 | arm64) ;;
    *) echo "Unknown architecture '$argument'. See deploy/release.sh --help." >&2 && exit 2 ;;
  esac
done
(($#)) || set -- amd64 arm64
command -v dpkg >/dev/null || { echo "release.sh needs Debian. Elsewhere, run: .ci/container deploy/release.sh" >&2 && exit 1; }
version=$(deploy/release/version.sh)

echo "== Installing packages"
groups=(release)
for arch in "$@"; do [[ $arch == "$(dpkg --print-architecture)" ]] || groups+=("cross-$arch"); done
deploy/install.sh "${groups[@]}"

rm -rf dist build/image
mkdir dist
for arch in "$@"; do
  build=build/static-$arch
  echo "== Downloading the libraries for $arch"
  deploy/release/sysroot.sh "$arch"
  echo "== Building for $arch (several minutes the first time)"
  echo "The linker will warn about shared libraries. The programs do not need any; see cmake/static/host_setup.cc."
  cmake --preset "static-$arch" >/dev/null
  cmake --build "$build" -j "$(nproc)"
  echo "== Packaging for $arch"
  rm -rf "$build/packages"
  cpack --config "$build/CPackConfig.cmake" -B "$PWD/$build/packages" >/dev/null
  cp "$build"/packages/*.{tar.gz,deb,rpm} "$build/sysroot/third-party-licenses.txt" dist/
  deploy/release/image_root.sh "$arch" "dist/tidemark-$version.linux-$arch.tar.gz"
done

# Debian has no Helm. A packaged chart is a tar file of the chart's folder; a test compares it with `helm package`.
find -L deploy/helm/tidemark -type f -printf 'tidemark/%P\n' | sort |
  tar -czf "dist/tidemark-$version.tgz" -C deploy/helm --dereference --owner=0 --group=0 --mode=644 \
    --exclude-from=<(sed 's|/$||' deploy/helm/tidemark/.helmignore) --files-from=-

(cd dist && sha256sum tidemark* third-party-licenses.txt >sha256sums.txt)
echo "== Finished"
ls -1 dist/*
