#!/bin/bash
# Usage: scripts/check.sh BASE [flag of go test ...]
# Generates, lints and tests what depends on the difference between a commit and the work tree. BASE may be empty.
set -euo pipefail
cd "$(dirname "$0")/.."
# An interrupted command exits like a failed one, and the script would go on with the next.
trap 'exit 130' INT TERM
base=${1:-$(git merge-base HEAD '@{upstream}' 2>/dev/null || echo HEAD)}
shift
if ! commit=$(git rev-parse --quiet --verify --end-of-options "$base^{commit}"); then
	echo "BASE=$base is not a commit of this repository." >&2
	exit 2
fi

changed() {
	git -c core.quotePath=false diff --name-only --no-renames "$commit" --
	git -c core.quotePath=false ls-files --others --exclude-standard
}
files=$(changed)
if [ -z "$files" ]; then
	echo "Nothing has changed since $(git log -1 --format='%h (%s)' "$commit"). To check the last commit: make check BASE=HEAD~1"
	exit 0
fi
echo "Files that have changed since $(git log -1 --format='%h (%s)' "$commit"): $(wc -l <<<"$files")"

if grep -qE '^(api/|lab/api/|internal/webhook/admission/|config/(crd|webhook)/|docs/reference/(api\.md|generator\.yaml|templates/)|tools/go\.)' <<<"$files"; then
	make --no-print-directory generate-manifests
fi
make --no-print-directory generate-pages

affected=$(changed | go run ./test/affected)
mapfile -t tested < <(sed -n 's/^test //p' <<<"$affected")
mapfile -t linted < <(sed -n 's/^lint //p' <<<"$affected")

# The tests often wait, and the linters use that time. Their process group lets them end with this script.
log=$(mktemp)
set -m
{ [ ${#linted[@]} -eq 0 ] || scripts/lint.sh "${linted[@]}"; } </dev/null >"$log" 2>&1 &
linters=$!
set +m
trap 'kill -- "-$linters" 2>/dev/null || true; rm -f "$log"' EXIT

result=0
printf '%s\n' "${tested[@]}" | scripts/unit.sh "$@" || result=1
wait "$linters" || result=1
grep -v '^    \.\.\. ' "$log" || true

echo
echo "LEFT OUT: the scenarios, the links of the pages, and tests with a make target of their own (see CONTRIBUTING.md)."
if [ "$result" -eq 0 ]; then echo "PASSED in $SECONDS s"; else echo "FAILED after $SECONDS s"; fi
exit "$result"
