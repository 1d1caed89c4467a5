# shellcheck shell=sh disable=SC2154 # The renderer sets the variables.
# A script of its own, for an infrastructure provider that runs commands on the host of a deleted Machine. $1 is the
# cluster as "NAMESPACE/NAME at ENDPOINT". The script fails unless it has cleaned the host.
# The provider also runs the commands if the bootstrap was refused or never ran, and writes this file on any host that
# it tries. So the text is the same for all Machines, and only take-host.sh says whose host this is.
bootstrap_cluster=${1:?usage: cleanup.sh \'NAMESPACE/NAME at ENDPOINT\'}
cd "$bootstrap_home" || exit
# A refused bootstrap has left its keys.
rm -rf files
if ! grep -qsF "Cluster $bootstrap_cluster," used; then
    rm -rf refused
    echo "not cleaned: no Machine of the cluster $bootstrap_cluster has taken this host"
    exit 1
elif [ -e refused ]; then
    echo 'not cleaned: the data belong to another Machine of this cluster'
    exit 1
fi
PATH=$PATH:/usr/local/bin:/opt/rke2/bin
bootstrap_steps=$(cat /run/cluster-api/.steps 2>/dev/null) && grep -qs supervise "/proc/$bootstrap_steps/cmdline" && kill -TERM "-$bootstrap_steps"
systemctl disable --now drover-task.service
RKE2_DATA_DIR=$(bootstrap_data_dir)
export RKE2_DATA_DIR="${RKE2_DATA_DIR:-/var/lib/rancher/rke2}"
# The script can't know which Machine is deleted, so the data of a server stay.
if [ -e "$RKE2_DATA_DIR/server/db" ]; then
    systemctl disable --now rke2-server.service
    rke2-killall.sh
    bootstrap_kept=$(mktemp -d /var/lib/rke2-previous.XXXXXX) && mv "$RKE2_DATA_DIR/server" "$bootstrap_kept" || exit
fi
rm -rf /var/lib/rancher/drover
if command -v rke2-uninstall.sh; then
    rke2-uninstall.sh
elif [ ! -e "$RKE2_DATA_DIR/bin" ]; then
    # RKE2 has never run.
    rm -rf "$RKE2_DATA_DIR/machine" "$RKE2_DATA_DIR/server" "$RKE2_DATA_DIR/agent" /etc/rancher/rke2
    rmdir "$RKE2_DATA_DIR"
fi
if [ -e "$RKE2_DATA_DIR/machine" ]; then
    echo "not cleaned: $RKE2_DATA_DIR still exists, and rke2-uninstall.sh is missing or has failed"
    exit 1
fi
echo cleaned >used
