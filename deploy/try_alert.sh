#!/usr/bin/env bash
# Usage: try_alert.sh [HOST:PORT]. Runs a temporary Prometheus that scrapes `tidemark serve` (default: localhost:10920), waits
# until TidemarkSubscriptionAbandoned fires, and prints the alert.
#
# The shipped rule waits 15 minutes and ignores leaks under 50 MB. This script's copy of the rules does neither.
set -euo pipefail
here=$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)
target=${1:-localhost:10920}
alert=TidemarkSubscriptionAbandoned
timeout_seconds=240

fail() { echo "try_alert.sh: $1" >&2 && exit 1; }

command -v prometheus >/dev/null || "$here/install.sh" test
command -v prometheus >/dev/null || fail "install Prometheus, and put it on the PATH."

folder=$(mktemp -d)
trap 'kill $(jobs -p) 2>/dev/null; wait; rm -rf "$folder"' EXIT
sed -e 's/ for: 15m/ for: 0m/' -e 's/vector(50000000)/vector(0)/' "$here/prometheus/tidemark.rules.yml" >"$folder/rules.yml"
cat >"$folder/prometheus.yml" <<TEXT
global: {scrape_interval: 5s, evaluation_interval: 5s}
rule_files: [rules.yml]
scrape_configs: [{job_name: tidemark, static_configs: [{targets: ["$target"]}]}]
TEXT

port=$(python3 -c 'import socket; print(socket.create_server(("127.0.0.1", 0)).getsockname()[1])')
prometheus --config.file="$folder/prometheus.yml" --storage.tsdb.path="$folder/data" --web.listen-address="127.0.0.1:$port" 2>"$folder/log" &
echo "Waiting for $alert. For this trial, the rule has no 15-minute delay and no 50 MB floor."

print_firing_alerts() {
  python3 - "$port" "$alert" <<'PYTHON'
import json, sys, urllib.request
try:
    response = urllib.request.build_opener(urllib.request.ProxyHandler({})).open(f"http://127.0.0.1:{sys.argv[1]}/api/v1/alerts")
except OSError:
    sys.exit(1)  # Prometheus is still starting
firing = [one for one in json.load(response)["data"]["alerts"] if one["labels"]["alertname"] == sys.argv[2] and one["state"] == "firing"]
for one in firing:
    print(f"Firing: {sys.argv[2]}\n  {one['annotations']['summary']}\n  {one['annotations']['description']}")
sys.exit(0 if firing else 1)
PYTHON
}

until print_firing_alerts; do
  [[ -n $(jobs -rp) ]] || fail "Prometheus has stopped: $(tail -n 1 "$folder/log")"
  ((SECONDS < timeout_seconds)) || fail "no alert fired. Check that http://$target/ shows an abandoned subscription."
  sleep 2
done
