# shellcheck shell=sh disable=SC2154,SC2034 # The renderer sets variables, and other parts read variables.
# What all of Drover's processes share. The names have a prefix, because the processes inherit the user's exports.
set -eu
bootstrap_dir=/run/cluster-api
bootstrap_sentinel=$bootstrap_dir/bootstrap-success.complete
bootstrap_failure=$bootstrap_dir/bootstrap-failure
bootstrap_faults=$bootstrap_dir/bootstrap-faults
bootstrap_log=$bootstrap_dir/bootstrap.log
bootstrap_current=$bootstrap_dir/bootstrap-step
bootstrap_console=$bootstrap_dir/.console
bootstrap_config=/etc/rancher/rke2/config.yaml
bootstrap_hook=/var/lib/cloud/scripts/per-boot/rke2-bootstrap
bootstrap_script=/etc/rancher/rke2/bootstrap.sh

# bootstrap_awaited: succeeds while the first process waits (wait.sh). Later, the host may be cleaned at any moment.
bootstrap_awaited() { kill -0 "$(cat "$bootstrap_dir/.waiting")"; } 2>/dev/null

# jinja.sh replaces these two functions.
bootstrap_unescape() { cat; }
bootstrap_find_variables() { :; }

# bootstrap_step NAME: notes what runs now. Opening the console also for reading never blocks.
bootstrap_step() {
    [ -e "$bootstrap_config" ] || bootstrap_awaited || exit
    printf '%s\n' "$1" >"$bootstrap_current"
    printf 'bootstrap: %s\n' "$1" 1<>"$bootstrap_console"
    printf '== %s\n' "$1"
}

# bootstrap_fault WHAT: notes something of the user's that went wrong. The bootstrap goes on.
bootstrap_fault() {
    printf '%s\n' "$1" >>"$bootstrap_faults"
    printf 'bootstrap: %s, going on\n' "$1" 1<>"$bootstrap_console"
    printf '%s\n' "$1"
}

# bootstrap_unhook: the next boot neither runs the script (resume.sh) nor doubts what RKE2 has written (first-start.sh).
# The link that enables the service may be on another disk than the hook.
bootstrap_unhook() { sync && rm -f "$bootstrap_hook" "$bootstrap_script.starting" && sync; }

# bootstrap_retry TIMES PAUSE COMMAND...: runs the command until it succeeds, pausing PAUSE seconds in between.
bootstrap_retry() {
    bootstrap_left=$1
    bootstrap_pause=$2
    shift 2
    until "$@"; do
        bootstrap_code=$?
        bootstrap_left=$((bootstrap_left - 1))
        [ "$bootstrap_left" -gt 0 ] || return "$bootstrap_code"
        sleep "$bootstrap_pause"
    done
}

# The kubelet's credentials may change the own Node
# (https://kubernetes.io/docs/reference/access-authn-authz/admission-controllers/#noderestriction).
bootstrap_kubectl() {
    "$bootstrap_data/bin/kubectl" --kubeconfig="$bootstrap_data/agent/kubelet.kubeconfig" --request-timeout=30s "$@"
}

# bootstrap_annotate KEY=VALUE...: sets annotations of this machine's Node, whose name may differ from the host name.
bootstrap_annotate() {
    bootstrap_node=$(bootstrap_kubectl auth whoami --output='jsonpath={.status.userInfo.username}') &&
        bootstrap_kubectl annotate --overwrite node "${bootstrap_node#system:node:}" "$@"
}
