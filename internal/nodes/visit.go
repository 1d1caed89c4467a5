package nodes

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	"sigs.k8s.io/controller-runtime/pkg/client"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/management/nodeowner"
	"github.com/drover-project/drover/internal/management/optimistic"
	"github.com/drover-project/drover/internal/management/scope"
	"github.com/drover-project/drover/internal/management/workers"
	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/plan/node"
	"github.com/drover-project/drover/internal/workload"
)

// visit is one pass over the Nodes of a cluster.
type visit struct {
	*Keeper
	s       *scope.Scope
	cluster *workload.Cluster
	memory  *memory
	// machines are all Machines of the Cluster.
	machines []clusterv1.Machine
	// recheck is the time until the next pass, zero for none.
	recheck time.Duration
	// leftover is the next result of Leftover.
	leftover string
}

func (v *visit) again(after time.Duration) { v.recheck = min(cmp.Or(v.recheck, after), after) }

// run lists the metadata of the Nodes, and reads only those whole that may need a step. The Nodes are read before the
// Machines, so that no Node is newer than the list of Machines.
func (v *visit) run(ctx context.Context) error {
	listed, err := v.listNodes(ctx)
	if err != nil {
		return err
	}
	subjects := v.subjects(listed)
	if slices.ContainsFunc(subjects, subject.mayNeedMoreThanMark) {
		// A cache may lack a Machine, or a mark of the last pass.
		if v.machines, err = v.s.AllMachines(ctx, v.Live); err != nil {
			return err
		}
		subjects = v.subjects(listed)
	}
	errs := []error{v.deleteStalePasswords(ctx, listed), v.resumeDrains(ctx)}
	for _, one := range subjects {
		if ctx.Err() == nil {
			errs = append(errs, v.keep(ctx, one))
		}
	}
	return errors.Join(append(errs, ctx.Err())...)
}

func (v *visit) listNodes(ctx context.Context) (map[string]*metav1.PartialObjectMetadata, error) {
	list, err := listMetadata(ctx, v.cluster.Client(), "Node", func(n *metav1.PartialObjectMetadata) bool {
		maps.DeleteFunc(n.Annotations, func(key, _ string) bool { return !slices.Contains(ownerKeys, key) })
		n.Labels = nil
		return true
	})
	out := make(map[string]*metav1.PartialObjectMetadata, len(list))
	for i := range list {
		out[list[i].Name] = &list[i]
	}
	return out, err
}

// keep carries out the next step for one subject.
func (v *visit) keep(ctx context.Context, one subject) error {
	m := one.machine
	var current *corev1.Node
	if one.listed != nil {
		var err error
		if current, err = v.cluster.Node(ctx, one.name); err != nil {
			return err
		}
		// The list of Machines must not be older than the owner of the Node.
		if current == nil || current.UID != one.listed.UID || nodeowner.Last(current) != nodeowner.Last(one.listed) {
			v.again(time.Second)
			return nil
		}
	}
	facts, err := v.facts(ctx, one, current)
	if err != nil {
		return err
	}
	switch step := node.Next(facts); step {
	case node.Nothing:
		if m == nil && facts.Owner == node.Removed && facts.Deleting {
			v.leftover = "Node " + one.name + " of a removed Machine keeps its name from the next one: check its finalizers"
		}
		return nil
	case node.Mark:
		if workers.IsKeptForNode(m) {
			v.again(time.Second)
		}
		return v.cluster.PatchNode(ctx, current, func(n *corev1.Node) {
			metav1.SetMetaDataAnnotation(&n.ObjectMeta, controlplanev1.FirstMachineAnnotation, m.Name)
			// Some infrastructure providers set the ID only for the first Node, and Cluster API finds a Node by nothing else.
			n.Spec.ProviderID = cmp.Or(n.Spec.ProviderID, m.Spec.ProviderID)
		})
	case node.Rename:
		return v.rename(ctx, m, one.other)
	case node.Release:
		return v.release(ctx, m)
	case node.Delete:
		return v.deleteNode(ctx, m, current)
	case node.Restart:
		problem, remedy, err := v.register(ctx, m)
		return errors.Join(err, v.report(ctx, m, problem, remedy))
	default:
		return v.wait(ctx, m, current, step)
	}
}

