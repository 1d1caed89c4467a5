# shellcheck shell=sh disable=SC2034,SC2154 # The parts of task.sh share variables.
# The unit of the task, and what a switch waits for after a boot.

# unit_names: reads the output of systemctl show, which quotes a name with a backslash.
unit_names() { sed -n '/^ActiveState=/d; s/"//g; s/\\\\/\\/g; s/^[A-Za-z]*=//p' | tr -s ' ' '\n'; }

# install_unit: the start of the unit includes ExecStartPre, so RKE2 starts only after the files are whole. The unit
# waits for all that RKE2 waits for, such as a disk or a tunnel. systemd follows no link in RequiresMountsFor.
install_unit() {
    file=/etc/systemd/system/drover-task.service
    after=$(systemctl show --property=After -- "$unit" | unit_names | grep -vxE '(drover-task|rke2-server|rke2-agent)\.service' | tr '\n' ' ')
    linked=$(readlink -m /var/lib/rancher/drover | sed 's/%/%%/g; s/["\\]/\\&/g')
    cat >"$file.new" <<UNIT
[Unit]
Description=Drover's task on this host
ConditionPathExists=/var/lib/rancher/drover/current/work/task.sh
RequiresMountsFor=/var/lib/rancher/drover "$linked"
Wants=network-online.target
After=network-online.target $after
Before=rke2-server.service rke2-agent.service
StartLimitIntervalSec=0

[Service]
Type=simple
EnvironmentFile=-/etc/default/rke2-$service
EnvironmentFile=-/etc/sysconfig/rke2-$service
ExecStartPre=/bin/sh /var/lib/rancher/drover/current/work/task.sh recover
ExecStart=/bin/sh /var/lib/rancher/drover/current/work/task.sh run
TimeoutStartSec=infinity
SuccessExitStatus=143
Restart=on-failure
RestartSec=5

[Install]
WantedBy=multi-user.target
UNIT
    chmod 644 "$file.new"
    sync "$file.new"
    mv "$file.new" "$file"
    systemctl daemon-reload
    systemctl enable --quiet drover-task.service
    sync /etc/systemd/system /etc/systemd/system/multi-user.target.wants
}

mount_point_of() { stat -c %m "$(readlink -m "$1")" 2>/dev/null; }

# has_route: RKE2 ends at once without a default route, unless it has node-ip. The kernel's own IPv6 route rejects all.
has_route() {
    grep -qsE '^[^[:space:]]+[[:space:]]+00000000[[:space:]]' /proc/net/route ||
        grep -sE '^0{32} 00 ' /proc/net/ipv6_route | grep -qv ' lo$'
}

remember_surroundings() {
    for place in "$data" "$data/data" "$data/agent" "$db" "$program"; do mount_point_of "$place" || true; done | sort -u >before.mounts
    ! has_route || : >before.route
}

# await_mounts: has no limit. Without its disk, the task would take the data for lost, and RKE2 would start an empty cluster.
await_mounts() {
    while IFS= read -r place; do
        [ "$(mount_point_of "$place")" = "$place" ] || echo "waiting until $place is mounted"
        until [ "$(mount_point_of "$place")" = "$place" ]; do sleep 1; done
    done <before.mounts
}

# await_route: after a power loss, the site's router may come later than the host. The change may also have removed the
# route, so the wait has a limit.
await_route() {
    [ -e before.route ] && ! has_route || return 0
    echo 'waiting for a default route'
    uptime_now
    deadline=$((now + 900))
    until has_route || [ "$now" -ge "$deadline" ]; do
        sleep 1
        uptime_now
    done
}
