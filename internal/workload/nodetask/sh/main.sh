# shellcheck shell=sh disable=SC2154 # common.sh sets the variables.
# The last part of task.sh. Usage: task.sh install|recover|run|clean|again
# The name of the file phase.* is the phase of a switch: stage, apply, restart, check and end. A revert has restore,
# reset and recheck. A rollback that fails goes on with forward, and then with check. The data of etcd change in the
# phases restart, reset and forward. Each phase can be repeated.

enter() {
    mv "phase.$phase" "phase.$1"
    sync .
    phase=$1
    echo "phase $phase"
}

# clean: the directory of the task goes last, because a boot repeats the rest only while that directory exists.
clean() {
    discard
    drop_images
    rm -f "$own_copy"
    remove_hold
    systemctl disable --quiet drover-task.service || true
    sync_disks || true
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

# finish VERB STATE MESSAGE: a result must not reach the disk before what it reports.
finish() {
    trap - EXIT
    [ "$1 $2" = 'prepare Succeeded' ] || rm -rf reserve downloads release
    # A failed start of RKE2 has canceled the start of these units.
    [ "$2" = Canceled ] || start_dependents
    sync_disks
    trust_layers
    store "$@"
    printf '%s: %s%s\n' "$1" "$2" "${3:+: ${3# }}"
    [ "$1 $2" != 'prepare Succeeded' ] || exit 0
    clean
    # In recover, RKE2 waits for the end of this process.
    case $command-$2 in run-Reverted | run-Failed) outlast_full_disk ;; esac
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
    check_space
    [ -e snapshot ] || check_rotation
    unpack_doubtful_layers
    note_layers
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
    check_space
    stage
    discard
    [ -e snapshot ] || prepare_guard
    : >phase.none
    finish prepare Succeeded "$remarks"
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
    check_space
    copy_former
    save_snapshot
    install_hold
    note_layers
    step='note the state of the host'
    remember
    printf '%s' "$remarks" >remarks
    sync_disks
    trap - EXIT
    enter apply
}

# note FILE TEXT: a full disk must not stop a revert.
note() { { printf '%s' "$2" >"$1.new" && sync "$1.new" && mv "$1.new" "$1"; } || true; }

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
    note cause "$1"
    enter restore
}

# failed SUMMARY CAUSE
failed() {
    keep_former || true
    keep_check || true
    held=''
    [ ! -e "$hold" ] || held=" The installed release may not fit the data, so RKE2 does not start until you remove $hold."
    finish switch Failed "$1$(cat remarks)$(rotation_remarks) The previous files are in $dir/former.$held $2"
}

# is_installed RELEASE
is_installed() { [ "$(release_of "$(cat before.program)")" = "$1" ]; }

last_line() { printf '%s\n' "$1" | tail -n 1 | redact; }

# repair: makes the files whole, with the new or the former state.
repair() {
    if [ "$phase" = apply ]; then
        # The files for a restore may not fit the present data.
        if error=$({ [ ! -e snapshot ] || hold_rke2; } && apply 2>&1); then enter restart; else give_up "failed to apply the change: $(last_line "$error")"; fi
    fi
    [ "$phase" = restore ] || return 0
    if [ -e snapshot ] || [ -e rolling-back ]; then
        # The previous release must not start with the data of the new one. Newer releases of systemd ask no condition
        # when they restart a service. A stop would cancel the start that a boot has queued.
        hold_rke2 || true
        [ "$(systemctl is-active "$unit")" = inactive ] || stop_rke2
    fi
    if error=$(restore 2>&1); then
        enter reset
        return
    fi
    error="The host has failed to restore the previous state: $(last_line "$error")."
    if [ -e rolling-back ]; then
        give_up_rollback "$error"
    elif [ -e snapshot ] && is_installed "$(cat before.release)"; then
        note restore.failed "$error"
        enter reset
    else
        failed "$error" "$(cat cause)"
    fi
}

