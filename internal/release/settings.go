package release

import (
	"fmt"
	"slices"

	"github.com/drover-project/drover/internal/version"
)

// SourceOfKeys is where NewKeys is from.
const SourceOfKeys = "the options in pkg/cli/cmds of rancher/rke2 and k3s-io/k3s, compared between the tags of the releases"

// NewKeys contains the keys of config.yaml that some covered releases lack. RKE2 ignores a key that it does not have.
var NewKeys = map[string]Start{
	"etcd-s3-retention":          {{31, 12, 0}, {32, 8, 0}, {33, 4, 0}, {34, 0, 0}},
	"etcd-s3-session-token":      {{30, 10, 0}, {31, 6, 0}, {32, 2, 0}, {33, 0, 0}},
	"etcd-s3-bucket-lookup-type": {{30, 13, 0}, {31, 9, 0}, {32, 5, 0}, {33, 1, 0}},
	"helm-controller-arg":        {{33, 13, 2}, {34, 10, 0}, {35, 7, 0}, {36, 3, 0}, {37, 0, 0}},
	"prime":                      {{32, 13, 2}, {33, 10, 0}, {34, 6, 0}, {35, 3, 0}, {36, 0, 0}},
	"write-kubeconfig-name":      {{36, 4, 0}},

	"etcd-snapshot-reconcile-interval":       {{30, 11, 0}, {31, 7, 0}, {32, 3, 0}, {33, 0, 0}},
	"node-external-dns":                      {{30, 9, 0}, {31, 5, 0}, {32, 0, 0}},
	"node-internal-dns":                      {{30, 9, 0}, {31, 5, 0}, {32, 0, 0}},
	"node-name-from-cloud-provider-metadata": {{30, 7, 0}, {31, 3, 0}, {32, 0, 0}},
	"nonroot-devices":                        {{30, 7, 0}, {31, 3, 0}, {32, 0, 0}},
}

const (
	encryptionProvider = "secrets-encryption-provider"
	cloudProvider      = "cloud-provider-name"
	noCloudController  = "disable-cloud-controller"
	ingress            = "ingress-controller"
)

var (
	encryptionProviders = Start{{31, 8, 0}, {32, 4, 0}, {33, 0, 0}}
	// cloudControllerStays is from when a cloud provider no longer turns the cloud controller of RKE2 off.
	cloudControllerStays = minor(36)
	// march2026 are the releases of March 2026.
	march2026 = Start{{32, 13, 2}, {33, 10, 0}, {34, 6, 0}, {35, 3, 0}}
	// cloudsWithCharts are the providers whose cloud controller is a chart of RKE2.
	cloudsWithCharts = []string{"harvester", "rancher-vsphere"}
)

// Decides returns the value with which a release runs a key, if no setting of the key can change that value.
func (n *Node) Decides(key string) (value string, decides bool) {
	provider := n.Config.Value(cloudProvider).Text
	switch {
	case n.Version.IsZero():
		return "", false
	case key == encryptionProvider:
		return "aescbc", !encryptionProviders.IsReached(n.Version)
	case key == noCloudController && provider != "":
		return "true", !cloudControllerStays.IsReached(n.Version) || slices.Contains(cloudsWithCharts, provider)
	default:
		return "", false
	}
}

// With returns the node with another release.
func (n Node) With(v version.Version) Node {
	n.Version = v
	return n
}

func settingChanges() []Change {
	return slices.Concat(changesOfRKE2(), changesOfProfiles(), changesOfKubernetes())
}

