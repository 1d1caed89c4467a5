package rotation

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"sync"
	"time"

	"k8s.io/client-go/tools/events"
	"k8s.io/utils/ptr"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	"sigs.k8s.io/cluster-api/util/annotations"
	"sigs.k8s.io/cluster-api/util/conditions"
	"sigs.k8s.io/controller-runtime/pkg/client"

	bootstrapv1 "github.com/drover-project/drover/api/bootstrap/v1beta2"
	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/management/desired"
	"github.com/drover-project/drover/internal/management/record"
	"github.com/drover-project/drover/internal/management/scope"
	"github.com/drover-project/drover/internal/management/workers"
	"github.com/drover-project/drover/internal/model"
	engine "github.com/drover-project/drover/internal/plan/worker"
	"github.com/drover-project/drover/internal/restart"
	"github.com/drover-project/drover/internal/workload/connect"
)

// Workers restarts RKE2 on the workers of clusters. A manager needs one Workers for its lifetime. Calls for different
// clusters may be concurrent.
type Workers struct {
	// Changer provides the clients, the clock and the results of tasks.
	Changer *restart.Changer
	// Connector reaches the supervisors. Only a restart needs Connector.
	Connector *connect.Connector
	// Recorder reports the Nodes that are left out.
	Recorder events.EventRecorder

	// workerLists contains a *workerList for each cluster whose workers restart.
	workerLists sync.Map
	// swept contains the rotation of each cluster that is known to have left no claim.
	swept sync.Map
}

// sharesToken reports whether a rotation replaces the token of workers.
func sharesToken(s *scope.Scope, what model.RotationSubject) bool {
	return what == model.Token && desired.Adopted(s.ControlPlane)
}

func restartsWorkers(s *scope.Scope, what model.RotationSubject) bool {
	return what == model.Certificates || sharesToken(s, what)
}

func (w *Workers) now() time.Time {
	if w.Changer.Now == nil {
		return time.Now()
	}
	return w.Changer.Now()
}

// Observe describes the workers that have not restarted, and only reads. The Reason of a known fact names the Nodes
// that are left out.
func (w *Workers) Observe(ctx context.Context, s *scope.Scope, r *record.Rotation) model.Fact[model.RotatingWorkers] {
	if !restartsWorkers(s, r.What) {
		return model.Known(model.RotatingWorkers{}, w.now())
	}
	v, err := w.visit(ctx, s, r)
	if err != nil {
		return model.Unknown[model.RotatingWorkers](err.Error(), w.now())
	}
	observe := v.next
	if isBusy(r.Worker) {
		observe = v.busy
	}
	workers, err := observe(ctx)
	if err != nil {
		return model.Unknown[model.RotatingWorkers](err.Error(), w.now())
	}
	fact := model.Known(workers, w.now())
	fact.Reason = v.workerList.leftOut(s, r.What)
	return fact
}

// isBusy reports whether a restart has begun and has not been given up without a change of the host.
func isBusy(restart record.WorkerRestart) bool {
	return restart.Node != "" && restart.State != model.ChangeBlocked && restart.State != model.ChangeCanceled
}

// busy describes the restart that has begun.
func (v *visit) busy(ctx context.Context) (model.RotatingWorkers, error) {
	attempt := v.r.Worker
	n, err := v.read(ctx, attempt.Node)
	if err != nil {
		return model.RotatingWorkers{}, err
	}
	workers := model.RotatingWorkers{Left: max(v.workerList.left(), 1), Node: attempt.Node, Busy: true}
	late := v.lasted() > v.s.ControlPlane.Spec.Rollout.InPlace.HealthTimeout()
	switch d := engine.Next(v.factsOf(n, attempt)); {
	case n.node == nil:
	case d.Blocker == engine.Pause:
		workers.Cause, workers.Problem = n.waitOf(d)
	case attempt.Refusal != "":
		workers.Cause, workers.Problem = model.CausePrerequisite, n.advise(attempt.Refusal, "Let the pod run")
	case d.Step == engine.Wait && (late || d.Blocker != engine.Node):
		workers.Problem = n.problem(d.Message)
	case late:
		workers.Problem = n.problem("the restart does not end: " + cmp.Or(attempt.Message, "the host reports no result"))
	}
	return workers, nil
}

