package nodes

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"time"

	"k8s.io/apimachinery/pkg/util/rand"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	"sigs.k8s.io/controller-runtime/pkg/client"

	bootstrapv1 "github.com/drover-project/drover/api/bootstrap/v1beta2"
	"github.com/drover-project/drover/internal/management/workers"
	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/render"
	"github.com/drover-project/drover/internal/workload/nodetask"
)

// A kubelet runs the pods that name its Node also if the Node is missing, until Kubernetes deletes them after about a
// minute (kubernetes: pkg/controller/podgc). That is enough for a task that restarts RKE2. The kubelet then registers as
// it did the first time, with its labels and taints, and for the cloud provider.

const restartByHand = "run `systemctl restart rke2-agent` on its host, or delete the Machine"

// attemptTime is how long a worker has to register after its restart, or after a failure, before Drover tries again.
const attemptTime = 2 * model.FailureAfter

// attempt is one restart. After a restart of the manager, a worker that still lacks its Node restarts once more.
type attempt struct {
	id string
	// endedAt is when the restart was sent or the preparation has failed, zero until then. problem is the failure.
	endedAt time.Time
	problem string
}

// register continues the restart of a worker without a Node, and returns what the worker waits for.
func (v *visit) register(ctx context.Context, m *clusterv1.Machine) (problem, remedy string, err error) {
	a := v.memory.attempts[m.UID]
	if a == nil || (!a.endedAt.IsZero() && v.Now().Sub(a.endedAt) >= attemptTime) {
		a = &attempt{id: rand.String(12)}
		v.memory.attempts[m.UID] = a
	}
	if a.endedAt.IsZero() {
		v.again(soon) // before Kubernetes deletes the pod
		err = v.advance(ctx, m, a)
	}
	if refused, is := errors.AsType[nodetask.Refused](err); is {
		a.endedAt, a.problem, err = v.Now(), refused.Reason, nil
	}
	missing := "Node " + m.Status.NodeRef.Name + " is missing, and "
	if a.problem != "" {
		return missing + "Drover can't restart RKE2 on the host: " + a.problem, restartByHand, err
	}
	return missing + "Drover restarts RKE2 on the host", "if the host runs and the Node stays away, " + restartByHand, err
}

func (v *visit) advance(ctx context.Context, m *clusterv1.Machine, a *attempt) error {
	task, err := v.restartOf(ctx, m, a.id)
	if err != nil {
		return err
	}
	prepared, err := nodetask.Look(ctx, v.cluster.Client(), task)
	if err != nil {
		return err
	}
	switch prepared.State {
	case nodetask.Absent:
		return nodetask.Start(ctx, v.cluster.Client(), task)
	case nodetask.Succeeded:
		err := nodetask.Start(ctx, v.cluster.Client(), nodetask.Task{ID: a.id, Verb: nodetask.Switch, Node: task.Node, Missing: task.Missing})
		if err == nil {
			a.endedAt = v.Now()
		}
		return err
	case nodetask.Pending, nodetask.Running:
		return nil
	default:
		return nodetask.Refused{Reason: cmp.Or(prepared.Message, "the host has refused the task")}
	}
}

// restartOf returns the task Prepare of a restart that changes nothing.
func (v *visit) restartOf(ctx context.Context, m *clusterv1.Machine, id string) (nodetask.Task, error) {
	w, config := workers.Worker{Machine: m}, &bootstrapv1.RKE2Config{}
	groups, err := v.s.CachedGroups(ctx, v.Client)
	if err != nil {
		return nodetask.Task{}, err
	}
	for _, g := range groups {
		if g.Has(m) {
			w.Group = g
		}
	}
	if spec := w.Spec(); spec != nil {
		key := client.ObjectKey{Namespace: m.Namespace, Name: spec.Bootstrap.ConfigRef.Name}
		if err := v.Client.Get(ctx, key, config); client.IgnoreNotFound(err) != nil {
			return nodetask.Task{}, fmt.Errorf("failed to read RKE2Config %s: %w", key, err)
		}
	}
	change := render.Restart(render.Input{Role: render.Worker, Config: config.Spec})
	change.Purpose = model.ForRotation // the host then only restarts, and reverts nothing
	change.From, change.To = w.Release(), w.Release()
	agent := &config.Spec.AgentConfig
	return nodetask.Task{
		ID: id, Verb: nodetask.Prepare, Node: m.Status.NodeRef.Name, Change: change, HealthTimeout: attemptTime / 2,
		Missing: &nodetask.MissingNode{Host: w.Host(), Release: w.Release(), Registry: agent.SystemDefaultRegistry, RuntimeImage: agent.RuntimeImage},
	}, nil
}

// endAttempt removes the pods of a restart.
func (v *visit) endAttempt(ctx context.Context, m *clusterv1.Machine) error {
	if v.memory.attempts[m.UID] == nil {
		return nil
	}
	if err := nodetask.Remove(ctx, v.cluster.Client(), m.Status.NodeRef.Name); err != nil {
		return err
	}
	delete(v.memory.attempts, m.UID)
	return nil
}
