package desired

import (
	"crypto/sha256"
	"encoding/hex"
	"fmt"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
)

// RenamesTemplates reports whether a topology owns the control plane. A topology gives the infrastructure template a
// new name with each change, also with a change back, and deletes the previous template.
func RenamesTemplates(cp *controlplanev1.RKE2ControlPlane) bool {
	return metav1.HasLabel(cp.ObjectMeta, clusterv1.ClusterTopologyOwnedLabel)
}

// TemplateDigest identifies the content of an infrastructure template.
func TemplateDigest(template *unstructured.Unstructured) string {
	sum := sha256.Sum256(fmt.Append(nil, template.GetKind(), template.Object["spec"])) // fmt sorts the keys
	return hex.EncodeToString(sum[:8])
}
