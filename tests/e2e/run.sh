#!/usr/bin/env bash
# Runs the end-to-end tests against real Pulsar. Exits with 77, after printing the reason, if every test is skipped.
set -euo pipefail
here=$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)

usage() {
  cat >&2 <<'TEXT'
Usage: tests/e2e/run.sh COMMAND [VERSION...] [PYTEST_OPTION...]

  smoke     scan and reclaimable bytes on one standalone broker
  versions  all standalone tests, by default on every supported Pulsar version
  cluster   several brokers and bookies: failures, sidecars, full disks, scalable topics and slow rules
  aged      scan, plan and cleanup with their defaults, on a cluster that is 45 days old
  faults    one instance, shards and sidecars while bundles move and processes are paused or killed
  tls       two brokers and a proxy with TLS and JWT, in every access mode
  bench     scan compared with a curl and jq loop on 1,000 leaking topics
  oauth2    an OpenID Connect server, and the fixes that authentication errors suggest
  prometheus  history from a Prometheus that scrapes a restarting broker
  tutorial  deploy/demo.sh --pulsar and the commands of docs/tutorial.md
  release   the tarball in dist/, in an otherwise empty root, against a broker with TLS
  fetch     download Pulsar, its client library and, if needed, a newer Java without running tests
  record    regenerate the recordings in tests/data/pulsar-VERSION

TIDEMARK_BUILD_DIR selects the build (default: build/default).
Downloads are stored in TIDEMARK_CACHE (default: ~/.cache/tidemark).
TEXT
  exit 2
}

(($#)) || usage
command=$1 requested=() versions=(4.0.7)
shift
while [[ ${1:-} == [0-9]* ]]; do requested+=("$1") && shift; done
case $command in
  smoke | aged | faults | oauth2 | prometheus | release | tutorial) marker=$command ;;
  cluster | tls) marker=$command versions=(4.0.7 5.0.1) ;;
  versions)
    marker="not aged and not cluster and not faults and not oauth2 and not prometheus and not release and not tls and not tutorial"
    versions=(4.0.7 2.8.2 2.10.5 3.0.7 4.2.4 5.0.1)
    ;;
  bench | fetch | record) ;;
  *) usage ;;
esac
((${#requested[@]} == 0)) || versions=("${requested[@]}")

for tool in "${TIDEMARK_JAVA:-java}" mvn; do
  command -v "$tool" >/dev/null || { echo "$tool is not installed; run deploy/install.sh pulsar" && exit 77; }
done

# pytest comes from the system and the Pulsar client library from a virtual environment.
python=$("$here/infra/venv.sh")
packages=$("$python" -c 'import sysconfig; print(sysconfig.get_path("platlib"))')
export PYTHONPATH=$packages:$here/.. PYTHONDONTWRITEBYTECODE=1

case $command in
  fetch) for version in "${versions[@]}"; do "$here/infra/jars.sh" "$version" && "$here/infra/java.sh" "$version" || exit; done ;;
  bench) exec /usr/bin/python3 -m bench.scan_bench "${versions[0]}" "$@" ;;
  record) exec /usr/bin/python3 -m e2e.record "${requested[@]}" ;;
  *) exec /usr/bin/python3 -m pytest "$here" -v -ra --tb=short -m "$marker" "${versions[@]/#/--pulsar=}" "$@" ;;
esac
