# shellcheck shell=sh disable=SC2154 # common.sh sets the variables.
# The last part of task.sh. Usage: task.sh install|recover|run|clean|again
# The name of the file phase.* is the phase of a switch: stage, apply, restart, check, and for a revert restore, reset
# and recheck. The data of etcd change in the phases restart and reset. Each phase can be repeated.

# The start of the unit includes ExecStartPre, so RKE2 starts only after the files are whole.
install_unit() {
    file=/etc/systemd/system/drover-task.service
    cat >"$file.new" <<UNIT
[Unit]
Description=Drover's task on this host
ConditionPathExists=/var/lib/rancher/drover/current/work/task.sh
RequiresMountsFor=/var/lib/rancher/drover
Before=rke2-server.service rke2-agent.service
StartLimitIntervalSec=0

[Service]
Type=simple
EnvironmentFile=-/etc/default/rke2-$service
EnvironmentFile=-/etc/sysconfig/rke2-$service
ExecStartPre=/bin/sh /var/lib/rancher/drover/current/work/task.sh recover
ExecStart=/bin/sh /var/lib/rancher/drover/current/work/task.sh run
TimeoutStartSec=900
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

enter() {
    mv "phase.$phase" "phase.$1"
    sync .
    phase=$1
    echo "phase $phase"
}

clean() {
    discard
    drop_images
    rm -f "$own_copy"
    systemctl disable --quiet drover-task.service || true
    mv "$work" "$dir/trash"
    rm -rf "$dir/trash"
}

# store VERB STATE MESSAGE
store() {
    printf '%s\n%.3500s\n' "$2" "${3# }" >"$dir/result"
    sync "$dir/result"
    mv "$dir/result" "$dir/$1.result"
    sync "$dir"
}

# finish VERB STATE MESSAGE
finish() {
    trap - EXIT
    [ "$1 $2" = 'prepare Succeeded' ] || rm -rf reserve downloads release
    # A failed start of RKE2 has canceled the start of these units.
    [ "$2" = Canceled ] || start_dependents
    store "$@"
    printf '%s: %s%s\n' "$1" "$2" "${3:+: ${3# }}"
    [ "$1 $2" = 'prepare Succeeded' ] || clean
    exit 0
}

# Running pods do not need the pause image, so the check of health would miss a wrong name.
pull_new_images() { while IFS= read -r image; do pull "$image" </dev/null; done <new-images; }

# check_before_download: Drover repeats a blocked change, so all that needs no release comes first.
check_before_download() {
    rm -rf release packages
    stage
    check_demands
    note_settings
    discard
    check_data
    [ -e snapshot ] || check_rotation
    # On a host with image archives, the archives of the new release may have these images.
    for file in "$data"/agent/images/*.tar* "$artifacts/$to"; do [ ! -e "$file" ] || return 0; done
    pull_new_images
}

prepare() {
    trap 'finish prepare Blocked "${problem:-failed to $step. See journalctl --unit drover-task on the host.}"' EXIT
    need_space /var/lib/rancher/drover 16
    # Room for the result, if the disk is full at the end of the switch.
    head -c 262144 /dev/urandom >reserve
    prepare_reboot
    locate
    [ -x "$data/bin/kubectl" ] || fail "The binary $data/bin/kubectl is missing."
    check_before_download
    fetch_release
    pull_new_images
    stage
    discard
    [ -e snapshot ] || prepare_guard
    : >phase.none
    find . -exec sync {} +
    finish prepare Succeeded "$remarks"
}

save_snapshot() {
    [ ! -e reversible ] && [ ! -e alone ] && [ ! -e snapshot ] && [ "$service" = server ] && has_etcd || return 0
    taken=$(date -u +%Y-%m-%dT%H:%M:%SZ) # the time in the name is rounded, and can be after the snapshot
    try 'save a local snapshot of etcd' timeout 300 "$program" etcd-snapshot save --name="before-${dir##*/}" --etcd-s3=false
    name=$(printf '%s\n' "$output" | sed -n 's/.*Snapshot \([^ ]*\) saved.*/\1/p' | head -n 1)
    saved="The local snapshot ${name:-before-${dir##*/}} has the data from before the change."
    remarks="$remarks $saved"
    echo "$saved"
    [ ! -e rolls-back ] || copy_snapshot "$name" "$taken"
}

begin() {
    trap 'finish switch Canceled "${problem:-failed to $step. See journalctl --unit drover-task on the host.}"' EXIT
    enter stage
    need_space /var/lib/rancher/drover 16
    locate
    [ "$installed" = "$to" ] || [ -d release ] || [ -d packages ] || fail 'The release on the host has changed since the preparation.'
    [ "$installed" != "$to" ] || rm -rf packages
    stage
    check_data
    save_snapshot
    remember
    printf '%s' "$remarks" >remarks
    sync remarks
    trap - EXIT
    enter apply
}

