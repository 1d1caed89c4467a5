package explain

import (
	"cmp"
	"fmt"
	"strconv"
	"strings"

	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/quorum"
)

// Members is etcd's own member list with the health of each member.
type Members struct {
	Namespace string `json:"namespace"`
	Cluster   string `json:"cluster"`
	// Quorum is the state of the quorum in one line.
	Quorum string `json:"quorum"`
	// Has is false when the quorum is lost or unknown.
	Has  bool  `json:"hasQuorum"`
	List []Row `json:"members"`
	// Path is how the list was read.
	Path model.Path `json:"path,omitzero"`
	// Unknown is the reason for which there is no list.
	Unknown string   `json:"unknown,omitzero"`
	Denied  []Denied `json:"denied,omitzero"`
	// Reported is the manager's report if a permission for the list is missing, otherwise nil.
	Reported *ReportedEtcd `json:"reported,omitzero"`
}

// Row is one member.
type Row struct {
	// ID is the ID as etcdctl prints it.
	ID      string `json:"id"`
	Name    string `json:"name"`
	Machine string `json:"machine,omitzero"`
	Node    string `json:"node,omitzero"`
	// Role is voter, learner or unstarted.
	Role   string `json:"role"`
	Leader bool   `json:"leader,omitzero"`
	// Health is "healthy" or the reason.
	Health   string   `json:"health"`
	Healthy  bool     `json:"healthy"`
	Lag      uint64   `json:"lag"`
	Alarms   []string `json:"alarms,omitzero"`
	PeerURLs []string `json:"peerURLs"`
	// Etcd is the version that the member reports, Path how the member was
	// reached.
	Etcd string     `json:"etcd,omitzero"`
	Path model.Path `json:"path,omitzero"`
}

// voter is the Role of a started member that counts for quorum.
const voter = "voter"

// MembersOf returns the Members of an Observation.
func MembersOf(s model.Observation, denied []Denied) Members {
	out := Members{
		Namespace: s.ControlPlane.Namespace, Cluster: s.Cluster.Name, Quorum: quorumLine(s), List: []Row{}, Denied: denied,
		Path: s.Etcd.Path, Has: quorum.StateOf(s).Confirmed,
	}
	if !s.Etcd.Members.Known {
		out.Unknown = s.Etcd.Members.Reason
		return out
	}
	for _, m := range s.Etcd.Members.Value {
		out.List = append(out.List, row(s, m))
	}
	return out
}

func row(s model.Observation, m model.Member) Row {
	r := Row{
		ID: strconv.FormatUint(m.ID, 16), Name: m.Name, Machine: m.Machine, Leader: m.Leader, Lag: m.Lag, Alarms: m.Alarms, PeerURLs: m.PeerURLs,
		Etcd: m.Version, Path: m.Path,
		Role: voter, Healthy: m.Healthy(), Health: "healthy",
	}
	switch {
	case !m.Started():
		r.Role = "unstarted"
	case m.Learner:
		r.Role = "learner"
	}
	if reason, _ := m.UnhealthyReason(); reason != "" {
		r.Health = strings.TrimSuffix(reason, ": ")
	}
	if machine, ok := s.MachineByName(m.Machine); ok {
		r.Node = machine.NodeName
	}
	return r
}

// label names the member and its Machine.
func (r Row) label() string {
	if r.Machine == "" {
		return "unmatched member " + dash(r.Name)
	}
	return "member " + dash(r.Name) + " of Machine " + r.Machine
}

// unhealthyMembers returns the members that are not known to be healthy.
func unhealthyMembers(s model.Observation) []Row {
	var out []Row
	for _, m := range s.Etcd.Members.Value {
		if !m.Healthy() {
			out = append(out, row(s, m))
		}
	}
	return out
}

