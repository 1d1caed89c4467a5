package desired

import (
	"cmp"
	"fmt"

	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	"sigs.k8s.io/cluster-api/util/collections"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/version"
)

// OtherVersion returns the version of a kubelet if it names another version of Kubernetes than the Machine, and otherwise
// "". Another tool may have upgraded the host. Without a kubelet's version, the last one in the Machine's status applies.
func OtherVersion(m *clusterv1.Machine, kubelet string) string {
	if info := m.Status.NodeInfo; kubelet == "" && info != nil {
		kubelet = info.KubeletVersion
	}
	if _, valid := version.OfKubernetes(kubelet); !valid || version.SameKubernetes(kubelet, m.Spec.Version) {
		return ""
	}
	return kubelet
}

// RunningVersion returns the version that a node runs according to its Machine. After an observation, ask
// model.Machine.RunningVersion, which also knows the Node.
func RunningVersion(m *clusterv1.Machine) string { return cmp.Or(OtherVersion(m, ""), m.Spec.Version) }

// Skew returns why a worker must not run a version yet: a kubelet must not have a higher minor version than any API
// server. The result is empty if the worker may, or if the versions are unknown.
func Skew(release string, servers collections.Machines) string {
	worker, known := version.OfKubernetes(release)
	if !known {
		return ""
	}
	for _, m := range servers.SortedByCreationTimestamp() {
		runs := []string{RunningVersion(m)}
		if _, changes := m.Annotations[controlplanev1.ChangeAnnotation]; changes {
			// The Machine receives a version only when the change has succeeded.
			runs = append(runs, m.Spec.Version)
		}
		for _, text := range runs {
			if server, known := version.OfKubernetes(text); known && worker.HasNewerMinor(server) {
				return fmt.Sprintf("version %s is newer than version %s of server %s: upgrade the control plane first", release, text, m.Name)
			}
		}
	}
	return ""
}
