# shellcheck shell=sh disable=SC2154 # Other parts and the renderer set the variables.
# A worker's script must not stop a server with data of etcd: the quorum of a cluster may depend on the server.
if [ -e "$bootstrap_data/server/db/etcd/member" ] || [ -e /var/lib/rancher/rke2/server/db/etcd/member ]; then
    bootstrap_step 'look for a running server'
    if systemctl is-active rke2-server.service | grep '^activ'; then
        echo 'rke2-server.service runs with etcd data: stop the service, or use another host'
        exit 1
    fi
fi
