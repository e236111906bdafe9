#!/usr/bin/env bash
# Downloads the jars of a Pulsar version with Maven and prints their directory. With "admin" or "proxy", downloads only pulsar-admin or
# what pulsar-proxy needs in addition to a broker's jars. The marker file .complete is written last,
# so an interrupted download is repeated.
set -euo pipefail

die() { echo "jars.sh: $*" >&2; exit 1; }

version=${1:?usage: jars.sh VERSION [admin|proxy]}
kind=${2:-}
here=$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)
lib=${TIDEMARK_CACHE:-$HOME/.cache/tidemark}/pulsar/$version${kind:+-$kind}

if [[ -f $lib/.complete ]]; then
  echo "$lib"
  exit 0
fi

command -v mvn >/dev/null || die "mvn not found: install the package maven"
mkdir -p "$(dirname "$lib")" || die "cannot write $(dirname "$lib")"
exec 9>"$lib.lock"
flock 9 # two test runs may start at once
if [[ ! -f $lib/.complete ]]; then
  profile=()
  main=pulsar-broker-$version.jar
  [[ $version == 5.* ]] && profile=(-Ppulsar5) # overrides dependencies that do not resolve
  [[ $kind == admin ]] && profile=(-Padmin) main=pulsar-client-tools-$version.jar
  [[ $kind == proxy ]] && profile=(-Pproxy) main=pulsar-proxy-$version.jar
  log=$lib.log
  fetch() {
    rm -rf "$lib.part"
    mvn -B -q -f "$here/pom.xml" -s "$here/settings.xml" "${profile[@]}" "-Dpulsar.version=$version" \
      dependency:copy-dependencies "-DoutputDirectory=$lib.part" "$@" >"$log" 2>&1
  }
  why() { grep -m1 -E '(Non-resolvable|Could not|Failed to|Unknown)' "$log" | sed 's/.*ERROR. *//' | cut -c1-200; }
  # Retry once after a transient failure. Without -U, Maven would reuse the cached failure.
  fetch || fetch -U || die "Maven could not download Pulsar $version: $(why) (see $log)"
  [[ -f $lib.part/$main ]] || die "Maven succeeded, but $main is missing (see $log)"
  rm -rf "$lib"
  mv "$lib.part" "$lib"
  touch "$lib/.complete"
  rm -f "$log"
fi
echo "$lib"
