#!/usr/bin/env bash
# Copies the CRDs of the infrastructure providers in tools/providers/go.mod into a directory.
set -euo pipefail
out=${1:?usage: provider-crds.sh DIRECTORY}
modules=$(dirname "$0")/../tools/providers
export GOWORK=off

# copy MODULE PATH copies the CRDs at a path in a module.
copy() {
	go -C "$modules" mod download "$1"
	install -m 644 "$(go -C "$modules" list -m -f '{{.Dir}}' "$1")/$2"/infrastructure.*.yaml "$out/"
}

mkdir -p "$out"
rm -f "$out"/infrastructure.*.yaml
copy sigs.k8s.io/cluster-api-provider-aws/v2 config/crd/bases
copy sigs.k8s.io/cluster-api/test infrastructure/docker/config/crd/bases
copy sigs.k8s.io/cluster-api-provider-vsphere config/default/crd/bases
copy github.com/metal3-io/cluster-api-provider-metal3 config/crd/bases
