package soak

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
	"github.com/drover-project/drover/lab/internal/scenario/harness"
	"github.com/drover-project/drover/lab/internal/scenario/harness/changes"
	"github.com/drover-project/drover/lab/internal/scenario/judge"
	"github.com/drover-project/drover/lab/internal/scenario/timeline"
)

// converge waits until the cluster has its desired state.
func (o *operator) converge(ctx context.Context) {
	began := time.Now()
	o.reach(ctx, o.differences, judge.Goal.Converges)
	o.Run.Figure(timeline.Took("from the last step to the desired state", time.Since(began)))
}

type goalCheck func(goal judge.Goal, events []timeline.Event, missing []string, now time.Time) timeline.Finding

// reach waits until nothing is missing, and follows the provider's advice if the cluster rests before.
func (o *operator) reach(ctx context.Context, differences func(context.Context) []string, check goalCheck) {
	goal := judge.Goal{Since: time.Now(), Servers: o.Spec.Servers, Workers: o.Spec.Workers, Stall: o.stall}
	var verdict timeline.Finding
	o.poll(ctx, func(look context.Context) bool {
		missing := differences(look)
		if quiet := o.quiet(goal.Since); len(missing) > 0 && quiet > lullTime {
			if m, advice := o.advised(look, quiet); m != nil {
				o.Run.Note("following the advice: %s", advice)
				o.Run.Log.Append(timeline.Event{Kind: timeline.AdviceFollowed, Machine: m.Name, Detail: advice})
				o.remove(ctx, m)
			}
			o.unblock(ctx)
		}
		verdict = check(goal, o.Run.Log.Events(), missing, time.Now())
		o.demand(verdict)
		return len(missing) == 0
	})
	o.Run.Add(verdict)
}

// differences lists what differs from the desired state, with the provider's waits. A failed read is a difference.
func (o *operator) differences(ctx context.Context) (out []string) {
	err := harness.Attempt(func() {
		plane := &controlplanev1.RKE2ControlPlane{}
		harness.Require(o.Run.Management.Get(ctx, o.Spec.Key(), plane))
		if plane.Status.ObservedGeneration != plane.Generation {
			out = append(out, "the status is older than the spec")
		}
		for _, w := range plane.Status.Waits {
			out = append(out, fmt.Sprintf("%s [%s]", w.Message, w.Rule))
		}
		if _, has := plane.Annotations[controlplanev1.RolloutPlaceAnnotation]; has {
			out = append(out, "the control plane has a rollout slot")
		}
		out = append(out, o.openRotations(ctx)...)
		for _, asked := range o.uncommitted() {
			out = append(out, "Git lacks the token of rotation "+asked.name)
		}
		out = append(out, harness.Must(o.Missing(ctx, o.Spec.Servers, o.Spec.Version))...)
		if len(out) == 0 {
			out = slices.Concat(o.serverFaults(ctx), o.workerFaults(ctx))
		}
		// Another provider may add to the configuration of a Machine.
		if len(out) == 0 && o.Run.Installed == nil {
			out = judge.Outdated(o.Run.Log.Events())
		}
		if len(out) == 0 {
			out = o.notRebooted(ctx)
		}
		if len(out) == 0 && o.Spec.Pool != nil {
			out = o.InheritedMarks(ctx)
		}
		if len(out) == 0 && o.restartsServers() {
			out = slices.Concat(changes.Marks(ctx, o.Cluster),
				changes.HostFaults(ctx, o.Cluster, changes.HostState{Version: o.Spec.Version, Setting: o.setting}))
		}
	})
	if err != nil {
		out = append(out, err.Error())
	}
	return out
}

func (o *operator) restartsServers() bool {
	return o.inPlace || len(o.rotations) > 0 || o.bootIDs != nil
}

// serverFaults looks at the servers themselves, because the status of the control plane may be wrong or late.
func (o *operator) serverFaults(ctx context.Context) (out []string) {
	pods := &corev1.PodList{}
	harness.Require(o.Workload.List(ctx, pods, client.InNamespace(metav1.NamespaceSystem)))
	for _, m := range harness.Must(o.Servers(ctx)) {
		if _, marked := m.Annotations[clusterv1.RemediateMachineAnnotation]; marked || o.Hurt[m.Name] != nil {
			out = append(out, m.Name+" is not replaced")
		} else if member, votes := o.voterOf(&m); !votes || o.AskMember(ctx, member) != nil {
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
	machines, err := o.Servers(ctx)
	if err != nil || o.Run.Management.Get(ctx, o.Spec.Key(), plane) != nil {
		return nil, ""
	}
	for _, m := range machines {
		if !m.DeletionTimestamp.IsZero() {
			continue
		}
		destroyed := o.Hurt[m.Name] != nil && !o.checked
		for _, w := range plane.Status.Waits {
			for _, blocker := range w.Blockers {
				named := strings.Contains(blocker.Name, m.Name) || (blocker.Kind == harness.ControlPlaneKind.Kind && w.Machine == m.Name)
				overdue := w.NeedsOperator && quiet > o.stall-lullTime
				if named && adviceToDelete.MatchString(blocker.Unblock) && (destroyed || overdue) {
					return &m, w.Message + ": " + blocker.Unblock
				}
			}
		}
		// If nothing is to be changed, nothing waits. `kubectl drover explain` then advises to delete the unhealthy Machine.
		health := meta.FindStatusCondition(plane.Status.Conditions, "EtcdClusterHealthy")
		if destroyed && len(plane.Status.Waits) == 0 && health != nil && strings.Contains(health.Message, m.Name) {
			return &m, harness.OneLine(health.Message)
		}
	}
	return nil, ""
}
