package workers

import (
	"encoding/json"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
)

// awaitsMark is the value of cluster.x-k8s.io/skip-remediation while a worker waits for its Node.
const awaitsMark = "drover: the worker waits for its Node"

// NodeWait is the value of controlplanev1.AwaitsNodeAnnotation.
type NodeWait struct {
	// AfterRestore is true if the data of the cluster may have been replaced, so that the pods of a Node prove nothing.
	AfterRestore bool `json:"afterRestore,omitzero"`
	// Protected is true if the Node had an annotation against restarts before the restore.
	Protected bool `json:"protected,omitzero"`
	// Problem is why the worker has no Node of its own, and Remedy what an operator can do. Both are empty until Drover
	// has found a problem.
	Problem string `json:"problem,omitzero"`
	Remedy  string `json:"remedy,omitzero"`
}

// AwaitsNode reports whether a Machine has a NodeWait.
func AwaitsNode(m *clusterv1.Machine) bool {
	return metav1.HasAnnotation(m.ObjectMeta, controlplanev1.AwaitsNodeAnnotation)
}

// NodeWaitOf returns the NodeWait of a Machine, zero for none or an invalid one.
func NodeWaitOf(m *clusterv1.Machine) (w NodeWait) {
	_ = json.Unmarshal([]byte(m.Annotations[controlplanev1.AwaitsNodeAnnotation]), &w)
	return w
}

// SetNodeWait stores a NodeWait, and keeps MachineHealthChecks away.
func SetNodeWait(m *clusterv1.Machine, w NodeWait) {
	text, _ := json.Marshal(w) // every NodeWait can be marshaled
	metav1.SetMetaDataAnnotation(&m.ObjectMeta, controlplanev1.AwaitsNodeAnnotation, string(text))
	SkipRemediation(&m.ObjectMeta, awaitsMark)
}

// EndNodeWait undoes SetNodeWait.
func EndNodeWait(m *clusterv1.Machine) {
	delete(m.Annotations, controlplanev1.AwaitsNodeAnnotation)
	AllowRemediation(&m.ObjectMeta, awaitsMark)
}

// IsKeptForNode reports whether a Machine has the marks of SetNodeWait, or a rest of them.
func IsKeptForNode(m *clusterv1.Machine) bool {
	return AwaitsNode(m) || m.Annotations[clusterv1.MachineSkipRemediationAnnotation] == awaitsMark
}

// SkipRemediation keeps MachineHealthChecks away from a Machine. mark names the purpose. The mark of a user or of another
// restart stays, and a wait for the Node gets its mark back from AllowRemediation.
func SkipRemediation(meta *metav1.ObjectMeta, mark string) {
	if present, skips := meta.Annotations[clusterv1.MachineSkipRemediationAnnotation]; !skips || present == awaitsMark {
		metav1.SetMetaDataAnnotation(meta, clusterv1.MachineSkipRemediationAnnotation, mark)
	}
}

// AllowRemediation removes the mark of a purpose. A worker that waits for its Node stays protected.
func AllowRemediation(meta *metav1.ObjectMeta, mark string) {
	if meta.Annotations[clusterv1.MachineSkipRemediationAnnotation] != mark {
		return
	}
	delete(meta.Annotations, clusterv1.MachineSkipRemediationAnnotation)
	if metav1.HasAnnotation(*meta, controlplanev1.AwaitsNodeAnnotation) {
		SkipRemediation(meta, awaitsMark)
	}
}
