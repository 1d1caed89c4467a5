// Package nodes gives each worker a Node of its own, and deletes the Nodes and node passwords of Machines that are gone.
// The rules are in package plan/node. The package also keeps the hosts of workers while Cluster API drains no Node.
//
// A pass comes after the steps for servers that are due, and has a deadline. A failure is only reported and tried again.
package nodes

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/util/sets"
	"k8s.io/client-go/tools/events"
	"k8s.io/client-go/util/retry"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/drover-project/drover/internal/management/optimistic"
	"github.com/drover-project/drover/internal/management/record"
	"github.com/drover-project/drover/internal/management/scope"
	"github.com/drover-project/drover/internal/management/workers"
	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/plan/node"
	"github.com/drover-project/drover/internal/restart"
	"github.com/drover-project/drover/internal/workload"
)

// Reasons of events on the control plane.
const (
	// NodeDeletedEvent names the Node of a removed worker that Drover has deleted.
	//
	// Normal event on: RKE2ControlPlane.
	NodeDeletedEvent = "WorkerNodeDeleted"
	// NodesFailedEvent reports that Drover has failed to look after the Nodes of workers, and tries again.
	//
	// Warning event on: RKE2ControlPlane.
	NodesFailedEvent = "WorkerNodesFailed"
)

const (
	// passCalls limits a pass, in call timeouts. The next pass does the rest.
	passCalls = 3
	// soon is the time between two passes while a worker waits, and retryTime that after a failure.
	soon      = 5 * time.Second
	retryTime = 15 * time.Second
	// returnTime is how long after a restore a worker that does not report stays protected.
	returnTime = 10 * time.Minute
	// readPatience is how long a restore waits for the Nodes. An API server without quorum may stay connected, and never answer.
	readPatience = 30 * time.Second
)

// Keeper looks after the Nodes of workers. A manager needs one Keeper for its lifetime. Calls for different clusters may be
// concurrent.
type Keeper struct {
	// Client writes to the management cluster and may read from a cache. Live has no cache.
	Client   client.Client
	Live     client.Reader
	Clusters *workload.Clusters
	Recorder events.EventRecorder
	Now      func() time.Time

	memories memories
}

// dataMayChange reports whether a restore has started, or the only server may go back to its snapshot.
func dataMayChange(s *scope.Scope) bool {
	for _, m := range s.Machines {
		if r, _ := restart.RecordOf(m); r.MayRollBack() && r.Step != model.StepPrepare && r.Step != model.StepEnded {
			return true
		}
	}
	return restores(s)
}

func restores(s *scope.Scope) bool {
	return s.Operation.Is(record.Restores) && s.Operation.Phase() == record.Started
}

// Protect keeps MachineHealthChecks away from all workers. Call Protect before the data of the cluster may be replaced.
// While the Nodes of a connected cluster can't be read, Protect fails for readPatience, and then goes on without them.
func (k *Keeper) Protect(ctx context.Context, s *scope.Scope) error {
	machines, err := s.AllMachines(ctx, k.Live)
	if err != nil {
		return err
	}
	if !slices.ContainsFunc(machines, func(m clusterv1.Machine) bool { return workers.Is(&m) }) {
		return nil
	}
	// The restored data may lack the Nodes, and so their annotations.
	protected, err := restart.ProtectedNodes(ctx, k.Clusters, s.ClusterKey())
	memory := k.memories.of(s.Cluster.UID, k.Now())
	if err == nil {
		memory.unreadSince = time.Time{}
	} else if MayAnswerLater(err) && memory.unreadFor(k.Now()) < readPatience {
		return fmt.Errorf("failed to find the protected workers: %w", err)
	}
	return k.protect(ctx, machines, protected)
}

// MayAnswerLater reports whether a read of a workload cluster has failed although the cluster is connected.
func MayAnswerLater(err error) bool { return err != nil && !errors.Is(err, workload.ErrNotConnected) }

func (k *Keeper) protect(ctx context.Context, machines []clusterv1.Machine, protectedNodes sets.Set[string]) error {
	var errs []error
	for i := range machines {
		if workers.Is(&machines[i]) && ctx.Err() == nil {
			errs = append(errs, k.protectWorker(ctx, &machines[i], protectedNodes))
		}
	}
	return errors.Join(append(errs, ctx.Err())...)
}

