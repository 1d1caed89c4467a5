# shellcheck shell=sh disable=SC2034,SC2154 # The parts of task.sh share variables.
# The rotation of certificates, if the file "certificates" exists, and of encryption keys, if the file "keys" exists.
key_file=$data/server/cred/encryption-config.json
key_flag=--encryption-provider-config=$key_file
# An API server reads its key file once a minute.
reload_seconds=90

# certificates: prints the sums of certificates that each release of RKE2 rotates.
certificates() {
    set -- agent/client-kubelet agent/serving-kubelet agent/client-kube-proxy
    [ "$service" = agent ] || set -- "$@" server/tls/client-admin server/tls/client-controller server/tls/client-scheduler \
        server/tls/client-kube-apiserver server/tls/serving-kube-apiserver \
        server/tls/etcd/client server/tls/etcd/server-client server/tls/etcd/peer-server-client
    for name; do
        [ ! -f "$data/$name.crt" ] || echo "$name.crt $(sum_of "$data/$name.crt")"
    done
}

# supervisor_key: prints the sum of the supervisor's key, nothing if there is none or a user has provided the key.
supervisor_key() {
    listener=$data/server/tls/dynamic-cert.json
    [ "$service" = server ] && [ -s "$listener" ] && ! grep -q 'listener\.cattle\.io/static' "$listener" || return 0
    grep -o '"tls\.key":"[^"]*"' "$listener" | sha256sum
}

# backups: prints the folders in which RKE2 keeps former certificates with their private keys.
backups() { find "$data/server/" "$data/agent/" -maxdepth 1 -type d -name 'tls-[0-9]*' 2>/dev/null || true; }

new_backups() { [ ! -e certificates ] || backups | grep -vxFf before.backups || true; }

boot_time() { sed -n 's/^btime //p' /proc/stat; }

# key_state: prints the sum of the key file, and a time that is not before the last change. RKE2 resets the mtime.
key_state() { [ -s "$key_file" ] && echo "$(sum_of "$key_file") $(stat -Lc %.3Z "$key_file")"; }

check_rotation() {
    [ ! -e certificates ] || [ -n "$(certificates)" ] || fail "The data directory $data has no certificates of RKE2."
    if [ -e keys ] && ! is_disabled apiserver; then
        [ -s "$key_file" ] || fail "The file $key_file is missing."
        [ "$(grep -so -e '--encryption-provider-config=[^"]*' "$manifests/kube-apiserver.yaml" | tail -n 1)" = "$key_flag" ] ||
            fail "The API server does not use RKE2's key file $key_file."
        boot_time >before.boot
    fi
    check_guard
}

remember_rotation() {
    [ ! -e certificates ] || { certificates >before.certificates && backups >before.backups && supervisor_key >before.supervisor; }
    [ ! -e keys ] || key_state >before.keys || true
}

