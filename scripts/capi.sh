#!/usr/bin/env bash
# Writes a Go module into DIRECTORY that requires another release of Cluster API. The module starts from Drover's
# dependencies, so that Go does not compile Kubernetes a second time.
set -euo pipefail
version=${1:?usage: capi.sh VERSION DIRECTORY} directory=${2:?usage: capi.sh VERSION DIRECTORY}
root=$(cd "$(dirname "$0")/.." && pwd)

if [[ ! $version =~ ^v1\.[0-9]+\.[0-9]+(-[0-9a-z.-]+)?$ ]]; then
	echo "CAPI_VERSION=$version is not a version of the Go module sigs.k8s.io/cluster-api, such as v1.13.6." >&2
	exit 1
fi
mkdir -p "$directory"
cd "$directory"
trap 'rm -f go.mod' ERR
sed -e 's/^module .*/module capi/' -e '/drover-project/d' -e '/sigs.k8s.io\/cluster-api/d' "$root/go.mod" >go.mod
cp "$root/go.sum" .
printf 'go %s\n\nuse .\n' "$(sed -n 's/^go //p' go.mod)" >go.work
# The manager is in the root of the module before 1.14.
package=sigs.k8s.io/cluster-api
if [ "$(cut -d. -f2 <<<"$version")" -ge 14 ]; then
	package+=/core
fi
GOWORK=off go get -tool "$package@$version"
