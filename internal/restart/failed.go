package restart

import (
	"context"
	"errors"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/drover-project/drover/internal/management/workers"
	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/version"
	"github.com/drover-project/drover/internal/workload"
	"github.com/drover-project/drover/internal/workload/nodetask"
)

// reportTime is how long a working kubelet may need to report its version. After an outage of the API, the Node first
// shows its state from before the outage.
const reportTime = time.Minute

// checkInterval is the time between two checks of a failed change.
const checkInterval = time.Minute

// outcome returns the state of StepSwitch. A failed change counts as reverted once an operator has taken the server back
// to the previous release. Otherwise the Machine would receive a version that its host does not run.
func (c *Changer) outcome(ctx context.Context, cluster *workload.Cluster, s *Subject, r ChangeRecord) (latest Report, err error) {
	if r.State != model.ChangeFailed {
		latest, err = c.switched(ctx, cluster, s.task(r, nodetask.Switch), r.report(), func() (bool, error) { return mayRestore(ctx, cluster, s, r) })
		if err != nil || latest.State != model.ChangeFailed {
			return latest, err
		}
		r = r.with(latest)
	}
	back, err := isTakenBack(ctx, cluster, s, r)
	switch seen := r.ID + " taken back"; {
	case err != nil:
		return Report{}, err
	case !back:
		c.ages.forget(seen)
		return c.checkAgain(ctx, cluster, s, r)
	case c.ages.of(seen, c.now()) < reportTime:
		return Report{State: model.ChangeRunning, Message: "the change has failed, and the Node reports the previous version"}, nil
	default:
		return Report{State: model.ChangeReverted, Message: "the change has failed, and the Node is Ready with the previous version again"}, nil
	}
}

// mayRestore reports whether the record is that of the restore that has started, and the server is still the only one.
func mayRestore(ctx context.Context, cluster *workload.Cluster, s *Subject, r ChangeRecord) (bool, error) {
	if r.Purpose() != model.ForRestore || r.Restart != s.restore || !s.Machine.DeletionTimestamp.IsZero() {
		return false, nil
	}
	servers, err := cluster.Nodes(ctx, workload.EtcdRoleLabel, nil)
	delete(servers, s.node())
	return err == nil && len(servers) == 0, err
}

// checkAgain lets the host repeat its check of a failed change, because only the host can end that failure. A failed
// restart for a rotation is repeated instead.
func (c *Changer) checkAgain(ctx context.Context, cluster *workload.Cluster, s *Subject, r ChangeRecord) (Report, error) {
	latest := r.report()
	if r.Purpose() == model.ForRotation {
		return latest, nil
	}
	read, idle := s.task(r, nodetask.Read), r.ID+" not checked"
	result, err := nodetask.Look(ctx, cluster.Client(), read)
	switch {
	case err != nil:
		return latest, err
	case result.State == nodetask.Succeeded:
		return Report{State: model.ChangeSucceeded, Message: result.Message}, nil
	case result.State != nodetask.Pending && result.State != nodetask.Absent:
		latest.Refusal = ""
	case result.Message != "":
		latest.Refusal = result.Message
	}
	if result.State == nodetask.Running || c.ages.of(idle, c.now()) < checkInterval {
		return latest, nil
	}
	c.ages.forget(idle)
	if err = nodetask.Remove(ctx, cluster.Client(), s.node()); err == nil {
		err = nodetask.Start(ctx, cluster.Client(), read)
	}
	if refused, is := errors.AsType[nodetask.Refused](err); is {
		latest.Refusal = refused.Reason // the change stays failed, and the next check may be possible
		return latest, nil
	}
	return latest, err
}

// isTakenBack reports whether the Node of a server that stays is Ready with the version from before the change.
func isTakenBack(ctx context.Context, cluster *workload.Cluster, s *Subject, r ChangeRecord) (bool, error) {
	if !s.IsServer() || !s.Machine.DeletionTimestamp.IsZero() {
		return false, nil
	}
	node, err := cluster.Node(ctx, s.node())
	if err != nil || node == nil {
		return false, err
	}
	return IsReady(node) && Runs(node, s.Machine.Spec.Version) && !Runs(node, r.Version), nil
}

// IsReady reports whether the condition Ready of a Node is true.
func IsReady(node *corev1.Node) bool { return workers.ReadyOf(node) == corev1.ConditionTrue }

// Runs reports whether a Node reports the Kubernetes version of a release.
func Runs(node *corev1.Node, release string) bool {
	return version.SameKubernetes(node.Status.NodeInfo.KubeletVersion, release)
}
