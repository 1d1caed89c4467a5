#!/bin/sh
# In place of timeout. After a boot, RKE2 wins the race against the task that stops it, and meets whatever is on the disk.
if [ "$2 $3" = 'systemctl stop' ] && mkdir /run/has-raced 2>/dev/null; then
	/usr/bin/timeout 5 systemctl start "$4"
fi
exec /usr/bin/timeout "$@"
