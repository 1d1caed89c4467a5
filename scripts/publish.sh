#!/usr/bin/env bash
# Usage: VERSION=v1.0.1 GH_REPO=OWNER/NAME scripts/publish.sh files|is-newest
# The steps of the release workflow that call GitHub, with gh. Each step can be repeated.
# files tags the API module and publishes dist/release. is-newest prints true or false.
set -euo pipefail
cd "$(dirname "$0")/.."
: "${VERSION:?}" "${GH_REPO:?}" "${DIST:=dist}"

# tags_of CONDITION prints the tags of the releases that meet a condition of jq.
tags_of() {
	jq --raw-output ".[] | select($1) | .tagName" <<<"$releases"
}

# A pre-release or a patch of an earlier series replaces neither the latest release nor the manual.
is_newest() {
	local highest
	highest=$({ tags_of '(.isDraft or .isPrerelease) | not' && echo "$VERSION"; } | sort --version-sort | tail -n 1)
	if [[ $VERSION != *-* && $VERSION == "$highest" ]]; then echo true; else echo false; fi
}

# Go finds the versions of the module in the directory api by tags with this prefix. GitHub refuses to create a tag
# that exists, so a tag at another commit stops the release.
tag_api() {
	local commit tagged
	commit=$(git rev-parse HEAD)
	tagged=$(gh api "repos/$GH_REPO/git/ref/tags/api/$VERSION" --jq .object.sha 2>/dev/null) || tagged=
	[[ $tagged == "$commit" ]] || gh api "repos/$GH_REPO/git/refs" --silent -f "ref=refs/tags/api/$VERSION" -f "sha=$commit"
}

notes() {
	local source=https://github.com/$GH_REPO/blob/$VERSION
	echo "[Install]($source/docs/install.md), [upgrade]($source/docs/upgrade-drover.md), or read the [changes]($source/CHANGELOG.md)."
	printf '\n%s\n' 'The image and the Helm chart:'
	# shellcheck disable=SC2016 # Markdown
	sed 's/.*/- `&`/' "$DIST/pushed.txt"
}

files() {
	local draft published prerelease=false latest
	draft=$(tags_of '.tagName == env.VERSION and .isDraft')
	published=$(tags_of '.tagName == env.VERSION and (.isDraft | not)')
	tag_api
	if [[ -n $published ]]; then
		echo "$VERSION is already published, and keeps its files."
		return
	fi
	# gh publishes a release after the last upload. A cancelled run leaves a draft with some of the files.
	[[ -z $draft ]] || gh release delete "$VERSION" --yes
	[[ $VERSION != *-* ]] || prerelease=true
	latest=$(is_newest)
	notes | gh release create "$VERSION" "$DIST"/release/* --verify-tag --title "$VERSION" --prerelease="$prerelease" --latest="$latest" --notes-file -
}

releases=$(gh release list --limit 1000 --json tagName,isDraft,isPrerelease)
case ${1-} in
files) files ;;
is-newest) is_newest ;;
*)
	echo "usage: scripts/publish.sh files|is-newest" >&2
	exit 1
	;;
esac
