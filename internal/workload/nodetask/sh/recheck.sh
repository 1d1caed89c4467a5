# shellcheck shell=sh disable=SC2034,SC2154 # The parts of task.sh share variables.
# The check of health after the result Failed. The directory "check" beside "work" has the script and no secret.

# setting KEY FILE: prints the lines of a top-level key.
setting() {
    awk -v key="$1" '/^[^ \t#-]/ { name = $0; sub(/ *:.*/, "", name); gsub(/["\047]/, "", name) } name == key && !/^[ \t]*(#|$)/' "$2"
}

# as_before KIND NAME: reports whether a part of the change has its previous state.
as_before() {
    case $1 in
    key) [ "$(setting "$2" "$dir/former$(readlink -m "$config")")" = "$(setting "$2" "$config")" ] ;;
    add) [ ! -e "$2" ] ;;
    remove) [ -e "$2" ] || [ -L "$2" ] ;;
    *) cmp -s "$dir/former$2" "$2" ;;
    esac
}

# list_parts: prints the keys and files that the switch has changed.
list_parts() {
    for item in journal/*; do
        [ -f "$item" ] || continue
        entry "$item" || return
        if [ "$target" = "$(readlink -m "$config")" ]; then
            sed -n -e 's/^list //p' -e 's/^scalar //p' merged | while read -r key; do as_before key "$key" || echo "key $key"; done
        else
            as_before "$kind" "$target" || printf '%s %s\n' "$kind" "$target" || return
        fi
    done
}

# keep_check: only a switch that has done all its work can succeed later.
keep_check() {
    [ "$phase" = check ] && [ ! -e rotate.failed ] || return 0
    rm -rf reserve "$dir/check" check && mkdir check && : >check/secrets && : >check/parts || return
    for file in task.sh ./*.awk service data-dir node from to phase.check before.* remarks alone certificates keys reboot; do
        [ ! -e "$file" ] || ln "$file" check/ || return
    done
    [ -e alone ] || list_parts >check/parts || return
    if [ -e token ]; then
        : >check/token || return
        if [ "$service" = server ] || [ -e token.differs ]; then key_of "$(cat token)" >check/token.key || return; fi
    fi
    mv check "$dir/check"
}

# need_change: a host that an operator has taken back is healthy too. To go forward, the operator may undo the part that
# has failed, but not an image or the release, for which the host did not revert.
need_change() {
    locate
    [ "$installed" = "$to" ] || fail "the host has RKE2 $installed, not $to"
    [ ! -e token.key ] || [ "$(key_of "$(present_token 2>/dev/null)")" = "$(cat token.key)" ] || fail "$config lacks the new token"
    [ -s parts ] || return 0
    [ -d "$dir/former" ] || fail "the directory $dir/former is missing"
    kept=''
    [ "$(cat before.release)" = "$to" ] || kept=release
    while read -r kind name; do
        if as_before "$kind" "$name"; then
            case "$kind $name" in key*-image) fail "the key $name has its previous value" ;; esac
        else
            kept=$name
        fi
    done <parts
    [ -n "$kept" ] || fail 'the host has its previous settings and files'
}

# succeed_late: turns Failed into Succeeded, or else prints the cause and fails. RKE2 and its pods are not touched.
succeed_late() {
    trap 'printf "%.400s\n" "${problem:-failed to $step}"' EXIT
    step='check the health' passive=yes
    need_change
    # The check runs again and again, so a pod that crashes must not pass in a short healthy period.
    await_health "$to" "$(cat before.release)" 15 20 >&2 || fail "$cause"
    step='end the change'
    sync_disks
    end_success >&2
    start_dependents
    store switch Succeeded "RKE2 has become healthy after the time limit.$(cat remarks)"
    trap - EXIT
}

# check_again: the way back has secrets, so a power loss after the result must not keep it.
check_again() {
    grep -qx Succeeded "$dir/switch.result" || succeed_late
    remove_ways_back
    sync "$dir"
}
