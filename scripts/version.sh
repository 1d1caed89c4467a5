#!/usr/bin/env bash
# Usage: VERSION=v1.0.1 scripts/version.sh set|check
# The pages have the addresses of the release that the next tag publishes, so tagging needs no change of a page.
# set changes that version, and check fails unless the checkout describes VERSION. A pre-release has the pages of its release.
set -euo pipefail
cd "$(dirname "$0")/.."
release=${VERSION:?}
release=${release%%-*}
current=$(sed -n 's/^VERSION ?= //p' scripts/release.mk)
# Each of these texts is followed by a version of Drover.
before='(drover-project/drover/releases/(download/)?v|charts/drover( --version |:)|drover-project/drover:v|kubectl-drover[_@]v|rke2:v)'

fail() {
	printf '%s\n' "$@" >&2
	exit 1
}

# pages prints the pages that have an address of a release.
pages() {
	git grep --files-with-matches -E "${before}[1-9]" -- README.md 'docs/*.md' ':!docs/adr' ':!docs/tested.md'
}

set_version() {
	local old=${current#v} files file text
	old=${old//./\\.}
	files=$(pages)
	for file in scripts/release.mk $files; do
		text=$(sed -E "s/(v|--version |drover[-:])$old([^0-9]|\$)/\\1${release#v}\\2/g" "$file")
		printf '%s\n' "$text" >"$file"
	done
	echo "The pages and make name $release. Add the heading \"## [${release#v}]\" to CHANGELOG.md."
}

check() {
	local files others
	[[ $current == "$release" ]] || fail "The pages describe $current, not $release. Run: make set-version VERSION=$release"
	files=$(pages)
	# CAPRKE2's versions begin with 0.
	# shellcheck disable=SC2086 # a list of files
	others=$(grep -HnoE "${before}[1-9][0-9.]*[0-9]" $files | grep -vE "[v :]${release#v}\$" || true)
	[[ -z $others ]] || fail "These addresses name another version than $release:" "$others"
	grep -qF "## [${release#v}]" CHANGELOG.md || fail "CHANGELOG.md has no heading \"## [${release#v}]\"."
}

case ${1-} in
set) set_version ;;
check) check ;;
*) fail "usage: scripts/version.sh set|check" ;;
esac
