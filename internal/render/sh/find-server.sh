# shellcheck shell=sh disable=SC2154 # Other parts and the renderer set the variables.
# bootstrap_try_server HOST URL: has RKE2 join through this server, if the server responds and was not tried before. An
# open port 9345 does not prove that a server has joined, but an open port 6443 does. Without bash (exit code 127) the
# ports are not checked, and the start of RKE2 shows whether the server works.
bootstrap_try_server() {
    case $bootstrap_tried in *" $1 "*) return 1 ;; esac
    for bootstrap_port in 6443 "${2##*:}"; do
        # shellcheck disable=SC2016 # for bash
        bootstrap_within 3 bash -c ': <"/dev/tcp/$0/$1"' "$1" "$bootstrap_port" 2>/dev/null || [ $? -eq 127 ] || return 1
    done
    bootstrap_tried="$bootstrap_tried $1 "
    mkdir -p "$bootstrap_config.d"
    printf 'server: %s\n' "$2" >"$bootstrap_joining"
    printf 'joining through %s\n' "$2"
}

# bootstrap_find_server: chooses the server to join through. Each server is tried once before the registration address,
# because RKE2 may refuse a server, for example if the certificate does not contain the address. A "server" that the
# user has set is kept.
bootstrap_find_server() {
    rm -f "$bootstrap_joining"
    if [ "$(cat "$bootstrap_config" "$bootstrap_config".d/*.y*ml 2>/dev/null | grep '^server:')" = "server: $bootstrap_registration" ]; then
        bootstrap_try_servers || bootstrap_tried=
    fi
}
bootstrap_tried=
bootstrap_find_server
