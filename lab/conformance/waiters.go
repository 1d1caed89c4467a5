package main

import (
	"context"

	"github.com/onsi/gomega"
	"k8s.io/apimachinery/pkg/api/meta"
	kubeadmv1 "sigs.k8s.io/cluster-api/api/controlplane/kubeadm/v1beta2"
	"sigs.k8s.io/cluster-api/test/framework"
	"sigs.k8s.io/cluster-api/test/framework/clusterctl"
	"sigs.k8s.io/controller-runtime/pkg/client"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
)

type (
	waitInput  = clusterctl.ApplyCustomClusterTemplateAndWaitInput
	waitResult = clusterctl.ApplyCustomClusterTemplateAndWaitResult
)

// waiters replace the framework's waits for a KubeadmControlPlane.
var waiters = clusterctl.ControlPlaneWaiters{
	WaitForControlPlaneInitialized:   waitInitialized,
	WaitForControlPlaneMachinesReady: waitReady,
}

func waitInitialized(ctx context.Context, input waitInput, result *waitResult) {
	cp := waitForControlPlane(ctx, input, result, func(g gomega.Gomega, cp *controlplanev1.RKE2ControlPlane) {
		g.Expect(cp.Status.Initialization.ControlPlaneInitialized).To(gomega.HaveValue(gomega.BeTrue()), "controlPlaneInitialized")
	})
	// NodeDrainTimeout reads the name and the replicas from this field, which has no other type.
	result.ControlPlane = &kubeadmv1.KubeadmControlPlane{
		ObjectMeta: cp.ObjectMeta, Spec: kubeadmv1.KubeadmControlPlaneSpec{Replicas: cp.Spec.Replicas},
	}
}

func waitReady(ctx context.Context, input waitInput, result *waitResult) {
	waitForControlPlane(ctx, input, result, func(g gomega.Gomega, cp *controlplanev1.RKE2ControlPlane) {
		desired := gomega.Equal(cp.Spec.Replicas)
		g.Expect(cp.Status.Replicas).To(desired, "replicas")
		g.Expect(cp.Status.UpToDateReplicas).To(desired, "upToDateReplicas")
		g.Expect(cp.Status.ReadyReplicas).To(desired, "readyReplicas")
		g.Expect(cp.Status.AvailableReplicas).To(desired, "availableReplicas")
		g.Expect(meta.IsStatusConditionTrue(cp.Status.Conditions, controlplanev1.AvailableCondition)).To(gomega.BeTrue(), "Available")
	})
	framework.AssertControlPlaneFailureDomains(ctx, framework.AssertControlPlaneFailureDomainsInput{
		Lister: input.ClusterProxy.GetClient(), Cluster: result.Cluster,
	})
}

// waitForControlPlane returns the control plane of the Cluster when the check passes.
func waitForControlPlane(
	ctx context.Context, input waitInput, result *waitResult, check func(gomega.Gomega, *controlplanev1.RKE2ControlPlane),
) *controlplanev1.RKE2ControlPlane {
	c, cp := input.ClusterProxy.GetClient(), &controlplanev1.RKE2ControlPlane{}
	gomega.Eventually(func(g gomega.Gomega) {
		// With a ClusterClass, the topology controller sets the reference later.
		g.Expect(c.Get(ctx, client.ObjectKeyFromObject(result.Cluster), result.Cluster)).To(gomega.Succeed())
		g.Expect(c.Get(ctx, client.ObjectKey{Namespace: input.Namespace, Name: result.Cluster.Spec.ControlPlaneRef.Name}, cp)).To(gomega.Succeed())
		check(g, cp)
	}, input.WaitForControlPlaneIntervals...).Should(gomega.Succeed(), "RKE2ControlPlane of Cluster %s", input.ClusterName)
	return cp
}
