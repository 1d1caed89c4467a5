# shellcheck shell=sh disable=SC2034,SC2154 # The parts of task.sh share variables.
# Replaces the data of the only server by a snapshot: the one that the file "snapshot" names, or with the file
# "rolls-back" the one from before a change that has failed. The present data stay in $kept_data.

db=$data/server/db
kept_data=$db/drover-kept-${dir##*/} own_copy=$db/drover-snapshot-${dir##*/}
# A reset replaces these with what the snapshot contains (k3s: pkg/cluster/bootstrap.go).
identity='tls cred token agent-token node-token'
# RKE2 does not start while the file $hold exists. Each way to uninstall RKE2 removes that file.
hold=${config%/*}/drover-hold hold_unit=/etc/systemd/system/rke2-server.service.d/drover-data.conf

has_etcd() { [ -d "$db/etcd/member" ] || [ -f "$manifests/etcd.yaml" ]; }
replaces_data() { [ -e snapshot ] || { [ -e rolls-back ] && has_etcd; }; }
saves_snapshot() { [ ! -e reversible ] && [ ! -e alone ] && [ ! -e snapshot ] && [ "$service" = server ] && has_etcd; }
snapshot_folder() { current_value etcd-snapshot-dir | grep . || printf '%s\n' "$db/snapshots"; }

# check_snapshot FILE: RKE2 notices a wrong token only after it has replaced the data.
check_snapshot() {
    [ -f "$1" ] || fail "The snapshot $1 is missing."
    has_checksum "$1" || fail "The snapshot $1 is damaged: its checksum does not match."
    opening=$(cat token 2>/dev/null || cat "$data/server/token") || fail "The file $data/server/token is missing."
    grep -qF "$(key_of "$opening")" "$1" || fail "The token of the server does not open the snapshot $1."
}

check_data() {
    replaces_data || return 0
    step='check the data of etcd'
    [ -x "$prefix/bin/rke2-killall.sh" ] || fail "The script $prefix/bin/rke2-killall.sh is missing, so the host can't stop etcd."
    command -v ps >/dev/null || fail "The command ps is missing, so rke2-killall.sh can't stop etcd."
    [ "$(basename "$(readlink -m "$data/data")")" = data ] ||
        fail "The link $data/data leads to a directory with another name, so rke2-killall.sh can't stop etcd."
    ! has_other_runtime || fail "The host has container-runtime-endpoint, so rke2-killall.sh can't stop etcd."
    ! grep -qs '^wal-dir:' "$db/etcd/config" || fail "The setting wal-dir keeps etcd's log in another directory, so RKE2 can't restore a snapshot."
    if [ "$(stat -Lc %d "$db")" != "$(stat -c %d "$db/etcd")" ] || [ -L "$db/etcd" ]; then
        fail "The directory $db/etcd is a mount point or a link, so RKE2 can't restore a snapshot."
    fi
    ! guard_in_use || fail "$unfinished Copy the token to $config."
    [ ! -e snapshot ] || check_snapshot "$(cat snapshot)"
}

save_snapshot() {
    saves_snapshot || return 0
    taken=$(date -u +%Y-%m-%dT%H:%M:%SZ) # the time in the name is rounded, and can be after the snapshot
    try 'save a local snapshot of etcd' timeout $((300 + $(database_size))) "$program" etcd-snapshot save --name="before-${dir##*/}" --etcd-s3=false
    name=$(printf '%s\n' "$output" | sed -n 's/.*Snapshot \([^ ]*\) saved.*/\1/p' | head -n 1)
    # RKE2 zips a snapshot without a sync, and deletes the original.
    [ ! -d "$(snapshot_folder)" ] || try 'write the snapshot to its disk' sync -f "$(snapshot_folder)"
    saved="The local snapshot ${name:-before-${dir##*/}} has the data from before the change."
    remarks="$remarks $saved"
    echo "$saved"
    [ ! -e rolls-back ] || copy_snapshot "$name" "$taken"
}

# remove_unsynced_snapshot: RKE2 would list a file that a power loss has damaged.
remove_unsynced_snapshot() { rm -f "$(snapshot_folder)/before-${dir##*/}"-*; }

# copy_snapshot NAME TIME: makes the copy for a rollback, while a failure still costs nothing. RKE2 may have zipped the file.
copy_snapshot() {
    step="copy the snapshot $1"
    file=$(snapshot_folder)/$1
    [ -f "$file" ] || fail "The snapshot $file is missing."
    case $file in *.zip) gzip -dc <"$file" >"$own_copy" ;; *) cp "$file" "$own_copy" ;; esac
    check_snapshot "$own_copy"
    lost="All writes since $2 are lost."
    raise_revision "$own_copy" || lost="$lost Restart rke2-agent on each worker, or the worker can miss new pods."
    check_snapshot "$own_copy"
    printf '%s' "$lost" >before.lost
}

# shellcheck disable=SC2062 # The pattern is the input. As an argument, grep would find itself.
etcd_runs() { printf '%s\n' "--config-file=$db/etcd/config" | grep -sqzxFf - -- /proc/[0-9]*/cmdline; }

# stop_all: static pods outlive RKE2. rke2-killall.sh finds them by the path of their shim, in which newer releases of
# containerd resolve links.
stop_all() {
    timeout 200 systemctl stop "$unit" || return
    program=$(cat before.program)
    printf '%s\n' "$(dirname "$(readlink -m "$data/data")")" "$data" | uniq | while IFS= read -r place; do
        RKE2_DATA_DIR=$place timeout 120 "${program%/*}/rke2-killall.sh" </dev/null >/dev/null 2>&1 || true
    done
    for _ in 1 2 3 4 5 6 7 8 9 10; do
        etcd_runs || return 0
        sleep 1
    done
    return 1
}

