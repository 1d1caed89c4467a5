package upkeep

import (
	"hash/maphash"
	"maps"
	"math/rand/v2"
	"sync"
	"time"

	"k8s.io/apimachinery/pkg/types"
	"k8s.io/utils/ptr"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	"sigs.k8s.io/cluster-api/util/conditions"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/management/desired"
	"github.com/drover-project/drover/internal/management/scope"
)

// workerNoticeDays is when a worker counts as due without certificatesExpiryDays. The plugin warns from then on.
const workerNoticeDays = 30

// workerSigns are the parts of a worker's Machine that change when RKE2 may have new certificates, or when the
// recorded date is lost.
type workerSigns struct {
	recorded, node, boot, kubelet string
	// rotates and changes are true while a rotation or a change in place restarts RKE2.
	rotates, changes bool
}

func signsOf(m *clusterv1.Machine) workerSigns {
	signs := workerSigns{
		recorded: m.Annotations[controlplanev1.WorkerCertificatesExpiryAnnotation], node: m.Status.NodeRef.Name,
		rotates: m.Annotations[controlplanev1.RotationAnnotation] != "", changes: m.Annotations[controlplanev1.ChangeAnnotation] != "",
	}
	if info := m.Status.NodeInfo; info != nil {
		signs.boot = info.BootID
		signs.kubelet = info.KubeletVersion
	}
	return signs
}

func isNodeReady(m *clusterv1.Machine) bool {
	return conditions.IsTrue(m, clusterv1.MachineNodeReadyCondition)
}

// MayNeedWorkerRead reports whether a change of a Machine can make the read of a worker's certificate due.
func MayNeedWorkerRead(before, after *clusterv1.Machine) bool {
	if !desired.IsWatchedWorker(after) {
		return false
	}
	_, wasPaused := before.Annotations[clusterv1.PausedAnnotation]
	_, isPaused := after.Annotations[clusterv1.PausedAnnotation]
	isReadableAgain := (wasPaused && !isPaused) || (!isNodeReady(before) && isNodeReady(after))
	return isReadableAgain || signsOf(before) != signsOf(after)
}

// workerReads contains the last read of each worker's certificate, by Machine. The zero value is ready to use.
type workerReads struct {
	mu    sync.Mutex
	last  map[types.UID]workerRead
	swept time.Time
}

type workerRead struct {
	at    time.Time
	signs workerSigns
	// operations is the result of endedOperations.
	operations uint64
	// retry is the time until the next attempt, zero after a success.
	retry time.Duration
	// awaitsNode is true after a failure with a Node that was not Ready.
	awaitsNode bool
}

var operationsSeed = maphash.MakeSeed()

// endedOperations returns a digest that changes at the end of each operation. A rotation may have restarted a worker
// between two upkeeps, which leaves no sign on the Machine.
func endedOperations(s *scope.Scope) uint64 {
	return maphash.String(operationsSeed, s.ControlPlane.Annotations[controlplanev1.EndedOperationsAnnotation])
}

// next returns the time of the next read, zero for at once.
func (r *workerReads) next(s *scope.Scope, m *clusterv1.Machine, now time.Time) time.Time {
	r.mu.Lock()
	defer r.mu.Unlock()
	expiry, recorded := desired.WorkerCertificatesExpiry(m)
	last, known := r.last[m.UID]
	if !known && recorded {
		// A new manager has missed restarts of workers. A random delay keeps it from asking all workers at once.
		last = workerRead{at: now, signs: signsOf(m), operations: endedOperations(s), retry: time.Second + rand.N(expiryIntervalNear-time.Second)}
		r.store(m, last)
	}
	days := int(ptr.Deref(s.ControlPlane.Spec.Rollout.Before.CertificatesExpiryDays, workerNoticeDays))
	switch {
	case last.signs != signsOf(m), last.operations != endedOperations(s), last.awaitsNode && isNodeReady(m):
		return time.Time{}
	case last.retry > 0:
		return last.at.Add(last.retry)
	case expiry.AddDate(0, 0, -days).Sub(now) < expiryNear:
		return last.at.Add(expiryIntervalNear)
	default:
		return last.at.Add(expiryInterval)
	}
}

// succeeded notes a read. m has the date of that read.
func (r *workerReads) succeeded(s *scope.Scope, m *clusterv1.Machine, now time.Time) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.store(m, workerRead{at: now, signs: signsOf(m), operations: endedOperations(s)})
}

// failed notes a failed read. Each further failure doubles the time until the next attempt, up to an hour.
func (r *workerReads) failed(s *scope.Scope, m *clusterv1.Machine, now time.Time) {
	r.mu.Lock()
	defer r.mu.Unlock()
	read := workerRead{at: now, signs: signsOf(m), operations: endedOperations(s), retry: expiryRetry / 2, awaitsNode: !isNodeReady(m)}
	if last := r.last[m.UID]; last.signs == read.signs {
		read.retry = min(max(read.retry, 2*last.retry), expiryIntervalNear)
	}
	r.store(m, read)
}

func (r *workerReads) store(m *clusterv1.Machine, read workerRead) {
	if r.last == nil {
		r.last = map[types.UID]workerRead{}
	}
	r.last[m.UID] = read
}

// forgetOld removes the entries of deleted workers, at most once a day.
func (r *workerReads) forgetOld(now time.Time) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if now.Sub(r.swept) >= expiryInterval {
		r.swept = now
		maps.DeleteFunc(r.last, func(_ types.UID, read workerRead) bool { return now.Sub(read.at) > forgetAfter })
	}
}
