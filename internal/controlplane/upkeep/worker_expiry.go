package upkeep

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	"sigs.k8s.io/cluster-api/util/annotations"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/management/desired"
	"github.com/drover-project/drover/internal/management/optimistic"
	"github.com/drover-project/drover/internal/management/scope"
	"github.com/drover-project/drover/internal/management/written"
	"github.com/drover-project/drover/internal/workload"
)

// Workers provides information from the workers of workload clusters.
type Workers interface {
	// KubeletExpiry returns when the serving certificate of a Machine's kubelet expires. The call has its own
	// deadline, and does not change the Machine.
	KubeletExpiry(ctx context.Context, s *scope.Scope, m *clusterv1.Machine) (time.Time, error)
}

// Limits of one upkeep. The other workers are left to the next upkeep, which each recorded date triggers.
const (
	mostWorkerReads       = 100
	concurrentWorkerReads = 10
)

// workerCertificates records the expiry of each worker's certificates on its Machine. An unreachable worker is not a
// failure: its last date stays, and the status counts the workers without a date.
func (u *Upkeep) workerCertificates(ctx context.Context, s *scope.Scope) error {
	if u.Workers == nil {
		return nil
	}
	due, err := u.dueWorkers(ctx, s)
	if err != nil {
		return err
	}
	// After the time for one connection, no further read begins, so unreachable workers delay the upkeep only once.
	begin, cancel := context.WithTimeout(ctx, workload.TimeoutsOf(ctx).Dial)
	defer cancel()
	errs := make([]error, len(due))
	slots := make(chan struct{}, concurrentWorkerReads)
	var wg sync.WaitGroup
	for i, m := range due {
		slots <- struct{}{}
		if begin.Err() != nil {
			break
		}
		wg.Go(func() {
			defer func() { <-slots }()
			if err := u.readWorker(ctx, s, m); err != nil {
				errs[i] = fmt.Errorf("certificates of Machine %s: %w", m.Name, err)
			}
		})
	}
	wg.Wait()
	// One cause, such as a webhook, usually fails all writes.
	for _, err := range errs {
		if withoutExpected(err) != nil {
			return err
		}
	}
	return nil
}

// dueWorkers returns the workers to read now, the longest overdue first. The Machines belong to the cache.
func (u *Upkeep) dueWorkers(ctx context.Context, s *scope.Scope) ([]*clusterv1.Machine, error) {
	machines, err := s.AllMachines(ctx, u.Client)
	if err != nil {
		return nil, err
	}
	type worker struct {
		machine     *clusterv1.Machine
		due, expiry time.Time
	}
	now := u.Now()
	u.workerReads.forgetOld(now)
	var due []worker
	for i := range machines {
		m := &machines[i]
		if !desired.IsWatchedWorker(m) || !m.Status.NodeRef.IsDefined() || annotations.HasPaused(m) {
			continue
		}
		if at := u.workerReads.next(s, m, now); !at.After(now) {
			expiry, _ := desired.WorkerCertificatesExpiry(m)
			due = append(due, worker{m, at, expiry})
		}
	}
	slices.SortFunc(due, func(a, b worker) int {
		return cmp.Or(a.due.Compare(b.due), a.expiry.Compare(b.expiry), cmp.Compare(a.machine.Name, b.machine.Name))
	})
	var out []*clusterv1.Machine
	for _, w := range due[:min(len(due), mostWorkerReads)] {
		out = append(out, w.machine)
	}
	return out, nil
}

// readWorker reads and records one date. m is from before the read, so the patch fails if a renewal has changed the
// Machine meanwhile. The worker then stays due.
func (u *Upkeep) readWorker(ctx context.Context, s *scope.Scope, m *clusterv1.Machine) error {
	expiry, err := u.Workers.KubeletExpiry(ctx, s, m)
	if errors.Is(err, workload.ErrNotConnected) {
		return nil
	}
	if err != nil {
		// The cause has no other place. A worker with a date is only read again as a precaution.
		log := ctrl.LoggerFrom(ctx)
		if _, known := desired.WorkerCertificatesExpiry(m); known {
			log = log.V(1)
		}
		log.Info("Failed to read the certificate expiry of a worker", "Machine", m.Name, "cause", err.Error())
		u.workerReads.failed(s, m, u.Now())
		return nil
	}
	updated := m.DeepCopy()
	value := expiry.UTC().Format(time.RFC3339)
	if m.Annotations[controlplanev1.WorkerCertificatesExpiryAnnotation] != value {
		if paused, err := s.PausedMeanwhile(ctx, u.Client); paused || err != nil {
			return client.IgnoreNotFound(err)
		}
		metav1.SetMetaDataAnnotation(&updated.ObjectMeta, controlplanev1.WorkerCertificatesExpiryAnnotation, value)
		if err := u.Client.Patch(ctx, updated, optimistic.From(m)); err != nil {
			return client.IgnoreNotFound(fmt.Errorf("failed to record the certificate expiry: %w", err))
		}
		if err := written.Await(ctx, u.Client, updated); err != nil {
			return err
		}
	}
	u.workerReads.succeeded(s, updated, u.Now())
	return nil
}
