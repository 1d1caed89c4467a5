# shellcheck shell=sh disable=SC2034,SC2154 # The parts of task.sh share variables.
# containerd unpacks a layer without a sync, and records it as whole. After a power loss its files can be empty, and no
# pull repairs them. The packed layer is synced, so it can be unpacked again.

# known_layers exists while a task may add layers, and outlives a task that a boot has interrupted. The first line has
# the ID of the boot, and the others the layers from before.
known_layers=${dir%/*/*}/layers

list_layers() { listed=$(ctr snapshots list 2>/dev/null) && printf '%s\n' "$listed" | awk '$NF == "Committed" { print $1 }'; }

# images_unpacked true|false: prints names and digests.
images_unpacked() { ctr images check 2>/dev/null | awk -v state="$1" '$NF == state { print $1, $3 }'; }

layers_are_doubtful() { [ -e "$known_layers" ] && [ "$(head -n 1 "$known_layers")" != "$(boot_id)" ]; }

# note_layers: a rotation adds no image, and another container runtime has no list.
note_layers() {
    [ ! -e alone ] && [ ! -e "$known_layers" ] && layers=$(list_layers) || return 0
    printf '%s\n' "$(boot_id)" "$layers" | place "$known_layers" 600
}

# remove_new_layers: containerd keeps a layer below another one, and a layer that a container uses.
remove_new_layers() {
    again=yes
    while [ -n "$again" ]; do
        again=''
        for layer in $(list_layers | grep -vxFf "$known_layers"); do
            ! ctr snapshots remove "$layer" 2>/dev/null || again=yes
        done
    done
}

# unpack_doubtful_layers: RKE2 imports its archives before it reports its start.
unpack_doubtful_layers() {
    [ ! -e alone ] && layers_are_doubtful && ! has_other_runtime || return 0
    step='unpack the images from before the last boot again'
    uptime_now
    deadline=$((now + $(cat health-timeout)))
    until systemctl is-active --quiet "$unit" && list_layers >/dev/null; do
        [ "$now" -lt "$deadline" ] || fail "failed to $step: $unit has not started, or containerd does not answer."
        sleep 1
        uptime_now
    done
    images_unpacked true >unpacked-images
    remove_new_layers
    # An image without its packed layers has to be pulled again.
    images_unpacked false | grep -xFf unpacked-images | while read -r name digest; do
        echo "unpacking $name again"
        ctr snapshots unpack "$digest" >/dev/null || ctr images remove "$name"
    done
    { boot_id && tail -n +2 "$known_layers"; } | place "$known_layers" 600
}

# trust_layers: runs after a sync.
trust_layers() { layers_are_doubtful || rm -f "$known_layers"; }

# layer_advice: a container that crashes holds its layers, so the task can't remove them during a switch.
layer_advice() {
    [ ! -e alone ] && layers_are_doubtful || return 0
    printf ' %s' 'The host has booted during the change. If a pod ends with "exec format error", remove its containers and its image with crictl, and restart RKE2.'
}
