# shellcheck shell=sh
# Runs in the pod, in the mount namespace of the host. Hands a task to the unit, and prints the state and the message.
# Usage: entry.sh VERB ID [repeated]. For prepare, the input is the archive of the task.
# The file "open" is the claim on the switch: a switch renames the file to "begun", and all else removes the file.
# Both work on a full disk.
set -eu
export LC_ALL=C PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin
umask 077
exec 3>&1 >&2
verb=$1 id=$2 repeated=${3:-} state=/var/lib/rancher/drover
dir=$state/tasks/$id current=$state/current

answer() {
    printf '%s\n%s\n' "$1" "$2" >&3
    exit 0
}

# wake: systemd does not answer at every moment, so the callers repeat the call.
wake() {
    systemctl is-active --quiet drover-task.service || systemctl start --no-block drover-task.service || true
}

# report FILE: waits for a result of the unit.
report() {
    flock -u 9
    until [ -e "$dir/$1" ]; do
        [ -e "$dir/open" ] || [ -e "$dir/begun" ] || answer Blocked 'The host has closed the task.'
        wake
        for _ in 1 2 3 4 5; do [ -e "$dir/$1" ] || sleep 0.2; done
    done
    # A power loss may have come when the unit was disabled, and had not removed the secrets yet.
    [ "$1" != switch.result ] || [ ! -e "$dir/work/task.sh" ] || wake
    cat "$dir/$1" >&3
    exit 0
}

# check_again: checks a host whose switch has failed. After a later task, the state of the host is not that of this change.
check_again() {
    [ -e "$dir/check/task.sh" ] && [ "$(readlink "$current")" = "tasks/$id" ] || return 0
    cause=$(sh "$dir/check/task.sh" again) || [ "$(head -n 1 "$dir/switch.result")" != Failed ] ||
        answer Failed "$(tail -n +2 "$dir/switch.result") The latest check has failed too: ${cause%.}."
}

# close FOLDER: ends a task that does not switch, and removes the staged files and the secrets.
close() {
    rm -f "$1/open"
    sync "$1"
    if [ -e "$1/work/task.sh" ]; then
        systemctl stop drover-task.service || true
        sh "$1/work/task.sh" clean || true
    fi
    rm -rf "$1/work" "$1/trash"
}

receive() {
    rm -rf "$state/new" && mkdir -p "$state/new/work" && tar -xzmf - -C "$state/new/work" && : >"$state/new/open" &&
        find "$state/new" -exec sync {} + && sh "$state/new/work/task.sh" install &&
        ln -sfn "tasks/$id" "$current" && mv "$state/new" "$dir" && sync "$state/tasks" "$state" "$state/.."
}

prepare() {
    while [ ! -d "$dir" ] && [ -e "$current/begun" ] && [ ! -e "$current/switch.result" ]; do
        flock -u 9
        wake
        sleep 1
        flock 9
    done
    if [ ! -d "$dir" ]; then
        [ ! -d "$current" ] || close "$current"
        # shellcheck disable=SC2012 # The names are IDs.
        ls -t "$state/tasks" | tail -n +200 | while read -r old; do rm -rf "$state/tasks/${old:?}"; done
        if ! error=$(receive 2>&1); then
            rm -rf "$state/new"
            answer Blocked "failed to store the task in $state and /etc/systemd/system: $(echo "$error" | sed -n '1s/.*: //p')"
        fi
    fi
    report prepare.result
}

# With another data directory, RKE2 has not created the parent.
(umask 022 && mkdir -p "${state%/*}") || true
if [ "$verb" = prepare ]; then
    for program in awk cmp find flock gzip sed sha256sum systemctl tar timeout; do
        command -v "$program" >/dev/null || answer Blocked "The host lacks the command $program."
    done
    error=$(mkdir -p "$state/tasks" 2>&1) || answer Blocked "failed to create $state: ${error##*: }"
fi
mkdir -p "$state/tasks"
exec 9<"$state"
flock 9
migrate
[ "$verb" != prepare ] || prepare

# Only the claim proves that a repeated switch has not begun.
[ -z "$repeated" ] || [ -e "$dir/open" ] || verb='read'
if [ ! -d "$dir" ]; then
    [ "$verb" = switch ] || answer Failed "The host has no record of the change in $state. The state of the host is unknown."
    mkdir "$dir"
fi
if [ "$verb" = switch ] && [ -e "$dir/open" ] && [ -e "$dir/work/task.sh" ] && grep -qsx Succeeded "$dir/prepare.result"; then
    mv "$dir/open" "$dir/begun"
    sync "$dir"
fi
if [ -e "$dir/begun" ]; then
    [ -e "$dir/work/task.sh" ] || [ -e "$dir/switch.result" ] ||
        answer Failed "The host has lost the files of the change in $state. The state of the host is unknown."
    [ "$verb" != read ] || [ ! -e "$dir/switch.result" ] || check_again
    report switch.result
fi
close "$dir"
answer Canceled 'The switch has not begun, and the host has closed the change.'
