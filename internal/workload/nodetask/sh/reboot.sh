# shellcheck shell=sh disable=SC2034,SC2154 # The parts of task.sh share variables.
# The reboot of the host. The file "reboot" identifies the request, and exists only for such a task.

# last_request has the latest request, and the ID of a boot from before that request. The file outlives the tasks, so
# that the host reboots once, whatever Drover forgets.
last_request=${dir%/*/*}/reboot

boot_id() { cat /proc/sys/kernel/random/boot_id; }

# booted_since_request: compares two durations, and no times. The age of the first process also fits a host in a container.
booted_since_request() {
    if read -r request boot 2>/dev/null <"$last_request" && [ "$request" = "$(cat reboot)" ]; then
        [ "$boot" != "$(boot_id)" ]
        return
    fi
    uptime_now
    ticks=$(sed 's/.*) //' /proc/1/stat | cut -d ' ' -f 20)
    [ $((now - ticks / $(getconf CLK_TCK 2>/dev/null || echo 100))) -lt "$(cat reboot-age)" ]
}

# is_inhibited: sets $inhibited to the reason. Before systemd 257, root overrides a lock, such as that of a package
# manager (systemd: NEWS, "CHANGES WITH 257").
is_inhibited() {
    if locks=$(timeout 20 busctl get-property org.freedesktop.login1 /org/freedesktop/login1 org.freedesktop.login1.Manager BlockInhibited 2>/dev/null); then
        inhibited='a program blocks the shutdown: see systemd-inhibit --list'
        echo "$locks" | grep -qw shutdown
    else
        inhibited='logind does not report whether a program blocks the shutdown: see systemctl status systemd-logind'
        ! lacks_logind
    fi
}

# lacks_logind: needs an answer of systemd. A unit that is missing or masked is inactive, and one that has failed is not.
lacks_logind() { [ "$(timeout 20 systemctl is-active systemd-logind 2>/dev/null)" = inactive ]; }

prepare_reboot() {
    [ -e reboot ] || return 0
    step='note the request for a reboot'
    ! booted_since_request || finish prepare Needless 'The host has booted since the request.'
    ! is_inhibited || fail "The host can't reboot, because $inhibited."
    boot_id >before.boot-id
    echo "$(cat reboot) $(boot_id)" | place "$last_request" 600
}

has_rebooted() { [ "$(boot_id)" != "$(cat before.boot-id)" ]; }

# reboot_host: the phase changes before the call, so nothing repeats the call. The check of health needs the new boot.
reboot_host() {
    enter check
    ! has_rebooted || return 0
    ! is_inhibited || give_up "failed to reboot: $inhibited"
    echo 'rebooting'
    # A soft reboot would keep the kernel.
    output=$(SYSTEMCTL_SKIP_AUTO_SOFT_REBOOT=1 timeout 60 systemctl reboot 2>&1) ||
        give_up "failed to reboot: $(printf '%s\n' "${output:-the command has failed or timed out}" | tail -n 1)"
}

# check_reboot: the status of the Node outlives a reboot, so the kubelet has to report the new boot.
check_reboot() {
    [ -e reboot ] || return 0
    has_rebooted || unhealthy 'the host has not rebooted' || return
    reported=$(get '{.status.nodeInfo.bootID}' node "$node") || unhealthy 'the API server does not answer' || return
    [ "$reported" != "$(cat before.boot-id)" ] || unhealthy 'the kubelet has not reported since the reboot'
}
