#!/bin/sh
# Usage: scripts/prerequisites.sh [--without-laboratory]
# Reports what is missing to build and run Drover and its laboratory, and how long a first build takes.
set -u
missing=0
need() {
	if ! command -v "$1" >/dev/null 2>&1; then
		echo "missing: $1. $2" >&2
		missing=1
	fi
}
need go "Install Go 1.27 or later: https://go.dev/dl"
need git "Install git."
if [ "$(uname -s)" != Linux ]; then
	echo "missing: Linux. The lab uses namespaces; run it in a Linux virtual machine." >&2
	missing=1
fi
if command -v go >/dev/null 2>&1; then
	version=$(go env GOVERSION | sed 's/^go//')
	case $version in
	1.[0-9].* | 1.1[0-9]* | 1.2[0-6]*)
		echo "missing: Go 1.27 or later; this is Go $version." >&2
		missing=1
		;;
	esac
fi
[ "${1:-}" != --without-laboratory ] || exit $missing
free=$(df -Pk . | awk 'NR==2 {print int($4 / 1048576)}')
if [ "$free" -lt 12 ]; then
	echo "missing: disk. A first build needs about 12 GiB for modules, build cache and binaries; $free GiB are free here." >&2
	missing=1
fi
if [ $missing -eq 0 ] && [ ! -e bin/kube ]; then
	cores=$(nproc)
	# A first build keeps one processor busy for about 22 minutes.
	echo "First build: etcd, Kubernetes, Cluster API and Drover are compiled from source, 3,600 packages."
	echo "This takes about $(((22 + cores - 1) / cores)) minutes on $cores processors, and happens once."
	echo "Meanwhile, read docs/architecture.md: how Drover works, and how a server leaves."
fi
exit $missing
