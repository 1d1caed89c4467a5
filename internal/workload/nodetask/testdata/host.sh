# shellcheck shell=sh
# Imitates the programs of a host in the folder $ROOT. A test chooses a fault with a file in that folder.
D=$ROOT/data
export LC_ALL=C

set_up() {
    mkdir -p bin run proc/7 proc/8 var/lib/rancher/drover etc/default "$D/bin" "$D/agent/pod-manifests"
    # shellcheck disable=SC2016 # The new scripts expand these.
    for program in bin/rke2 data/bin/kubectl; do
        printf '#!/bin/sh\n. "$ROOT/host.sh"\n%s "$@"\n' "${program##*/}" >"$program"
        chmod +x "$program"
    done
    printf '%s\n' '[Service]' "EnvironmentFile=-$ROOT/etc/default/%N" "ExecStart=$ROOT/bin/rke2 $SERVICE" 'ExecStopPost=-/bin/sh -c true' >unit
    echo 100.0 >proc/uptime
    echo 'btime 1000' >proc/stat
    printf 'kube-apiserver\0--encryption-provider-config=%s\0' "$D/server/cred/encryption-config.json" >proc/7/cmdline
    printf 'kube-apiserver\0--encryption-provider-config=/of/a/pod\0' >proc/8/cmdline
    if [ "$SERVICE" = server ]; then
        mkdir -p "$D/server/tls" "$D/server/tls-1" "$D/server/cred" "$D/server/db/etcd/member/snap"
        echo first >"$D/server/cred/encryption-config.json"
    fi
    echo old-s3cret >datastore
    catch_up
    start
    : >starts
}

sync() { :; }
journalctl() { :; }
df() { printf '\n- - - 9999999\n'; }
timeout() { shift && "$@"; }

# sleep: moves the clock of the host by five seconds. The API server gets the file metrics.SECOND at that second.
sleep() {
    IFS=. read -r second _ <"$ROOT/proc/uptime"
    echo "$((second + 5)).0" >"$ROOT/proc/uptime"
    [ ! -e "$ROOT/metrics.$second" ] || cp "$ROOT/metrics.$second" "$ROOT/metrics"
}

kill() {
    echo "$2 $3" >>"$ROOT/signals"
    [ ! -e "$ROOT/ignores-$2" ] || return 0
    mv "$ROOT/proc/$3" "$ROOT/proc/1$3"
    [ ! -e "$ROOT/metrics.restarted" ] || cp "$ROOT/metrics.restarted" "$ROOT/metrics"
}

# lose_power PLACE: ends the task once, if the test has chosen the place.
lose_power() {
    [ -e "$ROOT/power-loss.$1" ] || return 0
    mv "$ROOT/power-loss.$1" "$ROOT/power-loss.happened"
    exit 1
}

