package gather

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"

	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"

	"github.com/drover-project/drover/internal/plugin/check"
	"github.com/drover-project/drover/internal/plugin/forecast"
	"github.com/drover-project/drover/internal/workload/nodetask"
)

// trialsAtOnce limits the Nodes of one cluster that are tried at the same time.
const trialsAtOnce = 8

// taskPods tries the pod of a task for each Node that the upgrade may change in place. planned is false if servers is unknown.
func (r *reader) taskPods(ctx context.Context, servers []forecast.Server, planned bool) []check.TaskPod {
	nodes, err := r.inPlaceNodes(ctx, servers, planned)
	if err == nil && len(nodes) > 0 {
		err = r.mayCreateTasks(ctx)
	}
	if err != nil {
		return []check.TaskPod{{Trial: fact(check.Trial{}, err)}}
	}
	out := make([]check.TaskPod, len(nodes))
	var wg sync.WaitGroup
	for first := range trialsAtOnce {
		wg.Go(func() {
			for i := first; i < len(nodes); i += trialsAtOnce {
				out[i] = check.TaskPod{Node: nodes[i], Trial: fact(r.try(ctx, nodes[i]))}
			}
		})
	}
	wg.Wait()
	return out
}

func (r *reader) try(ctx context.Context, node string) (check.Trial, error) {
	if ctx.Err() != nil {
		return check.Trial{}, errors.New("no time was left for the dry run: raise --workload-call-timeout")
	}
	trial, err := nodetask.Try(ctx, r.cluster.Workload.Client(), node)
	if refused, is := errors.AsType[nodetask.Refused](err); is {
		return check.Trial{Refusal: refused.Reason}, nil
	}
	return check.Trial{Fatal: trial.Fatal, Doubtful: trial.Doubtful}, err
}

func (r *reader) inPlaceNodes(ctx context.Context, servers []forecast.Server, planned bool) ([]string, error) {
	var nodes []string
	for _, m := range r.observation.Machines {
		// A plan that stops early does not reach all servers.
		isUndecided := !planned || !slices.ContainsFunc(servers, func(s forecast.Server) bool { return s.Machine == m.Name && s.Method != forecast.None })
		mayChange := r.stored.Spec.Rollout.InPlace.Mode.Enabled() && !m.UpToDate() && len(m.ReplacementReasons) == 0
		changes := slices.ContainsFunc(servers, func(s forecast.Server) bool { return s.Machine == m.Name && s.Method == forecast.InPlace })
		if m.NodeName != "" && (changes || (isUndecided && mayChange)) {
			nodes = append(nodes, m.NodeName)
		}
	}
	groups, err := r.groups()
	if err != nil || !slices.ContainsFunc(groups, func(g group) bool { return g.inPlace }) {
		return nodes, err
	}
	machines := &clusterv1.MachineList{}
	if err := r.Client.List(ctx, machines, r.ofCluster()...); err != nil {
		return nil, fmt.Errorf("failed to list Machines: %w", err)
	}
	for i := range machines.Items {
		m := &machines.Items[i]
		inPlace := slices.ContainsFunc(groups, func(g group) bool {
			return g.inPlace && g.name == m.Labels[clusterv1.MachineDeploymentNameLabel] && g.machine.Bootstrap.ConfigRef.Kind == "RKE2ConfigTemplate"
		})
		stays := m.Status.NodeRef.IsDefined() && m.DeletionTimestamp.IsZero()
		if inPlace && stays && m.Spec.Version != r.Target.String() {
			nodes = append(nodes, m.Status.NodeRef.Name)
		}
	}
	return nodes, nil
}

// mayCreateTasks returns an error unless a refused dry run would be the answer of admission.
func (r *reader) mayCreateTasks(ctx context.Context) error {
	if r.unreachable != nil {
		return r.unreachable
	}
	for _, resource := range []string{"pods", "secrets"} {
		allowed, err := nodetask.MayCreate(ctx, r.cluster.Workload.Client(), resource)
		if err != nil {
			return err
		}
		if !allowed {
			return fmt.Errorf("the dry run needs the permission to create %s in the namespace kube-system of the workload cluster", resource)
		}
	}
	return nil
}
