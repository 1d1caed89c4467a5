package keys

import (
	"fmt"
	"maps"
	"slices"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/validation/field"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"

	bootstrapv1 "github.com/drover-project/drover/api/bootstrap/v1beta2"
	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/management/desired"
)

var (
	specPath     = field.NewPath("spec")
	templatePath = specPath.Child("template")
)

// OfControlPlane returns the findings about a control plane.
func OfControlPlane(cp *controlplanev1.RKE2ControlPlane) []Finding {
	// A topology writes its metadata to the control plane and to its machineTemplate (computeControlPlane of Cluster API
	// 1.14). A key that is right in one of them is no mistake.
	machines := cp.Spec.MachineTemplate.ObjectMeta
	shared, own := partition(cp.Annotations, machines.Annotations)
	_, machines.Annotations = partition(machines.Annotations, cp.Annotations)
	_, machines.Labels = partition(machines.Labels, cp.Labels)
	return slices.Concat(
		inMetadata(cp.Labels, own, ControlPlane), inMetadata(nil, shared, ControlPlane, Config), ignoredHealthChecks(cp),
		inTemplate(specPath.Child("machineTemplate", "metadata"), machines, Config), inNode(specPath, &cp.Spec.RKE2ConfigSpec),
	)
}

// partition returns the entries of a map that another map has too, and the other entries.
func partition(all, other map[string]string) (shared, rest map[string]string) {
	shared = map[string]string{}
	rest = maps.Clone(all)
	for name, value := range all {
		if same, ok := other[name]; ok && same == value {
			shared[name] = value
			delete(rest, name)
		}
	}
	return shared, rest
}

// ignoredHealthChecks finds a typing error, with which the rollout would still wait.
func ignoredHealthChecks(cp *controlplanev1.RKE2ControlPlane) []Finding {
	const annotation = controlplanev1.IgnoredHealthChecksAnnotation
	var out []Finding
	for _, name := range desired.ListedIn(cp, annotation) {
		if !slices.ContainsFunc(cp.Spec.Rollout.HealthChecks, func(c controlplanev1.HealthCheck) bool { return c.Name == name }) {
			out = append(out, Finding{
				Path: field.NewPath("metadata", "annotations").Key(annotation), Key: annotation,
				Message: fmt.Sprintf("spec.rollout.healthChecks has no check with the name %.70q", name),
			})
		}
	}
	return out
}

func inNode(spec *field.Path, config *bootstrapv1.RKE2ConfigSpec, kinds ...Kind) []Finding {
	return keyMap{path: spec.Child("agentConfig", "nodeAnnotations"), values: config.AgentConfig.NodeAnnotations, reaches: kinds, isCopied: true}.findings()
}

// OfControlPlaneTemplate returns the findings about a template. The names of health checks are not examined, because a
// patch can add checks.
func OfControlPlaneTemplate(t *controlplanev1.RKE2ControlPlaneTemplate) []Finding {
	spec := &t.Spec.Template.Spec
	return slices.Concat(
		inMetadata(t.Labels, t.Annotations), inTemplate(templatePath.Child("metadata"), t.Spec.Template.ObjectMeta, ControlPlane),
		inTemplate(templatePath.Child("spec", "machineTemplate", "metadata"), spec.MachineTemplate.ObjectMeta, Config),
		inNode(templatePath.Child("spec"), &spec.RKE2ConfigSpec),
	)
}

// OfConfig returns the findings about an RKE2Config. An RKE2Config with an owner gets copies of keys that are meant for
// a control plane or a MachineDeployment, so only the keys that a user has written count.
func OfConfig(c *bootstrapv1.RKE2Config) []Finding {
	if len(c.OwnerReferences) > 0 {
		labels, annotations := writtenByUser(c)
		return inMetadata(labels, annotations, Config)
	}
	return append(inMetadata(c.Labels, c.Annotations, Config), inNode(specPath, &c.Spec, workerNode)...)
}

// OfConfigTemplate returns the findings about an RKE2ConfigTemplate.
func OfConfigTemplate(t *bootstrapv1.RKE2ConfigTemplate) []Finding {
	return slices.Concat(
		inMetadata(t.Labels, t.Annotations), inTemplate(templatePath.Child("metadata"), t.Spec.Template.ObjectMeta, Config),
		inNode(templatePath.Child("spec"), &t.Spec.Template.Spec, workerNode),
	)
}

// OfOperation returns the findings about an RKE2Snapshot, an RKE2Restore or an RKE2Rotation.
func OfOperation(o metav1.Object, kind Kind) []Finding {
	return inMetadata(o.GetLabels(), o.GetAnnotations(), kind)
}

// OfCluster returns the findings about a Cluster, for which Drover has no webhook.
func OfCluster(c *clusterv1.Cluster) []Finding {
	path, topology := specPath.Child("topology"), &c.Spec.Topology
	out := append(inMetadata(c.Labels, c.Annotations),
		inTemplate(path.Child("controlPlane", "metadata"), topology.ControlPlane.Metadata, ControlPlane, Config)...)
	for i, d := range topology.Workers.MachineDeployments {
		out = append(out, inTemplate(path.Child("workers", "machineDeployments").Index(i).Child("metadata"), d.Metadata, machineDeployment, Config)...)
	}
	for i, p := range topology.Workers.MachinePools {
		out = append(out, inTemplate(path.Child("workers", "machinePools").Index(i).Child("metadata"), p.Metadata, machinePool, Config)...)
	}
	return out
}

// Describe returns a sentence for each finding about a Cluster and its control plane. The Cluster may be nil. A key that
// the control plane has from the topology is reported once, where the user has to correct it.
func Describe(cluster *clusterv1.Cluster, cp *controlplanev1.RKE2ControlPlane) []string {
	var out []string
	var ofCluster []Finding
	if cluster != nil {
		ofCluster = OfCluster(cluster)
	}
	for _, f := range ofCluster {
		out = append(out, "Cluster "+cluster.Name+": "+f.String())
	}
	for _, f := range OfControlPlane(cp) {
		isCopy := slices.ContainsFunc(ofCluster, func(o Finding) bool { return o.Key == f.Key && o.Message == f.Message })
		if !isCopy {
			out = append(out, "RKE2ControlPlane "+cp.Name+": "+f.String())
		}
	}
	return out
}
