#!/bin/bash
# Usage: scripts/quick-test.sh LIST [flag of go test ...]
# Runs the tests that need no cluster and little time, and reports what it has left out. LIST gets the directory and
# the name of each such test, with * for a whole package.
set -euo pipefail
list=$1
shift

# Packages whose TestMain starts an API server are not even compiled, and neither are the tests of the whole product.
quick_in_test='^test/(architecture|manual|support/need|support/pages|api/compat|sim/.*)$'
quick=()
whole=()
directories=$(find api cmd internal test -name node_modules -prune -o -name '*_test.go' -printf '%h\n' | sort -u)
for directory in $directories; do
	if [[ $directory == test/* && ! $directory =~ $quick_in_test ]] || grep -qF 'apiserver.Main(' "$directory"/*_test.go; then
		whole+=("$directory")
	else
		quick+=("github.com/drover-project/drover/$directory")
	fi
done

# With a new name in each run, the cache of `go test` hides no test that was left out.
DROVER_TEST_LEFT_OUT=$(mktemp)
export DROVER_TEST_LEFT_OUT
trap 'rm -f "$DROVER_TEST_LEFT_OUT"' EXIT
mkdir -p "$(dirname "$list")"
result=0
scripts/progress.sh "compiling and testing ${#quick[@]} packages" go test -short "$@" "${quick[@]}" || result=$?
sort -u "$DROVER_TEST_LEFT_OUT" | while IFS=$'\t' read -r directory rest; do
	printf '%s\t%s\n' "$(realpath --relative-to=. "$directory")" "$rest"
done >"$list"
single=$(wc -l <"$list")
printf '%s\t*\tneeds an API server or built binaries\n' "${whole[@]}" >>"$list"
find lab -name '*_test.go' -printf '%h\t*\tpart of the lab\n' | sort -u >>"$list"

echo
echo "LEFT OUT (see \"Where tests live\" in CONTRIBUTING.md; \`make test-all\` is the next tier):"
echo "- the lab and its scenarios"
echo "- ${#whole[@]} packages that need an API server or built binaries: ${whole[*]}" | fmt --tagged-paragraph --width 120
echo "- $single tests of the other packages that need a cluster or are slow: ${list#"$PWD"/} lists them"
echo
if [ "$result" -eq 0 ]; then echo "PASSED in $SECONDS s"; else echo "FAILED after $SECONDS s"; fi
exit "$result"
