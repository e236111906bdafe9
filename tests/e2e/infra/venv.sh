#!/usr/bin/env bash
# Usage: venv.sh [PACKAGE VERSION MODULE]. Installs a pinned package into a cached virtual environment and prints the path of its
# interpreter. The default is the Pulsar client library, which Debian does not package.
set -euo pipefail

die() { echo "venv.sh: $*" >&2; exit 1; }

package=${1:-pulsar-client} version=${2:-3.13.0} module=${3:-pulsar}
# shellcheck source=deploy/activate.sh
source "$(dirname "${BASH_SOURCE[0]}")/../../../deploy/activate.sh"
cache=${TIDEMARK_CACHE:-$HOME/.cache/tidemark}
# A virtual environment works only with the Python that created it, so conda's are not shared through the cache.
venv=${TIDEMARK_CONDA:-$cache}/venv-$package-$version

if [[ -f $venv/.complete ]]; then
  echo "$venv/bin/python"
  exit 0
fi

mkdir -p "$(dirname "$venv")" || die "cannot write $(dirname "$venv")"
exec 9>"$venv.lock"
flock 9
if [[ ! -f $venv/.complete ]]; then
  rm -rf "$venv"
  "$TIDEMARK_PYTHON" -m venv "$venv" >"$venv.log" 2>&1 || die "python3 -m venv failed: install the package python3-venv ($venv.log)"
  install() { "$venv/bin/python" -m pip install --quiet "$package==$version" >>"$venv.log" 2>&1; }
  install || install || die "pip could not install $package $version: $(grep -m1 -i error "$venv.log" | cut -c1-300) ($venv.log)"
  "$venv/bin/python" -c "import $module" 2>>"$venv.log" || die "$package $version does not load ($venv.log)"
  touch "$venv/.complete"
  rm -f "$venv.log"
fi
echo "$venv/bin/python"
