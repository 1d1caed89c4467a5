package scenario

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

var unhealthyReplaced = Scenario{
	Name: "unhealthy-replaced",
	Purpose: "A host loses power. A MachineHealthCheck marks the Machine, and Drover replaces the server and records the " +
		"replacement.",
	play: playUnhealthyReplaced,
}

// remediationFor is the annotation of a replacement.
const remediationFor = "controlplane.cluster.x-k8s.io/remediation-for"

func playUnhealthyReplaced(ctx context.Context, r *Run) {
	c := r.incident(ctx, Spec{Name: "unhealthy", Servers: 3, Version: versionOld, MaxSurge: 1, DrainSeconds: 30}, 0)
	victim := c.follower(ctx)
	c.remediate(ctx, victim)
	c.end(ctx, versionOld)
	c.checkRecord(ctx, victim.Name)
}

// remediate stops the host of a server permanently, and waits until a MachineHealthCheck has marked its Machine and the
// control plane has replaced the Machine.
func (c *Cluster) remediate(ctx context.Context, victim *clusterv1.Machine) {
	c.failForGood(ctx, victim)
	c.waitRemediated(ctx, victim)
}

func (c *Cluster) failForGood(ctx context.Context, victim *clusterv1.Machine) {
	create(ctx, c.r.Management, c.healthCheck())
	c.killHost(ctx, victim)
	c.hurt[victim.Name] = append(c.hurt[victim.Name], timeline.RuleStep) // the dead member goes before anything can be drained
}

func (c *Cluster) waitRemediated(ctx context.Context, victim *clusterv1.Machine) {
	require(c.r.WaitFor(ctx, "Machine "+victim.Name+" to be replaced", func(ctx context.Context) (bool, string, error) {
		machines, err := c.servers(ctx)
		there, made := false, false
		for _, m := range machines {
			there = there || m.Name == victim.Name
			made = made || strings.Contains(m.Annotations[remediationFor], victim.Name)
		}
		return !there && made, fmt.Sprintf("still there %t, its replacement made %t", there, made), err
	}))
}

// checkRecord checks the records of a replacement: some must exist, and others must be removed.
func (c *Cluster) checkRecord(ctx context.Context, victim string) {
	plane := must(c.plane(ctx, controlPlaneKind.Version))
	last, _, _ := unstructured.NestedString(plane.Object, "status", "lastRemediation", "machine")
	c.r.Check("control plane", "the last remediation is on record", last == victim, "of %q", last)
	_, open := plane.GetAnnotations()["controlplane.cluster.x-k8s.io/remediation-in-progress"]
	c.r.Check("control plane", "no remediation is left open", !open, "open: %t", open)
}

// healthCheck marks servers whose Node has not been Ready for 20 seconds.
func (c *Cluster) healthCheck() *clusterv1.MachineHealthCheck {
	return &clusterv1.MachineHealthCheck{
		ObjectMeta: metav1.ObjectMeta{Namespace: namespace, Name: c.Spec.Name},
		Spec: clusterv1.MachineHealthCheckSpec{
			ClusterName: c.Spec.Name,
			Selector:    metav1.LabelSelector{MatchLabels: map[string]string{clusterv1.MachineControlPlaneLabel: ""}},
			Checks: clusterv1.MachineHealthCheckChecks{UnhealthyNodeConditions: []clusterv1.UnhealthyNodeCondition{
				{Type: corev1.NodeReady, Status: corev1.ConditionUnknown, TimeoutSeconds: ptr.To[int32](20)},
			}},
		},
	}
}
