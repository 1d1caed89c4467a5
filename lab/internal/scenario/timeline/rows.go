package timeline

import (
	"slices"
	"time"
)

// PhaseKind is one stretch in the life of a machine.
type PhaseKind string

// The phases, in the order of a machine's life.
const (
	Provisioning PhaseKind = "provisioning"
	Joining      PhaseKind = "joining"
	Serving      PhaseKind = "serving"
	Excluded     PhaseKind = "out of the load balancer"
	Draining     PhaseKind = "draining"
	Hook         PhaseKind = "waiting in our hook"
	Removing     PhaseKind = "member removal"
	Deleting     PhaseKind = "deleting"
)

// Phases lists all phases in order.
func Phases() []PhaseKind {
	return []PhaseKind{Provisioning, Joining, Serving, Excluded, Draining, Hook, Removing, Deleting}
}

// Phase is one bar of a row.
type Phase struct {
	Kind     PhaseKind
	From, To time.Time
	Detail   string
}

// mark is a kind of events that is drawn as a symbol.
type mark struct {
	event Kind
	// text describes the symbol, and shape is its name in the page.
	text, shape string
}

// marks contains all symbols in the order of the legend.
var marks = []mark{
	{MemberAdded, "member added", "m-added"},
	{MemberVoter, "member is a voter", "m-voter"},
	{LeaderChanged, "leader", "m-leader"},
	{PodGone, "pod gone", "m-pod"},
	{NodeRemoveAsked, "removal asked", "m-asked"},
	{MemberGone, "member gone", "m-gone"},
	{NodeNotReady, "node not ready", "m-notready"},
}

// Mark is one moment on a row.
type Mark struct {
	mark
	At    time.Time
	Label string
}

// Row is the life of one machine.
type Row struct {
	Machine string
	Role    Role
	Version string
	// Member is the last known state of the etcd member: learner, voter, leader or removed. Empty for none.
	Member string
	Phases []Phase
	Marks  []Mark
	// Gone is true if the Machine was deleted before the end of the run.
	Gone bool
}

// Phase returns the row's phase of this kind, and whether the phase exists.
func (r Row) Phase(k PhaseKind) (Phase, bool) {
	i := slices.IndexFunc(r.Phases, func(p Phase) bool { return p.Kind == k })
	if i < 0 {
		return Phase{}, false
	}
	return r.Phases[i], true
}

// Gap is a stretch in which a client got no answer.
type Gap struct{ From, To time.Time }

// Client is a row of client gaps.
type Client struct {
	Name string
	Gaps []Gap
}

// Remark is something the run itself did.
type Remark struct {
	At   time.Time
	Text string
}

// Chart is the chart of a run.
type Chart struct {
	Start, End time.Time
	Rows       []Row
	Clients    []Client
	Remarks    []Remark
}