// quorumLine returns the number of voters, healthy voters and learners, and the
// failure tolerance.
func quorumLine(s model.Observation) string {
	q := quorum.StateOf(s)
	switch {
	case s.ControlPlane.Datastore == model.Inaccessible:
		return "members are unreachable: no Secret holds etcd's CAs"
	case !s.ControlPlane.HasMembers():
		return "external datastore, no etcd members"
	case len(s.Etcd.Leaderless) > 0:
		return "NO QUORUM: " + q.Why
	case !s.Etcd.Members.Known:
		return "unknown: " + s.Etcd.Members.Reason
	}
	members := s.Etcd.Members.Value
	voters, healthy := len(quorum.Voters(members)), len(quorum.HealthyVoters(members))
	line := fmt.Sprintf("%s, %d healthy", Plural(voters, "voter"), healthy)
	if learners := len(members) - voters; learners > 0 {
		line += ", " + Plural(learners, "learner")
	}
	unreachable := 0
	for _, m := range quorum.Voters(members) {
		if _, sure := m.UnhealthyReason(); !sure {
			unreachable++
		}
	}
	if unreachable > 0 {
		line += fmt.Sprintf(", %d unreachable", unreachable)
	}
	switch size := quorum.Size(voters); {
	case q.Lost:
		return line + fmt.Sprintf(", NO QUORUM: %s required", Plural(size, "healthy voter"))
	case !q.Confirmed:
		return line + fmt.Sprintf(", quorum not confirmed: %s required", Plural(size, "healthy voter"))
	}
	return line + fmt.Sprintf(", failure tolerance %d", q.Tolerance)
}

// Plural returns a number with its noun, as in "1 voter" and "3 voters".
func Plural(n int, what string) string {
	if n == 1 {
		return "1 " + what
	}
	return fmt.Sprintf("%d %ss", n, what)
}

// Text returns the list as a table, with the quorum in the last line.
func (m Members) Text() string {
	var b strings.Builder
	if m.Unknown == "" {
		rows := [][]string{{"ID", "NAME", "MACHINE", "NODE", "ROLE", "LEADER", "LAG", "ALARMS", "PEER URLS", "HEALTH"}}
		for _, r := range m.List {
			leader := ""
			if r.Leader {
				leader = "leader"
			}
			rows = append(rows, []string{
				r.ID, dash(r.Name), dash(r.Machine), dash(r.Node), r.Role, dash(leader), strconv.FormatUint(r.Lag, 10),
				dash(strings.Join(r.Alarms, ",")), dash(strings.Join(r.PeerURLs, ",")), r.Health,
			})
		}
		table := columns(rows)
		b.WriteString(strings.Join(table, "\n") + "\n\n")
	}
	if m.Reported != nil && len(m.Reported.Members) > 0 {
		b.WriteString(strings.Join(m.Reported.table(), "\n") + "\n\n")
	}
	fmt.Fprintf(&b, "etcd of %s/%s: %s\n", m.Namespace, m.Cluster, Printable(m.Quorum))
	WriteDenied(&b, m.Denied)
	return b.String()
}

func dash(s string) string { return cmp.Or(s, "-") }

// columns pads all but the last column to the width of its widest cell.
func columns(rows [][]string) []string {
	width := map[int]int{}
	for _, r := range rows {
		for i, cell := range r {
			width[i] = max(width[i], len([]rune(cell)))
		}
	}
	out := make([]string, 0, len(rows))
	for _, r := range rows {
		var b strings.Builder
		for i, cell := range r {
			if i == len(r)-1 {
				b.WriteString(cell)
				break
			}
			b.WriteString(cell + strings.Repeat(" ", width[i]-len([]rune(cell))+2))
		}
		out = append(out, Printable(b.String()))
	}
	return out
}

// Unsettled reports whether a member is joining, and whether a voter is not
// known to be healthy.
func (m Members) Unsettled() (joining, unhealthy bool) {
	for _, r := range m.List {
		switch {
		case r.Role != voter:
			joining = true
		case !r.Healthy:
			unhealthy = true
		}
	}
	return joining, unhealthy
}
