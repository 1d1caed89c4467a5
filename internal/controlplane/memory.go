package controlplane

import (
	"sync"
	"time"

	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/drover-project/drover/internal/controlplane/report"
	"github.com/drover-project/drover/internal/model"
)

// memory contains the last report about each control plane, so that nothing is
// reported twice.
type memory struct {
	mu       sync.Mutex
	reported map[client.ObjectKey]reported
}

type reported struct {
	// waits are the current waits.
	waits map[string]report.WaitStart
	// phases are the deletion phases of the Machines that are being deleted.
	phases map[string]report.PhaseStart
	// contact is the result of lastContact while observations fail, nil otherwise.
	contact *time.Time
	// failure is the message of the last action, empty unless the action failed.
	failure string
	// followFails is true if a change in place could not be followed, although the cluster responded.
	followFails bool
	// upkeep is nil until the first upkeep.
	upkeep upkeepFailures
	// members are etcd's members between two reconciles of a control plane at rest, nil otherwise.
	members []model.Member
	// observed is the time of the last observation, published the time of the last write
	// of the status.
	observed, published time.Time
	// deletion is the time of the first report about the deletion of the control plane, zero before.
	deletion time.Time
	// places are the times that the control plane has got in each outageQueue, zero for none.
	places [2]time.Time
	// unreachable is true if the cluster did not respond to the last observation.
	unreachable bool
	// outage is true if the cluster responded neither to the last observation nor to the probe before.
	outage bool
	// machineVersions are the resource versions of the Machines in the last observation.
	machineVersions map[types.UID]string
	// prepared is the input of the last upkeep.
	prepared secretsInput
}

// update changes the memory of a control plane, and returns the memory before
// and after the change.
func (m *memory) update(key client.ObjectKey, change func(*reported)) (before, now reported) {
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.reported == nil {
		m.reported = map[client.ObjectKey]reported{}
	}
	before = m.reported[key]
	now = before
	change(&now)
	m.reported[key] = now
	return before, now
}

func (m *memory) of(key client.ObjectKey) reported {
	m.mu.Lock()
	defer m.mu.Unlock()
	return m.reported[key]
}

func (m *memory) forget(key client.ObjectKey) {
	m.mu.Lock()
	defer m.mu.Unlock()
	delete(m.reported, key)
}

// sameCause returns the last message if the new message has the same cause. The
// messages of repeated attempts can differ, for example in the name of the new
// Machine.
func sameCause(last, text, controlPlane string) string {
	if model.Cause(last, controlPlane) == model.Cause(text, controlPlane) {
		return last
	}
	return text
}
