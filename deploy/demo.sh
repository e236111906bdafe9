#!/usr/bin/env bash
# Installs the build dependencies, builds Tidemark and runs it against a simulated Pulsar cluster.
#
# Usage: deploy/demo.sh [OPTION...]    The options are passed to `tidemark demo`.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/.."

echo "== 1/3 Installing packages"
deploy/install.sh build

echo "== 2/3 Building tidemark and tidemark-cleanup in build/default/daemon (a few minutes the first time)"
cmake --preset default >/dev/null
cmake --build --preset default --target tidemark tidemark-cleanup -j "$(nproc)"

echo "== 3/3 Running the demo"
exec build/default/daemon/tidemark demo "$@"
