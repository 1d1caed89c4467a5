# shellcheck shell=sh disable=SC2154,SC2034 # The parts of task.sh share variables.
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

# names_after FOLDER PATTERN: prints the relative paths that match, of the files below a folder after the staged change.
names_after() {
    resolved=$(readlink -m "$1")
    { find "$resolved" ! -type d 2>/dev/null || true; for item in journal/*; do head -n 1 "$item" 2>/dev/null || true; done; } | sort -u |
        while IFS= read -r file; do
            name=${file#"$resolved"/}
            if [ "$name" = "$file" ] || ! printf '%s\n' "$name" | grep -qE "$2"; then continue; fi
            [ -z "$(after_change "$file")" ] || printf '%s\n' "$name"
        done
}

# kubelet_argument NAME: prints the last value of an argument in the facts.
kubelet_argument() {
    awk -F '\t' -v name="$1" '$1 == "kubelet-arg" { sub(/^-+/, "", $2); if ($2 == "") value = ""; else if (sub("^" name "=", "", $2)) value = $2 }
        END { print value }' facts
}

# kubelet_files: prints the files with the kubelet's configuration, in its order. At each start, RKE2 writes the first
# file again, and copies the sources of the arguments config and config-dir (k3s-io/k3s: pkg/daemons/agent).
kubelet_files() {
    own=${data%/}/agent/etc/kubelet.conf.d named=$(kubelet_argument config) folder=$(kubelet_argument config-dir)
    {
        names_after "$own" '\.conf$' | while IFS= read -r name; do printf '%s\t%s\n' "$name" "$own/$name"; done
        case $named in '' | "$own"*) ;; *) printf '10-cli-config.conf\t%s\n' "$named" ;; esac
        case $folder in '' | "$own"*) ;; *)
            names_after "$folder" '\.conf$' | while IFS= read -r name; do printf '20-cli-config-dir/%s\t%s\n' "$name" "${folder%/}/$name"; done
            ;;
        esac
    } | awk -F '\t' '$1 != "00-rke2-defaults.conf" { last[$1] = $0 } END { for (name in last) print last[name] }' | sort | awk -F '\t' '{ print $2 }'
}

kubelet_settings_after() {
    kubelet_files | while IFS= read -r file; do
        content=$(after_change "$file")
        [ -n "$content" ] || continue
        printf '\t%s\n' "$file"
        sed 's/#.*//' "$content" | tr '{},' '\n' | tr -d " \t\r\"'" | sed -n 's/^\([A-Za-z0-9]*\):\(..*\)/kubelet-file\t\1=\2/p'
    done
}

# check_demands: needs the journal.
check_demands() {
    [ -s demands ] || return 0
    step='test what the release demands of the host'
    # The kubelet counts the hybrid mode as version 1.
    if [ -e /sys/fs/cgroup/cgroup.controllers ]; then printf 'host-cgroup\t2\n'; else printf 'host-cgroup\t1\n'; fi >facts
    settings_after demanded-keys >>facts
    of_kubelet=$(kubelet_settings_after)
    printf '%s\n' "$of_kubelet" >>facts
    unmet=$(awk -F '\t' -f demands.awk facts demands)
    rm facts
    need_all_read "whether RKE2 $to would start on this host"
    [ -z "$unmet" ] || fail "RKE2 $to would not start on this host: $unmet."
}
