// Package keys finds labels and annotations that look like settings of Drover, and do not have the intended effect.
// Admission and the kubectl plugin report the same findings.
package keys

import (
	"slices"
	"strings"

	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
)

// ReturnedAtAnnotation only causes an update of the RKE2Config on the way back to CAPRKE2. Drover never reads the
// annotation. See docs/migrate-from-caprke2.md.
//
// Set by you on: RKE2Config.
const ReturnedAtAnnotation = "rke2.controlplane.cluster.x-k8s.io/returned-at"

// Kind is a kind of objects, as the reference of annotations names it.
type Kind string

// The kinds whose keys are examined, or that receive keys from an examined object.
const (
	ControlPlane      Kind = "control plane"
	Config            Kind = "RKE2Config"
	Snapshot          Kind = "RKE2Snapshot"
	Restore           Kind = "RKE2Restore"
	Rotation          Kind = "RKE2Rotation"
	machineDeployment Kind = "MachineDeployment"
	machinePool       Kind = "MachinePool"
	workerNode        Kind = "Node of a worker"
)

// key is a known label or annotation.
type key struct {
	name    string
	isLabel bool
	// isRecord is true if only Drover sets the key.
	isRecord bool
	// on are the kinds on which the key has an effect, nil for all kinds.
	on []Kind
}

// prefixes belong to Drover alone. Cluster API and CAPRKE2 also have keys with shorter prefixes.
var prefixes = []string{"rke2." + controlplanev1.GroupVersion.Group, "rke2.bootstrap." + clusterv1.GroupVersion.Group}

// known contains the keys of the comments, and those for which Drover has no constant.
var known = append(slices.Clone(documented),
	key{name: clusterv1.PausedAnnotation},
	key{name: "rke2.controlplane.cluster.x-k8s.io/aggregate-to-manager", isLabel: true, on: []Kind{"ClusterRole"}},
)

func find(name string) (key, bool) {
	i := slices.IndexFunc(known, func(k key) bool { return k.name == name })
	if i < 0 {
		return key{}, false
	}
	return known[i], true
}

// appliesTo reports whether the key has an effect on one of the kinds.
func (k key) appliesTo(kinds []Kind) bool {
	// The key is Cluster API's, which also restarts workers with it.
	restartsWorkers := k.name == controlplanev1.RestartedAtAnnotation && slices.Contains(kinds, machineDeployment)
	return k.on == nil || restartsWorkers || slices.ContainsFunc(k.on, func(on Kind) bool { return slices.Contains(kinds, on) })
}

// sort returns "label" or "annotation".
func (k key) sort() string {
	if k.isLabel {
		return "label"
	}
	return "annotation"
}

// home returns the first kind of the key with its article.
func (k key) home() string {
	kind := string(k.on[0])
	if strings.HasPrefix(kind, "RKE2") {
		return "an " + kind
	}
	return "a " + kind
}

// split returns the prefix of a key, which may be empty, and the rest.
func split(name string) (prefix, rest string) {
	if prefix, rest, ok := strings.Cut(name, "/"); ok {
		return strings.ToLower(prefix), rest
	}
	return "", name
}
