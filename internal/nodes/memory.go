package nodes

import (
	"maps"
	"slices"
	"sync"
	"time"

	"k8s.io/apimachinery/pkg/types"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	"sigs.k8s.io/cluster-api/util/conditions"

	"github.com/drover-project/drover/internal/management/scope"
	"github.com/drover-project/drover/internal/management/workers"
	"github.com/drover-project/drover/internal/version"
)

const (
	// keepMemory is how long the memory of a cluster that is gone stays.
	keepMemory = 24 * time.Hour
	// watchTime is how long after a change Drover waits for the Node of a removed worker to fall silent.
	watchTime = 10 * time.Minute
)

// memory only saves requests and measures time: a new manager looks at each cluster once. The reconciles of one cluster
// follow each other, so only recheck needs the lock of memories.
type memory struct {
	usedAt time.Time
	// seen is nil until the Machines were seen.
	seen map[types.UID]seenMachine
	// changedAt is when the Machines or the data have last changed. isOpen is true until a pass has left nothing to do.
	changedAt time.Time
	isOpen    bool
	// dueAt is the earliest time for the next pass while isOpen.
	dueAt    time.Time
	failures int
	// doubtsPasswords is true if a password without a Node may be that of a Machine that is gone.
	doubtsPasswords bool
	// mayHaveMissed is true until the passwords were looked at, because a Machine may have gone before this manager started.
	mayHaveMissed bool
	// waitsSince is when a worker was first seen waiting with the present data, and attempts are the restarts that have begun.
	waitsSince map[types.UID]time.Time
	attempts   map[types.UID]*attempt
}

// seenMachine is what may give the Keeper work when it changes.
type seenMachine struct {
	node, providerID, readiness string
	isWorker, isFrozen, isKept  bool
}

type memories struct {
	mu  sync.Mutex
	all map[types.UID]*memory
}

func (all *memories) of(cluster types.UID, now time.Time) *memory {
	all.mu.Lock()
	defer all.mu.Unlock()
	if all.all == nil {
		all.all = map[types.UID]*memory{}
	}
	if all.all[cluster] == nil {
		maps.DeleteFunc(all.all, func(_ types.UID, m *memory) bool { return now.Sub(m.usedAt) > keepMemory })
		all.all[cluster] = &memory{mayHaveMissed: true, waitsSince: map[types.UID]time.Time{}, attempts: map[types.UID]*attempt{}}
	}
	all.all[cluster].usedAt = now
	return all.all[cluster]
}

func (all *memories) forget(cluster types.UID) {
	all.mu.Lock()
	defer all.mu.Unlock()
	delete(all.all, cluster)
}

func (all *memories) recheck(cluster types.UID, now time.Time) time.Duration {
	all.mu.Lock()
	m := all.all[cluster]
	all.mu.Unlock()
	if m == nil || !m.isOpen {
		return 0
	}
	return max(m.dueAt.Sub(now), time.Second)
}

func (m *memory) seeNewCluster() { m.mayHaveMissed = false }

// seeRestore notes that nothing that was seen of the workload cluster counts any more.
func (m *memory) seeRestore(now time.Time) {
	m.open(now)
	m.dueAt = now.Add(soon)
	m.doubtsPasswords = true
	clear(m.waitsSince)
	clear(m.attempts)
}

func (m *memory) open(now time.Time) {
	m.isOpen = true
	m.changedAt = now
	if m.failures == 0 {
		m.dueAt = now
	}
}

// isDue notes the Machines, and reports whether the workload cluster has to be read now.
func (m *memory) isDue(s *scope.Scope, machines []clusterv1.Machine, now time.Time) bool {
	seen, lacksNode := make(map[types.UID]seenMachine, len(machines)), false
	for i := range machines {
		seen[machines[i].UID] = see(&machines[i])
		lacksNode = lacksNode || !machines[i].Status.NodeRef.IsDefined()
	}
	for uid, gone := range m.seen {
		if _, exists := seen[uid]; !exists {
			m.doubtsPasswords = m.doubtsPasswords || gone.node == "" || gone.isKept || leavesPasswords(s)
			delete(m.waitsSince, uid)
			delete(m.attempts, uid)
		}
	}
	m.doubtsPasswords = m.doubtsPasswords || (m.mayHaveMissed && lacksNode)
	// A new server may get the host of a worker that has gone while no manager ran.
	needsServer := m.mayHaveMissed && s.HasDeletingMachine()
	m.doubtsPasswords = m.doubtsPasswords || needsServer
	if !maps.Equal(workersIn(seen), workersIn(m.seen)) || (m.doubtsPasswords && !m.isOpen) {
		m.open(now)
	}
	m.seen = seen
	return m.isOpen && !now.Before(m.dueAt)
}

func see(m *clusterv1.Machine) seenMachine {
	return seenMachine{
		node: m.Status.NodeRef.Name, providerID: m.Spec.ProviderID, readiness: conditions.GetReason(m, clusterv1.MachineNodeReadyCondition),
		isWorker: workers.Is(m), isFrozen: factsOfMachine(m).Frozen, isKept: workers.IsKeptForNode(m),
	}
}

func workersIn(seen map[types.UID]seenMachine) map[types.UID]seenMachine {
	out := maps.Clone(seen)
	maps.DeleteFunc(out, func(_ types.UID, m seenMachine) bool { return !m.isWorker })
	return out
}

// leavesPasswords reports whether a server runs a release that deletes a password only if RKE2 runs while the Node is deleted.
func leavesPasswords(s *scope.Scope) bool {
	return slices.ContainsFunc(s.Machines.UnsortedList(), func(m *clusterv1.Machine) bool {
		v, err := version.Parse(m.Spec.Version)
		return err != nil || !v.DeletesNodePasswords()
	})
}

// passed notes a complete pass, and when the next one is needed.
func (m *memory) passed(now time.Time, recheck time.Duration) {
	m.failures = 0
	m.isOpen = recheck > 0
	m.dueAt = now.Add(recheck)
}

func (m *memory) failed(now time.Time) {
	m.failures++
	m.isOpen = true
	m.dueAt = now.Add(min(retryTime*time.Duration(1+m.failures/reportedFailures), watchTime))
}

// waited returns how long a worker has waited for its Node since the data could last change.
func (m *memory) waited(worker types.UID, now time.Time) time.Duration {
	if _, waits := m.waitsSince[worker]; !waits {
		m.waitsSince[worker] = now
	}
	return now.Sub(m.waitsSince[worker])
}
