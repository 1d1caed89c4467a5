# shellcheck shell=sh disable=SC2034,SC2154 # The parts of task.sh share variables.
# Replaces the data of the only server by a snapshot: the one that the file "snapshot" names, or with the file
# "rolls-back" the one from before a change that has failed. The present data stay in $kept_data.

db=$data/server/db
kept_data=$db/drover-kept-${dir##*/} own_copy=$db/drover-snapshot-${dir##*/}
# A reset replaces these with what the snapshot contains (k3s: pkg/cluster/bootstrap.go).
identity='tls cred token agent-token node-token'
hold_unit=/etc/systemd/system/rke2-server.service.d/drover-data.conf

has_etcd() { [ -d "$db/etcd/member" ] || [ -f "$manifests/etcd.yaml" ]; }
replaces_data() { [ -e snapshot ] || { [ -e rolls-back ] && has_etcd; }; }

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
    ! has_other_runtime || fail "The host has container-runtime-endpoint, so rke2-killall.sh can't stop etcd."
    ! grep -qs '^wal-dir:' "$db/etcd/config" || fail "The setting wal-dir keeps etcd's log in another directory, so RKE2 can't restore a snapshot."
    if [ "$(stat -Lc %d "$db")" != "$(stat -c %d "$db/etcd")" ] || [ -L "$db/etcd" ]; then
        fail "The directory $db/etcd is a mount point or a link, so RKE2 can't restore a snapshot."
    fi
    ! guard_in_use || fail "$unfinished Copy the token to $config."
    size=$(stat -c %s "$db/etcd/member/snap/db")
    if [ -e snapshot ]; then
        check_snapshot "$(cat snapshot)"
        size=$(stat -c %s "$(cat snapshot)")
    fi
    # A snapshot, its copy and the new database, and etcd's log.
    need_space "$db" $((size * 3 / 1048576 + 256))
}

# copy_snapshot NAME TIME: makes the copy for a rollback, while a failure still costs nothing. RKE2 may have zipped the file.
copy_snapshot() {
    step="copy the snapshot $1"
    folder=$(current_value etcd-snapshot-dir)
    file=${folder:-$db/snapshots}/$1
    [ -f "$file" ] || fail "The snapshot $file is missing."
    case $file in *.zip) gzip -dc <"$file" >"$own_copy" ;; *) cp "$file" "$own_copy" ;; esac
    check_snapshot "$own_copy"
    lost="All writes since $2 are lost."
    raise_revision "$own_copy" || lost="$lost Restart rke2-agent on each worker, or the worker can miss new pods."
    check_snapshot "$own_copy"
    printf '%s' "$lost" >before.lost
    sync "$own_copy" "$db"
}

# shellcheck disable=SC2062 # The pattern is the input. As an argument, grep would find itself.
etcd_runs() { printf '%s\n' "--config-file=$db/etcd/config" | grep -sqzxFf - -- /proc/[0-9]*/cmdline; }

# stop_all: static pods outlive RKE2.
stop_all() {
    timeout 200 systemctl stop "$unit" || return
    program=$(cat before.program)
    RKE2_DATA_DIR=$data timeout 120 "${program%/*}/rke2-killall.sh" >/dev/null 2>&1 || true
    for _ in 1 2 3 4 5 6 7 8 9 10; do
        etcd_runs || return 0
        sleep 1
    done
    return 1
}

# hold_rke2: without the data of etcd, RKE2 would start an empty cluster. The condition also holds after a power loss.
hold_rke2() {
    printf '[Unit]\nConditionPathExists=!%s\n' "$hold_unit" | place "$hold_unit" 644 && systemctl daemon-reload
}

release_rke2() {
    rm -f "$hold_unit"
    sync "${hold_unit%/*}" 2>/dev/null || true
    systemctl daemon-reload
}

# keep_data: the directory of etcd moves last, and proves that the rest is whole.
keep_data() {
    rm -rf "$kept_data" && mkdir "$kept_data" || return
    for name in $identity; do
        [ ! -e "$data/server/$name" ] || cp -a "$data/server/$name" "$kept_data/" || return
    done
    find "$db" -maxdepth 1 -name 'etcd-old-*' >"$kept_data/older" && backups >"$kept_data/backups" &&
        sync -f "$kept_data" && mv "$db/etcd" "$kept_data/etcd" && sync "$kept_data" "$db"
}

put_identity_back() {
    for name in $identity; do
        rm -rf "${data:?}/server/$name" || return
        [ ! -e "$kept_data/$name" ] && [ ! -L "$kept_data/$name" ] || cp -a "$kept_data/$name" "$data/server/" || return
    done
}

# forget_reset: removes what a reset has written, and the copies that RKE2 has made for it.
forget_reset() {
    { find "$db" -maxdepth 1 -name 'etcd-old-*' && backups; } | grep -vxF -f "$kept_data/older" -f "$kept_data/backups" |
        while IFS= read -r copy; do rm -rf "$copy"; done
}

# reset_data FILE: RKE2 also ends with status 0 after an error, but it writes reset-flag only when etcd has the data
# (k3s: pkg/etcd, Reset). Any later error shows in the check of health.
reset_data() {
    cause='failed to stop etcd'
    hold_rke2 && stop_all || return
    cause="failed to keep the present data in $kept_data"
    # A reset reads the keys and then rewrites them without a sync, so a power loss can leave files that end the next one.
    if [ -d "$kept_data/etcd" ]; then put_identity_back; else keep_data; fi || return
    rm -rf "$db/etcd" "$db/reset-flag" && mkdir "$db/etcd" || return
    # containerd inherits the mask. With a stricter one, the user etcd of a profile can't enter its container.
    (umask 022 && timeout 600 "$(cat before.program)" server --cluster-reset --server= --etcd-s3=false --cluster-reset-restore-path="$1") >reset.log 2>&1
    status=$?
    cause="RKE2 has failed to restore the snapshot.$(errors RKE2 <reset.log)"
    [ "$status" = 0 ] && [ -e "$db/reset-flag" ] && [ -s "$db/etcd/member/snap/db" ] || return
    # The reset has left an etcd that would reset itself at each start.
    cause='failed to stop etcd after the reset'
    stop_all && forget_reset && sync -f "$db"
}

# put_data_back: the reverse of keep_data and reset_data.
put_data_back() {
    [ -d "$kept_data/etcd" ] || return 0
    hold_rke2 && stop_all && forget_reset && rm -rf "$db/etcd" "$db/reset-flag" && put_identity_back || return
    sync -f "$kept_data" && mv "$kept_data/etcd" "$db/etcd" && sync "$kept_data" "$db"
}

# go_back_data: runs when the host has its previous files again. After a failure, systemd starts the task again, because
# neither release may start with the data of the other.
go_back_data() {
    if [ -e snapshot ]; then
        put_data_back || { echo 'failed to put the data back' && exit 1; }
        rm -rf "$kept_data"
    elif [ -e rolling-back ]; then
        reset_data "$own_copy" || { echo "$cause" && exit 1; }
    fi
}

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
