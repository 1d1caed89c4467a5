package main

import (
	"context"
	"slices"

	"github.com/onsi/ginkgo/v2"
	"github.com/onsi/gomega"
	corev1 "k8s.io/api/core/v1"
	storagev1 "k8s.io/api/storage/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	"sigs.k8s.io/cluster-api/test/e2e"
	"sigs.k8s.io/cluster-api/test/framework"
	"sigs.k8s.io/cluster-api/test/framework/clusterctl"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// topology is the flavor with a ClusterClass.
const topology = "topology"

// spec is a spec of Cluster API with its inputs.
type spec struct {
	name    string
	declare func(context.Context, suite)
}

var specs = []spec{
	{"QuickStart", quickStart(clusterctl.DefaultFlavor)},
	{"QuickStartClusterClass", quickStart(topology)},
	{"MachineDeploymentScale", machineDeploymentScale},
	{"MachineDeploymentRemediation", machineDeploymentRemediation},
	{"ClusterDeletion", clusterDeletion},
	{"ClusterClassChanges", clusterClassChanges},
	{"NodeDrainTimeout", nodeDrainTimeout},
	{"KCPRemediation", kcpRemediation},
}

func given[Input any](input Input) func() Input { return func() Input { return input } }

func quickStart(flavor string) func(context.Context, suite) {
	return func(ctx context.Context, s suite) {
		e2e.QuickStartSpec(ctx, given(e2e.QuickStartSpecInput{
			E2EConfig: s.config, ClusterctlConfigPath: s.clusterctl, BootstrapClusterProxy: s.management, ArtifactFolder: s.artifacts,
			ControlPlaneWaiters: waiters, Flavor: &flavor,
		}))
	}
}

func machineDeploymentScale(ctx context.Context, s suite) {
	e2e.MachineDeploymentScaleSpec(ctx, given(e2e.MachineDeploymentScaleSpecInput{
		E2EConfig: s.config, ClusterctlConfigPath: s.clusterctl, BootstrapClusterProxy: s.management, ArtifactFolder: s.artifacts,
		ControlPlaneWaiters: waiters,
	}))
}

func machineDeploymentRemediation(ctx context.Context, s suite) {
	e2e.MachineDeploymentRemediationSpec(ctx, given(e2e.MachineDeploymentRemediationSpecInput{
		E2EConfig: s.config, ClusterctlConfigPath: s.clusterctl, BootstrapClusterProxy: s.management, ArtifactFolder: s.artifacts,
		ControlPlaneWaiters: waiters, Flavor: new(topology),
	}))
}

func clusterDeletion(ctx context.Context, s suite) {
	e2e.ClusterDeletionSpec(ctx, given(e2e.ClusterDeletionSpecInput{
		E2EConfig: s.config, ClusterctlConfigPath: s.clusterctl, BootstrapClusterProxy: s.management, ArtifactFolder: s.artifacts,
		ControlPlaneWaiters: waiters, Flavor: new(topology),
		ClusterDeletionPhases: []e2e.ClusterDeletionPhase{
			deletionPhase("Machine", "MachineSet", "MachineDeployment"),
			deletionPhase("Machine", "RKE2ControlPlane"),
			deletionPhase("LabCluster"),
		},
	}))
}

// deletionPhase selects the objects of the kinds, and Machines only if their owner is selected. The spec blocks the
// deletion of the first kind.
func deletionPhase(kinds ...string) e2e.ClusterDeletionPhase {
	var found []string
	// The spec also passes with a phase that selects nothing.
	ginkgo.AfterEach(func() { gomega.Expect(found).To(gomega.ContainElements(kinds), "kinds of a deletion phase") })
	return e2e.ClusterDeletionPhase{
		ObjectFilter: func(object corev1.ObjectReference, owners []metav1.OwnerReference) bool {
			owned := slices.ContainsFunc(owners, func(owner metav1.OwnerReference) bool { return slices.Contains(kinds, owner.Kind) })
			if !slices.Contains(kinds, object.Kind) || (object.Kind == "Machine" && !owned) {
				return false
			}
			found = append(found, object.Kind)
			return true
		},
		BlockingObjectFilter: func(object corev1.ObjectReference, _ []metav1.OwnerReference) bool { return object.Kind == kinds[0] },
	}
}

func clusterClassChanges(ctx context.Context, s suite) {
	labels := []any{"example.com/class=changed"}
	e2e.ClusterClassChangesSpec(ctx, given(e2e.ClusterClassChangesSpecInput{
		E2EConfig: s.config, ClusterctlConfigPath: s.clusterctl, BootstrapClusterProxy: s.management, ArtifactFolder: s.artifacts,
		ControlPlaneWaiters: waiters, Flavor: topology,
		// Each of these changes replaces Machines.
		ModifyControlPlaneFields:                                   map[string]any{"spec.agentConfig.nodeLabels": labels},
		ModifyMachineDeploymentBootstrapConfigTemplateFields:       map[string]any{"spec.template.spec.agentConfig.nodeLabels": labels},
		ModifyMachineDeploymentInfrastructureMachineTemplateFields: map[string]any{"spec.template.spec.bootDelay": "1s"},
	}))
}

func nodeDrainTimeout(ctx context.Context, s suite) {
	e2e.NodeDrainTimeoutSpec(ctx, given(e2e.NodeDrainTimeoutSpecInput{
		E2EConfig: s.config, ClusterctlConfigPath: s.clusterctl, BootstrapClusterProxy: s.management, ArtifactFolder: s.artifacts,
		ControlPlaneWaiters: waiters, Flavor: new(topology),
		VerifyNodeVolumeDetach: true, CreateAdditionalResources: attachVolumes,
	}))
}

// attachVolumes acts as a storage driver that attaches a volume to each Node and never detaches the volume.
func attachVolumes(ctx context.Context, management framework.ClusterProxy, cluster *clusterv1.Cluster) {
	const driver = "storage.example.com"
	c, nodes := management.GetWorkloadCluster(ctx, cluster.Namespace, cluster.Name).GetClient(), &corev1.NodeList{}
	gomega.Expect(c.List(ctx, nodes)).To(gomega.Succeed())
	for _, node := range nodes.Items {
		volume := &storagev1.VolumeAttachment{}
		volume.Name, volume.Finalizers = node.Name, []string{driver + "/attached"}
		volume.Spec.Attacher, volume.Spec.NodeName, volume.Spec.Source.PersistentVolumeName = driver, node.Name, &node.Name
		gomega.Expect(c.Create(ctx, volume)).To(gomega.Succeed())
		before := client.MergeFrom(volume.DeepCopy())
		volume.Status.Attached = true
		gomega.Expect(c.Status().Patch(ctx, volume, before)).To(gomega.Succeed())
	}
}

func kcpRemediation(ctx context.Context, s suite) {
	e2e.KCPRemediationSpec(ctx, given(e2e.KCPRemediationSpecInput{
		E2EConfig: s.config, ClusterctlConfigPath: s.clusterctl, BootstrapClusterProxy: s.management, ArtifactFolder: s.artifacts,
		Flavor: new("kcp-remediation"),
	}))
}
