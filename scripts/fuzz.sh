#!/usr/bin/env bash
# Usage: scripts/fuzz.sh --list | DURATION [NAME ...]
# Runs the function FuzzNAME of each name, or all such functions. Go writes an input that fails to testdata/fuzz.
set -euo pipefail
cd "$(dirname "$0")/.."

# Conversion fills objects with random values by itself.
list() {
	{ echo Conversion && grep -rhoP --include='*_test.go' '^func Fuzz\K\w+' cmd internal test; } | LC_ALL=C sort
}

if [ "$1" = --list ]; then
	list
	exit
fi
duration=$1
shift
names=("$@")
[ $# -gt 0 ] || mapfile -t names < <(list)
for name in "${names[@]}"; do
	if [ "$name" = Conversion ]; then
		go test -vet=off ./internal/webhook/conversion -run TestRoundTrip -count=1 -parallel 4 -timeout 0 -v -args -fuzz-time "$duration"
	elif file=$(grep -rlF --include='*_test.go' "func Fuzz$name(" cmd internal test); then
		go test -vet=off "./${file%/*}" -run '^$' -fuzz "^Fuzz$name\$" -fuzztime "$duration" -fuzzminimizetime 5x -timeout 0
	else
		echo "No fuzz test is called $name. Choose from: $(list | xargs)" >&2
		exit 1
	fi
done
