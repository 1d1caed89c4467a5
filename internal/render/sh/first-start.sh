# shellcheck shell=sh disable=SC2154 # Other parts and the renderer set the variables.
# RKE2 and containerd write their programs, images and keys without a sync, and later only ask whether they exist. The
# mark exists until the first start has ended (bootstrap_unhook), and lists what that start creates. If a boot has come
# between, the script removes what may be damaged, and RKE2 writes it again.
bootstrap_starting=$bootstrap_script.starting
if [ ! -s "$bootstrap_starting" ]; then
    # The machine image may have a runtime and images. The link "bin" keeps the list from being empty.
    for bootstrap_file in bin 'data/*' 'agent/containerd/io.*'; do
        # shellcheck disable=SC2086 # The variable is a pattern.
        ls -d "$bootstrap_data"/$bootstrap_file/* >/dev/null 2>&1 || echo "$bootstrap_file"
    done >"$bootstrap_starting"
    sync
elif [ ! -e "$bootstrap_dir/.starting" ]; then
    systemctl stop "$bootstrap_unit" || true
    RKE2_DATA_DIR=$(dirname "$(readlink -m "$bootstrap_data/data")") "$bootstrap_prefix/bin/rke2-killall.sh" || true
    (
        cd "$bootstrap_data" || exit
        # shellcheck disable=SC2046 # The lines are patterns.
        rm -rf $(cat "$bootstrap_starting")
        # RKE2 imports no archive that this file lists.
        truncate -cs 0 agent/images/.cache.json
        find server/tls/ server/cred/ agent/*.* agent/pod-manifests/ /etc/rancher/node/ -type f -size 0 -delete 2>/dev/null || true
        # RKE2 never starts with an etcd that it has founded, but to which it has not written its keys.
        [ -z "$bootstrap_founds" ] || grep -rqs /bootstrap/ server/db/etcd/member || [ $? != 1 ] || mv server/db/etcd/member "server/db/unused-$$"
    )
fi
: >"$bootstrap_dir/.starting"
# The cluster accepts only the first password of a Node, so that must be on the disk before RKE2 uses it.
bootstrap_file=/etc/rancher/node/password
[ -s $bootstrap_file ] || { mkdir -p ${bootstrap_file%/*} && (umask 077 && od -An -N16 -tx1 /dev/urandom | tr -d ' ' >$bootstrap_file); }
