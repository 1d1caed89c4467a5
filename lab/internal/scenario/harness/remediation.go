package harness

import (
	"context"
	"fmt"
	"strings"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/utils/ptr"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"

	"github.com/drover-project/drover/lab/internal/scenario/timeline"
)

// remediationFor is the annotation of a replacement.
const remediationFor = "controlplane.cluster.x-k8s.io/remediation-for"

// Remediate stops the host of a server permanently, and waits until a MachineHealthCheck has marked its Machine and the
// control plane has replaced the Machine.
func (c *Cluster) Remediate(ctx context.Context, victim *clusterv1.Machine) {
	c.FailForGood(ctx, victim)
	c.WaitRemediated(ctx, victim)
}

// FailForGood creates a MachineHealthCheck, and kills the host of a server.
func (c *Cluster) FailForGood(ctx context.Context, victim *clusterv1.Machine) {
	Create(ctx, c.Run.Management, c.HealthCheck())
	c.KillHost(ctx, victim)
	c.Hurt[victim.Name] = append(c.Hurt[victim.Name], timeline.RuleStep) // the dead member goes before anything can be drained
}

// WaitRemediated waits until the Machine is gone, and another Machine is marked as its replacement.
func (c *Cluster) WaitRemediated(ctx context.Context, victim *clusterv1.Machine) {
	Require(c.Run.WaitFor(ctx, "Machine "+victim.Name+" to be replaced", func(ctx context.Context) (bool, string, error) {
		machines, err := c.Servers(ctx)
		there, made := false, false
		for _, m := range machines {
			there = there || m.Name == victim.Name
			made = made || strings.Contains(m.Annotations[remediationFor], victim.Name)
		}
		return !there && made, fmt.Sprintf("still there %t, its replacement made %t", there, made), err
	}))
}

// CheckRecord checks the records of a replacement: some must exist, and others must be removed.
func (c *Cluster) CheckRecord(ctx context.Context, victim string) {
	plane := Must(c.Plane(ctx, ControlPlaneKind.Version))
	last, _, _ := unstructured.NestedString(plane.Object, "status", "lastRemediation", "machine")
	c.Run.Check("control plane", "the last remediation is on record", last == victim, "of %q", last)
	_, open := plane.GetAnnotations()["controlplane.cluster.x-k8s.io/remediation-in-progress"]
	c.Run.Check("control plane", "no remediation is left open", !open, "open: %t", open)
}

// HealthCheck marks servers whose Node has not been Ready for 20 seconds.
func (c *Cluster) HealthCheck() *clusterv1.MachineHealthCheck {
	return &clusterv1.MachineHealthCheck{
		ObjectMeta: metav1.ObjectMeta{Namespace: Namespace, Name: c.Spec.Name},
		Spec: clusterv1.MachineHealthCheckSpec{
			ClusterName: c.Spec.Name,
			Selector:    metav1.LabelSelector{MatchLabels: map[string]string{clusterv1.MachineControlPlaneLabel: ""}},
			Checks: clusterv1.MachineHealthCheckChecks{UnhealthyNodeConditions: []clusterv1.UnhealthyNodeCondition{
				{Type: corev1.NodeReady, Status: corev1.ConditionUnknown, TimeoutSeconds: ptr.To[int32](20)},
			}},
		},
	}
}
