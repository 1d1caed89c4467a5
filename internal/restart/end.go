package restart

import (
	"context"
	"encoding/json"
	"fmt"
	"strconv"
	"time"

	corev1 "k8s.io/api/core/v1"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	ctrl "sigs.k8s.io/controller-runtime"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/management/desired"
	"github.com/drover-project/drover/internal/management/optimistic"
	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/workload/nodetask"
)

// End removes Drover's marks from the Node and the Machine. With the outcome Applied, the Machine and the RKE2Config of
// a server receive the new spec; Cluster API has already written the spec of a worker. The record changes last, so that
// an interrupted End is repeated.
func (c *Changer) End(ctx context.Context, s *Subject, outcome model.Outcome) error {
	r, _ := RecordOf(s.Machine)
	if LostRecord(s.Machine) {
		r = ChangeRecord{Reverted: r.revertedChange()}
	}
	if outcome == model.Applied && r.State == model.ChangeFailed {
		// The server may have become healthy because an operator has just taken the server back.
		if err := c.Follow(ctx, s); err != nil {
			return err
		}
		if now, _ := RecordOf(s.Machine); now.ID != r.ID || now.State != r.State {
			return nil // the next decision is about the new state
		}
	}
	if err := c.release(ctx, s, r); err != nil {
		return err
	}
	adopt := func(*clusterv1.Machine) {}
	switch {
	case outcome != model.Applied:
	case s.IsServer():
		var err error
		if adopt, err = c.apply(ctx, s, r); err != nil {
			return err
		}
	default:
		adopt = func(m *clusterv1.Machine) { r.mark(m, c.now()) }
	}
	err := c.patchMachine(ctx, s, func(m *clusterv1.Machine) {
		adopt(m)
		allowRemediation(m)
		if s.IsServer() {
			delete(m.Annotations, clusterv1.UpdateInProgressAnnotation)
		}
		delete(m.Annotations, controlplanev1.ChangeAnnotation)
		delete(m.Annotations, controlplanev1.RevertedChangeAnnotation)
		if outcome == model.Reverted {
			r.at(model.StepEnded, model.ChangeReverted, r.Message).store(m)
		} else if r.Reverted != nil {
			r.Reverted.write(m)
		}
	})
	if err != nil || r.Step != model.StepSwitch {
		return err
	}
	c.cancellations.note(s.Machine.UID, r)
	return c.forget(ctx, s)
}

// release removes the tasks and the marks of the Node. The Node of a deleted Machine must stay cordoned.
func (c *Changer) release(ctx context.Context, s *Subject, r ChangeRecord) error {
	if r.Step == model.StepEnded || s.node() == "" || !s.Machine.DeletionTimestamp.IsZero() {
		return nil
	}
	cluster, err := c.Clusters.Connect(ctx, s.ClusterKey())
	if err == nil {
		err = nodetask.Remove(ctx, cluster.Client(), s.node())
	}
	if r.Step == model.StepPrepare && err != nil {
		// The Node has no marks, and the next change removes the pod.
		ctrl.LoggerFrom(ctx).Info("Failed to remove the task of a dropped change", "Machine", s.Machine.Name, "cause", err.Error())
		return nil
	}
	if err != nil {
		return err
	}
	node, err := cluster.Node(ctx, s.node())
	if err != nil || node == nil {
		return err
	}
	return cluster.PatchNode(ctx, node, RemoveMarks)
}

// RemoveMarks undoes the cordon and the exclusion from load balancers of a Node, as far as Drover has set them.
func RemoveMarks(node *corev1.Node) {
	if _, own := node.Annotations[controlplanev1.CordonedAnnotation]; own {
		node.Spec.Unschedulable = false
		delete(node.Annotations, controlplanev1.CordonedAnnotation)
	}
	if _, own := node.Annotations[controlplanev1.LoadBalancerExcludedAtAnnotation]; own {
		delete(node.Labels, corev1.LabelNodeExcludeBalancers)
		delete(node.Annotations, controlplanev1.LoadBalancerExcludedAtAnnotation)
	}
}

// apply writes the new spec of a server's RKE2Config, and returns the function that updates the Machine.
func (c *Changer) apply(ctx context.Context, s *Subject, r ChangeRecord) (func(*clusterv1.Machine), error) {
	to, at, err := c.Applied(ctx, s)
	if err == nil && r.Restart.Certificates {
		err = c.forgetExpiry(ctx, s)
	}
	if err != nil {
		return nil, err
	}
	if r.OnlyRestart {
		return func(m *clusterv1.Machine) { r.mark(m, at) }, nil
	}
	server, err := json.Marshal(to.Server)
	if err != nil {
		return nil, fmt.Errorf("failed to marshal the server configuration of Machine %s: %w", s.Machine.Name, err)
	}
	if s.Config != nil {
		updated := s.Config.DeepCopy()
		updated.Spec = to.Config
		if err := c.Client.Patch(ctx, updated, optimistic.From(s.Config)); err != nil {
			return nil, fmt.Errorf("failed to patch RKE2Config %s: %w", updated.Name, err)
		}
		s.Config = updated
	}
	return func(m *clusterv1.Machine) {
		r.mark(m, at)
		m.Spec.Version = to.Version
		desired.RecordEndpoints(m, to.Endpoint)
		m.Annotations[controlplanev1.ChangedAtAnnotation] = at.UTC().Format(time.RFC3339)
		if r.Sequence > 0 {
			m.Annotations[controlplanev1.SequenceAnnotation] = strconv.Itoa(r.Sequence)
		}
		// Without a record, the server configuration was not compared and has not changed.
		if _, recorded := desired.RecordedServerConfig(m); recorded {
			m.Annotations[controlplanev1.ServerConfigurationAnnotation] = string(server)
		}
	}, nil
}
