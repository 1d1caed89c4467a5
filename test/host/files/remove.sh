#!/bin/sh
# Removes what a host leaves behind. Usage: remove.sh FOLDER CGROUP...
# The script waits for the end of its input, which also comes if the test is interrupted or killed.
set -eu
dir=$1
shift
read -r _ || true

for cgroup; do
	tries=300
	# A control group is busy until its processes have ended.
	while [ -d "$cgroup" ] && ! find "$cgroup" -depth -type d -exec rmdir {} + 2>/dev/null; do
		tries=$((tries - 1))
		[ "$tries" -gt 0 ] || {
			echo "failed to remove $cgroup" >&2
			exit 1
		}
		sleep 0.2
	done
done
rm -rf --one-file-system "$dir"
