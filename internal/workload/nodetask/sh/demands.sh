# shellcheck shell=sh disable=SC2154 # The parts of task.sh share variables.
# What the new release demands of the host and of its settings. Commands and images write files that no spec shows.

# after_change FILE: prints the path of the content that a file has after the staged change, nothing if the file goes.
after_change() {
    real=$(readlink -m "$1")
    for item in journal/*; do
        if [ ! -f "$item" ] || ! entry "$item"; then continue; fi
        [ "$target" = "$real" ] || [ "$target" = "$1" ] || continue
        [ "$kind" = remove ] || printf '%s\n' "$new"
        return 0
    done
    [ ! -f "$1" ] || printf '%s\n' "$1"
}

# files_after FOLDER PATTERN: prints after_change for the files below a folder whose relative path matches, by name.
files_after() {
    resolved=$(readlink -m "$1")
    { find "$resolved" ! -type d 2>/dev/null || true; for item in journal/*; do head -n 1 "$item" 2>/dev/null || true; done; } | sort -u |
        while IFS= read -r file; do
            name=${file#"$resolved"/}
            if [ "$name" != "$file" ] && printf '%s\n' "$name" | grep -qE "$2"; then after_change "$file"; fi
        done
}

# settings_after: prints the lines KEY, a tab and an item. A line with the key alone drops the earlier items of the key.
settings_after() {
    sed 's/.*/list &\nlist &+/' demanded-keys >asked
    { after_change "$config"; files_after "$config.d" '^[^/]*\.[yY][aA]?[mM][lL]$'; } | while IFS= read -r file; do
        awk -v show=all -f merge.awk asked "$file" 2>/dev/null || echo "skipping $file, whose form is not supported" >&2
    done
}

facts() {
    # The kubelet counts the hybrid mode as version 1.
    if [ -e /sys/fs/cgroup/cgroup.controllers ]; then printf 'host-cgroup\t2\n'; else printf 'host-cgroup\t1\n'; fi
    # RKE2 writes the first file again at each start.
    files_after "$data/agent/etc/kubelet.conf.d" '\.conf$' | grep -v '/00-rke2-defaults\.conf$' | while IFS= read -r file; do
        sed 's/#.*//' "$file" | tr '{},' '\n' | tr -d " \t\r\"'" | sed -n 's/^\([A-Za-z0-9]*\):\(..*\)/kubelet-file\t\1=\2/p'
    done
    settings_after
}

# check_demands: needs the journal.
check_demands() {
    [ -s demands ] || return 0
    step='test what the release demands of the host'
    facts >facts
    unmet=$(awk -F '\t' -f demands.awk facts demands)
    rm facts
    [ -z "$unmet" ] || fail "RKE2 $to would not start on this host: $unmet."
}
