package gather

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	policyv1 "k8s.io/api/policy/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/utils/ptr"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/drover-project/drover/internal/management/desired"
	"github.com/drover-project/drover/internal/plugin/blocker"
	"github.com/drover-project/drover/internal/plugin/check"
	"github.com/drover-project/drover/internal/plugin/forecast"
	"github.com/drover-project/drover/internal/version"
	"github.com/drover-project/drover/internal/workload"
	"github.com/drover-project/drover/internal/workload/drainrule"
)

// drain is the drain of one Node.
type drain struct {
	machine *clusterv1.Machine
	kind    check.Drain
}

// holds returns the pods that a drain would evict, and that a budget holds. planned is false if servers is unknown.
func (r *reader) holds(ctx context.Context, servers []forecast.Server, planned bool) ([]check.Hold, error) {
	if r.unreachable != nil {
		return nil, r.unreachable
	}
	all, err := r.cluster.Workload.DisruptionBudgets(ctx, metav1.NamespaceAll)
	if err != nil {
		return nil, err
	}
	budgets := map[string][]policyv1.PodDisruptionBudget{}
	for _, b := range all {
		budgets[b.Namespace] = append(budgets[b.Namespace], b)
	}
	maps.DeleteFunc(budgets, func(_ string, b []policyv1.PodDisruptionBudget) bool {
		return len(b) == 1 && b[0].Status.DisruptionsAllowed > 0 // no pod of the namespace is held
	})
	if len(budgets) == 0 {
		return nil, nil
	}
	drains, err := r.drains(ctx, servers, planned)
	if err != nil || len(drains) == 0 {
		return nil, err
	}
	var out []check.Hold
	evicts := r.evictions(ctx)
	for _, namespace := range slices.Sorted(maps.Keys(budgets)) {
		held, err := workload.List(ctx, r.cluster.Workload.Client(), &corev1.PodList{}, func(pod *corev1.Pod) bool {
			_, isDrained := drains[pod.Spec.NodeName]
			_, isHeld := blocker.Budget(pod, budgets[namespace])
			return isDrained && isHeld
		}, client.InNamespace(namespace))
		if err != nil {
			return nil, fmt.Errorf("failed to list pods in %s: %w", namespace, err)
		}
		for i := range held {
			pod, d := &held[i], drains[held[i].Spec.NodeName]
			evicted, err := evicts(d.machine, pod)
			if err != nil {
				return nil, err
			}
			if evicted {
				problem, _ := blocker.Budget(pod, budgets[namespace])
				out = append(out, check.Hold{
					Namespace: namespace, Pod: pod.Name, Node: pod.Spec.NodeName, Why: problem.Why, Unblock: problem.Unblock, Drain: d.kind,
					Limit: time.Duration(ptr.Deref(d.machine.Spec.Deletion.NodeDrainTimeoutSeconds, 0)) * time.Second,
				})
			}
		}
	}
	return out, nil
}

// drains returns the drains by Node, for the servers and for the workers that follow them to the target.
func (r *reader) drains(ctx context.Context, servers []forecast.Server, planned bool) (map[string]drain, error) {
	machines := &clusterv1.MachineList{}
	if err := r.Client.List(ctx, machines, r.ofCluster()...); err != nil {
		return nil, fmt.Errorf("failed to list Machines: %w", err)
	}
	out := map[string]drain{}
	for i := range machines.Items {
		m := &machines.Items[i]
		if _, excluded := m.Annotations[clusterv1.ExcludeNodeDrainingAnnotation]; excluded || !m.Status.NodeRef.IsDefined() {
			continue
		}
		kind, err := check.DrainUnknown, error(nil)
		if r.scope.Machines[m.Name] == nil {
			kind, err = r.workerDrain(m)
		} else if planned {
			kind = serverDrain(servers, m.Name)
		}
		if err != nil {
			return nil, err
		}
		if kind != check.NoDrain {
			out[m.Status.NodeRef.Name] = drain{m, kind}
		}
	}
	return out, nil
}

func serverDrain(servers []forecast.Server, machine string) check.Drain {
	for _, s := range servers {
		leaves := s.Method == forecast.Replacement || s.Method == forecast.Removal
		drainsForRestart := s.Restart != nil && s.Restart.Drained
		if s.Machine == machine && (leaves || drainsForRestart) {
			return check.Drained
		}
	}
	return check.NoDrain
}

func (r *reader) workerDrain(m *clusterv1.Machine) (check.Drain, error) {
	if m.Spec.Version == r.Target.String() && desired.OtherVersion(m, "") == "" {
		return check.NoDrain, nil
	}
	if version.ChangesMinor(desired.RunningVersion(m), r.Target.String()) {
		return check.Drained, nil
	}
	groups, err := r.groups()
	if slices.ContainsFunc(groups, func(g group) bool { return g.inPlace && g.name == m.Labels[clusterv1.MachineDeploymentNameLabel] }) {
		return check.DrainedIfReplaced, nil
	}
	return check.Drained, err
}

// evictions returns a function that reports whether the drain of a Machine evicts a pod. The function reads the rules
// once for all Machines with the same labels, and each namespace once.
func (r *reader) evictions(ctx context.Context) func(*clusterv1.Machine, *corev1.Pod) (bool, error) {
	rules, namespaces := map[string]drainrule.Rules{}, map[string]map[string]string{}
	labelsOf := func(ctx context.Context, name string) (_ map[string]string, err error) {
		if _, read := namespaces[name]; !read {
			namespaces[name], err = r.cluster.Workload.NamespaceLabels(ctx, name)
		}
		return namespaces[name], err
	}
	return func(m *clusterv1.Machine, pod *corev1.Pod) (_ bool, err error) {
		key := labels.Set(m.Labels).String()
		if _, read := rules[key]; !read {
			if rules[key], err = drainrule.For(ctx, r.Client, r.scope.Cluster, m); err != nil {
				return false, err
			}
		}
		how, err := rules[key].Of(ctx, pod, labelsOf)
		return how.Behavior == clusterv1.MachineDrainRuleDrainBehaviorDrain, err
	}
}
