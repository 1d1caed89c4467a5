# shellcheck shell=sh disable=SC2154 # Other parts and the renderer set the variables.
# Replaces the data of etcd. The step comes before the service is enabled, so that a reboot starts no server with other
# data.
#
# RKE2 writes reset-flag before etcd starts, and ends with status 0 after every request to shut down, also for an error
# such as a failed write to etcd (k3s-io/k3s: pkg/etcd, Reset; pkg/cluster, Start). Only RKE2's message proves the reset.
#
# Each try starts without data of etcd. Data that the host had before are moved aside. Once the service has started,
# the data must never be replaced again, so the step leaves a file of its own. The names belong to the Machine, because
# a host can be used again.
bootstrap_step 'restore the etcd data'
bootstrap_server=$bootstrap_data/server
bootstrap_restored=$bootstrap_server/restored-$bootstrap_suffix
bootstrap_former=$bootstrap_server/db/before-restore-$bootstrap_suffix
bootstrap_restore() {
    rm -rf "$bootstrap_server/db/etcd" "$bootstrap_server/db/reset-flag" || return
    bootstrap_from=$(($(wc -c <"$bootstrap_log") + 1))
    (
        eval "$(bootstrap_environment rke2-server)"
        exec "$bootstrap_program" server --cluster-reset --cluster-reset-restore-path="$bootstrap_snapshot"
    ) >>"$bootstrap_log" 2>&1 || return
    if [ ! -e "$bootstrap_server/db/reset-flag" ] ||
        ! tail -c "+$bootstrap_from" "$bootstrap_log" | grep 'cluster membership has been reset' >/dev/null; then
        echo 'RKE2 ended before the reset of etcd was complete'
        return 1
    fi
}
if [ ! -e "$bootstrap_restored" ]; then
    # The machine image may have enabled the service.
    systemctl disable --now "$bootstrap_unit" || true
    if [ ! -e "$bootstrap_former" ]; then
        mkdir -p "$bootstrap_data"
        (umask 077 && mkdir -p "$bootstrap_server/db/etcd")
        mv "$bootstrap_server/db/etcd" "$bootstrap_former"
    fi
    bootstrap_retry 5 30 bootstrap_restore
    # RKE2 has written the keys of the snapshot without a sync.
    sync
    : >"$bootstrap_restored"
fi
rm -f "$bootstrap_config.d/~restore.yaml"
