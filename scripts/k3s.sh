#!/bin/sh
# Copies the source code of k3s from the module cache to a new folder, and changes what the laboratory cannot use as it is:
#   scripts/k3s.sh FOLDER
set -eu
out=$1

version=$(awk '$1 == "github.com/k3s-io/k3s" && $2 ~ /^v/ { print $2 }' lab/go.mod)
# The command runs outside of every module, because lab/go.mod replaces k3s by the copy.
source=$(cd / && go mod download -json "github.com/k3s-io/k3s@$version" | awk -F'"' '$2 == "Dir" { print $4 }')

rm -rf "$out"
mkdir -p "$out"
cp -r "$source/pkg" "$source/LICENSE" "$out"
chmod -R u+w "$out"
# What is never compiled here would add to the requirements in lab/go.mod.
find "$out" \( -name '*_test.go' -o -name '*_windows.go' \) -delete
grep -rl '^//go:build linux && cgo' "$out" | xargs rm

# RKE2 sets the name when it links k3s: paths, annotations, leases, URLs and users are derived from the name. And RKE2's
# commands find the server at another port.
sed -i 's/= "k3s"/= "rke2"/' "$out/pkg/version/version.go"
sed -i 's/127.0.0.1:6443/127.0.0.1:9345/' "$out"/pkg/cli/cmds/*.go
# k3s' build embeds its manifests in the same way. These two hold the rights of the agents and of the cloud controller.
for manifest in ccm rolebindings; do
	sed 's/k3s/rke2/g' "$source/manifests/$manifest.yaml" >"$out/pkg/deploy/embed/$manifest.yaml"
done
# The variable exists only in k3s' fork of Kubernetes, and only an API server in the same process reads the variable.
sed -i -e '/node\.DisableProxyHostnameCheck = true/d' -e '\|"k8s.io/kubernetes/pkg/registry/core/node"|d' \
	"$out/pkg/daemons/control/server.go"
# While a server starts, this loop keeps a processor busy for five seconds. It waits for the same event if it sleeps.
sed -i -e 's/runtime\.Gosched()/time.Sleep(10 * time.Millisecond)/' -e '/^\t"runtime"$/d' "$out/pkg/etcd/snapshot.go"
# lab/k3s has other packages in place of those that no machine of the laboratory needs, with the 600 packages behind them.
for package in agent/containerd cgroups proctitle rootless rootlessports spegel; do
	rm -r "$out/pkg/$package"
done
cp -r lab/k3s/. "$out/pkg"
grep -rl k3s-io/kine "$out" | xargs sed -i 's|k3s-io/kine/pkg|k3s-io/k3s/pkg/kine|'

# k3s' own go.mod requires forks of Kubernetes, etcd and containerd. This one requires nothing: lab/go.mod decides alone.
# The file comes last: make takes the file for the whole copy.
printf 'module github.com/k3s-io/k3s\n\ngo 1.25\n' >"$out/go.mod"
