#!/bin/sh
# Stands in for RKE2's script of this name: stops RKE2 and all containers. The data stays, and the services stay enabled.

[ -e /run/lab/instance.json ] || { echo "${0##*/}: this is not a lab machine" >&2; exit 1; }
data="${RKE2_DATA_DIR:-/var/lib/rancher/rke2}"

# family PID prints a process and all its descendants.
family() {
    echo "$1"
    grep -ls "^PPid:[[:space:]]*$1\$" /proc/[0-9]*/status | cut -d / -f 3 | while read -r child; do
        family "${child}"
    done
}

systemctl stop rke2-server.service
systemctl stop rke2-agent.service

# As with RKE2, only the text of a command line identifies a shim. A link to the data directory finds none.
grep -lszw -e "${data}/data/[^/]*/bin/containerd-shim" /proc/[0-9]*/cmdline | cut -d / -f 3 | while read -r shim; do
    # shellcheck disable=SC2046 # one word for each process
    kill -9 $(family "${shim}") 2>/dev/null
done

cut -d ' ' -f 2 /proc/self/mounts | grep -E '^(/run/k3s|/var/lib/kubelet/pods)' | sort -r | while read -r mounted; do
    umount "${mounted}" && rm -rf --one-file-system "${mounted}"
done

for pod in etcd kube-apiserver kube-controller-manager cloud-controller-manager kube-scheduler kube-proxy; do
    rm -f "${data}/agent/pod-manifests/${pod}.yaml"
done
