# shellcheck shell=sh disable=SC2154 # common.sh sets the variables.
# systemd stops the units that depend on RKE2 together with RKE2, and does not start them with RKE2.

# remember_dependents: notes the running units that a stop of RKE2 reaches, also through units that do not run.
remember_dependents() {
    echo "$unit" >reached
    : >before.dependents
    line=1
    while name=$(sed -n "${line}p" reached) && [ -n "$name" ]; do
        try "read the units that depend on $name" systemctl show \
            --property=ActiveState,RequiredBy,RequisiteOf,BoundBy,ConsistsOf,PropagatesStopTo -- "$name"
        if [ "$name" != "$unit" ] && printf '%s\n' "$output" | grep -Eqx 'ActiveState=(active|activating|reloading)'; then
            printf '%s\n' "$name" >>before.dependents
        fi
        printf '%s\n' "$output" | unit_names |
            while IFS= read -r other; do
                [ -z "$other" ] || grep -qxF -- "$other" reached || printf '%s\n' "$other" >>reached
            done
        line=$((line + 1))
    done
}

# start_dependents: does not wait, because a unit may wait for RKE2. The start of an active unit does nothing. The last
# call comes after the files of the task are gone.
start_dependents() {
    [ ! -e before.dependents ] || dependents=$(cat before.dependents)
    for dependent in ${dependents-}; do
        systemctl start --no-block -- "$dependent" </dev/null || printf 'failed to start %s\n' "$dependent" >&2
    done
}
