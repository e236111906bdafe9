#!/usr/bin/env bash
# Installs missing dependencies with apt, as root or through sudo.
# Where apt cannot be used, the groups build, test, pulsar and node come from conda-forge; see deploy/activate.sh.
#
# Usage: deploy/install.sh [GROUP...]
#   build     compiler and libraries (the default)
#   test      test frameworks, proxies, Prometheus and Alertmanager
#   pulsar    Java, Maven, Python, curl and jq, to run and query real Pulsar brokers
#   aged      libfaketime and pexpect, to test the cleanup on a cluster with weeks of history
#   network   iproute2, to give the daemons of the operations test their own addresses
#   lint      formatter and static analyzers
#   node      Node.js and npm, to check JavaScript, to validate the Grafana dashboards and to run an OpenID Connect server
#   browser   Chromium and Selenium, to test the web UI
#   image     tools that build the container image without a Docker engine
#   busybox   the shell of the container image, to test the sidecar's script
#   release   tools for deploy/release.sh; cross-amd64 and cross-arm64 add those for another architecture
#   packages  tools that check the release artifacts
#   ccache    the compiler cache of the hosted workflows
#   coverage  gcovr
#   fuzz      Clang and libFuzzer
set -euo pipefail
umask 022 # sudo keeps a stricter umask, which would make the installed files readable only by root
root=$(realpath -s "$(dirname "${BASH_SOURCE[0]}")/..")
requested=("${@:-build}")

die() {
  echo "install.sh: $*" >&2
  exit 1
}

# In "a|b", the first package that the system offers is used.
declare -A groups=(
  [build]="g++ cmake ninja-build mold libboost-url-dev|libboost-url1.83-dev|libboost-url1.81-dev libcli11-dev libre2-dev
    libsimdjson-dev libcrypt-dev libspdlog-dev libssl-dev libutf8proc-dev libxxhash-dev libyaml-cpp-dev
    libjs-chart.js libprotobuf-dev libzstd-dev node-react node-react-dom prometheus-cpp-dev protobuf-compiler
    rapidjson-dev zlib1g-dev"
  [test]="libcatch2-dev|catch2 ca-certificates curl git jq openssl python3-pytest python3-pytest-xdist python3-venv
    python3-jsonschema python3-yaml libnss-wrapper microsocks openssh-client python3-asyncssh tinyproxy-bin zstd"
  [pulsar]="openjdk-21-jre-headless|openjdk-17-jre-headless maven ca-certificates curl jq python3-venv"
  [aged]="libfaketime python3-pexpect"
  [network]="iproute2"
  [lint]="clang-format-19 clang-tidy-19 git python3-venv shellcheck"
  [node]="nodejs npm"
  [browser]="chromium chromium-driver fonts-inter python3-pil python3-selenium"
  [image]="buildah debootstrap"
  [busybox]="busybox-static|busybox"
  [release]="g++ cmake ninja-build dpkg-dev file git pkgconf protobuf-compiler python3 rpm"
  [cross-amd64]="g++-x86-64-linux-gnu qemu-user"
  [cross-arm64]="g++-aarch64-linux-gnu qemu-user"
  [packages]="debootstrap lintian man-db zsh"
  [ccache]="ccache"
  [coverage]="gcovr"
  [fuzz]="clang-19 libclang-rt-19-dev llvm-19"
)

# Installing these packages would start a server, so only the programs are unpacked, into /usr/local/bin.
declare -A server_packages=([prometheus]=prometheus [promtool]="promtool|prometheus"
  [prometheus-alertmanager]=prometheus-alertmanager [amtool]=prometheus-alertmanager)