func changesOfRKE2() []Change {
	return []Change{
		{
			Until: encryptionProviders, When: []Condition{has(encryptionProvider, "^secretbox$")}, Servers: true, Effect: Unprotected,
			Problem: "this release of RKE2 has no key secrets-encryption-provider, and does not choose secretbox",
			Advice:  "use 1.31.8, 1.32.4, 1.33 or later, or use aescbc",
			Source:  "rancher/rke2: pkg/cli/cmds/server.go",
		},
		{
			Until: march2026, When: []Condition{has("system-default-registry", "^[^/]*[^/:]/[^/]")}, Effect: NoStart,
			Problem: "this release of RKE2 does not start with a path in system-default-registry",
			Advice:  "use 1.32.13+rke2r2, 1.33.10, 1.34.6, 1.35.3 or later, or use a mirror with rewrite",
			Source:  "rancher/rke2: pkg/images, splitRegistryAndPath",
		},
		{
			Until: minor(36), When: []Condition{has(cloudProvider, "^ovirt$")}, Effect: NoStart,
			Problem: "RKE2 before 1.36 passes the cloud provider ovirt to the kubelet, which does not start", Advice: "use external",
			Source: "rancher/rke2: pkg/cli/cmds, cloudProviders",
		},
		{
			Since: minor(32), When: []Condition{has("node-taint", "^[^{]*,")}, Effect: NoStart,
			Problem: "RKE2 1.32 and later do not start with several taints in one item", Advice: "use one item for each taint",
			Source: "k3s-io/k3s: pkg/daemons/agent, defaultKubeletConfig",
		},
		{
			Since: cloudControllerStays, AtUpgrade: true, Servers: true, Effect: NoStart,
			When:   []Condition{isSet(cloudProvider)},
			Unless: []Condition{has(noCloudController, "^"+yes+"$"), has(cloudProvider, "^(harvester|rancher-vsphere)$")},
			Problem: "from RKE2 1.36 on, a cloud provider no longer turns off the cloud controller of RKE2, so a new server can't join " +
				"the earlier ones, and an upgraded server runs two cloud controllers",
			Advice: "add cloudController to serverConfig.disableComponents.kubernetesComponents",
			Source: "rancher/rke2: pkg/rke2, initExecutor; k3s-io/k3s: pkg/cluster, compareConfig",
		},
		{
			Since: minor(37), Until: minor(38), Servers: true, Effect: NoStart,
			When: []Condition{lists(ingress, "ingress-nginx")}, Unless: []Condition{lists(ingress, "traefik")},
			Problem: "RKE2 1.37 supports ingress-nginx only in combination with traefik, and does not start otherwise",
			Advice:  "use [traefik, ingress-nginx] for the migration, or traefik",
			Source:  "rancher/rke2: pull request 11156",
		},
		{
			Since: minor(38), Servers: true, When: []Condition{lists(ingress, "ingress-nginx")}, Effect: NoStart,
			Problem: "RKE2 1.38 does not support ingress-nginx", Advice: "use traefik",
			Source: "rancher/rke2: docs/adrs/012",
		},
	}
}

func changesOfProfiles() []Change {
	const source = "rancher/rke2: pkg/cli/cmds, validateProfile"
	cis := []Condition{has("profile", "^cis$")}
	return []Change{
		{
			Since: minor(25), When: []Condition{has("profile", `^cis-1\.[56]$`)}, Effect: NoStart,
			Problem: "RKE2 1.25 and later do not support the profiles cis-1.5 and cis-1.6", Advice: `use "cis"`, Source: source,
		},
		{
			Since: minor(FirstMinor), When: []Condition{has("profile", `^cis-1\.23$`)}, Effect: NoStart,
			Problem: "RKE2 1.31 and later do not support the profile cis-1.23", Advice: `use "cis"`, Source: source,
		},
		{
			Until: Start{{30, 14, 0}, {31, 10, 0}, {32, 6, 0}, {33, 2, 0}}, When: []Condition{has("profile", "^etcd$")}, Effect: NoStart,
			Problem: "this release of RKE2 does not support the profile etcd", Advice: "use 1.31.10, 1.32.6, 1.33.2 or later", Source: source,
		},
		{
			Since: Start{{31, 14, 0}, {32, 10, 0}, {33, 6, 0}, {34, 2, 0}}, AtUpgrade: true, Servers: true,
			When: cis, Unless: []Condition{has(apiServer, flag("service-account-extend-token-expiration"))},
			Problem: "the profile cis no longer extends the tokens of service accounts, so a pod that never reads its token again fails after an hour",
			Advice:  "update such pods, or add service-account-extend-token-expiration=true to the arguments of the API server",
			Source:  "rancher/rke2: pkg/executor/staticpod, APIServer",
		},
		{
			Since: march2026, AtUpgrade: true, Servers: true, When: cis, Unless: []Condition{isSet("pod-security-admission-config-file")},
			Problem: "the profile cis exempts the namespace compliance-operator-system from Pod Security, and no longer cis-operator-system",
			Advice:  "if you run Rancher's CIS operator, move to the compliance operator, or set podSecurityAdmissionConfigFile",
			Source:  "rancher/rke2: pkg/rke2/psa.go",
		},
	}
}

func changesOfKubernetes() []Change {
	rows := []Change{{
		Since: minor(37), Servers: true, Effect: NoStart,
		When:    []Condition{flagLists(apiServer, "(en|dis)able-admission-plugins", "(JobValidation|PodGroupWorkloadExists) *(,|$)")},
		Problem: "Kubernetes 1.37 has removed the admission plugins JobValidation and PodGroupWorkloadExists, and kube-apiserver does not start with their names",
		Advice:  "remove the plugin from the argument",
		Source:  "k8s.io/kubernetes: pkg/kubeapiserver/options/plugins.go",
	}}
	// A component emulates at most the three minor versions before its own.
	for since := FirstMinor + 4; since <= LastMinor; since++ {
		emulated := flag("emulated-version") + fmt.Sprintf(`=(kube=)?v?1\.%d(\.|$)`, since-4)
		rows = append(rows, Change{
			Since: minor(since), Servers: true, Effect: NoStart,
			When:    []Condition{{Keys: []string{apiServer, controllerManager, scheduler}, Pattern: emulated}},
			Problem: fmt.Sprintf("Kubernetes 1.%d and later do not start with the emulated version 1.%d", since, since-4),
			Advice:  "raise or remove emulated-version",
			Source:  "k8s.io/apiserver: pkg/util/compatibility",
		})
	}
	return rows
}
