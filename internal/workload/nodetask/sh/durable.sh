# shellcheck shell=sh disable=SC2034,SC2154 # The parts of task.sh share variables.
# RKE2 writes its runtime, keys and certificates without a sync, and later only asks whether they exist (RKE2:
# pkg/bootstrap, k3s: pkg/daemons/control/deps). So the task syncs them before each result, and until then removes what
# a power loss or a full disk has damaged. RKE2 writes a missing file again, or takes it from the datastore.

# this_boot exists if no boot has come between the last start of RKE2 and now.
this_boot=/run/drover-task

# disks: prints a directory of each file system to which RKE2 or the task writes.
disks() {
    stat -Lc '%d %n' "$dir" "${config%/*}" "$data" "$data/data" "$data/agent" "$data/agent/containerd" \
        "$data/server" "$data/server/tls" "$data/server/cred" "$db" 2>/dev/null | awk '!seen[$1]++' | cut -d ' ' -f 2-
}

# sync_disks: a sync of all file systems would also wait for the network volumes of pods, whose server may be down.
sync_disks() {
    disks | while IFS= read -r disk; do sync -f "$disk" || exit; done
}

# identify_runtime DIRECTORY
identify_runtime() { find "$1" -type f -printf '%p %s %T@\n' | sort | sha256sum; }

remember_runtimes() {
    for unpacked in "$data"/data/*/; do
        [ ! -d "$unpacked" ] || identify_runtime "$unpacked"
    done >before.runtimes
    : >"$this_boot"
}

# remove_unsynced_runtimes: after a boot, removes each runtime that RKE2 has unpacked, or begun to delete, in this switch.
remove_unsynced_runtimes() {
    [ ! -e "$this_boot" ] || return 0
    for unpacked in "$data"/data/*/; do
        if [ ! -d "$unpacked" ] || grep -qxF "$(identify_runtime "$unpacked")" before.runtimes; then continue; fi
        echo "removing $unpacked, which a power loss may have damaged"
        rm -rf "$unpacked"
    done
    : >"$this_boot"
}

# empty_keys [ACTION]: the files are small, so they are whole or empty.
empty_keys() {
    find "$data/server/tls/" "$data/server/cred/" "$manifests/" "$data"/agent/*.* -type f -empty \
        \( -name '*.crt' -o -name '*.key' -o -name '*.kubeconfig' -o -name '*.json' -o -name '*.yaml' -o -name '*.psk' -o -name passwd \) \
        -print "$@" 2>/dev/null || true
}

# has_empty_keys: at each start, RKE2 empties many of these files for a moment. Only a file that stays empty counts.
has_empty_keys() {
    emptied=$(empty_keys)
    [ -n "$emptied" ] && sleep 3 && empty_keys | grep -qxF "$emptied"
}

remove_empty_keys() { empty_keys -delete | sed 's/^/removing the empty file /'; }

is_disk_full() { [ "$(free_space "$data/agent")" = 0 ] || { [ -d "$data/server" ] && [ "$(free_space "$data/server")" = 0 ]; }; }

# outlast_full_disk: runs after the result. Each start on a full disk can leave an empty key that ends all later starts.
outlast_full_disk() {
    while is_disk_full && { has_empty_keys || ! systemctl is-active --quiet "$unit"; }; do sleep 5; done
    has_empty_keys || return 0
    timeout 200 systemctl stop "$unit" || true
    remove_empty_keys
    systemctl start --no-block "$unit"
    start_dependents
}