boot() {
    rm -f "$ROOT"/run/* "$ROOT/active"
    for _ in 1 2 3; do ! start || return 0; done
}

systemctl() {
    case $* in
    cat*) cat "$ROOT/unit" ;;
    stop*) rm -f "$ROOT/active" && lose_power stop ;;
    start*) lose_power start && { [ -e "$ROOT/active" ] || start || true; } ;;
    is-active*) lose_power check && [ -e "$ROOT/active" ] ;;
    esac
}

hook() {
    sed -n "s/^$1=-//p" "$ROOT/etc/systemd/system/rke2-$SERVICE.service.d/drover-token.conf" 2>/dev/null | sh >/dev/null 2>&1 || true
}

# catch_up: gives the local etcd, if there is one, the key of the datastore.
catch_up() {
    [ ! -d "$D/server/db" ] || printf '\0/bootstrap/%.12s\0' "$(tr -d '\n' <"$ROOT/datastore" | sha256sum)" >>"$D/server/db/etcd/member/snap/db"
    cp "$ROOT/datastore" "$ROOT/local"
}

# opens TOKEN: what k3s does with the token of a server.
opens() {
    passwd=$D/server/cred/passwd
    [ -d "$D/server/db" ] || catch_up
    [ "$1" = "$(cat "$ROOT/local")" ] || return
    [ ! -e "$passwd" ] || [ "$(cat "$passwd")" = "$1" ] || return
    printf '%s\n' "$1" >"$passwd"
    catch_up
    [ "$1" = "$(cat "$ROOT/datastore")" ]
}

# listen: the supervisor gets a new key on request. Each line of the file lost-races takes one new key back.
listen() {
    [ -e "$D/server/tls/dynamic-cert-regenerate" ] || [ ! -e "$D/server/tls/dynamic-cert.json" ] || return 0
    rm -f "$D/server/tls/dynamic-cert-regenerate"
    [ ! -s "$ROOT/lost-races" ] || { sed -i 1d "$ROOT/lost-races" && return; }
    printf '{"data":{"tls.key":"%s"}}' "$(date +%s%N)" >"$D/server/tls/dynamic-cert.json"
}

start() {
    hook ExecStartPre
    token=$(cat "$ROOT"/etc/rancher/rke2/config.yaml "$ROOT"/etc/rancher/rke2/config.yaml.d/*.yaml 2>/dev/null |
        sed -n "s/^token: '*\\([^']*\\).*/\\1/p" | tail -n 1)
    token=${token##*:}
    echo "${token%%-*}" >>"$ROOT/starts"
    [ ! -e "$ROOT/broken" ] && { [ "$SERVICE" = agent ] || opens "$token"; } || return
    [ ! -e "$ROOT/keys" ] || cp "$ROOT/keys" "$D/server/cred/encryption-config.json"
    certificate=$D/server/tls/serving-kube-apiserver.crt component=kube-apiserver
    [ "$SERVICE" = server ] || certificate=$D/agent/client-kube-proxy.crt component=kube-proxy
    # An agent requests new certificates at each start.
    if [ ! -e "$certificate" ] || [ "$SERVICE" = agent ]; then date +%s%N >"$certificate"; fi
    [ -e "$ROOT/old-pods" ] || printf '  uid: u%s\n  - --encryption-provider-config=%s\n' "$(cat "$certificate")" \
        "$D/server/cred/encryption-config.json" >"$D/agent/pod-manifests/$component.yaml"
    [ "$SERVICE" = agent ] || listen
    : >"$ROOT/active"
    hook ExecStartPost
}

rke2() {
    case $1 in
    --version) echo 'rke2 version v1.34.2+rke2r1 (imitated)' && return ;;
    certificate) [ ! -e "$ROOT/active" ] || echo 'RKE2 runs' >>"$ROOT/commands" ;;
    esac
    echo "$*" | sed "s|$ROOT||" >>"$ROOT/commands"
    [ "$1" = certificate ] || return 0
    [ ! -e "$ROOT/command-fails" ] || { echo 'level=fatal msg="no space for old-s3cret"' && return 1; }
    mkdir -p "$D/$SERVICE/tls-$(date +%s%N)"
    [ "$SERVICE" = agent ] || : >"$D/server/tls/dynamic-cert-regenerate"
    [ -e "$ROOT/command-lies" ] || rm -f "$D"/agent/*.crt "$D"/server/tls/*.crt
}

kubectl() {
    case $* in
    *--raw=/metrics) cat "$ROOT/metrics" ;;
    *' get node '*) echo 'v1.34.2+rke2r1 True' ;;
    *' get lease '*) cat "$ROOT/proc/uptime" ;;
    *' get pods '*) awk '$1 == "uid:" { name = FILENAME; gsub(/.*\/|\.yaml/, "", name); print name "-n", $2, "True" }' "$D"/agent/pod-manifests/* ;;
    # Secrets are unreadable during some rotations.
    *) echo "kubectl $*" >>"$ROOT/commands" && return 1 ;;
    esac
}
