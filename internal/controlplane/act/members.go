package act

import (
	"cmp"
	"context"
	"errors"
	"fmt"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/management/scope"
	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/quorum"
	"github.com/drover-project/drover/internal/workload/etcd"
)

// excludeFromLoadBalancers labels the Node, so that external load balancers
// remove the server.
func (a *Actor) excludeFromLoadBalancers(ctx context.Context, s *scope.Scope, observed model.Observation, act model.ExcludeFromLoadBalancers) error {
	return a.patchNode(ctx, s, observed, act.Machine, func(node *corev1.Node) {
		if node.Labels[corev1.LabelNodeExcludeBalancers] != "true" {
			metav1.SetMetaDataLabel(&node.ObjectMeta, corev1.LabelNodeExcludeBalancers, "true")
			a.noteTime(node, controlplanev1.LoadBalancerExcludedAtAnnotation)
		}
	})
}

// askForMemberRemoval sets the annotation with which RKE2 is asked to remove the
// member of a Node. RKE2 stops the static pods of the server at the same time.
func (a *Actor) askForMemberRemoval(ctx context.Context, s *scope.Scope, observed model.Observation, act model.RequestMemberRemoval) error {
	return a.patchNode(ctx, s, observed, act.Machine, func(node *corev1.Node) {
		if node.Annotations[controlplanev1.EtcdRemoveAnnotation] != "true" {
			metav1.SetMetaDataAnnotation(&node.ObjectMeta, controlplanev1.EtcdRemoveAnnotation, "true")
			a.noteTime(node, removalRequestedAtAnnotation)
		}
	})
}

func (a *Actor) patchNode(ctx context.Context, s *scope.Scope, observed model.Observation, machine string, change func(*corev1.Node)) error {
	m, _ := observed.MachineByName(machine)
	return a.patchNamedNode(ctx, s, m.NodeName, change)
}

func (a *Actor) patchNamedNode(ctx context.Context, s *scope.Scope, name string, change func(*corev1.Node)) error {
	session, err := a.open(ctx, s)
	if err != nil {
		return err
	}
	node, err := session.Workload.Node(ctx, name)
	if err != nil {
		return err
	}
	if node == nil {
		return refuse("Node %s does not exist", name)
	}
	return refuseIfChanged(session.Workload.PatchNode(ctx, node, change), "Node "+node.Name, "patch")
}

// moveLeader moves the leadership and verifies the result with the new leader.
func (a *Actor) moveLeader(ctx context.Context, s *scope.Scope, observed model.Observation, act model.MoveLeader) error {
	access, err := a.members(ctx, s)
	if err != nil {
		return err
	}
	err = access.MoveLeader(ctx, nodeOf(observed, act.From), act.To)
	switch {
	case errors.Is(err, etcd.ErrNotLeader), errors.Is(err, etcd.ErrBadTransferee):
		return refuse("%v", err)
	case err != nil && !errors.Is(err, etcd.ErrOutcomeUnknown):
		return err
	}
	status, err := access.Status(ctx, nodeOf(observed, act.To))
	if err != nil {
		return fmt.Errorf("failed to confirm that %s leads: %w", act.ToName, err)
	}
	if status.Leader != act.To {
		return refuse("etcd member %s has not become the leader", act.ToName)
	}
	return nil
}

// removeMember removes a member through another voter and then reads the member
// list. Only the member list shows whether the member is removed, because a
// request can time out after the removal.
func (a *Actor) removeMember(ctx context.Context, s *scope.Scope, observed model.Observation, act model.RemoveMember) error {
	access, err := a.members(ctx, s)
	if err != nil {
		return err
	}
	voter, err := otherVoter(observed, act.Member)
	if err != nil {
		return err
	}
	removeErr := access.Remove(ctx, voter, act.Member)
	switch {
	case errors.Is(removeErr, etcd.ErrUnhealthy), errors.Is(removeErr, etcd.ErrNotEnoughStarted):
		return refuse("remove member %s: %v", act.Name, removeErr)
	case removeErr != nil && !errors.Is(removeErr, etcd.ErrOutcomeUnknown):
		return fmt.Errorf("failed to remove member %s: %w", act.Name, removeErr)
	}
	members, err := access.Members(ctx, voter)
	if err != nil {
		return fmt.Errorf("failed to confirm the removal of member %s: %w", act.Name, errors.Join(removeErr, err))
	}
	for _, m := range members {
		if m.ID == act.Member {
			return fmt.Errorf("failed to remove member %s: the member is still listed: %w", act.Name, errors.Join(removeErr, etcd.ErrOutcomeUnknown))
		}
	}
	return nil
}

// blockJoins adds the placeholder. The next observation shows whether a server was faster.
func (a *Actor) blockJoins(ctx context.Context, s *scope.Scope, observed model.Observation) error {
	access, err := a.members(ctx, s)
	if err != nil {
		return err
	}
	voter, err := otherVoter(observed, 0)
	if err != nil {
		return err
	}
	return access.AddPlaceholder(ctx, voter)
}

func (a *Actor) members(ctx context.Context, s *scope.Scope) (*etcd.Cluster, error) {
	session, err := a.open(ctx, s)
	if err != nil {
		return nil, err
	}
	return session.Etcd(ctx)
}

// nodeOf returns the target through which a member is reached.
func nodeOf(observed model.Observation, member uint64) string {
	for _, m := range observed.Etcd.Members.Value {
		if m.ID == member {
			return cmp.Or(m.Node, etcd.MachineTarget(m.Machine))
		}
	}
	return ""
}

// otherVoter returns the node of a healthy voter other than the given member,
// the leader if possible.
func otherVoter(observed model.Observation, member uint64) (string, error) {
	best := ""
	for _, m := range quorum.HealthyVoters(observed.Etcd.Members.Value) {
		canBeAsked := m.ID != member && (m.Node != "" || m.Machine != "")
		if canBeAsked && (best == "" || m.Leader) {
			best = nodeOf(observed, m.ID)
		}
	}
	if best == "" {
		return "", refuse("no other healthy voter is reachable to remove the member")
	}
	return best, nil
}
