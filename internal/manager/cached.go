package manager

import (
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"

	bootstrapv1 "github.com/drover-project/drover/api/bootstrap/v1beta2"
	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/management/fieldowner"
	"github.com/drover-project/drover/internal/management/workers"
)

// ownFields removes the managed fields of other field managers from objects before
// they are cached. These are a large part of most objects, and Drover only reads the
// fields that it applied itself. Objects from the cache must therefore be patched and
// never updated: an update would replace the managed fields.
func ownFields(in any) (any, error) {
	object, err := meta.Accessor(in)
	if err != nil {
		return in, nil //nolint:nilerr // a marker of the cache for a deleted object
	}
	all := object.GetManagedFields()
	switch in.(type) {
	case *clusterv1.MachineDeployment, *clusterv1.MachinePool: // the tool that owns the version would set it back
		object.SetManagedFields(fieldowner.Only(all, workers.VersionPath...))
		return in, nil
	}
	var own []metav1.ManagedFieldsEntry
	for _, entry := range all {
		if entry.Operation == metav1.ManagedFieldsOperationApply &&
			(entry.Manager == controlplanev1.FieldManager || entry.Manager == controlplanev1.MetadataFieldManager) {
			own = append(own, entry)
		}
	}
	if len(own) < len(all) {
		object.SetManagedFields(own)
	}
	return in, nil
}

// withoutBootstrapData also removes the content of bootstrap data. These are the
// largest objects of a cluster, and there is one for each Machine.
func withoutBootstrapData(in any) (any, error) {
	if secret, ok := in.(*corev1.Secret); ok {
		if format, ok := secret.Data[bootstrapv1.DataSecretFormatKey]; ok {
			secret.Data = map[string][]byte{bootstrapv1.DataSecretFormatKey: format}
		}
	}
	return ownFields(in)
}

// lacksBootstrapData reports whether withoutBootstrapData removed the content.
func lacksBootstrapData(secret *corev1.Secret) bool {
	_, isData := secret.Data[bootstrapv1.DataSecretFormatKey]
	return isData && len(secret.Data) == 1
}
