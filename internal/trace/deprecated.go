package trace

import (
	"bytes"
	"encoding/json"
	"fmt"
	"time"

	"github.com/drover-project/drover/internal/model"
)

// object is a JSON object of a record. A missing object is nil, and has no keys.
type object map[string]any

// Values that have another form in Version.
var (
	readiness     = map[string]string{"yes": string(model.ConditionTrue), "no": string(model.ConditionFalse), "unclear": string(model.ConditionUnknown)}
	actionKinds   = map[string]string{"AskForMemberRemoval": "RequestMemberRemoval"}
	preconditions = map[string]string{"its host is dead": string(model.HostFailed), "it belongs to no Machine": string(model.NoMachine)}
)

// longAgo is the age of an event without a time. The planner of versions 1 and 2
// took such an event for older than each of its limits.
const longAgo = 24 * time.Hour

// migration converts one record, mostly of versions 1 to 3. Keys changed within a version
// too, so each step applies to the keys that are there. Rule names and texts stay as
// they were recorded.
type migration struct {
	version int
	now     time.Time
	// unused are the recorded facts that have no field in a model.Observation.
	unused []string
	err    error
}

// convert returns the record with the keys and values of the model.
func (m *migration) convert(text []byte) ([]byte, error) {
	var record object
	d := json.NewDecoder(bytes.NewReader(text))
	d.UseNumber()
	if err := d.Decode(&record); err != nil {
		return nil, err
	}
	readPurposes(record)
	if m.version == Version {
		return json.Marshal(record)
	}
	if snapshot := record.child("snapshot"); snapshot != nil {
		m.observation(snapshot)
	}
	decision := record.child("decision")
	for _, wait := range decision.list("waits") {
		wait.rename("operator", "needsOperator")
	}
	action := decision.child("action")
	action.translate("kind", actionKinds)
	action.rename("ground", "precondition")
	action.translate("precondition", preconditions)
	if m.err != nil {
		return nil, m.err
	}
	return json.Marshal(record)
}

func (m *migration) observation(snapshot object) {
	m.now = m.time(snapshot, "now")
	cp := snapshot.child("controlPlane")
	// hiddenEtcd was set together with externalDatastore, although the servers run etcd.
	if cp.takeFlag("externalDatastore") {
		cp["datastore"] = model.External
	}
	if cp.takeFlag("hiddenEtcd") {
		cp["datastore"] = model.Inaccessible
	}
	if cluster := snapshot.child("cluster"); cluster != nil && cluster["bootstrapData"] == nil {
		cluster["bootstrapData"] = model.Unknown[bool](NotRecorded, time.Time{})
	}
	for _, machine := range snapshot.list("machines") {
		m.machine(machine)
	}
	for _, member := range snapshot.child("etcd").child("members").list("value") {
		member.rename("doomed", "hostDeletionPending")
		member.translate("nodeReady", readiness)
		m.age(member, "unmatchedSince", "unmatchedForNanoseconds")
	}
}

func (m *migration) machine(machine object) {
	machine.rename("deletionWished", "deletionPriority")
	machine.child("unhealthy").rename("unasked", "byDrover")
	if m.version < 3 && machine["seenForNanoseconds"] == nil {
		// The time to join was counted from the creation of the Machine.
		if created := m.time(machine, "created"); !created.IsZero() {
			machine["seenForNanoseconds"] = max(0, m.now.Sub(created))
		}
	}
	node := machine.child("node").child("value")
	node.translate("ready", readiness)
	node.rename("removalAsked", "removalRequested")
	node.rename("removalAskedForNanoseconds", "removalRequestedForNanoseconds")
	for _, event := range []struct{ flag, at, age string }{
		{"excluded", "excludedAt", "excludedForNanoseconds"},
		{"removalRequested", "removalAskedAt", "removalRequestedForNanoseconds"},
	} {
		m.age(node, event.at, event.age)
		if m.version < 3 && node[event.flag] == true && node[event.age] == nil {
			node[event.age] = longAgo
		}
	}
	// With either fact, the planner did not ask RKE2 to remove the member. Both are
	// kept only where they differ from what today's planner takes for granted.
	if !node.takeFlag("memberAnnotated") && node["exists"] == true && m.version < 3 {
		m.unused = append(m.unused, fmt.Sprintf("the Node of Machine %v lacks the annotations of its etcd member", machine["name"]))
	}
	if node.takeFlag("removesMembers") {
		m.unused = append(m.unused, fmt.Sprintf("Machine %v runs RKE2's removal controller", machine["name"]))
	}
}

// age replaces a time by the duration from that time until the observation. A time
// from a clock that is ahead becomes zero.
func (m *migration) age(o object, from, to string) {
	if at := m.time(o, from); !at.IsZero() {
		o[to] = max(0, m.now.Sub(at))
	}
	delete(o, from)
}

// time returns the time at a key, and the zero time for a missing key.
func (m *migration) time(o object, key string) time.Time {
	if o[key] == nil {
		return time.Time{}
	}
	at, err := time.Parse(time.RFC3339, fmt.Sprint(o[key]))
	if err != nil {
		m.err = fmt.Errorf("%s: %w", key, err)
	}
	return at
}

func (o object) child(key string) object {
	child, _ := o[key].(map[string]any)
	return child
}

func (o object) list(key string) []object {
	items, _ := o[key].([]any)
	var out []object
	for _, item := range items {
		if child, ok := item.(map[string]any); ok {
			out = append(out, child)
		}
	}
	return out
}

func (o object) rename(from, to string) {
	if value, ok := o[from]; ok {
		o[to] = value
		delete(o, from)
	}
}

func (o object) translate(key string, values map[string]string) {
	previous, _ := o[key].(string)
	if current, ok := values[previous]; ok {
		o[key] = current
	}
}

// takeFlag removes a boolean and returns its value. A value of another type stays, so
// that the record is refused.
func (o object) takeFlag(key string) bool {
	value, ok := o[key].(bool)
	if ok {
		delete(o, key)
	}
	return value
}
