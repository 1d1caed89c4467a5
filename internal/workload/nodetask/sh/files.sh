# shellcheck shell=sh disable=SC2034,SC2154 # The parts of task.sh share variables.
# The journal of the files. Each file of the change has its new content and a link to its former content on the target's
# own file system. Applying and reverting only rename and remove, so they can be repeated, and need no free space.
# The file journal/N has three lines: the target, the nearest folder that existed, and one of add, replace and remove.

# entry FILE: reads a file of the journal.
entry() {
    { IFS= read -r target && IFS= read -r folder && read -r kind; } <"$1" || return
    new=$folder/.drover-new-${1##*/} old=$folder/.drover-old-${1##*/} spare=$folder/.drover-spare-${1##*/}
}

link_or_copy() { ln -Pf "$1" "$2" 2>/dev/null || cp -a "$1" "$2"; }

# record TARGET KIND
record() {
    folder=$(dirname "$1")
    until [ -e "$folder" ]; do folder=$(dirname "$folder"); done
    [ -d "$folder" ] || fail "failed to write $1: $folder is not a directory."
    [ -w "$folder" ] || fail "The directory $folder is read-only."
    count=$((count + 1))
    printf '%s\n' "$1" "$folder" "$2" >"journal/$count"
    sync "journal/$count" journal
    entry "journal/$count"
    if [ "$2" != add ]; then
        try "keep a copy of $target" link_or_copy "$target" "$old"
        [ -L "$old" ] || sync "$old"
    fi
    sync "$folder"
}

# stage_file SOURCE TARGET OWNER MODE: like cloud-init, the function writes through symbolic links.
stage_file() {
    target=$(readlink -m "$2") kind=add
    if [ -e "$target" ]; then
        [ -f "$target" ] || fail "failed to write $2: the path is not a regular file."
        kind=replace
    fi
    record "$target" "$kind"
    try "write $2" cp "$1" "$new"
    chown -- "$3" "$new" 2>/dev/null || fail "failed to write $2: the host lacks the owner $3."
    try "set the mode of $2" chmod -- "$4" "$new"
    # After a rollback that has failed, the host needs the new content again.
    [ ! -e rolls-back ] || try "keep a link to the new $2" ln -f "$new" "$spare"
    try "write $2" sync "$new" "$folder"
}

# stage_release: places the files as RKE2's install script does. Masked units and the variables of the units stay.
stage_release() {
    (cd release && find . -type f | sort) >release.list
    while IFS= read -r file; do
        path=$prefix/${file#./}
        case $file in
        *.env) [ ! -e "$path" ] || continue ;;
        *.service) [ "$prefix" = /usr/local ] || [ -e "$path" ] || path=/etc/systemd/system/${file##*/} ;;
        esac
        [ "$(readlink -m "$path")" = /dev/null ] || cmp -s "release/$file" "$path" ||
            stage_file "release/$file" "$path" 0:0 "$(stat -c %a "release/$file")"
    done <release.list
}

# end_first_boot: with Ignition, each boot installs the first release again until the bootstrap has recorded its success.
# The record is missing if the first start of RKE2 has failed, and systemd has repeated the start.
end_first_boot() {
    mark=/etc/cluster-api/bootstrap-success.complete
    [ -f /etc/systemd/system/rke2-install.service ] && [ ! -e "$mark" ] || return 0
    echo success >success
    stage_file success "$mark" 0:0 644
}

# stage_config: also sets remarks.
stage_config() {
    [ -f "$config" ] || fail "The file $config is missing."
    cp settings merged
    [ -z "$new_token" ] || printf 'scalar token\nany\nnew %s\n' "$new_token" >>merged
    error=$(awk -v unended="$(tail -c 1 "$config" | tr -d '\n' | wc -c)" -f merge.awk merged "$config" 2>&1 >config.yaml) || fail "$error"
    cmp -s config.yaml "$config" || stage_file config.yaml "$config" "$(stat -Lc %u:%g "$config")" "$(stat -Lc %a "$config")"
    while read -r kind key; do
        case $kind in list | scalar) remarks=$remarks$(overrides_of "$key") ;; esac
    done <settings
}

