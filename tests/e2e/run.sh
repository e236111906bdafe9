#!/usr/bin/env bash
# Runs the end-to-end tests against real Pulsar. Exits with 77, after printing the reason, if every test is skipped.
set -euo pipefail
here=$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)
# shellcheck source=deploy/activate.sh
source "$here/../../deploy/activate.sh"

usage() {
  cat >&2 <<'TEXT'
Usage: tests/e2e/run.sh COMMAND [VERSION...] [PYTEST_OPTION...]

  smoke       scan and reclaimable bytes, each on its own standalone broker
  standalone  all tests on a standalone broker
  cluster     the tests with separate brokers and bookies, except the longest
  long        the longest tests
  operations  pages through restarts and network faults, with default intervals; needs root
  bench       scan compared with a curl and jq loop on 1,000 leaking topics
  defaults    time, requests and producer latency of every command with default settings
  prometheus  the daemon compared with Prometheus on the broker's topic-level metrics
  release     the tarball in dist/, in an otherwise empty root, against a broker with TLS
  fetch       download Pulsar, its client library and, if needed, a newer Java without running tests
  record      regenerate the recordings in tests/data/pulsar-VERSION

The default version is 4.0.7. Useful pytest options:
  -k aged_test  select one module
  -n 0          run one module at a time

TIDEMARK_BUILD_DIR selects the build (default: build/default).
Downloads are stored in TIDEMARK_CACHE (default: ~/.cache/tidemark).
TEXT
  exit 2
}

(($#)) || usage
command=$1 requested=() versions=(4.0.7)
shift
while [[ ${1:-} == [0-9]* ]]; do requested+=("$1") && shift; done
# The tests mostly wait for the broker, so several modules run at once. Each needs up to 3 GB of memory.
case $command in
  smoke) options=(-m smoke -n 2 --dist loadgroup) ;;
  release | long) options=(-m "$command") ;;
  operations) options=(-m operations --capture=no) ;;
  standalone) options=(-m "not cluster and not long and not release and not operations" -n 4 --dist loadgroup) ;;
  cluster) options=(-m "cluster and not long" -n 4 --dist loadgroup) ;;
  bench | defaults | prometheus | fetch | record) ;;
  *) usage ;;
esac
((${#requested[@]} == 0)) || versions=("${requested[@]}")

for tool in "${TIDEMARK_JAVA:-java}" mvn; do
  command -v "$tool" >/dev/null || { echo "$tool is not installed; run deploy/install.sh pulsar" && exit 77; }
done

# pytest comes from deploy/install.sh and the Pulsar client library from a virtual environment.
python=$("$here/infra/venv.sh")
packages=$("$python" -c 'import sysconfig; print(sysconfig.get_path("platlib"))')
export PYTHONPATH=$packages:$here/.. PYTHONDONTWRITEBYTECODE=1

case $command in
  fetch) for version in "${versions[@]}"; do "$here/infra/jars.sh" "$version" && "$here/infra/java.sh" "$version" || exit; done ;;
  bench) exec "$TIDEMARK_PYTHON" -m bench.scan_bench "${versions[0]}" "$@" ;;
  defaults) exec "$TIDEMARK_PYTHON" -m bench.defaults_bench "${versions[0]}" "$@" ;;
  prometheus) exec "$TIDEMARK_PYTHON" -m bench.prometheus_bench "${versions[0]}" "$@" ;;
  record) exec "$TIDEMARK_PYTHON" -m e2e.record "${requested[@]}" ;;
  *) exec "$TIDEMARK_PYTHON" -m pytest "$here" -v -ra --tb=short "${options[@]}" "${requested[@]/#/--pulsar=}" "$@" ;;
esac
