# shellcheck shell=sh disable=SC2154 # Other parts and the renderer set the variables.
# Hosts are used again, with or without cleaning. The file "machine" in a data directory names the owner of the data, so
# that a bootstrap can go on after a reboot, and never starts on other data. The file "used" names the Machine that has
# taken the host last (take-host.sh).

# bootstrap_digest: prints the digest of the input, as the renderer computes it.
bootstrap_digest() { head -c 67108864 | sha256sum | cut -c -8; }

bootstrap_names_us() { grep -qsxF "$bootstrap_owner" "$1"; }
bootstrap_services() { systemctl is-active rke2-server rke2-agent; }

# bootstrap_owns DIRECTORY: a restore also takes the data of a former server of its own cluster (restore.sh). The image or
# a command may have started RKE2 with this Machine's settings, before the directory was marked.
bootstrap_owns() {
    bootstrap_names_us "$1/machine" || [ "$(bootstrap_digest <"$1/server/tls/server-ca.crt")" = "$bootstrap_ca" ] ||
        { [ ! -e "$1/machine" ] && bootstrap_names_us "$bootstrap_home/used" && bootstrap_services | grep -q ^activ; }
} 2>/dev/null

# bootstrap_claim: ends the script if the host has data of another Machine. Until this Machine's files are in place, the
# configuration is that of a former Machine, if there is one.
bootstrap_claim() {
    bootstrap_step 'look for data of another Machine'
    bootstrap_chosen=$(cat "$bootstrap_config" "$bootstrap_config".d/*.y*ml 2>/dev/null |
        sed -n "s|^data-dir:[ '\"]*\(/[^ '\"]*\)['\"]* *\( #.*\)*\$|\1|p" | tail -n 1)
    bootstrap_others=$(
        for bootstrap_at in "$bootstrap_data" /var/lib/rancher/rke2 ${bootstrap_chosen:+"$bootstrap_chosen"}; do
            for bootstrap_file in machine server/db/etcd/member server/db/etcd/name server/token agent/client-kubelet.crt; do
                [ ! -e "$bootstrap_at/$bootstrap_file" ] || bootstrap_owns "$bootstrap_at" || echo "$bootstrap_at/$bootstrap_file"
            done
        done | sort -u
        bootstrap_names_us "$bootstrap_home/used" || bootstrap_owns "$bootstrap_data" || {
            [ ! -e "$bootstrap_home/used" ] || [ ! -e "$bootstrap_config" ] || echo "$bootstrap_config"
            # RKE2 keeps running if only its data are deleted.
            bootstrap_services | sed -n 's/^active$/a running service of RKE2/p'
        }
    )
    if [ -n "$bootstrap_others" ]; then
        # The cleanup deletes the script.
        mkdir -p "$bootstrap_home/refused"
        cp -p "$bootstrap_script" "$bootstrap_home/refused" || true
        printf '%s\n' 'the host has data of another Machine, which were not changed:' "$bootstrap_others"
        sed 's/^/owner: /' "$bootstrap_data/machine" 2>/dev/null || true
        echo 'save what you need, and run rke2-uninstall.sh; without that script, delete /etc/rancher/rke2 and the data directory'
        echo "unless the provider tries again, then run: sh $bootstrap_home/refused/bootstrap.sh"
        exit 1
    fi
    rm -rf "$bootstrap_home/refused"
}
