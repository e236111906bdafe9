#!/usr/bin/env bash
# Installs the dependencies, builds Tidemark and runs it against a simulated or a real Pulsar cluster. See --help.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/.."

usage() {
  cat <<'TEXT'
Usage: deploy/demo.sh [OPTION...]
         Monitor a simulated cluster. The options are passed to `tidemark demo`.
       deploy/demo.sh --pulsar [--pulsar-port PORT] [--ui-port PORT]
         Start a real Pulsar broker (port 8080), leak subscriptions on it, and serve the web UI (port 10920).
         See docs/tutorial.md.

Dependencies come from apt or, without apt or root, from conda-forge.
TIDEMARK_BUILD_DIR selects an existing build and skips the build step.
Downloads are stored in TIDEMARK_CACHE (default: ~/.cache/tidemark).
TEXT
}

groups=(build) options=() pulsar=false
for argument in "$@"; do
  case $argument in
    -h | --help) usage && exit ;;
    --pulsar) pulsar=true groups+=(pulsar) ;;
    *) options+=("$argument") ;;
  esac
done

echo "== 1/3 Installing packages"
if $pulsar || [[ -z ${TIDEMARK_BUILD_DIR:-} ]]; then deploy/install.sh "${groups[@]}"; fi
source deploy/activate.sh
if $pulsar; then python=$(tests/e2e/infra/venv.sh); fi

programs=${TIDEMARK_BUILD_DIR:-build/default}/daemon
if [[ -n ${TIDEMARK_BUILD_DIR:-} ]]; then
  echo "== 2/3 Using the programs in $programs"
  [[ -x $programs/tidemark ]] || { echo "demo.sh: $programs/tidemark was not found. Unset TIDEMARK_BUILD_DIR to build it." >&2 && exit 1; }
else
  echo "== 2/3 Building tidemark and tidemark-cleanup in $programs (a few minutes the first time)"
  cmake --preset default >/dev/null
  cmake --build --preset default --target tidemark tidemark-cleanup -j "$(nproc)"
fi

echo "== 3/3 Running the demo"
# The demo starts the same broker as the end-to-end tests.
if $pulsar; then PYTHONPATH=tests exec "$python" -B -u -m e2e.demo "${options[@]}"; fi
exec "$programs/tidemark" demo "${options[@]}"
