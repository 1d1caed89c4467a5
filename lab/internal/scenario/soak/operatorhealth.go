package soak

import (
	"context"
	"slices"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/util/intstr"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/drover-project/drover/lab/internal/scenario/harness"
	"github.com/drover-project/drover/lab/internal/scenario/judge"
	"github.com/drover-project/drover/lab/internal/scenario/timeline"
)

// checkOperations need the health check of the rollout.
var checkOperations = []operation{
	{name: "break-workload", harmless: true, fits: without("break-workload", "pause", "hold"), do: (*operator).breakWorkload},
	{name: "heal-workload", harmless: true, undoes: []string{"break-workload"}, do: (*operator).healWorkload,
		fits: func(in intent, _ string) bool { return in.has("break-workload") }},
}

// checkedWorkload has one pod, which soon leaves a failed Node.
func checkedWorkload() *appsv1.Deployment {
	pod := corev1.PodSpec{TerminationGracePeriodSeconds: new(int64(1))}
	for _, taint := range []string{corev1.TaintNodeUnreachable, corev1.TaintNodeNotReady} {
		pod.Tolerations = append(pod.Tolerations, corev1.Toleration{
			Key: taint, Operator: corev1.TolerationOpExists, Effect: corev1.TaintEffectNoExecute, TolerationSeconds: new(int64(10)),
		})
	}
	d := harness.Deployment("checked", 1, "exec sleep 1000000", pod)
	d.Spec.Strategy.RollingUpdate = &appsv1.RollingUpdateDeployment{MaxSurge: new(intstr.FromInt32(0)), MaxUnavailable: new(intstr.FromInt32(1))}
	return d
}

func (o *operator) useChecks(ctx context.Context) {
	d := checkedWorkload()
	harness.Create(ctx, o.Workload, d)
	o.setRollout(ctx, "minHealthySeconds", shortHealthySeconds)
	o.setRollout(ctx, "healthChecks", []any{harness.Fields{"name": d.Name, "kind": "Deployment", "namespace": d.Namespace, "objectName": d.Name}})
	o.acted = time.Now()
	o.wait(ctx, settled)
}

// setWorkload breaks the pod with a readiness gate that nothing opens. A pod that crashes would be ready for moments.
func (o *operator) setWorkload(ctx context.Context, broken bool) {
	var gates []corev1.PodReadinessGate
	if broken {
		gates = append(gates, corev1.PodReadinessGate{ConditionType: "lab.cluster.x-k8s.io/never"})
	}
	o.inWorkload(ctx, func(ctx context.Context, workload client.Client) {
		harness.Patch(ctx, workload, checkedWorkload(), harness.Fields{"spec": harness.Fields{"template": harness.Fields{"spec": harness.Fields{"readinessGates": gates}}}})
	})
}

func (o *operator) breakWorkload(ctx context.Context, _ string) {
	o.setWorkload(ctx, true)
	broken := timeline.Event{Kind: timeline.WorkloadBroken}
	if o.isIdle(ctx) {
		broken.Detail = timeline.Idle
	}
	o.Run.Log.Append(broken)
}

// healWorkload first demands the open repairs, unless another step may block them.
func (o *operator) healWorkload(ctx context.Context, _ string) {
	if len(o.remedies) == 0 && !o.intent.has("pause", "protect", "bad") {
		o.reach(ctx, o.openRepairs, judge.Goal.Repairs)
	}
	o.acted = time.Now()
	o.Run.Log.Append(timeline.Event{Kind: timeline.WorkloadHealed})
	o.setWorkload(ctx, false)
}

// suspendCheck is for a restore, which waits for no check and brings back the workload of its snapshot.
func (o *operator) suspendCheck() (resume func(context.Context)) {
	o.Run.Log.Append(timeline.Event{Kind: timeline.WorkloadHealed})
	return func(ctx context.Context) {
		if o.intent.has("break-workload") {
			o.breakWorkload(ctx, "")
		} else if o.checks {
			o.setWorkload(ctx, false)
		}
	}
}

// openRepairs lists what must happen although a health check fails. A failed read is listed too.
func (o *operator) openRepairs(ctx context.Context) (out []string) {
	err := harness.Attempt(func() {
		servers := harness.Must(o.Servers(ctx))
		if len(servers) != o.Spec.Servers {
			out = append(out, harness.Count("servers", len(servers), o.Spec.Servers))
		}
		for _, m := range servers {
			_, marked := m.Annotations[clusterv1.RemediateMachineAnnotation]
			failed := o.checked && o.Hurt[m.Name] != nil
			if marked || failed || !m.DeletionTimestamp.IsZero() {
				out = append(out, m.Name+" is not replaced")
			}
		}
		// Workers that have got a new version together with the servers wait for the servers.
		if !slices.ContainsFunc(servers, func(m clusterv1.Machine) bool { return m.Spec.Version != o.Spec.Version }) {
			out = append(out, o.workerFaults(ctx)...)
		}
	})
	if err != nil {
		out = append(out, err.Error())
	}
	return out
}
