# shellcheck shell=sh disable=SC2034,SC2154 # The parts of task.sh share variables.
# The space and the time that RKE2 needs for the data of etcd. All sizes are MiB. The steps are those of k3s:
# - A start copies the directory of etcd (pkg/etcd/store), and later defragments the database into a new file.
# - A reset writes the database with a log of 128 MiB, and then does the same.

# margin is for the writes during the change.
margin=64

size_of() { du -smL --apparent-size "$1" 2>/dev/null | awk '{ size = $1 } END { print size + 0 }'; }

database_size() { size_of "$db/etcd/member/snap/db"; }

larger() { if [ "$1" -gt "$2" ]; then echo "$1"; else echo "$2"; fi; }

# share_disk DIRECTORY DIRECTORY: subvolumes have other device numbers, but share their space.
share_disk() { [ "$(df -Pk "$1" "$2" 2>/dev/null | awk 'NR > 1 { print $1, $2 }' | uniq | wc -l)" = 1 ]; }

# reset_space SIZE
reset_space() { echo $((2 * ($1 + 128))); }

# reset_time SIZE: prints seconds. A reset starts as RKE2 does, and writes the data three times, with at least 1.5 MiB/s.
reset_time() { echo $(($(larger 600 "$(cat health-timeout)") + 2 * $1)); }

check_space() {
    [ "$service" = server ] && [ -d "$db/etcd/member" ] || return 0
    step='check the free space for etcd' size=$(database_size) needed=$(size_of "$db/etcd/member")
    if [ -e snapshot ]; then
        needed=$(larger "$needed" "$(reset_space "$(size_of "$(cat snapshot)")")")
    elif [ -e rolls-back ]; then
        needed=$(($(larger "$needed" "$(reset_space "$size")") + size))
    fi
    if saves_snapshot; then
        folder=$(snapshot_folder)
        # RKE2 zips a snapshot into a second file.
        if [ ! -d "$folder" ] || share_disk "$db" "$folder"; then needed=$((needed + size)); else need_space "$folder" $((2 * size + margin)); fi
    fi
    # The new runtime is about as large as the present one.
    if [ "$installed" != "$to" ] && share_disk "$db" "$data/data"; then needed=$((needed + $(size_of "$data/bin"))); fi
    # The copy of a start lasts for seconds. That is no reason to let certificates expire.
    if { [ -e snapshot ] || saves_snapshot; } && share_disk "$db" "$data/agent"; then
        need_room $((needed + margin))
    else
        need_space "$db" $((needed + margin))
    fi
}
