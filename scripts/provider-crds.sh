#!/usr/bin/env bash
# Copies the CRDs of the infrastructure providers in tools/providers/go.mod and tools/metal3/go.mod into a directory.
set -euo pipefail
out=${1:?usage: provider-crds.sh DIRECTORY}
tools=$(dirname "$0")/../tools
export GOWORK=off

# copy TOOL MODULE PATH copies the CRDs at a path in a module that tools/TOOL/go.mod requires.
copy() {
	go -C "$tools/$1" mod download "$2"
	install -m 644 "$(go -C "$tools/$1" list -m -f '{{.Dir}}' "$2")/$3"/infrastructure.*.yaml "$out/"
}

mkdir -p "$out"
rm -f "$out"/infrastructure.*.yaml
copy providers sigs.k8s.io/cluster-api-provider-aws/v2 config/crd/bases
copy providers sigs.k8s.io/cluster-api-provider-openstack config/crd/bases
copy providers sigs.k8s.io/cluster-api-provider-vsphere config/default/crd/bases
copy providers sigs.k8s.io/cluster-api/test infrastructure/docker/config/crd/bases
copy metal3 github.com/metal3-io/cluster-api-provider-metal3 config/crd/bases
