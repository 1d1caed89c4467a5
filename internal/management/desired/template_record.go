package desired

import (
	"crypto/sha256"
	"encoding/hex"
	"fmt"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	"sigs.k8s.io/cluster-api/util/annotations"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
)

// A topology gives the infrastructure template a new name with each change, also with a change back, and deletes the
// previous template at once. A record of the content shows a revert, and lets a repair use the previous image.

// maxTemplateRecord leaves room for other annotations, which share 256 KiB.
const maxTemplateRecord = 64 << 10

// IsInTopology reports whether the topology of a Cluster owns the control plane.
func IsInTopology(cp *controlplanev1.RKE2ControlPlane) bool {
	return metav1.HasLabel(cp.ObjectMeta, clusterv1.ClusterTopologyOwnedLabel)
}

// RecordTemplate adds the record of its template to the infrastructure machine of a topology, unless the template is too large.
func RecordTemplate(cp *controlplanev1.RKE2ControlPlane, infra, template *unstructured.Unstructured) {
	if !IsInTopology(cp) {
		return
	}
	record := mustJSON(map[string]any{"apiVersion": template.GetAPIVersion(), "kind": template.GetKind(), "spec": template.Object["spec"]})
	if len(record) <= maxTemplateRecord {
		annotations.AddAnnotations(infra, map[string]string{controlplanev1.TemplateRecordAnnotation: string(record)})
	}
}

// RecordedTemplate returns the template of an infrastructure machine. The result is nil without a record, and if the
// current template has another kind or API version. Both arguments may be nil.
func RecordedTemplate(infra, current *unstructured.Unstructured) *unstructured.Unstructured {
	if infra == nil || current == nil {
		return nil
	}
	record, isRecorded := infra.GetAnnotations()[controlplanev1.TemplateRecordAnnotation]
	template := &unstructured.Unstructured{}
	if !isRecorded || template.UnmarshalJSON([]byte(record)) != nil || template.GroupVersionKind() != current.GroupVersionKind() {
		return nil
	}
	template.SetNamespace(infra.GetNamespace())
	template.SetName(infra.GetAnnotations()[clusterv1.TemplateClonedFromNameAnnotation])
	return template
}

// TemplateDigest identifies the content of an infrastructure template.
func TemplateDigest(template *unstructured.Unstructured) string {
	sum := sha256.Sum256(fmt.Append(nil, template.GetKind(), template.Object["spec"])) // fmt sorts the keys
	return hex.EncodeToString(sum[:8])
}
