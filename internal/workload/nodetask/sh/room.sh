# shellcheck shell=sh disable=SC2154 # The parts of task.sh share variables.
# The disk space that a preparation may use without causing evictions.

# eviction_limit TOTAL: prints the highest of the kubelet's limits for the disk. Both numbers are MiB. RKE2's default is 5%.
eviction_limit() {
    {
        # The text counts too, so that a file of an unsupported form does not hide its limit.
        cat "$config" "$config".d/*.y*ml settings || true
        current_facts kubelet-arg
        find "$data/agent/etc/kubelet.conf.d" -type f -name '*.conf' ! -name 00-rke2-defaults.conf -exec cat {} + || true
    } 2>/dev/null | sed 's/^[[:space:]]*#.*//' |
        grep -oE 'eviction[-A-Za-z]+|(node|image|container)fs\.available[^0-9A-Za-z]+[0-9][0-9.]*(%|[kKMGT]i?)?' | awk -v total="$1" '
        /^eviction/ { counts = /^eviction-?([hH]ard|[sS]oft)$/; next }
        counts {
            sub(/^[^0-9]*/, "")
            power = match($0, /[kKMGT]/) ? index("KMGT", toupper(substr($0, RSTART, 1))) : 0
            mib = /%/ ? $0 * total / 100 : $0 * (/i/ ? 1024 : 1000) ^ power / 1048576
            # The kubelet takes 100% for "off".
            if ($0 != "100%" && mib > limit) limit = mib
            found = 1
        }
        END { printf "%.0f\n", found ? limit : total * 0.05 }'
}

# need_room MIB: the images and their archives are in the data directory.
need_room() {
    disk=$(df -Pk "$data/agent" | awk 'NR == 2 { print int($2 / 1024), int($4 / 1024) }')
    limit=$(eviction_limit "${disk% *}")
    [ "${disk#* }" -ge $(($1 + limit)) ] ||
        fail "The disk of $data has less than $(($1 + limit)) MiB of free space: the change needs $1 MiB, and the kubelet evicts pods below $limit MiB."
}
