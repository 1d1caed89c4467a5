package nodes

import (
	"maps"
	"sync"
	"time"

	"k8s.io/apimachinery/pkg/types"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	"sigs.k8s.io/cluster-api/util/conditions"

	"github.com/drover-project/drover/internal/management/workers"
)

const (
	// keepMemory is how long the memory of a cluster that is gone stays.
	keepMemory = 24 * time.Hour
	// watchTime is how long after a change Drover looks often at the Node of a removed worker, and then the time between two looks.
	watchTime = 10 * time.Minute
	// evictionTime is the time after which Kubernetes gives up the pods of a silent Node by default.
	evictionTime = 6 * time.Minute
)

// memory only saves requests and measures time: a new manager looks at each cluster once. The reconciles of one cluster
// follow each other, so only the map of memories needs a lock.
type memory struct {
	usedAt time.Time
	// seen has the workers, and is nil until the Machines were seen.
	seen map[types.UID]seenMachine
	// changedAt is when the Machines or the data have last changed. isOpen is true until a pass has left nothing to do.
	changedAt time.Time
	isOpen    bool
	// dataSince is when the data could last change, or this manager has first seen the cluster.
	dataSince time.Time
	// dueAt is the earliest time for the next pass while isOpen.
	dueAt    time.Time
	failures int
	// isNew is true if this manager has seen the cluster before its first server, and so has missed no Machine.
	isNew bool
	// lacksNode is true while a Machine has yet to get a Node, and unused is when each password was first seen without one.
	lacksNode bool
	unused    map[password]time.Time
	// unreadSince and unreadAt are the first and the last time in a row at which Protect could not read the Nodes.
	unreadSince, unreadAt time.Time
	// leftover is the result of Leftover.
	leftover string
	// waitsSince is when a worker was first seen waiting with the present data, and attempts are the restarts that have begun.
	waitsSince map[types.UID]time.Time
	attempts   map[types.UID]*attempt
}

// seenMachine is what may give the Keeper work when it changes.
type seenMachine struct {
	node, providerID, readiness string
	isFrozen, isKept, hasHooks  bool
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
		all.all[cluster] = &memory{dataSince: now, waitsSince: map[types.UID]time.Time{}, attempts: map[types.UID]*attempt{}}
	}
	all.all[cluster].usedAt = now
	return all.all[cluster]
}

func (all *memories) forget(cluster types.UID) {
	all.mu.Lock()
	defer all.mu.Unlock()
	delete(all.all, cluster)
}

// find returns nil for a cluster without a memory.
func (all *memories) find(cluster types.UID) *memory {
	all.mu.Lock()
	defer all.mu.Unlock()
	return all.all[cluster]
}

func (all *memories) recheck(cluster types.UID, now time.Time) time.Duration {
	m := all.find(cluster)
	if m == nil || !m.isOpen {
		return 0
	}
	return max(m.dueAt.Sub(now), time.Second)
}

func (m *memory) seeNewCluster() { m.isNew = true }

// seeRestore notes that nothing that was seen of the workload cluster counts any more.
func (m *memory) seeRestore(now time.Time) {
	m.open(now)
	m.dueAt = now.Add(soon)
	m.dataSince = now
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
func (m *memory) isDue(machines []clusterv1.Machine, now time.Time) bool {
	seen := map[types.UID]seenMachine{}
	m.lacksNode = false
	for i := range machines {
		one := &machines[i]
		m.lacksNode = m.lacksNode || !one.Status.NodeRef.IsDefined() || workers.IsKeptForNode(one)
		if workers.Is(one) {
			seen[one.UID] = see(one)
		}
	}
	for uid := range m.seen {
		if _, exists := seen[uid]; !exists {
			delete(m.waitsSince, uid)
			delete(m.attempts, uid)
		}
	}
	switch isFirstLook := m.seen == nil && !m.isNew; {
	case isFirstLook, !maps.Equal(seen, m.seen):
		m.open(now)
	case m.lacksNode && !m.isOpen: // a server, which in most cases needs nothing
		m.open(now)
		m.dueAt = now.Add(passwordTime)
	}
	m.seen = seen
	return m.isOpen && !now.Before(m.dueAt)
}

func see(m *clusterv1.Machine) seenMachine {
	return seenMachine{
		node: m.Status.NodeRef.Name, providerID: m.Spec.ProviderID, readiness: conditions.GetReason(m, clusterv1.MachineNodeReadyCondition),
		isFrozen: factsOfMachine(m).Frozen, isKept: workers.IsKeptForNode(m), hasHooks: workers.HasHostHooks(m),
	}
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

// unreadFor notes that the Nodes can't be read, and returns for how long. The failures of an earlier restore do not count.
func (m *memory) unreadFor(now time.Time) time.Duration {
	if m.unreadSince.IsZero() || now.Sub(m.unreadAt) > watchTime {
		m.unreadSince = now
	}
	m.unreadAt = now
	return now.Sub(m.unreadSince)
}
