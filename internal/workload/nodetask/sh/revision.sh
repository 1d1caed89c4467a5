# shellcheck shell=sh disable=SC2034,SC2154 # The parts of task.sh share variables.
# The file of a snapshot: a database of bbolt, followed by its SHA-256 (go.etcd.io/etcd/etcdutl: snapshot).

# has_checksum FILE
has_checksum() {
    [ "$(head -c -32 "$1" | sha256sum | cut -d ' ' -f 1)" = "$(tail -c 32 "$1" | od -An -v -tx1 | tr -d ' \n')" ]
}

# number FILE OFFSET BYTES: prints an unsigned number in the byte order of the host, as bbolt writes it.
number() { od -An -j "$2" -N "$3" -tu"$3" "$1" | tr -d ' '; }

# bytes HEX
bytes() {
    for pair in $(echo "$1" | sed 's/../& /g'); do printf '%b' "\\0$(printf %o "0x$pair")"; done
}

# raise_revision FILE: kubelets and controllers that have seen a later revision than that of the data get no events, and
# no error either. etcd continues from its last compaction, so a higher value there makes all clients list again. The
# value follows the clock, like that of file.Prepare in Drover. Only these 8 bytes and the checksum change. The search
# is limited to the page with the list of buckets, which contains the bucket meta and no object of Kubernetes. The
# function fails if etcd has never compacted, as in the first ten minutes of a cluster.
raise_revision() {
    page=$(number "$1" 24 4) name=finishedCompactRev
    root=$(($(number "$1" 32 8) * page))
    length=$((($(number "$1" $((root + 12)) 4) + 1) * page))
    found=$(tail -c "+$((root + 1))" "$1" | head -c "$length" | grep -aob "$name" | cut -d : -f 1)
    case $found in '' | *[!0-9]*) return 1 ;; esac
    value=$((root + found + ${#name}))
    [ "$(number "$1" $((value + 8)) 1)" = 95 ] || return
    raised=$((0x$(od -An -j "$value" -N 8 -tx1 "$1" | tr -d ' ') + 1000000000))
    [ "$raised" -ge $(($(date +%s) * 10000)) ] || raised=$(($(date +%s) * 10000))
    bytes "$(printf %016x "$raised")" | dd of="$1" bs=1 seek="$value" conv=notrunc status=none &&
        truncate -s -32 "$1" && checksum=$(sha256sum <"$1") && bytes "${checksum%% *}" >>"$1"
}
