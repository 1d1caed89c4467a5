package quorum

import (
	"fmt"
	"slices"
	"strings"

	"github.com/drover-project/drover/internal/model"
)

// LostMessage begins every message about a lost quorum.
const LostMessage = "etcd has no quorum"

// State is the state of etcd's quorum for conditions, metrics and the kubectl plugin.
// Without evidence, the quorum is neither confirmed nor lost.
type State struct {
	Confirmed, Lost bool
	// Tolerance is the number of voters that can certainly fail. Tolerance is negative
	// only if quorum is lost.
	Tolerance int
	// Why is the reason for which quorum is not confirmed.
	Why string
}

// StateOf returns the State of a control plane with etcd members.
func StateOf(s model.Observation) State {
	if nodes := s.Etcd.Leaderless; len(nodes) > 0 {
		return State{Lost: true, Tolerance: -1, Why: "the voters that respond have no leader: " + strings.Join(nodes, ", ")}
	}
	if !s.Etcd.Members.Known {
		return State{Why: "the member list could not be read: " + s.Etcd.Members.Reason}
	}
	voters := Voters(s.Etcd.Members.Value)
	size, working, stopped := Size(len(voters)), 0, 0
	for _, m := range voters {
		if Works(m) {
			working++
		} else if m.Answers.Known && !m.Answers.Value {
			stopped++
		}
	}
	// On these paths the list is read linearizably, which needs quorum.
	if s.Etcd.Path == model.PortForward || s.Etcd.Path == model.ClientPort || working >= size {
		return State{Confirmed: true, Tolerance: max(0, working-size)}
	}
	why := fmt.Sprintf("%d of %d voters are healthy, %d are required", working, len(voters), size)
	if len(voters)-stopped < size {
		return State{Lost: true, Tolerance: working - size, Why: why}
	}
	return State{Why: why}
}

// Works reports whether a member is healthy apart from alarms. A member with an alarm
// still votes.
func Works(m model.Member) bool {
	m.Alarms = nil
	return m.Healthy()
}

// Alarms returns the alarms of all members, sorted and without duplicates. With an alarm
// of any member, all members reject writes.
func Alarms(s model.Observation) []string {
	var out []string
	for _, m := range s.Etcd.Members.Value {
		out = append(out, m.Alarms...)
	}
	slices.Sort(out)
	return slices.Compact(out)
}
