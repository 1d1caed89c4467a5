package rotations

import (
	"slices"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/drover-project/drover/lab/internal/scenario/harness"
)

// Object returns an RKE2Rotation for the cluster.
func Object(c *harness.Cluster, name string, s Subject) *unstructured.Unstructured {
	return harness.Object(harness.RotationKind, name, harness.Fields{"clusterName": c.Spec.Name, "what": s.What})
}

// Ended reports whether the condition Completed of a rotation has a final reason.
func Ended(completed metav1.Condition) bool {
	return slices.Contains([]string{"Completed", "Refused", "Superseded"}, completed.Reason)
}