# install_hold: afterwards, the hold only needs a rename, which works on a full disk.
install_hold() {
    replaces_data || return 0
    step="write $hold_unit"
    touch "$hold.off"
    printf '[Unit]\nConditionPathExists=!%s\n' "$hold" | place "$hold_unit" 644
    systemctl daemon-reload
}

remove_hold() {
    [ -e "$hold.off" ] || return 0
    rm -f "$hold_unit" "$hold.off"
    systemctl daemon-reload || true
}

# hold_rke2: without the data of etcd, RKE2 would start an empty cluster. The condition also holds after a power loss.
hold_rke2() { { mv "$hold.off" "$hold" 2>/dev/null || touch "$hold"; } && sync "${hold%/*}"; }

release_rke2() { [ ! -e "$hold" ] || mv "$hold" "$hold.off"; }

# copy_identity FROM TO: keeps a directory in its place, because that may be a link or a mount point.
copy_identity() {
    for name in $identity; do
        if [ -d "$1/$name" ]; then
            mkdir -p "$2/$name" && find "$2/$name/" -mindepth 1 -delete && cp -a "$1/$name/." "$2/$name/" || return
        else
            rm -rf "${2:?}/$name" || return
            [ ! -e "$1/$name" ] && [ ! -L "$1/$name" ] || cp -a "$1/$name" "$2/" || return
        fi
    done
}

# reset_copies: prints what RKE2 keeps from before a reset.
reset_copies() { find "$db/" -maxdepth 1 -name 'etcd-old-*' && backups; }

# keep_data: the directory of etcd moves last, and proves that the rest is whole.
keep_data() {
    rm -rf "$kept_data" && mkdir "$kept_data" && copy_identity "$data/server" "$kept_data" && reset_copies >"$kept_data/older" &&
        sync -f "$kept_data" && mv "$db/etcd" "$kept_data/etcd" && sync "$kept_data" "$db"
}

# forget_reset: removes the copies that RKE2 has made for a reset. After an error, etcd-tmp stays too.
forget_reset() {
    reset_copies | grep -vxFf "$kept_data/older" | while IFS= read -r copy; do rm -rf "$copy"; done
    rm -rf "$db/etcd-tmp"
}

# run_reset FILE: RKE2 needs the variables of its unit, such as the proxy for its images.
run_reset() (
    program=$(cat before.program) limit=$(reset_time "$(size_of "$1")")
    bootstrap_prefix=${program%/*/rke2}
    # shellcheck disable=SC1091 # The renderer has the file.
    . ./environment.sh
    eval "$(bootstrap_environment rke2-server)"
    # containerd inherits the mask. With a stricter one, the user etcd of a profile can't enter its container.
    umask 022
    timeout --kill-after=30 "$limit" "$program" server --cluster-reset --server= --etcd-s3=false --cluster-reset-restore-path="$1"
)

# reset_data FILE: RKE2 also ends with status 0 after an error, but it writes reset-flag only when etcd has the data
# (k3s: pkg/etcd, Reset). Any later error shows in the check of health.
reset_data() {
    cause='failed to stop etcd' reset_status=0
    hold_rke2 && stop_all || return
    cause="failed to keep the present data in $kept_data"
    [ -d "$kept_data/etcd" ] || keep_data || return
    # A reset reads the keys and then rewrites them without a sync, so a power loss can leave files that end the next one.
    forget_reset && rm -rf "$db/etcd" "$db/reset-flag" && copy_identity "$kept_data" "$data/server" && mkdir "$db/etcd" || return
    remove_empty_keys
    run_reset "$1" >reset.log 2>&1 || reset_status=$?
    cause="RKE2 has failed to restore the snapshot.$(errors RKE2 <reset.log)"
    ! reset_timed_out || cause="RKE2 has not restored the snapshot within $(reset_time "$(size_of "$1")") seconds.$(errors RKE2 <reset.log)"
    [ "$reset_status" = 0 ] && [ -e "$db/reset-flag" ] && [ -s "$db/etcd/member/snap/db" ] || return
    # The reset has left an etcd that would reset itself at each start.
    cause='failed to stop etcd after the reset'
    stop_all && forget_reset && sync_disks
}

reset_timed_out() { [ "$reset_status" = 124 ] || [ "$reset_status" = 137 ]; }

# put_data_back: the reverse of keep_data and reset_data. Without room for the identity, RKE2 takes it from the data.
put_data_back() {
    [ -d "$kept_data/etcd" ] || return 0
    hold_rke2 && stop_all && forget_reset && rm -rf "$db/etcd" "$db/reset-flag" || return
    copy_identity "$kept_data" "$data/server" || echo 'failed to put the certificates back'
    sync_disks && mv "$kept_data/etcd" "$db/etcd" && sync "$kept_data" "$db"
}

# take_kept_data: after a failure, systemd starts the task again, because the host has no other data to start with.
take_kept_data() {
    put_data_back || { echo "failed to move $kept_data/etcd back to $db/etcd" && exit 1; }
    rm -rf "$kept_data"
}

# roll_back_data: a second attempt would only double the time of one that has hung.
roll_back_data() { reset_data "$own_copy" || { echo "$cause" && ! reset_timed_out && reset_data "$own_copy"; }; }

# restored: describes the state to which the host has gone back.
restored() {
    if [ -e snapshot ]; then
        printf 'The host has gone back to its data from before the restore'
    elif [ -e rolling-back ]; then
        printf 'The host has restored the previous release and the snapshot from before the change'
    else
        printf 'The host has restored the previous state'
    fi
}

# losses: describes what a rollback has cost.
losses() {
    [ ! -e rolling-back ] || printf ' %s The data of the failed release are in %s.' "$(cat before.lost)" "$kept_data"
}
