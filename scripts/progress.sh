#!/bin/bash
# Usage: scripts/progress.sh "what is done" command [argument ...]
# Runs the command and says every 20 seconds that it is still running, so that
# a long first build is not mistaken for a hang. Passes on its exit code, and its
# output except for Go's 200 lines about downloads.
set -u
what=$1
shift
begin=$(date +%s)
echo "==> $what"
exec 3> >(grep --line-buffered -v '^go: downloading ' >&2)
filter=$!
"$@" 2>&3 3>&- &
child=$!
exec 3>&-
trap 'kill $child ${ticker-} 2>/dev/null; wait $child; exit 130' INT TERM
(
	# A sleep that outlives this script must not hold the pipe of a caller open.
	while sleep 20 >/dev/null 2>&1; do
		echo "    ... $what: $(($(date +%s) - begin)) s"
	done
) &
ticker=$!
wait $child
code=$?
kill $ticker 2>/dev/null
wait $ticker 2>/dev/null
wait $filter # the last errors
if [ $code -ne 0 ]; then
	echo "==> $what: failed after $(($(date +%s) - begin)) s" >&2
	exit $code
fi
echo "    $what: done in $(($(date +%s) - begin)) s"
