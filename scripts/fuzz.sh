#!/usr/bin/env bash
# Usage: scripts/fuzz.sh --list | --packages | DURATION [NAME ...]
# Runs the function FuzzNAME of each name, or all such functions. Go writes an input that fails to testdata/fuzz.
set -euo pipefail
cd "$(dirname "$0")/.."

# Conversion fills objects with random values by itself.
list() {
	{ echo Conversion && grep -rhoP --include='*_test.go' '^func Fuzz\K\w+' cmd internal test; } | LC_ALL=C sort
}

package_of() {
	local file=internal/webhook/conversion/
	[ "$1" = Conversion ] || file=$(grep -rlF --include='*_test.go' "func Fuzz$1(" cmd internal test) || return
	echo "./${file%/*}"
}

case $1 in
--list)
	list
	exit
	;;
--packages)
	for name in $(list); do
		echo "$name $(package_of "$name")"
	done
	exit
	;;
esac
duration=$1
shift
names=("$@")
[ $# -gt 0 ] || mapfile -t names < <(list)
for name in "${names[@]}"; do
	if [ "$name" = Conversion ]; then
		go test -vet=off "$(package_of "$name")" -run TestRoundTrip -count=1 -parallel 4 -timeout 0 -v -args -fuzz-time "$duration"
	elif package=$(package_of "$name"); then
		go test -vet=off "$package" -run '^$' -fuzz "^Fuzz$name\$" -fuzztime "$duration" -fuzzminimizetime 5x -timeout 0
	else
		echo "No fuzz test is called $name. Choose from: $(list | xargs)" >&2
		exit 1
	fi
done
