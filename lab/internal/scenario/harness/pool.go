package harness

import (
	"context"
	"fmt"
	"regexp"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/lab/internal/machine/paths"
)

// BootstrapAgain is the command that runs the cloud-config of a machine again, like a provider that retries.
const BootstrapAgain = "cloud-init " + paths.UserDataFile

var refusedScript = regexp.MustCompile(`/\S+/refused/bootstrap\.sh`)

// ScriptAfterCleanup returns the script that a failure tells the operator to run after the cleanup of a used host, ""
// for any other failure.
func ScriptAfterCleanup(failure string) string { return refusedScript.FindString(failure) }

// marksOfLeaving are the labels and annotations that a Node gets when its server leaves.
var marksOfLeaving = []string{
	corev1.LabelNodeExcludeBalancers, controlplanev1.LoadBalancerExcludedAtAnnotation,
	"etcd.rke2.cattle.io/remove", "etcd.rke2.cattle.io/removed-node-name",
}

// InheritedMarks lists what the Nodes of an idle cluster have from previous Machines on their hosts. The cluster must
// not have been moved: a move creates the Machines again.
func (c *Cluster) InheritedMarks(ctx context.Context) (out []string) {
	machines, nodes := Must(c.ListMachines(ctx)), &corev1.NodeList{}
	Require(c.Workload.List(ctx, nodes), "list Nodes")
	for _, n := range nodes.Items {
		// In the lab, both API servers have the same clock.
		if slices.ContainsFunc(machines, func(m clusterv1.Machine) bool {
			return m.Status.NodeRef.Name == n.Name && n.CreationTimestamp.Before(&m.CreationTimestamp)
		}) {
			out = append(out, "Node "+n.Name+" is older than its Machine")
		}
		if n.Spec.Unschedulable {
			out = append(out, "Node "+n.Name+" is cordoned")
		}
		for _, key := range marksOfLeaving {
			_, label := n.Labels[key]
			if _, annotation := n.Annotations[key]; label || annotation {
				out = append(out, fmt.Sprintf("Node %s has %s", n.Name, key))
			}
		}
	}
	return out
}

// HostOf returns the name of the host that runs for a Machine, "" for none. The Machine need not have addresses.
func (r *Run) HostOf(ctx context.Context, m *clusterv1.Machine) string {
	name, err := r.Script(ctx, m.Spec.InfrastructureRef.Name, "uname -n")
	if err != nil {
		return ""
	}
	return strings.TrimSpace(name)
}
