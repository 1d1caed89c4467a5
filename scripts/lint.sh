#!/bin/bash
# Usage: scripts/lint.sh [--deep] [DIRECTORY ...]
# Lints the packages in these directories, or all packages. --deep also runs the slowest linters on the heavy packages.
set -euo pipefail
cd "$(dirname "$0")/.."
# An interrupted command exits like a failed one, and the script would go on with the next.
trap 'exit 130' INT TERM
root=$PWD

# These packages import 2,000 further packages of Kubernetes, k3s and Cluster API's specs.
heavy='^lab/(cmd/kube|conformance|internal/rke2|k3s)(/|$)'
# The linters that analyze the source of every imported package, too.
heavy_flags=(--disable 'bodyclose,exhaustive,govet,nilerr,noctx,staticcheck,unparam,wastedassign')
if [ "${1-}" = --deep ]; then
	heavy_flags=()
	shift
fi

# Most of the time goes into imported packages, so all checkouts share a cache, one at a time. A cached finding has the
# path at which it was made, and golangci-lint cannot judge it elsewhere: the findings of the previous checkout must go.
cache=${XDG_CACHE_HOME:-$HOME/.cache}/drover-lint
export GOLANGCI_LINT_CACHE=$cache/entries
mkdir -p "$GOLANGCI_LINT_CACHE"
exec 9>"$cache/lock"
flock --nonblock 9 || { echo "waiting until another checkout is linted"; flock 9; }
previous=$(cat "$cache/checkout" 2>/dev/null || true)
if [ -n "$previous" ] && [ "$previous" != "$root" ]; then
	{ grep -rlFZ "$previous/" "$GOLANGCI_LINT_CACHE" || [ $? -eq 1 ]; } | xargs -0 rm -f
fi
echo "$root" >"$cache/checkout"

directories=("$@")
if [ $# -eq 0 ]; then
	all=$(go run ./test/affected --all)
	mapfile -t directories < <(sed -n 's/^lint //p' <<<"$all")
fi

# Go knows one module at a time.
declare -A groups
for directory in "${directories[@]}"; do
	if [ ! -d "$root/$directory" ] || [[ $directory == /* ]]; then
		echo "$directory is not a directory of the repository. Name it from the root, as in internal/plan." >&2
		exit 2
	fi
	module=$directory
	until [ -e "$module/go.mod" ]; do module=$(dirname "$module"); done
	if [[ $directory =~ $heavy ]]; then module=heavy; fi
	groups[$module]+=$root/$directory$'\n'
done

result=0
for group in $(printf '%s\n' "${!groups[@]}" | sort); do
	mapfile -t packages < <(printf %s "${groups[$group]}")
	module=$group flags=()
	if [ "$group" = heavy ]; then module=lab flags=("${heavy_flags[@]}"); fi
	(cd "$module" && "$root/scripts/progress.sh" "linting the packages in $module (${#packages[@]})" \
		"$root/bin/golangci-lint" run --config "$root/.golangci.yaml" "${flags[@]}" "${packages[@]}") 9>&- || result=1
done
exit "$result"
