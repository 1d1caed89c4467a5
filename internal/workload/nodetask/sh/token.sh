# shellcheck shell=sh disable=SC2034,SC2154 # The parts of task.sh share variables.
# The rotation of the token. The file "token" has the new password, and exists only for such a rotation.
# The guard (guard.sh) outlives the task, because Drover may replace the token in the datastore as soon as Prepare has ended.
guard=/var/lib/rancher/drover/token-guard guard_unit=/etc/systemd/system/rke2-server.service.d/drover-token.conf
choice=$config.d/99-drover-token

# present_token: prints the token of config.yaml.
present_token() { echo 'scalar token' | awk -v show=1 -f merge.awk - "$config"; }

# key_of TOKEN: prints the name under which the datastore has the data that the token opens (k3s, pkg/cluster/encrypt.go).
key_of() { printf '/bootstrap/%.12s\n' "$(printf '%s' "${1#K10*::*:}" | sha256sum)"; }

# token_source: prints what takes precedence over the token of config.yaml. RKE2_TOKEN does not.
token_source() {
    for file in "$config" "$config".d/*.[yY][aA][mM][lL] "$config".d/*.[yY][mM][lL]; do
        keys='t|token|token-file'
        case $file in "$choice.yaml") continue ;; "$config") keys='t|token\+|token-file' ;; esac
        ! grep -Eqs "(^[[:space:]{]*[\"']?|,[[:space:]]*\")($keys)\\+?[\"']?[[:space:]]*:" "$file" || echo "the file $file"
    done
    text=$(systemctl cat "$unit" 2>/dev/null | sed -e '/^[[:space:]]*[#;]/d' -e :a -e '/\\$/N; s/\\\n/ /; ta')
    printf '%s\n' "$text" | sed -n "s/^[[:space:]]*ExecStart[[:space:]]*=.*rke2[\"' ]*$service//p" | tail -n 1 |
        grep -Eq "[[:space:]\"']--?(t|token|token-file|c|config)([=[:space:]\"']|\$)" && echo "an argument in $unit"
    variables='RKE2_(TOKEN|CONFIG)_FILE='
    printf '%s\n' "$text" | grep -Eq "$variables" && echo "a variable in $unit"
    printf '%s\n' "$text" | sed -n "s/%N/rke2-$service/g; s/^[[:space:]]*EnvironmentFile[[:space:]]*=[[:space:]]*-\\{0,1\\}//p" |
        while IFS= read -r file; do
            ! grep -Eqs "^[[:space:]]*$variables" "$file" || echo "a variable in $file"
        done
}

# stage_token: sets new_token to the YAML of the desired token, or to nothing if config.yaml stays.
stage_token() {
    new_token=''
    [ -e token ] || return 0
    # The snapshot of a restore mostly has the present token.
    [ ! -e snapshot ] || [ "$(key_of "$(cat token)")" != "$(key_of "$(cat "$data/server/token")")" ] || return 0
    [ -f "$config" ] || fail "The file $config is missing."
    present=$(present_token 2>&1) || fail "$present"
    obstacle=$(token_source | head -n 1)
    obstacle=${obstacle:+$obstacle overrides the token of $config}
    [ -n "$obstacle$present" ] || obstacle="$config has no key token"
    # A host with such a token must not get the token of the cluster.
    if [ "$service" = agent ] && [ -z "$obstacle" ] && printf '%s\n' "$present" | grep -Eqx '(K10[0-9a-f]*::)?[a-z0-9]{6}\.[a-z0-9]{16}'; then
        obstacle='that token is a bootstrap token'
    fi
    if [ -n "$obstacle" ]; then
        [ "$service" = agent ] || fail "failed to rotate the token: $obstacle. Keep the token only in the key token of $config."
        # That token may be a former or an expired one. The agent then gets new certificates only with its client certificate.
        kept='its token'
        [ ! -e certificates ] || { : >keys.stay && kept='its token and its private keys'; }
        remarks="$remarks The agent keeps $kept, because $obstacle."
        return
    fi
    case $present in
    K10*::*:*) desired=${present%"${present#K10*::*:}"} ;;
    *) desired='' ;;
    esac
    desired=$desired$(cat token)
    [ "$desired" != "$present" ] || return 0
    new_token="'$(printf '%s\n' "$desired" | sed "s/'/''/g")'"
    : >token.differs
}

# place FILE MODE: writes the input to a file, which is whole or absent after a power loss.
place() {
    (umask 022 && mkdir -p "${1%/*}") && cat >"$1.new" && chmod "$2" "$1.new" && sync "$1.new" && mv "$1.new" "$1" &&
        sync "${1%/*}" "${1%/*/*}"
}

remove_guard() {
    [ -e "$guard" ] || return 0
    rm -f "$guard_unit" "$choice".* /run/drover-token-guard
    sync "${guard_unit%/*}" "$config.d" 2>/dev/null || true
    # A unit that still names the guard starts all the same.
    systemctl daemon-reload || true
    rm -rf "$guard"
}

# guard_in_use: the datastore has the token of the guard, and config.yaml does not.
guard_in_use() {
    key=$(cat "$guard/key" 2>/dev/null) && [ "$key" != "$(key_of "$(present_token 2>/dev/null)")" ] || return
    [ -e "$choice.yaml" ] || grep -qsF "$key" "$data/server/db/etcd/member/snap/db"
}

install_guard() {
    mkdir -p "$guard" && place "$guard/guard.sh" 600 <guard.sh && place "$guard/data-dir" 600 <data-dir &&
        key_of "$desired" | place "$guard/key" 600 || return
    [ -e "$choice.yaml" ] || printf 'token: %s\n' "$new_token" | place "$choice.off" 600 || return
    place "$guard_unit" 644 <<UNIT && systemctl daemon-reload
[Service]
ExecStartPre=-/bin/sh $guard/guard.sh starting
ExecStartPost=-/bin/sh $guard/guard.sh started
UNIT
}

# other_guard: reports whether no guard exists for the token of this task.
other_guard() { [ ! -e token ] || [ "$(cat "$guard/key" 2>/dev/null)" != "$(key_of "$desired")" ]; }

unfinished="An earlier rotation has replaced the token in the datastore, but not in $config. The token is in $choice.*."

check_guard() {
    if [ "$service" = server ] && [ -e token ] && other_guard && guard_in_use; then fail "$unfinished Copy the token to $config."; fi
}

# prepare_guard: keeps a guard for the same token, and removes the guard of a canceled rotation.
prepare_guard() {
    [ "$service" = server ] || return 0
    check_guard
    if other_guard; then
        if guard_in_use; then
            remarks="$remarks $unfinished"
            return
        fi
        remove_guard
    fi
    [ -z "$new_token" ] || try 'install the guard for the token' install_guard
}
