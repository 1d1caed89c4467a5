# shellcheck shell=sh
# Imitates the programs of a host in the folder $ROOT. A test chooses a fault with a file in that folder.
D=$ROOT/data
DB=$D/server/db BOOT_ID=$ROOT/proc/sys/kernel/random/boot_id
export LC_ALL=C

set_up() {
    mkdir -p bin run proc/7 proc/8 var/lib/rancher/drover etc/default "$D/bin" "$D/agent/pod-manifests"
    # shellcheck disable=SC2016 # The new scripts expand these.
    for program in bin/rke2 data/bin/kubectl; do
        printf '#!/bin/sh\n. "$ROOT/host.sh"\n%s "$@"\n' "${program##*/}" >"$program"
        chmod +x "$program"
    done
    printf '%s\n' '[Service]' "EnvironmentFile=-$ROOT/etc/default/%N" "ExecStart=$ROOT/bin/rke2 $SERVICE" 'ExecStopPost=-/bin/sh -c true' >unit
    mkdir -p proc/1 "${BOOT_ID%/*}"
    echo '1 (the init) S 0 1 1 0 -1 0 0 0 0 0 0 0 0 0 20 0 1 0 0 0' >proc/1/stat
    echo b >"$BOOT_ID"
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

sync() { count_step; }
journalctl() { :; }
df() { printf '\n- - - %s\n' "$(cat "$ROOT/free" 2>/dev/null || echo 9999999)"; }

timeout() {
    case $1 in --*) shift ;; esac
    case $* in *--cluster-reset*) echo "$1 ${HTTPS_PROXY-}" >>"$ROOT/resets" && { [ ! -e "$ROOT/reset-hangs" ] || return 124; } ;; esac
    shift
    TASK=$$ "$@" # count_step ends the task, also from a program of the task
}

# sleep: moves the clock of the host by five seconds. The API server gets the file metrics.SECOND at that second, and the
# file freed.SECOND ends a lack of space. With the file writes-slowly, RKE2 empties a file now and fills it at the next call.
sleep() {
    if [ -e "$ROOT/writes-slowly" ] && [ -e "$D/agent/client-ca.crt" ]; then
        echo whole >"$D/agent/client-ca.crt"
        command rm "$ROOT/writes-slowly"
    fi
    [ ! -e "$ROOT/writes-slowly" ] || [ ! -e "$ROOT/active" ] || : >"$D/agent/client-ca.crt"
    IFS=. read -r second _ <"$ROOT/proc/uptime"
    echo "$((second + 5)).0" >"$ROOT/proc/uptime"
    [ ! -e "$ROOT/freed.$second" ] || rm "$ROOT/free"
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

# count_step: with the file unsteady, notes at each step of a switch what a boot would start. The power also fails
# at the first step of each phase, then at the second, and so on. That ends the task even from a subshell.
count_step() {
    [ -e "$ROOT/unsteady" ] && [ -e before.release ] && [ ! -e phase.stage ] || return 0
    is_held || state >>"$ROOT/unsteady"
    for current in phase.*; do :; done
    passed=0 allowed=0
    [ ! -e "$ROOT/run/$current" ] || read -r passed <"$ROOT/run/$current"
    [ ! -e "$ROOT/losses.$current" ] || read -r allowed <"$ROOT/losses.$current"
    echo $((passed + 1)) >"$ROOT/run/$current"
    [ "$passed" = "$allowed" ] && [ ! -e ../switch.result ] || return 0
    echo $((allowed + 1)) >"$ROOT/losses.$current"
    : >"$ROOT/power-loss.happened"
    command kill -s KILL "${TASK:-$$}"
    exit 1
}

rm() { command rm "$@" && case $* in *"$D/server/"*) count_step ;; esac; }

