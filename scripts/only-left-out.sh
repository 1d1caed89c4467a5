#!/bin/bash
# Usage: go test -exec 'scripts/only-left-out.sh LIST' ...
# Runs those tests of a package that scripts/quick-test.sh has written into LIST.
set -euo pipefail
list=$1
shift
root=$(cd "$(dirname "$0")/.." && pwd -P)
here=$(pwd -P)
names=$(awk -F '\t' -v directory="${here#"$root"/}" '$1 == directory { print $2 }' "$list" | sort -u | paste -sd '|')
case $names in
'')
	echo "$list has no test of $PWD" >&2
	exit 1
	;;
'*') exec "$@" ;;
*) exec "$@" -test.run="^($names)\$" ;;
esac
