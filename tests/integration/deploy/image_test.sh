#!/usr/bin/env bash
# Builds the Dockerfile and checks the image: contents, user, entry point and health check.
# Needs root, but no Docker engine or image registry: buildah builds in a chroot, on a base image that debootstrap creates.
# Arguments are passed to the build. Exit status 77 means that the test was skipped.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../../.."

for tool in buildah debootstrap; do
  command -v $tool >/dev/null || PATH=$PATH:/usr/sbin command -v $tool >/dev/null || { echo "$tool is not installed"; exit 77; }
done
((EUID == 0)) || { echo "building the image needs root"; exit 77; }
export PATH=$PATH:/usr/sbin
work=$(mktemp -d /var/tmp/tidemark-image.XXXXXX) # not /tmp: it may be a small memory disk, and the layers take a gigabyte
b() { buildah --root "$work/root" --runroot "$work/run" --storage-driver vfs "$@"; }
clean_up() {
  b rm -a >/dev/null 2>&1
  b rmi -a -f >/dev/null 2>&1
  findmnt -rno TARGET | grep -q "^$work" || rm -rf "$work" # a leftover mount could expose host files to rm
}
trap clean_up EXIT
step() { printf '%4d s  %s\n' "$SECONDS" "$*"; }

step "base image"
base=$(tests/support/debian_root.sh bookworm)
mkdir "$work/base"
ln "$base" "$work/base/base.tar" 2>/dev/null || cp "$base" "$work/base/base.tar"
printf 'FROM scratch\nADD base.tar /\nCMD ["bash"]\n' >"$work/base/Dockerfile"
b bud --isolation chroot --format docker -q -t localhost/debian:bookworm "$work/base" >/dev/null

step "tidemark's image"
commit=${TIDEMARK_COMMIT:-$(git rev-parse HEAD)}
b bud --isolation chroot --format docker -t localhost/tidemark:test --build-arg BASE=localhost/debian:bookworm \
  --build-arg TIDEMARK_COMMIT="$commit" "$@" . >"$work/build.log" 2>&1 || {
  tail -n 40 "$work/build.log"
  exit 1
}

step "checking the image"
passed=0 failed=0
check() { # check WHAT EXPECTED ACTUAL
  if [[ $3 == "$2" ]]; then
    passed=$((passed + 1))
  else
    failed=$((failed + 1))
    printf 'FAIL %s: expected %s, got %s\n' "$1" "$2" "$3"
  fi
}
container=$(b from localhost/tidemark:test)
inside() { b run --isolation chroot "$container" -- "$@"; }
config() { b inspect --type image localhost/tidemark:test | jq -c ".Docker.config.$1"; }

# Running a command adds files such as /etc/hosts, so the contents are checked first.
files=$(b mount "$container")
check "writable paths" /var/lib/tidemark "$(find "$files" ! -type l \( -user 10001 -o -perm /022 \) -printf '/%P')"
check "programs" "bin/busybox usr/bin/tidemark usr/bin/tidemark-cleanup" \
  "$(find "$files" -type f -perm /111 -printf '%P\n' | sort | xargs)"
check "the manual that --help names" 1 \
  "$(grep -c -m 1 '^# Commands' "$files$("$files/usr/bin/tidemark" --help | grep -o '/usr/share/doc/.*[.]md')")"
check "CA certificates" 1 "$(grep -c -m 1 'BEGIN CERTIFICATE' "$files/etc/ssl/certs/ca-certificates.crt")"

for program in tidemark tidemark-cleanup; do
  version=$(inside $program --version 2>&1) || true # programs from build/image may include uncommitted changes
  check "$program --version" "$program $(deploy/release/version.sh) (commit ${commit:0:12})" "${version/-dirty/}"
done
check "user" tidemark "$(inside busybox id -un)"
check "working directory" /var/lib/tidemark "$(inside sh -c ': >plan.yaml && pwd')"
check "entry point" '["tidemark"]' "$(config Entrypoint)"
check "command" '["serve","--config","/etc/tidemark/tidemark.yml"]' "$(config Cmd)"
check "port" '{"10920/tcp":{}}' "$(config ExposedPorts)"
check "configured user" '"10001:10001"' "$(config User)"

# Run the image's health check with and without a daemon. The container uses the host's network.
mapfile -t health < <(b inspect --type image localhost/tidemark:test | jq -r '.Docker.config.Healthcheck.Test[1:][] | @base64')
for i in "${!health[@]}"; do health[i]=$(base64 -d <<<"${health[i]}"); done
if (exec 3<>/dev/tcp/127.0.0.1/10920) 2>/dev/null; then
  echo "port 10920 is in use; skipping the health check"
else
  output=$(inside sh -s -- "${health[@]}" 2>/dev/null <<'EOF'
"$@" && echo healthy || echo unhealthy
tidemark serve --config /etc/tidemark/tidemark.yml >/dev/null &
for _ in $(busybox seq 50); do "$@" && break; sleep 0.2; done
"$@" && echo healthy || echo unhealthy
kill $!
wait $!
echo "exit $?"
EOF
  ) || true
  check "health check before and after start, and exit status" "unhealthy healthy exit 0" "${output//$'\n'/ }"
fi

step "done"
echo "$passed passed, $failed failed"
((failed == 0))
