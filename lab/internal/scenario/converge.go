package scenario

import (
	"context"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	"sigs.k8s.io/controller-runtime/pkg/client"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/lab/internal/scenario/judge"
	"github.com/drover-project/drover/lab/internal/scenario/timeline"
)

// converge waits until the cluster has its desired state, and follows the provider's advice if the cluster rests before.
func (o *operator) converge(ctx context.Context) {
	goal := judge.Goal{Since: time.Now(), Servers: o.Spec.Servers, Stall: o.stall}
	var verdict timeline.Finding
	o.poll(ctx, func(look context.Context) bool {
		missing := o.differences(look)
		if quiet := o.quiet(goal.Since); len(missing) > 0 && quiet > lullTime {
			if m, advice := o.advised(look, quiet); m != nil {
				o.r.Note("following the advice: %s", advice)
				o.r.Log.Append(timeline.Event{Kind: timeline.AdviceFollowed, Machine: m.Name, Detail: advice})
				o.remove(ctx, m)
			}
		}
		verdict = goal.Converges(o.r.Log.Events(), missing, time.Now())
		o.demand(verdict)
		return len(missing) == 0
	})
	o.r.Add(verdict)
	o.r.Figure(timeline.Took("from the last step to the desired state", time.Since(goal.Since)))
}

// differences lists what differs from the desired state, with the provider's waits. A failed read is a difference.
func (o *operator) differences(ctx context.Context) (out []string) {
	err := attempt(func() {
		plane := &controlplanev1.RKE2ControlPlane{}
		require(o.r.Management.Get(ctx, o.Spec.key(), plane))
		if plane.Status.ObservedGeneration != plane.Generation {
			out = append(out, "the status is older than the spec")
		}
		for _, w := range plane.Status.Waits {
			out = append(out, fmt.Sprintf("%s [%s]", w.Message, w.Rule))
		}
		out = append(out, o.openRotations(ctx)...)
		for _, asked := range o.uncommitted() {
			out = append(out, "Git lacks the token of rotation "+asked.name)
		}
		if out = append(out, must(o.missing(ctx, o.Spec.Servers, o.Spec.Version))...); len(out) == 0 {
			out = o.serverFaults(ctx)
		}
		if len(out) == 0 && (o.inPlace || len(o.rotations) > 0) {
			out = slices.Concat(o.marks(ctx), o.hostFaults(ctx, hostState{o.Spec.Version, o.setting}))
		}
	})
	if err != nil {
		out = append(out, err.Error())
	}
	return out
}

// serverFaults looks at the servers themselves, because the status of the control plane may be wrong or late.
func (o *operator) serverFaults(ctx context.Context) (out []string) {
	pods := &corev1.PodList{}
	require(o.Workload.List(ctx, pods, client.InNamespace(metav1.NamespaceSystem)))
	for _, m := range must(o.servers(ctx)) {
		if _, marked := m.Annotations[clusterv1.RemediateMachineAnnotation]; marked || o.hurt[m.Name] != nil {
			out = append(out, m.Name+" is not replaced")
		} else if member, votes := o.voterOf(&m); !votes || o.askMember(ctx, member) != nil {
			out = append(out, "the member of "+m.Name+" serves no read")
		}
		for _, component := range []string{"etcd", "kube-apiserver", "kube-controller-manager", "kube-scheduler"} {
			name := component + "-" + m.Status.NodeRef.Name
			if !slices.ContainsFunc(pods.Items, func(p corev1.Pod) bool {
				return p.Name == name && len(p.Status.ContainerStatuses) > 0 && p.Status.ContainerStatuses[0].Ready
			}) {
				out = append(out, "pod "+name+" is not ready")
			}
		}
	}
	return out
}

var adviceToDelete = regexp.MustCompile(`(?i)delete (the |its )?Machine`)

// advised returns a Machine that the provider advises to delete, or nil. The operator takes the advice at once for a
// server that a step has destroyed, unless a MachineHealthCheck exists. Otherwise the wait must need an operator, and the
// run must be about to fail.
func (o *operator) advised(ctx context.Context, quiet time.Duration) (*clusterv1.Machine, string) {
	plane := &controlplanev1.RKE2ControlPlane{}
	machines, err := o.servers(ctx)
	if err != nil || o.r.Management.Get(ctx, o.Spec.key(), plane) != nil {
		return nil, ""
	}
	for _, m := range machines {
		if !m.DeletionTimestamp.IsZero() {
			continue
		}
		destroyed := o.hurt[m.Name] != nil && !o.checked
		for _, w := range plane.Status.Waits {
			for _, blocker := range w.Blockers {
				named := strings.Contains(blocker.Name, m.Name) || blocker.Kind == controlPlaneKind.Kind && w.Machine == m.Name
				if named && adviceToDelete.MatchString(blocker.Unblock) && (destroyed || w.NeedsOperator && quiet > o.stall-lullTime) {
					return &m, w.Message + ": " + blocker.Unblock
				}
			}
		}
		// If nothing is to be changed, nothing waits. `kubectl drover explain` then advises to delete the unhealthy Machine.
		health := meta.FindStatusCondition(plane.Status.Conditions, "EtcdClusterHealthy")
		if destroyed && len(plane.Status.Waits) == 0 && health != nil && strings.Contains(health.Message, m.Name) {
			return &m, oneLine(health.Message)
		}
	}
	return nil, ""
}