# rotate: runs while RKE2 is stopped. The Switch reports a failure only after the start of RKE2.
rotate() {
    # The guard does the same, unless an operator has removed the guard.
    [ ! -e token.differs ] || rm -f "$data/server/cred/passwd" || true
    [ -e certificates ] && [ ! -e keys.stay ] || return 0
    # The command reads no config.yaml, and takes an agent with a folder "server" for a server.
    set -- --data-dir "$data"
    [ "$service" = server ] || set -- "$@" --service kubelet --service kube-proxy --service rke2-controller
    rm -f rotate.failed
    if ! output=$(timeout 120 "$(cat before.program)" certificate rotate "$@" 2>&1); then
        printf '%s\n' "${output:-the command has failed or timed out}" | tail -n 1 | redact >rotate.failed || true
    fi
    sync rotate.failed "$data" "$data/agent" "$data/server/tls" "$data"/server/tls/*/ 2>/dev/null || true
}

# check_certificates: the UID of a static pod is a hash that covers the pod's certificates.
check_certificates() {
    [ -e certificates ] && [ ! -e rotate.failed ] || return 0
    former=$(certificates | grep -xFf before.certificates | head -n 1)
    [ -z "$former" ] || unhealthy "the certificate ${former% *} is not new" || return
    [ -n "$(certificates)" ] || unhealthy 'RKE2 has not created new certificates' || return
    for component in $components; do
        [ ! -f "$manifests/$component.yaml" ] || ! grep -qxF "$component $(uid_of "$component")" before.uids ||
            unhealthy "the static pod $component still has the previous certificates" || return
    done
    check_supervisor
}

# check_supervisor: at its start, RKE2 may replace the supervisor's new certificate by the former one from the Secret
# rke2-serving (dynamiclistener: storage/kubernetes). Only another start helps.
check_supervisor() {
    [ -s before.supervisor ] && [ "$(supervisor_key)" = "$(cat before.supervisor)" ] || return 0
    if [ -z "$passive" ] && [ "${regenerated:=0}" -lt 3 ]; then
        regenerated=$((regenerated + 1)) deadline=$((deadline + 60))
        stop_rke2
        : >"$data/server/tls/dynamic-cert-regenerate"
        started=''
    fi
    unhealthy 'the supervisor still has the previous key'
}

# uses_keys SUM TIME: reports whether the local API server proves that it has loaded the key file. In newer Kubernetes,
# a metric has the sum. Otherwise the proof is a start or a reload after the TIME, unless the clock was set meanwhile.
uses_keys() {
    clock=$(($(boot_time) - $(cat before.boot)))
    no_proxy='*' NO_PROXY='*' timeout 20 "$data/bin/kubectl" --kubeconfig="$data/server/cred/admin.kubeconfig" \
        --request-timeout=10s get --raw=/metrics 2>/dev/null |
        awk -v sum="$1" -v changed="$2" -v clock="${clock#-}" -v restarted="$restarted" '
            /^apiserver_encryption_config_controller_last_config_info[{]/ { told = 1; same = $0 ~ "[{,]hash=\"sha256:" sum "\"" }
            /^apiserver_encryption_config_controller_automatic_reload_last_timestamp_seconds[{].*status="success"/ ||
            /^process_start_time_seconds / { if ($NF - 0.25 > changed + 0 && clock + 0 <= 1) later = 1 }
            # The metrics are sorted by name, so an answer with this metric has all those above.
            /^process_start_time_seconds / { whole = 1 }
            END { exit !(told ? same : whole && (later || restarted "" == sum)) }'
}

# api_servers: prints process IDs. With the flag as an argument, grep would find itself.
# shellcheck disable=SC2062 # The pattern is the input.
api_servers() { printf '%s\n' "$key_flag" | grep -slzxFf - -- /proc/[0-9]*/cmdline | sed 's|.*/\([0-9]*\)/cmdline$|\1|'; }

# end_api_server: succeeds if the process has ended. The kubelet then starts the container again.
end_api_server() {
    pids=$(api_servers)
    [ -n "$pids" ] || return
    echo 'restarting the API server'
    for signal in TERM KILL; do
        for pid in $pids; do kill -s "$signal" "$pid" 2>/dev/null || true; done
        for _ in 1 2 3 4 5 6 7 8 9 10; do
            sleep 1
            pids=$(api_servers | grep -xF "$pids") || return 0
        done
    done
    return 1
}

# check_keys: runs after the start of RKE2, which has fetched the key file by then.
check_keys() {
    [ -e keys ] && ! is_disabled apiserver || return 0
    state=$(key_state) || unhealthy "the file $key_file is missing" || return
    sum=${state% *}
    [ "$sum" != "${proven-}" ] || return 0
    # RKE2 writes an unchanged file again if another of its files differs from the datastore.
    state=$(grep "^$sum " before.keys || echo "$state")
    : "${restarted=}"
    # The API server has started since the boot.
    [ -z "$passive" ] || [ "$(echo "${state#* }" | cut -d . -f 1)" -ge "$(boot_time)" ] || restarted=$sum
    if uses_keys "$sum" "${state#* }"; then
        proven=$sum
        return
    fi
    uptime_now
    : "${waiting_since:=$now}"
    if [ -z "$passive" ] && [ "$restarted" != "$sum" ] && { grep -qx restart keys || [ $((now - waiting_since)) -ge "$reload_seconds" ]; }; then
        ! end_api_server || restarted=$sum
    fi
    sleep 1
    unhealthy 'the API server has not proved that it uses the current encryption keys'
}

remove_backups() { new_backups | while IFS= read -r backup; do rm -rf "$backup"; done || true; }

# end_rotation: the guard has stayed until now, because a start that a reboot interrupts may leave the file passwd.
end_rotation() {
    remove_backups
    [ ! -e token ] || remove_guard || true
}

# rotation_remarks: prints what a failed rotation leaves on the host.
rotation_remarks() {
    new_backups | sort | sed -n '1s/.*/ The previous certificates are in &./p' | tr -d '\n'
    [ ! -e token ] || [ ! -e "$guard" ] || printf ' %s' "The guard for the token stays in $guard."
}
