#!/usr/bin/env bash
# Lays out Metal3's provider for the lab in DIRECTORY: the CRDs, webhooks and roles of its release, and the CRDs of the
# bare-metal operator and of Metal3's IPAM.
set -euo pipefail
out=${1:?usage: metal3.sh DIRECTORY}
root=$(cd "$(dirname "$0")/.." && pwd)
export GOWORK=off

# source_of TOOL MODULE prints the directory of a module that tools/TOOL/go.mod requires.
source_of() {
	go -C "$root/tools/$1" mod download "$2" && go -C "$root/tools/$1" list -m -f '{{.Dir}}' "$2"
}

provider=$(source_of metal3 github.com/metal3-io/cluster-api-provider-metal3)
operator=$(source_of providers github.com/metal3-io/baremetal-operator)
ipam=$(source_of providers github.com/metal3-io/ip-address-manager)

rm -rf "$out"
mkdir -p "$out"/{crds,webhooks,rbac,release}
"$root/bin/kustomize" build "$provider/config/default" --output "$out/release"
mv "$out"/release/*_customresourcedefinition_* "$out/crds/"
mv "$out"/release/*webhookconfiguration_* "$out/webhooks/"
mv "$out"/release/*{_namespace_,_serviceaccount_,rbac.authorization.k8s.io_}* "$out/rbac/"
rm -r "$out/release"
install -m 644 "$operator/config/base/crds/bases/metal3.io_baremetalhosts.yaml" "$ipam"/config/crd/bases/*.yaml "$out/crds/"
install -m 644 "$root/lab/providers/metal3/provider.yaml" "$out/"
