#!/usr/bin/env bash
# Usage: deploy/conda.sh PREFIX [PACKAGE...]
# Installs the packages of environment.yml, and any others given, from conda-forge into the folder PREFIX.
# Exits with 77, after printing the reason, if that is needed and there is no micromamba, mamba or conda.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/.."

prefix=$(realpath -ms "${1:?Usage: deploy/conda.sh PREFIX [PACKAGE...]}")
# The three programs read environment files with different commands, but all accept packages as arguments.
mapfile -t packages < <(sed -n '/^dependencies:/,$s/^  - //p' environment.yml)
packages+=("${@:2}")
# This file is written last, so an interrupted installation is repeated.
installed=$prefix/.complete
[[ -f $installed && $(<"$installed") == "${packages[*]}" ]] && exit

# Their installers often define only a shell function and one of these variables.
for candidate in micromamba "${MAMBA_EXE:-}" mamba conda "${CONDA_EXE:-}"; do
  conda=$(command -v "$candidate") && break
done
[[ -n $conda ]] || { echo "micromamba, mamba and conda were not found" >&2 && exit 77; }

echo "Installing the packages of environment.yml into $prefix (about 600 MB to download the first time)"
action=create
[[ ! -f $installed ]] || action=install
"$conda" "$action" --quiet --yes --prefix "$prefix" --override-channels --channel conda-forge "${packages[@]}" </dev/null ||
  { echo "conda.sh: the installation failed; see the errors above. To start again, delete $prefix." >&2 && exit 1; }

# Unlike Debian's Java, this one ignores the host's CA certificates, which Maven needs behind a company's proxy.
for bundle in "${SSL_CERT_FILE:-}" /etc/ssl/certs/ca-certificates.crt /etc/pki/tls/certs/ca-bundle.crt; do
  [[ ! -f $bundle ]] || cat "$bundle"
done | cat - "$prefix/ssl/cacert.pem" |
  "$prefix/bin/openssl" pkcs12 -export -nokeys -jdktrust anyExtendedKeyUsage -certpbe NONE -nomac -passout pass: \
    -out "$prefix/lib/jvm/lib/security/jssecacerts"

echo "${packages[*]}" >"$installed"