// factsOf describes a worker with its attempt.
func (v *visit) factsOf(n worker, attempt record.WorkerRestart) engine.Facts {
	f := n.facts()
	f.Attempt = model.Change{Step: attempt.Step, State: attempt.State, Message: attempt.Message, Refusal: attempt.Refusal, For: v.lasted()}
	f.Marked = n.machine != nil && restart.Claimant(n.machine) != ""
	f.Rotation.Needless = n.node == nil || n.exemption() != "" || n.node.Annotations[controlplanev1.RotatedAnnotation] == v.r.Mark()
	if f.Unfit != "" && engine.HasFailed(attempt.State) {
		v.workerList.notReady = v.now()
	}
	f.Rotation.FitFor = v.now().Sub(v.workerList.notReady)
	return f
}

// Problem returns why the workers prevent the start of a rotation, empty for none. Problem only reads.
func (w *Workers) Problem(ctx context.Context, s *scope.Scope, what model.RotationSubject) string {
	if !sharesToken(s, what) {
		return ""
	}
	all, err := w.owners(ctx, s)
	if err == nil {
		err = all.loadPools(ctx)
	}
	if err != nil {
		return err.Error()
	}
	var joining []string
	for _, m := range all.machines {
		// The machines of a pool count with their pool.
		if _, pooled := m.Labels[clusterv1.MachinePoolNameLabel]; pooled || !m.DeletionTimestamp.IsZero() {
			continue
		}
		if m.Spec.Bootstrap.DataSecretName != nil && !m.Status.NodeRef.IsDefined() {
			joining = append(joining, "Machine "+m.Name)
		}
	}
	for i := range all.pools {
		pool := &all.pools[i]
		// A pool without data waits for the rotation.
		if spec := &pool.Spec.Template.Spec; !pool.DeletionTimestamp.IsZero() || !workers.HasRKE2Config(spec) || spec.Bootstrap.DataSecretName == nil {
			continue
		}
		if problem := w.frozenData(ctx, pool); problem != "" {
			return problem
		}
		if int(ptr.Deref(pool.Spec.Replicas, 1)) > len(pool.Status.NodeRefs) {
			joining = append(joining, "MachinePool "+pool.Name)
		}
	}
	if len(joining) == 0 {
		return ""
	}
	return fmt.Sprintf("Workers are joining with the current token, which the rotation makes invalid: %s. "+
		"Wait for the Nodes, delete the Machine, or scale down", some(joining))
}

// frozenData returns why the bootstrap data of a pool would keep the previous token, empty if the data would not.
func (w *Workers) frozenData(ctx context.Context, pool *clusterv1.MachinePool) string {
	config, err := w.config(ctx, pool.Namespace, &pool.Spec.Template.Spec)
	switch {
	case err != nil:
		return err.Error()
	case annotations.HasPaused(config):
		return fmt.Sprintf("RKE2Config %s is paused, so new machines of MachinePool %s would get the previous token. Remove the annotation %s",
			config.Name, pool.Name, clusterv1.PausedAnnotation)
	case conditions.IsFalse(config, clusterv1.ReadyCondition):
		return fmt.Sprintf("RKE2Config %s can't renew its data, so new machines of MachinePool %s would get the previous token: %s",
			config.Name, pool.Name, conditions.GetMessage(config, clusterv1.ReadyCondition))
	default:
		return ""
	}
}

// config returns the RKE2Config that a spec references, an empty one if there is none.
func (w *Workers) config(ctx context.Context, namespace string, spec *clusterv1.MachineSpec) (*bootstrapv1.RKE2Config, error) {
	config, key := &bootstrapv1.RKE2Config{}, client.ObjectKey{Namespace: namespace, Name: spec.Bootstrap.ConfigRef.Name}
	if !workers.HasRKE2Config(spec) {
		return config, nil
	}
	if err := w.Changer.Client.Get(ctx, key, config); client.IgnoreNotFound(err) != nil {
		return nil, fmt.Errorf("failed to read RKE2Config %s: %w", key, err)
	}
	return config, nil
}

// some returns the first of the sorted texts, and the number of the others.
func some(texts []string) string {
	const named = 3
	slices.Sort(texts)
	if len(texts) > named {
		return fmt.Sprintf("%s and %d more", strings.Join(texts[:named], ", "), len(texts)-named)
	}
	return strings.Join(texts, ", ")
}
