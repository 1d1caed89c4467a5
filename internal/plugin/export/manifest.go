package export

import (
	"maps"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	capiannotations "sigs.k8s.io/cluster-api/util/annotations"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/management/desired"
	"github.com/drover-project/drover/internal/management/keys"
	"github.com/drover-project/drover/internal/management/scope"
	"github.com/drover-project/drover/internal/management/secrets"
)

// recordPrefixes begin the annotations in which controllers record the state of objects and machines that are gone in a
// new management cluster. An annotation that Drover adds later is therefore left out until it is listed below.
var recordPrefixes = []string{
	"rke2.controlplane.cluster.x-k8s.io/", "controlplane.cluster.x-k8s.io/", "machinedeployment.clusters.x-k8s.io/", "runtime.cluster.x-k8s.io/",
}

// lastingSettings are the annotations with one of these prefixes that users set. They stay.
var lastingSettings = []string{
	keys.ReturnedAtAnnotation,
	controlplanev1.AcceptedTemplatesAnnotation, controlplanev1.HoldRolloutAnnotation, controlplanev1.IgnoredChartsAnnotation,
	controlplanev1.InPlaceAnnotation, controlplanev1.LoadBalancerExclusionAnnotation, controlplanev1.RemediateSingleServerAnnotation,
	controlplanev1.RolloutOrderAnnotation, controlplanev1.PassWaveAnnotation, controlplanev1.PassStopAnnotation, controlplanev1.IgnoredHealthChecksAnnotation,
	controlplanev1.FollowServersAnnotation, controlplanev1.UnmanagedServersAnnotation,
}

// lastingRecords are the annotations with one of these prefixes that Drover sets, and that stay.
var lastingRecords = []string{
	// A change that was rolled back stays stopped, and a pass keeps its revision.
	controlplanev1.WaveRecordAnnotation, controlplanev1.FollowedVersionAnnotation,
	// The cluster has data, so no empty cluster starts in its place.
	controlplanev1.InitializedAnnotation,
	// Which tokens, CAs and service domain the data have.
	controlplanev1.FirstServerByAnnotation, controlplanev1.LegacyAnnotation, secrets.TokenFormatAnnotation,
	// The files of the cluster are listed. The restore then replaces the prefix.
	desired.SnapshotPrefixAnnotation,
	// An old RKE2Restore or RKE2Rotation in Git does not run again, and no new machine gets an old token from there.
	controlplanev1.EndedOperationsAnnotation, controlplanev1.FormerTokensAnnotation,
}

// LastingRecords returns the names, without their prefixes, of the annotations that Drover sets and that an export keeps.
func LastingRecords() []string {
	var names []string
	for _, annotation := range lastingRecords {
		_, name, _ := strings.Cut(annotation, "/")
		names = append(names, name)
	}
	return names
}

// manifest returns what a user would write to create an object.
func manifest(o *unstructured.Unstructured) *unstructured.Unstructured {
	out := o.DeepCopy()
	delete(out.Object, "status")
	delete(out.Object, "metadata")
	out.SetNamespace(o.GetNamespace())
	out.SetName(o.GetName())
	out.SetLabels(o.GetLabels())
	annotations := o.GetAnnotations()
	maps.DeleteFunc(annotations, func(key, _ string) bool { return isRecord(key) })
	if len(annotations) > 0 {
		out.SetAnnotations(annotations)
	}
	if o.GroupVersionKind().GroupKind() == scope.ControlPlaneKind && desired.SnapshotPrefix(o) == "" {
		capiannotations.AddAnnotations(out, map[string]string{desired.SnapshotPrefixAnnotation: desired.NoSnapshotPrefix})
	}
	// Controllers write the hosts and the bootstrap data of a pool into the specs (Cluster API contract).
	unstructured.RemoveNestedField(out.Object, "spec", "providerIDList")
	if targetOf(o).kind == poolKind && text(o.Object, "spec", "template", "spec", "bootstrap", "configRef", "name") != "" {
		unstructured.RemoveNestedField(out.Object, "spec", "template", "spec", "bootstrap", "dataSecretName")
	}
	return out
}

func isRecord(annotation string) bool {
	prefixed := slices.ContainsFunc(recordPrefixes, func(prefix string) bool { return strings.HasPrefix(annotation, prefix) })
	// Both contain an earlier copy of the object.
	copied := annotation == corev1.LastAppliedConfigAnnotation || annotation == "cluster.x-k8s.io/conversion-data"
	stays := slices.Contains(lastingSettings, annotation) || slices.Contains(lastingRecords, annotation)
	return copied || (prefixed && !stays)
}
