#!/usr/bin/env bash
# Usage: debian_root.sh SUITE. Prints the path of a tar file with a minimal Debian system, such as bookworm.
# Needs root. The file is cached in TIDEMARK_CACHE (default: ~/.cache/tidemark).
set -euo pipefail

suite=${1:?Usage: debian_root.sh SUITE}
archive=${TIDEMARK_CACHE:-$HOME/.cache/tidemark}/debian-$suite.tar
if [[ ! -f $archive ]]; then
  work=$(mktemp -d /var/tmp/tidemark-debootstrap.XXXXXX)
  trap 'rm -rf --one-file-system "$work"' EXIT
  PATH=$PATH:/usr/sbin debootstrap --variant=minbase --include=ca-certificates "$suite" "$work/root" >"$work/log" 2>&1 ||
    { tail -n 5 "$work/log" >&2 && exit 1; }
  rm -f "$work"/root/var/cache/apt/archives/*.deb
  mkdir -p "$(dirname "$archive")"
  tar -C "$work/root" -cf "$archive.part" .
  mv "$archive.part" "$archive"
fi
echo "$archive"
