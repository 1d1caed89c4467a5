#!/bin/sh
# Stand-in for RKE2's script of this name. As there, only the text of RKE2_DATA_DIR finds a shim, and no link is followed.
data=${RKE2_DATA_DIR:-/var/lib/rancher/rke2}
family() {
	echo "$1"
	for child in $(pgrep --parent "$1"); do family "$child"; done
}
systemctl stop rke2-server rke2-agent
for shim in $(pgrep --full "(^| )$data/data/[^/]*/bin/containerd-shim"); do
	family "$shim" | xargs kill -s KILL
done
rm -f "$data"/agent/pod-manifests/*.yaml
