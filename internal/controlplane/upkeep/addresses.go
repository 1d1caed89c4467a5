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

// Intervals between two reads of a Node's addresses, which almost never change. New nodes prefer a record to what the
// provider reports, so it has to follow a Node that returns with another address.
const (
	addressInterval         = 24 * time.Hour
	recordedAddressInterval = 10 * time.Minute
)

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
		record, interval := address.Record(m, own), addressInterval
		if err := u.recordAddresses(ctx, m, record); err != nil {
			return err
		}
		if record != "" {
			interval = recordedAddressInterval
		}
		u.addressReads.set(m.UID, now, now.Add(interval))
		return nil
	})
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
	// The addresses of such a Node may be old.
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

func (u *Upkeep) recordAddresses(ctx context.Context, m *clusterv1.Machine, record string) error {
	if m.Annotations[address.NodeAddressesAnnotation] == record {
		return nil
	}
	updated := m.DeepCopy()
	metav1.SetMetaDataAnnotation(&updated.ObjectMeta, address.NodeAddressesAnnotation, record)
	if record == "" {
		delete(updated.Annotations, address.NodeAddressesAnnotation)
	}
	if err := u.Client.Patch(ctx, updated, client.MergeFrom(m)); client.IgnoreNotFound(err) != nil {
		return fmt.Errorf("failed to annotate: %w", err)
	}
	return nil
}
