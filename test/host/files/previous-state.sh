#!/bin/sh
# Turns the state of the tasks into that of a release that used /var/lib/drover, and adds a failed task of such a release.
set -eu
mv /var/lib/rancher/drover/* /var/lib/drover
rmdir /var/lib/rancher/drover
sed -i 's|/var/lib/rancher/drover|/var/lib/drover|g' /var/lib/drover/current/work/task.sh \
	/etc/systemd/system/drover-task.service /etc/systemd/system/rke2-server.service.d/drover-token.conf
systemctl daemon-reload

mkdir -p /var/lib/drover/tasks/failed/former/etc
cd /var/lib/drover/tasks/failed
: >begun
echo older >former/etc/changed
echo /etc/other >added
printf 'Succeeded\n\n' >prepare.result
printf 'Failed\n%s\n' "The host keeps the new state, because the change can't be reverted. The former files are in $PWD/former." >switch.result
