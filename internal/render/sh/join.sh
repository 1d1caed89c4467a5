# shellcheck shell=sh disable=SC2154 # Other parts and the renderer set the variables.
# Starts RKE2 on a joining server. RKE2 opens port 9345 before RKE2 asks the host in "server" for etcd's members. A load
# balancer may send this request back to the joining server, which has no answer, and RKE2 repeats the request without
# end (https://github.com/rancher/rke2/issues/5804). Therefore RKE2 joins directly through another server if one is
# reachable (find-server.sh), and is restarted while no server answers.
bootstrap_joining=$bootstrap_config.d/joining.yaml

# bootstrap_within SECONDS COMMAND...: ends with exit code 124 or 143 if the command takes longer. A host may lack
# timeout, or have the one of BusyBox, which ends with the exit code of SIGTERM.
bootstrap_within() {
    if timeout 9 true 2>/dev/null; then
        timeout "$@"
        return
    fi
    bootstrap_seconds=$1
    shift
    "$@" &
    while kill -0 $! 2>/dev/null; do
        if [ "$bootstrap_seconds" -le 0 ] && kill $!; then
            return 124
        fi
        bootstrap_seconds=$((bootstrap_seconds - 1))
        sleep 1
    done
    wait $!
}

bootstrap_find_server() { :; }

# RKE2 deletes the member's name and exits if another member has the name of the same node. systemd restarts RKE2 after
# some seconds, so the name is written again after each failed start.
bootstrap_prepare() {
    bootstrap_name_member
    bootstrap_find_server
}

bootstrap_start() {
    until bootstrap_within 60 systemctl start "$bootstrap_unit"; do
        bootstrap_code=$?
        if [ "$bootstrap_code" -ne 124 ] && [ "$bootstrap_code" -ne 143 ]; then
            bootstrap_end_if_stopped
            bootstrap_prepare
            return "$bootstrap_code"
        fi
        if journalctl --unit "$bootstrap_unit" --lines 10 | grep 'to retrieve etcd cluster member list'; then
            systemctl stop "$bootstrap_unit" || true
            bootstrap_prepare
        fi
    done
    systemctl is-active "$bootstrap_unit" && rm -f "$bootstrap_joining"
}
