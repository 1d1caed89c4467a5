#!/bin/bash
# Usage: scripts/unit.sh [flag of go test ...] <DIRECTORIES
# Tests the packages in the directories, one in each line. Packages that need a lab or a build tag have their own make targets.
set -euo pipefail
cd "$(dirname "$0")/.."
# An interrupted command exits like a failed one, and the script would go on with the next.
trap 'exit 130' INT TERM

api=() product=() suites=() lab=()
while read -r directory; do
	if [ -n "$directory" ] && [[ ! -d $directory || $directory == tools/* ]]; then
		echo "$directory is not a directory of the modules in ., api and lab." >&2
		exit 2
	fi
	case $directory in
	'' | lab/scenarios | lab/conformance | lab/conformance/*) ;;
	api/*) api+=("./${directory#api/}") ;;
	lab/*) lab+=("./${directory#lab/}") ;;
	test/sim/* | test/support/*) product+=("./$directory") ;;
	test/*) suites+=("./$directory") ;;
	*) product+=("./$directory") ;;
	esac
done < <(sort -u)

flags=("$@")
result=0
test_module() {
	local module=$1 packages
	shift
	[ $# -gt 0 ] || return 0
	mapfile -t packages < <(go -C "$module" list -e -f '{{if or .TestGoFiles .XTestGoFiles}}{{.ImportPath}}{{end}}' "$@")
	wait $!
	[ ${#packages[@]} -eq 0 ] || go -C "$module" test "${flags[@]}" "${packages[@]}" || result=1
}
test_module api "${api[@]}"
test_module . "${product[@]}"
test_module lab "${lab[@]}"
# These build and start other programs, and Go's cache of results does not know what those read.
flags+=(-count=1)
test_module . "${suites[@]}"
exit "$result"