# give_up_rollback CAUSE: the data of the new release are then the best that the host has.
give_up_rollback() {
    printf 'giving up the rollback: %s\n' "$1"
    note remarks "$(cat remarks) The rollback has failed, so the host has started the new release with its data again: ${1%.}."
    enter forward
}

# go_forward: undoes a rollback.
go_forward() {
    hold_rke2 || true
    rm -f "$own_copy"
    take_kept_data
    error=$(apply_again 2>&1) || is_installed "$to" ||
        failed "The host has failed to install the new release again: $(last_line "$error")." "$(cat cause)"
    rm -f rolling-back before.lost
    enter check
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

# remove_ways_back: a renewal or a reboot proves nothing about an earlier change, and may come without a person.
remove_ways_back() {
    if [ -e alone ] && [ ! -e snapshot ]; then
        rm -rf "$dir/check" "$dir/former"
    else
        rm -rf "$dir"/../*/check "$dir"/../*/former "$dir"/../*/packages "$dir"/../*/added "$db"/drover-kept-*
    fi
}

restart() {
    if [ -e reboot ]; then
        reboot_host
    elif [ ! -e snapshot ]; then
        stop_rke2 && rotate && enter check
    elif reset_data "$(cat snapshot)"; then
        enter check
    else
        give_up "$cause"
    fi
}

check_change() {
    release_rke2
    failure=''
    [ ! -e rotate.failed ] || failure="failed to rotate the certificates: $(cat rotate.failed). "
    if ! await_health "$to" "$before"; then
        give_up "${failure}RKE2 was not healthy within $(cat health-timeout) seconds: $cause.$(diagnosis || true)"
    elif [ -n "$failure" ]; then
        give_up "${failure}RKE2 is healthy."
    else
        # The end removes the archives from which RKE2 could unpack its runtime again.
        sync_disks
        enter end
    fi
}

end_change() {
    end_success
    remove_ways_back
    [ -e alone ] || rm -f "$known_layers"
    finish switch Succeeded "$(cat remarks)"
}

# go_back_data: runs when the host has its previous files again.
go_back_data() {
    stop_rke2
    [ ! -e snapshot ] || take_kept_data
    if [ ! -e rolling-back ] || roll_back_data; then enter recheck; else give_up_rollback "$cause"; fi
}

check_revert() {
    release_rke2
    if await_health "$before" "$to"; then
        remove_backups
        health='and RKE2 is healthy again'
    else
        health="but RKE2 is still not healthy: $cause"
    fi
    [ ! -e restore.failed ] || failed "$(cat restore.failed) $(restored), $health." "$(cat cause)"
    finish switch Reverted "$(restored), $health.$(losses) $(cat cause)"
}

switch() {
    [ "$phase" != none ] || begin
    before=$(cat before.release)
    await_route
    while :; do
        case $phase in
        apply | restore) repair ;;
        restart) restart ;;
        check) check_change ;;
        end) end_change ;;
        reset) go_back_data ;;
        recheck) check_revert ;;
        forward) go_forward ;;
        *) exit 1 ;;
        esac
    done
}

# recover: runs before each start of the task, and at a boot before RKE2.
recover() {
    case $phase in none | stage | '*') return 0 ;; esac
    [ ! -e "$dir/switch.result" ] || return 0
    await_mounts
    [ "$phase" = end ] || remove_unsynced_runtimes
    repair
}

# A shutdown is no result: the task continues after the boot.
trap 'trap - EXIT; exit 143' TERM
command=$1 phase=$(echo phase.*)
phase=${phase#phase.}
case $command in
install) install_unit ;;
clean) clean ;;
again) check_again ;;
recover) recover ;;
run)
    if [ -e "$dir/switch.result" ] || grep -qsxE 'Blocked|Needless' "$dir/prepare.result"; then
        clean
    elif [ "$phase" = stage ]; then
        remove_unsynced_snapshot
        finish switch Canceled 'The switch was interrupted before the first change.'
    elif [ -e "$dir/begun" ]; then
        switch
    elif [ ! -e "$dir/prepare.result" ]; then
        prepare
    fi
    ;;
esac