# stage: writes the journal. Nothing that RKE2 uses changes.
stage() {
    step='stage the files' count=0 remarks=''
    discard
    mkdir journal
    [ "$from" = "$to" ] || end_first_boot
    [ ! -d release ] || [ "$installed" = "$to" ] || stage_release
    [ ! -f packages/repository ] || stage_file repositories/rancher-rke2.repo "$(cat packages/repository)" 0:0 644
    for file in files/*; do
        [ -d "$file" ] || continue
        path=$(cat "$file/path")
        if [ -e "$file/content" ]; then
            stage_file "$file/content" "$path" "$(cat "$file/owner")" "$(cat "$file/mode")"
        elif [ -f "$path" ] || [ -L "$path" ]; then
            record "$path" remove
        fi
    done
    stage_token
    if [ -s settings ] || [ -n "$new_token" ]; then stage_config; fi
    sync .
}

# discard: removes the journal with the new and former contents.
discard() {
    for item in journal/*; do
        if [ -f "$item" ] && entry "$item"; then rm -f "$new" "$old" "$spare" || true; fi
    done
    # Without the journal, nothing would remove a file that a power loss brings back.
    sed -sn 2p journal/* 2>/dev/null | sort -u | while IFS= read -r touched; do [ ! -d "$touched" ] || sync "$touched" || true; done
    rm -rf journal
}

# sync_folders: writes the folders from that of the target up to the one that existed.
sync_folders() {
    parent=$target
    until [ "$parent" = "$folder" ] || [ "$parent" = / ]; do
        parent=$(dirname "$parent")
        [ ! -d "$parent" ] || sync "$parent" || return
    done
}

# label: a replaced file keeps its SELinux label, which an operator may have set. A new file gets the label of the policy.
label() {
    if [ "$kind" = replace ] && chcon --reference="$old" "$target" 2>/dev/null; then return; fi
    ! command -v restorecon >/dev/null || restorecon "$target" || true
}

apply() {
    install_packages new || return
    for item in journal/*; do
        [ -f "$item" ] || continue
        entry "$item" || return
        if [ "$kind" = remove ]; then
            rm -f "$target" || return
        elif [ -e "$new" ]; then
            (umask 022 && mkdir -p "$(dirname "$target")") && mv -fT "$new" "$target" || return
        fi
        [ "$kind" = remove ] || label
        sync_folders || return
    done
    systemctl daemon-reload
}

restore() {
    restored=0
    install_packages old || restored=1
    for item in journal/*; do
        [ -f "$item" ] || continue
        entry "$item" || return
        if [ "$kind" = add ]; then
            rm -f "$target" || restored=1
            parent=$(dirname "$target")
            while [ "$parent" != "$folder" ] && rmdir "$parent" 2>/dev/null; do parent=$(dirname "$parent"); done
        elif [ -e "$old" ] || [ -L "$old" ]; then
            # A target that apply has not reached is the former file, and mv refuses that.
            mv -fT "$old" "$target" || cmp -s "$old" "$target" || restored=1
        fi
        sync_folders || restored=1
    done
    systemctl daemon-reload || restored=1
    return "$restored"
}

# apply_again: undoes restore.
apply_again() {
    for item in journal/*; do
        [ -f "$item" ] || continue
        entry "$item" || return
        # mv refuses a link to the target, which restore has not reached then.
        if [ "$(stat -c %i "$spare" 2>/dev/null)" = "$(stat -c %i "$target" 2>/dev/null)" ]; then continue; fi
        [ ! -e "$spare" ] || mv -fT "$spare" "$new" || return
    done
    apply
}

# copy_former: copies the files for the way back by hand, while a failure still costs nothing.
copy_former() {
    step='copy the present files'
    mkdir former
    for item in journal/*; do
        [ -f "$item" ] || continue
        entry "$item"
        if [ "$kind" = add ]; then
            printf '%s\n' "$target" >>added
        else
            mkdir -p "former$(dirname "$target")"
            try "keep a copy of $target" link_or_copy "$old" "former$target"
        fi
    done
}

# keep_former: only renames, which works on a full disk.
keep_former() {
    [ ! -d former ] || mv former "$dir/former"
    [ ! -f added ] || mv added "$dir/added"
    [ ! -d packages/old ] || mv packages/old "$dir/packages"
}
