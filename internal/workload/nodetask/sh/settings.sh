# shellcheck shell=sh disable=SC2034,SC2154 # The parts of task.sh share variables.
# RKE2's configuration as RKE2 reads it, now and after the change.

# needed_keys: prints the keys for which the task asks current_value and desired_value.
needed_keys() {
    printf '%s\n' container-runtime-endpoint etcd-snapshot-dir image-credential-provider-config kubelet-path system-default-registry
    printf 'disable-%s\n' etcd apiserver controller-manager scheduler
    # shellcheck disable=SC2086 # The variable is a list.
    printf '%s-image\n' pause runtime $components
}

# drop_ins: prints the files that RKE2 reads after config.yaml, in its order.
drop_ins() (
    for file in "$config".d/.* "$config".d/*; do
        case $file in *.[yY][aA][mM][lL] | *.[yY][mM][lL]) [ ! -f "$file" ] || printf '%s\n' "$file" ;; esac
    done | sort
)

# facts_in KEY FILE: prints the facts about a key (see demands.awk). Fails if the form of the YAML is not supported.
facts_in() { ! grep -qsF -e "$1" "$2" || echo "list $1" | awk -v show=all -f "$work/merge.awk" - "$2" 2>/dev/null; }

# current_facts KEY: skips a file of an unsupported form. The change corrects such a file, or note_settings refuses it.
current_facts() {
    { printf '%s\n' "$config"; drop_ins; } | while IFS= read -r file; do facts_in "$1" "$file" || true; done
}

# last_value KEY: reads facts.
last_value() { awk -F '\t' -v key="$1" '$1 == key { value = $2 } END { print value }'; }

# current_value KEY
current_value() { current_facts "$1" | last_value "$1"; }

# desired_value KEY: prints the value after the change.
desired_value() { last_value "$1" <"$work/desired-facts"; }

# configured KEY
configured() { [ -n "$(current_value "$1")" ]; }

# is_disabled COMPONENT: RKE2 reads the value with Go's strconv.ParseBool.
is_disabled() { current_value "disable-${1#kube-}" | grep -qxE '1|t|T|true|True|TRUE'; }

# settings_after FILE: prints the facts about the keys in a file. It lists in "unread" the files that may have such a key
# in a form that merge.awk does not support.
settings_after() {
    rm -f unread
    sed 's/^/list /' "$1" >asked
    { printf '%s\n' "$config"; names_after "$config.d" '^[^/]*\.[yY][aA]?[mM][lL]$' | while IFS= read -r name; do printf '%s\n' "$config.d/$name"; done; } |
        while IFS= read -r file; do
            content=$(after_change "$file")
            if [ -z "$content" ] || ! grep -qFf "$1" "$content"; then continue; fi
            printf '\t%s\n' "$file"
            awk -v show=all -f merge.awk asked "$content" 2>/dev/null || printf '%s\n' "$file" >>unread
        done
}

# need_all_read QUESTION
need_all_read() {
    [ ! -e unread ] || fail "can't tell $1, because the form of the YAML in $(head -n 1 unread) is not supported. Write each key at the start of a line, with a plain value or list."
}

# note_settings: needs the journal.
note_settings() {
    step="read RKE2's configuration"
    needed_keys >needed-keys
    settings_after needed-keys >desired-facts
    need_all_read 'which images, components and directories RKE2 uses on this host'
}

# overrides_of KEY: prints a remark for each file that replaces the value of config.yaml.
overrides_of() {
    drop_ins | while IFS= read -r file; do
        if ! facts=$(facts_in "$1" "$file"); then
            printf ' The file %s may override the key %s.' "$file" "$1"
        elif printf '%s\n' "$facts" | grep -qxF -e "$1"; then
            printf ' The file %s overrides the key %s.' "$file" "$1"
        fi
    done
}
