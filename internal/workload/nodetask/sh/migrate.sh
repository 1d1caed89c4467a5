# shellcheck shell=sh disable=SC2034,SC2154 # The script shares variables with entry.sh.
# The first part of the pod's script. Earlier releases of Drover kept their state in a directory that some hosts lose at
# each boot. That directory counts until its subdirectory "tasks" is renamed, so an interrupted move starts again.
previous=/var/lib/drover

# repoint FILE...: replaces the previous directory in scripts, units and results.
repoint() {
    for file; do
        grep -qsF "$previous" "$file" || continue
        cp -p "$file" "$file.new" && sed "s|$previous|$state|g" "$file" >"$file.new" && sync "$file.new" && mv "$file.new" "$file" &&
            sync "${file%/*}" || return
    done
}

# copy_state: hard links need no space, but work only within one mount.
copy_state() {
    for item in "$previous"/tasks/* "$previous/token-guard" "$previous/current"; do
        [ -e "$item" ] || continue
        copy=$state/${item#"$previous"/}
        rm -rf "$copy"
        cp -al --no-dereference "$item" "$copy" 2>/dev/null || { rm -rf "$copy" && cp -a "$item" "$copy"; } || return
    done
    repoint "$state"/tasks/*/work/task.sh "$state"/tasks/*/*.result && find "$state" ! -type l -exec sync {} + && sync "$state/.."
}

# move_state: a switch that has begun ends where it is, because a stop could interrupt the installation of packages.
move_state() {
    exec 8<"$previous"
    flock 8
    while [ -e "$previous/current/begun" ] && [ -e "$previous/current/work/task.sh" ]; do
        wake
        sleep 1
    done
    ! grep -qsF "$previous" /etc/systemd/system/drover-task.service || systemctl stop drover-task.service
    if ! error=$(copy_state 2>&1); then
        [ "$verb" != prepare ] || answer Blocked "failed to move $previous to $state: $(echo "$error" | sed -n '1s/.*: //p')"
        state=$previous dir=$previous/tasks/$id current=$previous/current
        return
    fi
    repoint /etc/systemd/system/drover-task.service /etc/systemd/system/rke2-server.service.d/drover-token.conf
    systemctl daemon-reload
    rm -rf "$previous/moved"
    mv "$previous/tasks" "$previous/moved"
    sync "$previous"
}

# migrate: leaves a link for the pods of an earlier release, unless the previous directory is a mount point.
migrate() {
    [ -d "$previous" ] && [ "$(stat -Lc %d:%i "$previous")" != "$(stat -Lc %d:%i "$state")" ] || return 0
    [ ! -d "$previous/tasks" ] || move_state
    # On a full disk, a prepared change goes on where it is.
    [ "$state" != "$previous" ] || return 0
    rm -rf "$previous/moved" "$previous/new" "$previous/token-guard" "$previous/current"
    ! rmdir "$previous" 2>/dev/null || ln -s "$state" "$previous" || true
    exec 8<&-
}