# give_up CAUSE: begins the revert, or ends a change that can't be reverted. In the phase apply, the new release has not run.
give_up() {
    rm -rf release
    if [ "$phase" != apply ] && [ -e before.lost ]; then
        [ -e rolling-back ] || mv rolls-back rolling-back
    elif [ "$phase" != apply ] && [ ! -e snapshot ]; then
        if [ -e alone ]; then
            keep_check || true
            [ -e certificates ] || [ -e keys ] || [ -e token ] || finish switch Failed "$1"
            finish switch Failed "The host has restarted RKE2 for the rotation, and has nothing to revert.$(cat remarks)$(rotation_remarks) $1"
        fi
        if [ ! -e reversible ] || [ -e token ]; then failed "The host keeps the new state, because the change can't be reverted." "$1"; fi
    fi
    printf 'reverting: %s\n' "$1"
    { printf '%s' "$1" >cause && sync cause; } || true
    enter restore
}

# failed SUMMARY CAUSE
failed() {
    keep_former || true
    keep_check || true
    held=''
    [ ! -e "$hold_unit" ] || held=" RKE2 does not start until you remove $hold_unit."
    finish switch Failed "$1$(cat remarks)$(rotation_remarks) The previous files are in $dir/former.$held $2"
}

# repair: makes the files whole, with the new or the former state.
repair() {
    if [ "$phase" = apply ]; then
        # The files for a restore may not fit the present data.
        if error=$({ [ ! -e snapshot ] || hold_rke2; } && apply 2>&1); then enter restart; else give_up "failed to apply the change: $(echo "$error" | tail -n 1 | redact)"; fi
    fi
    if [ "$phase" = restore ]; then
        # The previous release must not start with the data of the new one.
        if [ -e snapshot ] || [ -e rolling-back ]; then hold_rke2 || true; fi
        error=$(restore 2>&1) || failed "The host has failed to restore the previous state: $(echo "$error" | tail -n 1 | redact)." "$(cat cause)"
        enter reset
    fi
}

# stop_rke2: unlike a restart, a stop ends in time, and proves that an active service is a new process.
# If the stop fails, systemd starts the task again.
stop_rke2() {
    timeout 200 systemctl stop "$unit" || exit 1
}

end_success() {
    end_rotation
    retire_images
}

remove_ways_back() { rm -rf "$dir"/../*/check "$dir"/../*/former "$dir"/../*/packages "$dir"/../*/added "$db"/drover-kept-*; }

restart() {
    if [ -e reboot ]; then
        reboot_host
    elif [ ! -e snapshot ]; then
        stop_rke2 && rotate && enter check
    elif reset_data "$(cat snapshot)"; then
        enter check
    else
        give_up "$cause"
        repair
    fi
}

switch() {
    [ "$phase" != none ] || begin
    before=$(cat before.release)
    repair
    [ "$phase" != restart ] || restart
    if [ "$phase" = check ]; then
        [ ! -e snapshot ] || release_rke2
        failure=''
        [ ! -e rotate.failed ] || failure="failed to rotate the certificates: $(cat rotate.failed). "
        if ! await_health "$to" "$before"; then
            give_up "${failure}RKE2 was not healthy within $(cat health-timeout) seconds: $cause.$(diagnosis || true)"
        elif [ -n "$failure" ]; then
            give_up "${failure}RKE2 is healthy."
        else
            end_success
            remove_ways_back
            finish switch Succeeded "$(cat remarks)"
        fi
        repair
    fi
    if [ "$phase" = reset ]; then
        stop_rke2
        go_back_data
        enter recheck
    fi
    if [ -e snapshot ] || [ -e rolling-back ]; then release_rke2; fi
    if await_health "$before" "$to"; then
        remove_backups
        finish switch Reverted "$(restored), and RKE2 is healthy again.$(losses) $(cat cause)"
    fi
    finish switch Reverted "$(restored), but RKE2 is still not healthy: $cause.$(losses) $(cat cause)"
}

# A shutdown is no result: the task continues after the boot.
trap 'trap - EXIT; exit 143' TERM
phase=$(echo phase.*)
phase=${phase#phase.}
case $1 in
install) install_unit ;;
clean) clean ;;
again) check_again ;;
recover) [ -e "$dir/switch.result" ] || repair ;;
run)
    if [ -e "$dir/switch.result" ] || grep -qsxE 'Blocked|Needless' "$dir/prepare.result"; then
        clean
    elif [ "$phase" = stage ]; then
        finish switch Canceled 'The switch was interrupted before the first change.'
    elif [ -e "$dir/begun" ]; then
        switch
    elif [ ! -e "$dir/prepare.result" ]; then
        prepare
    fi
    ;;
esac
