#!/usr/bin/env bash
# Usage: image_root.sh ARCH TARBALL. Writes the files of the container image to build/image/ARCH; see the Dockerfile.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.."

sysroot=build/static-$1/sysroot
root=build/image/$1
rm -rf "$root"
mkdir -p "$root"/{bin,etc/ssl/certs,etc/tidemark,usr/bin,usr/share/doc/tidemark,var/lib}
mkdir -p build/image/empty # the Dockerfile copies it to create a folder that the image's user owns

tar -xzf "$2" -C "$root/usr/bin" --strip-components=1 --no-same-owner --wildcards --no-wildcards-match-slash \
  '*/tidemark' '*/tidemark-cleanup'
# Messages name the pages of this manual.
tar -xzf "$2" -C "$root/usr/share/doc/tidemark" --strip-components=1 --no-same-owner --wildcards \
  --no-wildcards-match-slash '*/docs'
cp config/service.yml "$root/etc/tidemark/tidemark.yml"
cat "$sysroot"/usr/share/ca-certificates/mozilla/*.crt >"$root/etc/ssl/certs/ca-certificates.crt"
echo 'tidemark:x:10001:10001::/nonexistent:/nonexistent' >"$root/etc/passwd"
echo 'tidemark:x:10001:' >"$root/etc/group"
cp LICENSE "$sysroot"/{third-party,image}-licenses.txt "$root/usr/share/doc/tidemark/"

# The health check, the sidecar's script and `kubectl cp` need these commands. Debian 13 moved BusyBox to /usr/bin.
cp "$(find "$sysroot" -path '*/bin/busybox')" "$root/bin/"
for command in cat grep sh sleep tar wget; do ln -s busybox "$root/bin/$command"; done
