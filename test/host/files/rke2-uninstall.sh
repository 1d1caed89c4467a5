#!/bin/sh
# Stand-in for RKE2's script of this name, with the method "tar".
set -eu
for role in server agent; do
	systemctl stop "rke2-$role" || true
	systemctl disable "rke2-$role" || true
done
find /etc/systemd/system /usr/local/lib/systemd/system -name 'rke2-*.service' -delete
rm -rf /usr/local/bin/rke2 /etc/rancher/rke2 /etc/rancher/node /var/lib/rancher/rke2
/usr/local/sbin/instant 'RKE2 is uninstalled'
systemctl daemon-reload
