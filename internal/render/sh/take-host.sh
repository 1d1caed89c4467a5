# shellcheck shell=sh disable=SC2154 # Other parts and the renderer set the variables.
# Takes the host, and removes what Drover has set up for a former Machine and rke2-uninstall.sh leaves: the unit of
# tasks, and drop-ins. An adopted Machine has had tasks, but no file "used". A machine image may have drop-ins with the
# names of the bootstrap's, so only that file proves that they are from a former Machine. "$@" are these names.
bootstrap_claim
if ! bootstrap_names_us "$bootstrap_home/used"; then
    [ ! -e /var/lib/rancher/drover ] || systemctl disable --now drover-task || true
    rm -rf /var/lib/rancher/drover /etc/systemd/system/rke2-*.service.d/drover-* || true
    [ ! -e "$bootstrap_home/used" ] || for bootstrap_file; do
        rm -f /etc/systemd/system/rke2-*.service.d/"$bootstrap_file.conf" "$bootstrap_config.d/00-node-name.yaml"
    done
    mkdir -p "$bootstrap_home"
    # The file "directories" lists the data directories of this Machine, for cleanup.sh.
    echo "$bootstrap_data" >"$bootstrap_home/directories"
    echo "$bootstrap_owner" >"$bootstrap_home/used"
fi