// wait reports the steps that change nothing in the workload cluster.
func (v *visit) wait(ctx context.Context, m *clusterv1.Machine, current *corev1.Node, step node.Step) error {
	switch {
	case m == nil:
		if step == node.AskForDrain {
			v.leftover = "Node " + current.Name + " of a removed Machine keeps its name from the next one: drain the Node"
		}
		v.again(watchTime)
		if v.Now().Sub(v.memory.changedAt) < watchTime {
			v.again(retryTime)
		}
		return nil
	case step == node.AskForRestart:
		why := cmp.Or(workers.Worker{Machine: m}.Protected(), "no RKE2")
		return v.report(ctx, m, fmt.Sprintf("Node %s is missing, and Drover does not restart the worker (%s)", m.Status.NodeRef.Name, why), restartByHand)
	case current == nil:
		return v.report(ctx, m, "the worker has not joined yet", "")
	case step == node.AskForDrain:
		return v.report(ctx, m, fmt.Sprintf("Node %s belongs to a removed Machine, and may run pods", current.Name),
			"drain the Node: Drover then deletes the Node, and lets the worker register again")
	case !current.DeletionTimestamp.IsZero():
		return v.report(ctx, m, "the previous Node "+current.Name+" is being deleted", "")
	case nodeowner.IsAnother(current, m.Name), step == node.Keep:
		return v.report(ctx, m, "Node "+current.Name+" belongs to another Machine", "")
	default:
		return v.report(ctx, m, "Node "+current.Name+" is not Ready yet", "")
	}
}

// report keeps MachineHealthChecks away from a worker, and notes what the worker waits for. A wait that lasts is looked
// at less often.
func (v *visit) report(ctx context.Context, m *clusterv1.Machine, problem, remedy string) error {
	v.again(min(soon+v.memory.waited(m.UID, v.Now())/10, time.Minute))
	w := workers.NodeWaitOf(m)
	if problem != "" {
		w.Problem, w.Remedy = model.Stable(problem), remedy
	}
	return v.store(ctx, m, w)
}

func (v *visit) release(ctx context.Context, m *clusterv1.Machine) error {
	if err := v.endAttempt(ctx, m); err != nil {
		return err
	}
	delete(v.memory.waitsSince, m.UID)
	return v.patch(ctx, m, workers.EndNodeWait)
}

func (v *visit) rename(ctx context.Context, m *clusterv1.Machine, name string) error {
	if err := v.endAttempt(ctx, m); err != nil {
		return err
	}
	v.again(time.Second)
	updated := m.DeepCopy()
	updated.Status.NodeRef.Name = name
	if err := v.Client.Status().Patch(ctx, updated, optimistic.From(m)); err != nil {
		return fmt.Errorf("failed to patch the status of Machine %s: %w", m.Name, err)
	}
	return nil
}

// deleteNode fails if the Node has changed since the read, as it does when a kubelet takes the Node. m may be nil.
func (v *visit) deleteNode(ctx context.Context, m *clusterv1.Machine, n *corev1.Node) error {
	if m != nil {
		if err := v.report(ctx, m, "Node "+n.Name+" belongs to a removed Machine, and is deleted", ""); err != nil {
			return err
		}
	}
	secret, err := v.passwordOf(ctx, n.Name)
	if err == nil {
		err = v.cluster.DeleteNode(ctx, n.Name, client.Preconditions{UID: &n.UID, ResourceVersion: &n.ResourceVersion})
	}
	if err != nil {
		return err
	}
	v.Recorder.Eventf(v.s.ControlPlane, nil, corev1.EventTypeNormal, NodeDeletedEvent, "DeleteNode "+n.Name,
		"Deleted Node %s, whose Machine no longer exists", n.Name)
	if secret == nil {
		return nil
	}
	return deletePassword(ctx, v.cluster.Client(), secret)
}
