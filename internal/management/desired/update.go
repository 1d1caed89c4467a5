package desired

import (
	"cmp"
	"maps"
	"slices"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
)

// UpdatedMachine returns the desired state of an existing Machine, as the
// complete configuration that the control plane applies: new labels,
// annotations, timeouts, readiness gates and taints. Fields that only a
// replacement can change stay as they are. The result contains both deletion
// hooks, because an apply without them would remove them. Do not use
// UpdatedMachine for a Machine that is being deleted, for which only the
// timeouts change (Deletion).
func UpdatedMachine(cp *controlplanev1.RKE2ControlPlane, cluster *clusterv1.Cluster, m *clusterv1.Machine) *clusterv1.Machine {
	annotations := Annotations(cp)
	maps.Copy(annotations, records(cp, m))
	if hosts := cmp.Or(m.Annotations[EndpointHostsAnnotation], EndpointHost(cluster)); hosts != "" {
		annotations[EndpointHostsAnnotation] = hosts
	}
	maps.Copy(annotations, Hooks())
	gates := ReadinessGates(cp)
	if IsAdopted(m) {
		// The adoption of a cluster does not change the spec of any Machine, so that
		// the previous provider can manage the cluster again.
		gates = slices.Clone(cp.Spec.MachineTemplate.Spec.ReadinessGates)
	}
	return &clusterv1.Machine{
		TypeMeta: metav1.TypeMeta{APIVersion: clusterv1.GroupVersion.String(), Kind: "Machine"},
		ObjectMeta: metav1.ObjectMeta{
			Namespace:       m.Namespace,
			Name:            m.Name,
			UID:             m.UID,
			Labels:          Labels(cp, cluster.Name),
			Annotations:     annotations,
			OwnerReferences: []metav1.OwnerReference{Controller(cp)},
		},
		Spec: clusterv1.MachineSpec{
			ClusterName:       m.Spec.ClusterName,
			Version:           m.Spec.Version,
			FailureDomain:     m.Spec.FailureDomain,
			Bootstrap:         clusterv1.Bootstrap{ConfigRef: m.Spec.Bootstrap.ConfigRef},
			InfrastructureRef: m.Spec.InfrastructureRef,
			Deletion:          Deletion(cp),
			ReadinessGates:    gates,
			Taints:            Taints(cp),
		},
	}
}

// records returns the annotations that record how the Machine was created. If a
// record of an adopted Machine is missing, the current spec is recorded, so that
// later changes are detected.
func records(cp *controlplanev1.RKE2ControlPlane, m *clusterv1.Machine) map[string]string {
	out := map[string]string{}
	for _, key := range []string{
		controlplanev1.ServerConfigurationAnnotation, controlplanev1.RegistrationAnnotation,
		controlplanev1.MadeByAnnotation, controlplanev1.RemediationForAnnotation, controlplanev1.RestoreAnnotation,
		controlplanev1.SequenceAnnotation, controlplanev1.PreviousConfigurationAnnotation, SnapshotPrefixAnnotation,
	} {
		if recorded, ok := m.Annotations[key]; ok {
			out[key] = recorded
		}
	}
	if at := controlplanev1.CreatedAt(m); !at.IsZero() {
		out[controlplanev1.CreatedAtAnnotation] = at.UTC().Format(time.RFC3339)
	}
	if _, known := RecordedServerConfig(m); !known {
		out[controlplanev1.ServerConfigurationAnnotation] = string(mustJSON(cp.Spec.ServerConfig))
	}
	if _, known := RecordedRegistration(m); !known {
		out[controlplanev1.RegistrationAnnotation] = RegistrationOf(cp).String()
	}
	return out
}