is_installed() {
  local package
  for package in ${1//|/ }; do
    [[ $(dpkg-query -W -f='${db:Status-Status}' "$package" 2>/dev/null) != installed ]] || return 0
  done
  return 1
}

first_available() {
  local package
  [[ $1 == *"|"* ]] || { echo "$1" && return; }
  for package in ${1//|/ }; do
    [[ $(LC_ALL=C apt-cache policy "$package") =~ Candidate:\ [0-9] ]] && echo "$package" && return
  done
  return 1
}

run_apt() {
  "${sudo[@]}" env DEBIAN_FRONTEND=noninteractive apt-get -qq -o DPkg::Lock::Timeout=300 -o Acquire::Retries=3 \
    -o Dpkg::Use-Pty=0 "$@" </dev/null >apt.log 2>&1 && return
  grep -E '^(E|W|dpkg):' apt.log >&2 || tail -n 20 apt.log >&2
  return 1
}

conda_has_requested_groups() {
  local group
  for group in "${requested[@]}"; do
    case $group in
      build | test | pulsar | node) ;;
      *) return 1 ;;
    esac
  done
}

# finish_without_apt REASON: installs from conda-forge or lists the other options, and exits.
finish_without_apt() {
  local status=0 with_apt="Run 'deploy/install.sh ${requested[*]}' as root on Debian 12 or 13."
  conda_has_requested_groups || die "$1. $with_apt"
  echo "install.sh: $1. Trying conda-forge." >&2
  "$root/deploy/conda.sh" build/conda || status=$?
  ((status != 77)) || die "cannot install the dependencies. Choose one of these options:
  - Install micromamba, mamba or conda, and try again. That needs no root.
  - $with_apt
  - Use Docker; see docs/install.md.
  - Install the libraries in environment.yml yourself, and run:
      cmake -B build && cmake --build build && build/daemon/tidemark demo"
  # An earlier build has cached the paths of the system's compiler and libraries.
  ((status != 0)) || rm -f "$root/build/default/CMakeCache.txt"
  exit "$status"
}

# A checkout keeps using conda, so that a build never mixes libraries from both sources.
if [[ -f $root/build/conda/.complete ]] && conda_has_requested_groups; then exec "$root/deploy/conda.sh" build/conda; fi

packages=() programs=()
for group in "${requested[@]}"; do
  [[ -v groups[$group] ]] || die "unknown group '$group'. Use one of: ${!groups[*]}"
  for entry in ${groups[$group]}; do is_installed "$entry" || packages+=("$entry"); done
  [[ $group == test ]] || continue
  for program in "${!server_packages[@]}"; do command -v "$program" >/dev/null || programs+=("$program"); done
done
((${#packages[@]} + ${#programs[@]} > 0)) || exit 0

command -v apt-get >/dev/null || finish_without_apt "apt-get was not found"
sudo=()
if ((EUID != 0)); then
  command -v sudo >/dev/null || finish_without_apt "apt needs root, and sudo was not found"
  sudo -n true 2>/dev/null || sudo -v || finish_without_apt "apt needs root, and sudo failed"
  sudo=(sudo)
fi
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
cd "$work"

echo "Updating the package lists"
run_apt update || echo "install.sh: apt-get update failed; using the existing package lists." >&2
for i in "${!packages[@]}"; do
  package=$(first_available "${packages[i]}") || finish_without_apt "apt offers no ${packages[i]//|/ or }"
  packages[i]=$package
done
echo "Installing ${packages[*]} ${programs[*]}"
run_apt install -y --no-install-recommends "${packages[@]}" || die "apt-get install failed; see the errors above."
for program in "${programs[@]}"; do
  package=$(first_available "${server_packages[$program]}") || die "apt offers no $program."
  if [[ ! -d $package ]]; then
    run_apt download "$package" || die "cannot download $package; see the errors above."
    dpkg-deb -x "$package"_*.deb "$package"
  fi
  if [[ $program == prometheus-alertmanager ]]; then # Debian's build reads its default templates from this folder
    "${sudo[@]}" cp -r "$package/usr/share/prometheus" /usr/share/
  fi
  "${sudo[@]}" install -m 755 "$package/usr/bin/$program" /usr/local/bin/
done
