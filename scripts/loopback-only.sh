#!/bin/sh
# Usage: scripts/loopback-only.sh COMMAND...
# Runs a command in a network namespace that has only the loopback interface. Needs root or user namespaces.
set -eu
PATH=$PATH:/usr/sbin:/sbin
command -v ip >/dev/null || { echo "missing: ip. Install the package iproute2." >&2; exit 1; }
# kube-apiserver takes its own address from the default route.
exec unshare --map-root-user --net sh -ec '
	ip link set lo up
	ip address add 192.0.2.1/32 dev lo
	ip route add default dev lo
	exec "$@"' sh "$@"
