#!/bin/sh
# Stands in for RKE2's script of this name: removes RKE2 with its data, its configuration and the password of the Node.
# Like the original, it leaves drop-ins, other units, /etc/default and /run/cluster-api, and knows another data directory
# or prefix only from the environment.
set -e

[ -e /run/lab/instance.json ] || { echo "${0##*/}: this is not a lab machine" >&2; exit 1; }
data="${RKE2_DATA_DIR:-/var/lib/rancher/rke2}"
prefix="${INSTALL_RKE2_ROOT:-/usr/local}"

killall="$(dirname "$0")/rke2-killall.sh"
[ ! -e "${killall}" ] || "${killall}"

# From here on, the script deletes itself even after a failure.
trap 'rm -f "${prefix}/bin/rke2-uninstall.sh"' EXIT

systemctl disable rke2-server rke2-agent || true
find "${prefix}/lib/systemd/system" \( -name 'rke2-*.service' -o -name 'rke2-*.env' \) -delete
find /etc/systemd/system -name 'rke2-*.service' -delete
rm -rf "${prefix}/bin/rke2" "${prefix}/bin/rke2-killall.sh" "${prefix}/share/rke2"
rm -rf /etc/rancher/rke2 /etc/rancher/node /etc/cni /opt/cni/bin /var/lib/cni /var/log/pods /var/log/containers /var/log/calico
rm -rf --one-file-system /var/lib/kubelet || true
rm -rf "${data}"
rmdir /etc/rancher /var/lib/rancher 2>/dev/null || true
echo "RKE2 is removed"
