#!/bin/sh
# In place of sync. Without arguments, the real program would also write the disks of other hosts, and hide their losses.
/usr/local/sbin/instant "sync $*"
[ $# != 0 ] || set -- -f / /mnt/*/
[ "$*" != '-f / /mnt/*/' ] || set -- -f /
exec /usr/bin/sync "$@"