func (k *Keeper) protectWorker(ctx context.Context, m *clusterv1.Machine, protectedNodes sets.Set[string]) error {
	return k.onCurrent(ctx, m, func(m *clusterv1.Machine) error {
		f := factsOfMachine(m)
		f.DataMayChange = true
		if node.Next(f) != node.Keep {
			return nil
		}
		return k.store(ctx, m, workers.NodeWait{AfterRestore: true, Protected: protectedNodes.Has(m.Status.NodeRef.Name)})
	})
}

// onCurrent repeats a write that meets a conflict, because Cluster API writes to each Machine when the servers fail.
func (k *Keeper) onCurrent(ctx context.Context, m *clusterv1.Machine, write func(*clusterv1.Machine) error) error {
	return retry.RetryOnConflict(retry.DefaultRetry, func() error {
		err := write(m)
		if current := (&clusterv1.Machine{}); apierrors.IsConflict(err) && k.Live.Get(ctx, client.ObjectKeyFromObject(m), current) == nil {
			m = current
		}
		return err
	})
}

// Continue carries out the next steps. The workload cluster gets no request while the Machines stay as they were.
func (k *Keeper) Continue(ctx context.Context, s *scope.Scope) {
	if s.Paused() || isDeleted(s) {
		k.memories.forget(s.Cluster.UID)
		return
	}
	ctx, cancel := workload.ForCalls(ctx, passCalls)
	defer cancel()
	memory := k.memories.of(s.Cluster.UID, k.Now())
	err := k.pass(ctx, s, memory)
	if err == nil {
		return
	}
	memory.failed(k.Now())
	// The verdict reports a cluster that is unreachable.
	if !errors.Is(err, workload.ErrNotConnected) {
		ctrl.LoggerFrom(ctx).Info("Failed to look after the Nodes of workers", "cause", err.Error())
		if memory.failures == reportedFailures {
			k.Recorder.Eventf(s.ControlPlane, nil, corev1.EventTypeWarning, NodesFailedEvent, "KeepNodes", "%.900s", model.Stable(err.Error()))
		}
	}
}

func isDeleted(s *scope.Scope) bool {
	return !s.Cluster.DeletionTimestamp.IsZero() || !s.ControlPlane.DeletionTimestamp.IsZero()
}

// reportedFailures is the number of failed passes in a row that causes an event. A server that restarts causes fewer.
const reportedFailures = 8

// Recheck returns the time until Continue has more to do, zero if only a change of a Machine can give it work.
func (k *Keeper) Recheck(s *scope.Scope) time.Duration {
	return k.memories.recheck(s.Cluster.UID, k.Now())
}

// Leftover describes a Node of a removed worker that may lock a Machine out, empty for none.
func (k *Keeper) Leftover(s *scope.Scope) string {
	if m := k.memories.find(s.Cluster.UID); m != nil && m.lacksNode {
		return m.leftover
	}
	return ""
}

func (k *Keeper) pass(ctx context.Context, s *scope.Scope, memory *memory) error {
	machines, err := s.CachedMachines(ctx, k.Client)
	if err != nil {
		return err
	}
	switch {
	case dataMayChange(s):
		memory.seeRestore(k.Now())
		return k.protect(ctx, machines, nil)
	case !s.InitializedOnRecord():
		memory.seeNewCluster()
		return nil
	case !memory.isDue(machines, k.Now()):
		return nil
	}
	cluster, err := k.Clusters.Connect(ctx, s.ClusterKey())
	if err != nil {
		return err
	}
	v := &visit{Keeper: k, s: s, cluster: cluster, memory: memory, machines: machines}
	if err := v.run(ctx); err != nil {
		return err
	}
	memory.leftover = v.leftover
	memory.passed(k.Now(), v.recheck)
	return nil
}

// store writes a NodeWait where it differs.
func (k *Keeper) store(ctx context.Context, m *clusterv1.Machine, w workers.NodeWait) error {
	return k.patch(ctx, m, func(m *clusterv1.Machine) { workers.SetNodeWait(m, w) })
}

// patch leaves m as it is, because m may belong to a cache.
func (k *Keeper) patch(ctx context.Context, m *clusterv1.Machine, change func(*clusterv1.Machine)) error {
	updated := m.DeepCopy()
	change(updated)
	if maps.Equal(updated.Annotations, m.Annotations) {
		return nil
	}
	if err := k.Client.Patch(ctx, updated, optimistic.From(m)); client.IgnoreNotFound(err) != nil {
		return fmt.Errorf("failed to patch Machine %s: %w", m.Name, err)
	}
	return nil
}
