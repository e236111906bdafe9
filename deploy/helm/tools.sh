#!/usr/bin/env bash
# Usage: tools.sh TOOL. Prints the path of helm, kubectl, etcd, kube-apiserver, kube-controller-manager or actionlint.
# A tool that is not on PATH is installed from conda-forge into TIDEMARK_CACHE (default: ~/.cache/tidemark).
# Exits with 77, after printing the reason, if that is needed and micromamba is not installed.
set -euo pipefail

tool=${1:?Usage: tools.sh TOOL}
case $tool in
  actionlint) environment=actionlint packages=(actionlint) ;;
  *) environment=kubernetes-1.34 packages=(kubernetes-server=1.34 kubernetes-client=1.34 kubernetes-helm=4 etcd) ;;
esac
prefix=${TIDEMARK_CACHE:-$HOME/.cache/tidemark}/$environment

command -v "$tool" && exit
if [[ ! -f $prefix/.complete ]]; then
  command -v micromamba >/dev/null || { echo "$tool is not on PATH; install it or micromamba" >&2 && exit 77; }
  mkdir -p "$(dirname "$prefix")"
  exec 9>"$prefix.lock"
  flock 9
  if [[ ! -f $prefix/.complete ]]; then
    rm -rf "$prefix"
    micromamba create --quiet --yes --prefix "$prefix" --override-channels --channel conda-forge "${packages[@]}" >&2
    touch "$prefix/.complete"
  fi
fi
echo "$prefix/bin/$tool"
