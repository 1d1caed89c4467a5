# shellcheck shell=sh disable=SC2154 # Other parts and the renderer set the variables.
# Takes the host, and removes what Drover has set up for a former Machine and rke2-uninstall.sh leaves: drop-ins, and
# the unit of tasks. A machine image may have drop-ins of the same names, so the file "used" proves a former Machine.
bootstrap_claim
if [ -e "$bootstrap_home/used" ] && ! bootstrap_names_us "$bootstrap_home/used"; then
    systemctl disable --now drover-task.service || true
    rm -f /var/lib/rancher/drover/current "$bootstrap_config.d/00-node-name.yaml"
    for bootstrap_file in "$bootstrap_proxy" "$bootstrap_kubelet" drover-token; do
        rm -f /etc/systemd/system/rke2-*.service.d/"$bootstrap_file.conf"
    done
fi
mkdir -p "$bootstrap_home"
# The file "directories" lists the data directories of this Machine, for cleanup.sh.
bootstrap_names_us "$bootstrap_home/used" || echo "$bootstrap_data" >"$bootstrap_home/directories"
echo "$bootstrap_owner" >"$bootstrap_home/used"
