# shellcheck shell=sh disable=SC2154 # The renderer sets the variables.
# A script of its own, for an infrastructure provider that runs commands on the host of a deleted Machine. The script
# fails unless it has cleaned the host.
# The provider also runs the commands if the bootstrap was refused or never ran, and writes this file on any host that
# it tries. So the text is the same for all Machines, and only the files of take-host.sh say whose host this is.
bootstrap_cluster="$1 at ${2:?usage: cleanup.sh NAMESPACE/CLUSTER ENDPOINT [INTERFACE]}"
bootstrap_refuse() { echo "not cleaned: $1" && exit 1; }
cd "$bootstrap_home" || exit
# A refused bootstrap has left its keys.
rm -rf files
if ! grep -qsF "Cluster $bootstrap_cluster," used; then
    rm -rf refused
    bootstrap_refuse "no Machine of the cluster $bootstrap_cluster has taken this host"
fi
[ ! -e refused ] || bootstrap_refuse 'the data belong to another Machine of this cluster'

PATH=$PATH:/usr/local/bin:/opt/rke2/bin
bootstrap_steps=$(cat /run/cluster-api/.steps 2>/dev/null) && grep -qs supervise "/proc/$bootstrap_steps/cmdline" && kill -TERM "-$bootstrap_steps"
for bootstrap_unit in drover-task rke2-server rke2-agent; do
    systemctl disable --now "$bootstrap_unit.service"
done
# RKE2 runs in the directory that was marked last.
bootstrap_active=$(tail -n 1 directories)
# The script finds pods by the path of their shim, in which newer releases of containerd resolve links.
for bootstrap_at in "$(dirname "$(readlink -m "$bootstrap_active/data")")" "$bootstrap_active"; do
    RKE2_DATA_DIR=$bootstrap_at rke2-killall.sh
done
# kube-vip leaves the virtual address when it is killed.
[ $# -lt 3 ] || ip address delete "$2/32" dev "$3"
# shellcheck disable=SC2062 # The pattern is the input. As an argument, grep would find itself.
bootstrap_etcd_runs() { echo "--config-file=$bootstrap_active/server/db/etcd/config" | grep -sqzxFf - -- /proc/[0-9]*/cmdline; }
for _ in 1 2 3 4 5 6 7 8 9; do ! bootstrap_etcd_runs || sleep 1; done
! bootstrap_etcd_runs || bootstrap_refuse 'rke2-killall.sh has not stopped etcd'
[ -s directories ] || bootstrap_refuse "$bootstrap_home/directories does not name the data directory"
[ ! -e "$bootstrap_active/bin" ] || command -v rke2-uninstall.sh || bootstrap_refuse 'rke2-uninstall.sh is missing'

# bootstrap_empty DIRECTORY: deletes only what belongs to RKE2, because the directory may be a disk with other files.
bootstrap_empty() {
    # The script can't know which Machine is deleted, so a server's data stay. A move would take mounted disks along.
    if [ -e "$1/server/db" ]; then
        bootstrap_kept=$(mktemp -d /var/lib/rke2-previous.XXXXXX) || exit
        cp -al "$1/server" "$bootstrap_kept" 2>/dev/null ||
            { rm -rf "$bootstrap_kept/server" && cp -a "$1/server" "$bootstrap_kept" && sync; } ||
            { rm -rf "$bootstrap_kept" && bootstrap_refuse "$1/server can't be copied to /var/lib"; }
    fi
    rm -rf "${1:?}/server" "${1:?}/agent" "${1:?}/data" "${1:?}/bin"
    [ -z "$(find "$1/server" "$1/agent" -type f 2>/dev/null)" ] || bootstrap_refuse "files in $1 can't be deleted"
    rm -f "$1/machine"
}
while IFS= read -r bootstrap_at; do
    bootstrap_empty "$bootstrap_at"
done <directories
rm -rf /var/lib/rancher/drover /etc/systemd/system/drover-task.service /etc/systemd/system/rke2-*.service.d/drover-*.conf
if command -v rke2-uninstall.sh; then
    # The script also fails if it can't delete a mount point in the data directory, which comes after the configuration.
    rke2-uninstall.sh || [ ! -e /etc/rancher/rke2 ] || bootstrap_refuse 'rke2-uninstall.sh has failed'
fi
rm -rf /etc/rancher/rke2
rmdir /var/lib/rancher/rke2 2>/dev/null
# The host counts as free only when a power loss can't bring the data back.
echo cleaned >used.new && sync && mv used.new used && sync
