package kubevip

import (
	"context"
	"fmt"
	"strconv"
	"strings"
	"time"

	coordinationv1 "k8s.io/api/coordination/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/util/retry"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/drover-project/drover/internal/workload"
)

// MovedAnnotation contains the UID of a Machine and a number: Drover has moved the address of kube-vip away from this
// Machine so many times in a row.
//
// Set by Drover on: Lease of kube-vip.
const MovedAnnotation = "controlplane.cluster.x-k8s.io/moved-from"

// Lease is the Lease of the election.
type Lease struct{ coordinationv1.Lease }

// Lease returns the Lease of the pod, nil if the pod uses no election. Of two Leases, one is left from another release
// of kube-vip.
func (p *Pod) Lease(ctx context.Context, c client.Reader) (*Lease, error) {
	ctx, cancel := workload.ForCalls(ctx, len(p.leases))
	defer cancel()
	var newest *Lease
	for _, key := range p.leases {
		lease := &Lease{}
		err := c.Get(ctx, key, &lease.Lease)
		if client.IgnoreNotFound(err) != nil {
			return nil, fmt.Errorf("failed to read Lease %s: %w", key, err)
		}
		if err == nil && (newest == nil || lease.renewedAt().After(newest.renewedAt())) {
			newest = lease
		}
	}
	return newest, nil
}

func (l *Lease) renewedAt() time.Time { return ptr.Deref(l.Spec.RenewTime, metav1.MicroTime{}).Time }

// Identity returns how the holder calls itself, empty after a holder has given up the Lease.
func (l *Lease) Identity() string { return ptr.Deref(l.Spec.HolderIdentity, "") }

// Term returns a text that differs for each acquisition.
func (l *Lease) Term() string {
	return fmt.Sprintf("%s %d", l.Identity(), ptr.Deref(l.Spec.AcquireTime, metav1.MicroTime{}).UnixMicro())
}

// Renewed reports whether the holder has written the Lease since the acquisition.
func (l *Lease) Renewed() bool { return !l.Spec.RenewTime.Equal(l.Spec.AcquireTime) }

// Duration returns how long the other candidates wait for a renewal. The holder gives up earlier.
func (l *Lease) Duration() time.Duration {
	return time.Duration(ptr.Deref(l.Spec.LeaseDurationSeconds, 0)) * time.Second
}

// Moves returns how often in a row Drover has moved the Lease away from a Machine.
func (l *Lease) Moves(machineUID string) int {
	count, found := strings.CutPrefix(l.Annotations[MovedAnnotation], machineUID+" ")
	if n, err := strconv.Atoi(count); found && err == nil {
		return max(n, 0)
	}
	return 0
}

// Handover is a move of the Lease.
type Handover struct {
	Lease client.ObjectKey
	// Term is the term that ends.
	Term string
	// FromUID is the UID of the holder's Machine.
	FromUID string
	// To is the identity of the next holder.
	To  string
	Now time.Time
}

// Move makes another kube-vip the holder, and reports whether the term was still current. The new holder adds the
// address at its next attempt, and the previous holder drops the address at its deadline for a renewal.
func Move(ctx context.Context, c client.Client, h Handover) (moved bool, err error) {
	ctx, cancel := workload.ForCalls(ctx, 2)
	defer cancel()
	// The holder renews the Lease every second.
	err = retry.RetryOnConflict(retry.DefaultRetry, func() error {
		l := &Lease{}
		if err := c.Get(ctx, h.Lease, &l.Lease); err != nil {
			return err
		}
		moved = l.Term() == h.Term
		if !moved {
			return nil
		}
		now := metav1.NewMicroTime(h.Now)
		metav1.SetMetaDataAnnotation(&l.ObjectMeta, MovedAnnotation, fmt.Sprintf("%s %d", h.FromUID, l.Moves(h.FromUID)+1))
		l.Spec.HolderIdentity = &h.To
		l.Spec.AcquireTime, l.Spec.RenewTime = &now, &now
		l.Spec.LeaseTransitions = ptr.To(ptr.Deref(l.Spec.LeaseTransitions, 0) + 1)
		return c.Update(ctx, &l.Lease)
	})
	if err != nil {
		return false, fmt.Errorf("failed to move Lease %s: %w", h.Lease, err)
	}
	return moved, nil
}
