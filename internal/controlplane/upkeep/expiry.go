package upkeep

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"sync"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	"sigs.k8s.io/cluster-api/util/annotations"
	"sigs.k8s.io/cluster-api/util/conditions"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	bootstrapv1 "github.com/drover-project/drover/api/bootstrap/v1beta2"
	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/management/desired"
	"github.com/drover-project/drover/internal/management/scope"
	"github.com/drover-project/drover/internal/workload"
)

// Servers provides information from the servers of workload clusters.
type Servers interface {
	// APIServerExpiry returns when the certificate of the API server on a node
	// expires. The call has its own deadline.
	APIServerExpiry(ctx context.Context, s *scope.Scope, node string) (time.Time, error)
}

// Intervals between two reads of a server's certificate. RKE2 renews the
// certificate only when RKE2 starts. If the certificate will soon cause a
// replacement, the interval is shorter, so that a manual restart is detected in
// time.
const (
	expiryInterval     = 24 * time.Hour
	expiryIntervalNear = time.Hour
	expiryNear         = 48 * time.Hour
	// expiryRetry is the interval after a failed read. A server whose certificate
	// was never read may still be starting, and is read in every upkeep.
	expiryRetry = 10 * time.Minute
)

// certificates records the expiry of each server's certificates on the
// RKE2Config, from which Cluster API copies the date to the Machine's status. An
// unreachable server is not a failure, because the read is repeated later.
func (u *Upkeep) certificates(ctx context.Context, s *scope.Scope) error {
	if u.Servers == nil {
		return nil
	}
	now := u.Now()
	var mu sync.Mutex
	var errs []error
	var wg sync.WaitGroup
	for _, name := range unpaused(s) {
		m, config := s.Machines[name], s.Configs[name]
		if !m.DeletionTimestamp.IsZero() || !m.Status.NodeRef.IsDefined() {
			continue
		}
		if config != nil && annotations.HasPaused(config) {
			continue
		}
		key, due := u.expiryDue(s, m, now)
		if !due {
			continue
		}
		wg.Go(func() {
			expiry, err := u.Servers.APIServerExpiry(ctx, s, m.Status.NodeRef.Name)
			if errors.Is(err, workload.ErrNotConnected) {
				return
			}
			if err != nil {
				ctrl.LoggerFrom(ctx).V(1).Info("Failed to read the certificate expiry of a server", "Machine", m.Name, "cause", err.Error())
				if _, known := desired.CertificatesExpiry(m, config); known {
					u.expiries.set(key, now, now.Add(expiryRetry))
				}
				return
			}
			if err := u.recordExpiry(ctx, config, expiry); err != nil {
				mu.Lock()
				defer mu.Unlock()
				errs = append(errs, fmt.Errorf("certificates of Machine %s: %w", m.Name, err))
				return
			}
			u.expiries.set(key, now, now.Add(expiryIntervalOf(s, expiry, now)))
		})
	}
	wg.Wait()
	return errors.Join(errs...)
}

// MayNeedServerRead reports whether the API server of a Machine has become healthy before its certificate was read. The
// first read often comes while the server still starts.
func MayNeedServerRead(before, after *clusterv1.Machine) bool {
	const healthy = controlplanev1.MachineAPIServerPodHealthyCondition
	return after.Status.CertificatesExpiryDate.IsZero() && !conditions.IsTrue(before, healthy) && conditions.IsTrue(after, healthy)
}

// expiryDue reports whether the certificate of a server is read now, and returns the key in the schedule. Each renewal
// has another key, so that the new certificate is read at once.
func (u *Upkeep) expiryDue(s *scope.Scope, m *clusterv1.Machine, now time.Time) (types.UID, bool) {
	key := m.UID
	renewedAt, renewed := desired.CertificatesRenewedAt(m)
	if renewed {
		key += types.UID(renewedAt.Format(time.RFC3339))
	}
	expiry, recorded := desired.CertificatesExpiry(m, s.Configs[m.Name])
	isJustRenewed := renewed && now.Sub(renewedAt) <= expiryInterval
	if recorded && !u.expiries.known(key) && !isJustRenewed {
		// After a restart of the manager, a random delay keeps it from asking the servers of all clusters at once.
		u.expiries.set(key, now, now.Add(rand.N(expiryIntervalOf(s, expiry, now))))
	}
	return key, u.expiries.due(key, now)
}

// expiryIntervalOf returns the time until the next read of a server's
// certificate.
func expiryIntervalOf(s *scope.Scope, expiry, now time.Time) time.Duration {
	days := s.ControlPlane.Spec.Rollout.Before.CertificatesExpiryDays
	if days != nil && expiry.AddDate(0, 0, -int(*days)).Sub(now) < expiryNear {
		return expiryIntervalNear
	}
	return expiryInterval
}

// recordExpiry updates the annotation of the RKE2Config if the date has changed.
// An annotation that a user sets is on the Machine, and is never changed.
func (u *Upkeep) recordExpiry(ctx context.Context, config *bootstrapv1.RKE2Config, expiry time.Time) error {
	value := expiry.UTC().Format(time.RFC3339)
	if config == nil || config.Annotations[clusterv1.MachineCertificatesExpiryDateAnnotation] == value {
		return nil
	}
	updated := config.DeepCopy()
	metav1.SetMetaDataAnnotation(&updated.ObjectMeta, clusterv1.MachineCertificatesExpiryDateAnnotation, value)
	if err := u.Client.Patch(ctx, updated, client.MergeFrom(config)); err != nil {
		return fmt.Errorf("failed to record the certificate expiry: %w", err)
	}
	return nil
}