boot() {
    rm -rf "$ROOT"/run/* "$ROOT/active" "$ROOT/proc/9"
    sed -i 's/$/b/' "$BOOT_ID"
    for _ in 1 2 3; do ! start || return 0; done
}

systemctl() {
    case $* in
    cat*) cat "$ROOT/unit" ;;
    stop*) rm -f "$ROOT/active" && lose_power stop ;;
    start*) lose_power start && { [ -e "$ROOT/active" ] || start || true; } ;;
    daemon-reload) count_step ;;
    reboot) reboot ;;
    'is-active systemd-logind') cat "$ROOT/logind" && grep -qx active "$ROOT/logind" ;;
    is-active*) lose_power check && [ -e "$ROOT/active" ] ;;
    esac
}

# reboot: the task ends at its next call of systemctl.
reboot() {
    echo reboot >>"$ROOT/commands"
    [ ! -e "$ROOT/masked" ] || { echo 'Unit reboot.target is masked' && return 1; }
    [ -e "$ROOT/ignores-reboot" ] || : >"$ROOT/power-loss.start"
}

# busctl: gets no answer if the file logind has a state of that unit.
busctl() { [ ! -e "$ROOT/logind" ] && echo "s \"$(cat "$ROOT/inhibitors" 2>/dev/null)\""; }
ps() { :; }

is_held() {
    drop_in=$ROOT/etc/systemd/system/rke2-$SERVICE.service.d/drover-data.conf
    [ -e "$drop_in" ] && [ -e "$(sed -n 's/^ConditionPathExists=!//p' "$drop_in")" ]
}

# state: prints the name of the data, the identity and the setting debug.
state() {
    awk '$1 == "data" { data = $2 } FILENAME ~ /identity$/ { identity = $1 } $1 == "debug:" { debug = $2 }
        END { print data "/" identity "/" debug }' \
        "$DB/etcd/member/snap/db" "$D/server/tls/identity" "$ROOT/etc/rancher/rke2/config.yaml" 2>/dev/null || echo incomplete
}

# serve: notes each start in the file served, if there is one. The data "bad" do not start. With debug, RKE2 changes the
# data like a new minor version, and fails.
serve() {
    [ -e "$ROOT/served" ] || return 0
    served=$(state)
    echo "$served" >>"$ROOT/served"
    run_etcd
    [ "${served##*/}" = false ] || { printf '\ndata migrated\n' >>"$DB/etcd/member/snap/db" && return 1; }
    [ "${served%%/*}" != bad ]
}

run_etcd() { mkdir -p "$ROOT/proc/9" && printf 'etcd\0--config-file=%s\0' "$DB/etcd/config" >"$ROOT/proc/9/cmdline"; }

# reset FILE: ends with status 0 also after an error, as RKE2 does.
reset() {
    [ ! -e "$ROOT/proc/9" ] && [ ! -e "$DB/reset-flag" ] || return
    [ "$(umask)" = 0022 ] || { echo 'level=error msg="etcd: permission denied"' && return; }
    [ -s "$D/server/tls/identity" ] || { echo 'level=error msg="the key is empty"' && return; }
    mv "$DB/etcd" "$DB/etcd-old-$(date +%s%N)"
    mkdir -p "$DB/etcd/member/snap"
    : >"$D/server/tls/identity"
    count_step
    sed -n 's/^data //p' "$1" >"$D/server/tls/identity"
    head -c -32 "$1" >"$DB/etcd/member/snap/db"
    [ ! -e "$ROOT/reset-fails" ] || { echo 'level=error msg="no space for old-s3cret"' && return; }
    run_etcd
    : >"$DB/reset-flag"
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
    ! is_held || return 0
    serve || return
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
    if [ ! -e "$certificate" ] || [ "$SERVICE" = agent ]; then
        date +%s%N >"$certificate"
        if [ -e "$ROOT/fills-disk" ]; then mv "$ROOT/fills-disk" "$ROOT/free"; fi
        [ ! -e "$ROOT/free" ] || : >"$certificate"
        if rm "$ROOT/loses-certificate" 2>/dev/null; then : >"$certificate"; fi
    fi
    [ -s "$certificate" ] || return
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
    case $* in
    *--cluster-reset-restore-path=*) all=$* && reset "${all##*=}"; return ;;
    'etcd-snapshot save'*) [ ! -e "$DB/snapshots/saved-1700000000" ] || echo 'Snapshot saved-1700000000 saved.' ;;
    esac
    [ "$1" = certificate ] || return 0
    [ ! -e "$ROOT/command-fails" ] || { echo 'level=fatal msg="no space for old-s3cret"' && return 1; }
    mkdir -p "$D/$SERVICE/tls-$(date +%s%N)"
    [ "$SERVICE" = agent ] || : >"$D/server/tls/dynamic-cert-regenerate"
    [ -e "$ROOT/command-lies" ] || rm -f "$D"/agent/*.crt "$D"/server/tls/*.crt
}

kubectl() {
    case $* in
    *--raw=/metrics) cat "$ROOT/metrics" ;;
    *bootID*) cat "$ROOT/reported-boot" 2>/dev/null || cat "$BOOT_ID" ;;
    *' get node '*) echo 'v1.34.2+rke2r1 True' ;;
    *' get lease '*) cat "$ROOT/proc/uptime" ;;
    *' get pods '*) [ -e "$ROOT/no-mirror-pods" ] || awk '$1 == "uid:" { name = FILENAME; gsub(/.*\/|\.yaml/, "", name); print name "-n", $2, "True" }' "$D"/agent/pod-manifests/* ;;
    # Secrets are unreadable during some rotations.
    *) echo "kubectl $*" >>"$ROOT/commands" && return 1 ;;
    esac
}
