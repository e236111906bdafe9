#!/usr/bin/env bash
# Publishes the results of deploy/release.sh: the image and the Helm chart to ghcr.io, and dist/ as a GitHub release.
#
# Usage: deploy/publish.sh TAG
# Needs docker, helm and gh, and the variables GITHUB_REPOSITORY (OWNER/NAME), GITHUB_ACTOR and GH_TOKEN.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/.."

tag=${1:?Usage: deploy/publish.sh TAG}
: "${GITHUB_REPOSITORY:?}" "${GITHUB_ACTOR:?}" "${GH_TOKEN:?}"
version=$(deploy/release/version.sh)
[[ $tag == "v$version" ]] || { echo "publish.sh: the tag is $tag, but CMakeLists.txt has version $version." >&2 && exit 1; }
if gh release view "$tag" --repo "$GITHUB_REPOSITORY" >/dev/null 2>&1; then
  echo "publish.sh: $tag is already published. Publish changes as a new version." >&2 && exit 1
fi
(cd dist && sha256sum --check --quiet sha256sums.txt)
grep -q "^## $version - [0-9]" CHANGELOG.md || { echo "publish.sh: give the release the heading '$version - DATE' in CHANGELOG.md." >&2 && exit 1; }
registry=ghcr.io/${GITHUB_REPOSITORY,,}

# The published chart names the published image.
chart=$(mktemp -d)
tar -xzf "dist/tidemark-$version.tgz" -C "$chart"
sed -i -e '/^  # Required. No image is published/d' -e "s|^  repository: .*|  repository: $registry|" "$chart/tidemark/values.yaml"
helm package "$chart/tidemark" --destination dist
rm -r "$chart"
(cd dist && sha256sum tidemark* third-party-licenses.txt >sha256sums.txt)

docker login ghcr.io --username "$GITHUB_ACTOR" --password-stdin <<<"$GH_TOKEN"
helm registry login ghcr.io --username "$GITHUB_ACTOR" --password-stdin <<<"$GH_TOKEN"

# Docker's default builder cannot push several platforms. The build context replaces the Dockerfile's build stages, so
# that the image contains the same programs as the tarballs.
builder=$(docker buildx create)
trap 'docker buildx rm "$builder"' EXIT
docker buildx build --builder "$builder" --platform linux/amd64,linux/arm64 --build-context roots=build/image \
  --label "org.opencontainers.image.source=https://github.com/$GITHUB_REPOSITORY" --tag "$registry:$version" --push .
helm push "dist/tidemark-$version.tgz" "oci://$registry/charts"

# The release comes last, so that it never announces an image that does not exist. Its notes are the changelog entry.
awk -v version="$version" '/^## / { selected = $2 == version; next } selected' CHANGELOG.md |
  gh release create "$tag" dist/* --repo "$GITHUB_REPOSITORY" --verify-tag --title "Tidemark $version" --notes-file -
