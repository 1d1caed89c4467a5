package upkeep

import (
	"context"
	"fmt"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/drover-project/drover/internal/input/address"
	"github.com/drover-project/drover/internal/management/scope"
	"github.com/drover-project/drover/internal/workload"
)

// addressInterval is the time between two reads of a Node's addresses, which almost never change.
const addressInterval = 24 * time.Hour

// nodeAddresses records on each Machine which addresses its Node uses, unless the Machine lists just these. The
// bootstrap provider reads no Nodes, and the direct routes to a server are for times when no Node can be read.
func (u *Upkeep) nodeAddresses(ctx context.Context, s *scope.Scope) error {
	now := u.Now()
	return each(unpaused(s), "Machine", func(name string) error {
		m := s.Machines[name]
		if !m.DeletionTimestamp.IsZero() || !m.Status.NodeRef.IsDefined() || !u.addressReads.due(m.UID, now) {
			return nil
		}
		c, err := u.connected(ctx, s)
		if c == nil {
			return err
		}
		own := addressesOfNode(ctx, c, m.Status.NodeRef.Name)
		if len(own) == 0 {
			return nil
		}
		recorded := withRecord(m, address.Record(m, own))
		if !u.isCurrent(ctx, s, m, recorded) {
			return nil
		}
		if err := u.recordAddresses(ctx, m, recorded); err != nil {
			return err
		}
		u.addressReads.set(m.UID, now, now.Add(addressInterval))
		return nil
	})
}

// withRecord returns a copy of a Machine with another record of its Node's addresses.
func withRecord(m *clusterv1.Machine, record string) *clusterv1.Machine {
	recorded := m.DeepCopy()
	metav1.SetMetaDataAnnotation(&recorded.ObjectMeta, address.NodeAddressesAnnotation, record)
	if record == "" {
		delete(recorded.Annotations, address.NodeAddressesAnnotation)
	}
	return recorded
}

// isCurrent reports whether a record may be written. If it adds an address, either the provider leaves out a network, or
// the host has moved and its Node is not up to date. Then the record would hide the move for good. A server with
// another address starts no API server, so a response decides.
func (u *Upkeep) isCurrent(ctx context.Context, s *scope.Scope, m, recorded *clusterv1.Machine) bool {
	added := slices.DeleteFunc(address.OfMachine(recorded), func(a clusterv1.MachineAddress) bool { return address.Belongs(a.Address, m) })
	if len(added) == 0 {
		return true
	}
	return u.Servers != nil && u.Servers.ServesAPI(ctx, s, m.Status.NodeRef.Name, added)
}

// addressesOfNode returns nothing for a Node that can't be read, or that still waits for its cloud controller. Neither
// is a failure, because the next upkeep reads the Node again.
func addressesOfNode(ctx context.Context, c client.Reader, name string) []clusterv1.MachineAddress {
	ctx, cancel := workload.ForCalls(ctx, 1)
	defer cancel()
	node := &corev1.Node{}
	if c.Get(ctx, client.ObjectKey{Name: name}, node) != nil {
		return nil
	}
	// The addresses of such a Node may be old, and each question to its host would wait for a timeout.
	if slices.ContainsFunc(node.Status.Conditions, func(c corev1.NodeCondition) bool {
		return c.Type == corev1.NodeReady && c.Status == corev1.ConditionUnknown
	}) {
		return nil
	}
	var out []clusterv1.MachineAddress
	for _, a := range node.Status.Addresses {
		out = append(out, clusterv1.MachineAddress{Type: clusterv1.MachineAddressType(a.Type), Address: a.Address})
	}
	return out
}

func (u *Upkeep) recordAddresses(ctx context.Context, m, recorded *clusterv1.Machine) error {
	if m.Annotations[address.NodeAddressesAnnotation] == recorded.Annotations[address.NodeAddressesAnnotation] {
		return nil
	}
	if err := u.Client.Patch(ctx, recorded, client.MergeFrom(m)); client.IgnoreNotFound(err) != nil {
		return fmt.Errorf("failed to annotate: %w", err)
	}
	return nil
}
