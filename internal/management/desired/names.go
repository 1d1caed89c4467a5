package desired

import (
	"fmt"
	"maps"

	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	"sigs.k8s.io/cluster-api/util/labels/format"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
)

// maxName is the maximum length of a Machine's name. Most infrastructure
// providers use the name as host name, whose maximum length is 63.
const maxName = 63

// Name returns the name of a new server: the name of the control plane and a
// suffix. The Machine, the infrastructure machine and the RKE2Config have the
// same name. If necessary, the name of the control plane is truncated.
func Name(cp *controlplanev1.RKE2ControlPlane, suffix string) string {
	base := cp.Name
	if most := maxName - len(suffix) - 1; len(base) > most {
		base = base[:most]
	}
	return fmt.Sprintf("%s-%s", base, suffix)
}

// Labels returns the labels of a Machine, its infrastructure machine and its
// RKE2Config. Labels of Cluster API take precedence over labels of the spec.
func Labels(cp *controlplanev1.RKE2ControlPlane, cluster string) map[string]string {
	out := map[string]string{}
	maps.Copy(out, cp.Spec.MachineTemplate.ObjectMeta.Labels)
	out[clusterv1.ClusterNameLabel] = cluster
	out[clusterv1.MachineControlPlaneLabel] = ""
	out[clusterv1.MachineControlPlaneNameLabel] = format.MustFormatValue(cp.Name)
	return out
}

// Annotations returns the annotations of the spec for a Machine, its
// infrastructure machine and its RKE2Config.
func Annotations(cp *controlplanev1.RKE2ControlPlane) map[string]string {
	out := map[string]string{}
	maps.Copy(out, cp.Spec.MachineTemplate.ObjectMeta.Annotations)
	// A value from the spec would overwrite the record of each restart, and the server would restart again.
	delete(out, controlplanev1.RotatedAnnotation)
	delete(out, controlplanev1.CertificatesRenewedAtAnnotation)
	// Values from the spec would replace or delete every server.
	delete(out, controlplanev1.CreatedAtAnnotation)
	delete(out, controlplanev1.SequenceAnnotation)
	delete(out, controlplanev1.PreviousConfigurationAnnotation)
	delete(out, controlplanev1.TemplateRecordAnnotation)
	delete(out, controlplanev1.DeletedAtAnnotation)
	// Clusters from the same template would share the prefix and the endpoint.
	delete(out, EndpointHostsAnnotation)
	delete(out, SnapshotPrefixAnnotation)
	return out
}
