package membership

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/workload/etcd"
)

// Members is the required part of etcd.Cluster.
type Members interface {
	Status(ctx context.Context, node string) (etcd.Status, error)
	Members(ctx context.Context, node string) ([]etcd.Member, error)
	Alarms(ctx context.Context, node string) ([]etcd.Alarm, error)
	Path(node string) model.Path
}

// Membership is the result of a read.
type Membership struct {
	// Members is the member list, sorted by ID, without UnmatchedFor and NodeReady.
	// Unknown if no voter returned the list.
	Members model.Fact[[]model.Member]
	// Path is the route on which the list was read.
	Path model.Path
	// Node is the Node of each member ID, empty if unknown.
	Node map[uint64]string
	// Placeholder is the ID of Drover's placeholder, which is not among the Members.
	// Zero for none.
	Placeholder uint64
}

// answer is the response of one node. The node is empty for a member that was asked
// at the address of its Machine.
type answer struct {
	node   string
	path   model.Path
	status etcd.Status
	err    error
}

// headStart is the time for the staying servers to show that no released server has a member. After that, the released
// servers are asked meanwhile, because an observation has time for only one dial timeout.
const headStart = time.Second

// Read requests the status of all servers simultaneously, and then the member
// list from one voter. Failures become unknown facts.
func Read(ctx context.Context, c Members, servers []Server, now func() time.Time) Membership {
	var staying, released []string
	for _, s := range servers {
		switch {
		case s.Node == "" || s.Gone:
		case s.HostDeletionPending:
			released = append(released, s.Node)
		default:
			staying = append(staying, s.Node)
		}
	}
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	ofReleased := make(chan []answer, 1)
	askReleased := func() { ofReleased <- statusOfAll(ctx, c, released) }
	timer := time.AfterFunc(headStart, askReleased)
	defer timer.Stop()
	answers := statusOfAll(ctx, c, staying)
	if len(released) > 0 {
		// A server whose member was removed may neither answer nor refuse, and gRPC would dial it again and again.
		if list, complete := listOfOnly(ctx, c, answers); complete {
			return combine(list, servers, answers, now())
		}
	}
	if timer.Stop() {
		askReleased()
	}
	answers = append(answers, <-ofReleased...)
	list, err := readList(ctx, c, answers)
	at := now()
	if err != nil {
		return Membership{Members: model.Unknown[[]model.Member](err.Error(), at)}
	}
	return combine(list, servers, append(answers, askByAddress(ctx, c, list.members, servers, answers)...), at)
}

// listOfOnly returns the member list, and whether every member is among the answers. No other server has a member then.
func listOfOnly(ctx context.Context, c Members, answers []answer) (listing, bool) {
	if slices.ContainsFunc(answers, func(a answer) bool { return a.err != nil || a.status.Leader == 0 }) {
		return listing{}, false
	}
	list, err := readList(ctx, c, answers)
	isMissing := func(m etcd.Member) bool {
		return !m.IsPlaceholder() && !slices.ContainsFunc(answers, func(a answer) bool { return a.status.ID == m.ID })
	}
	return list, err == nil && !slices.ContainsFunc(list.members, isMissing)
}

// FromList returns the membership for a member list from another source. The
// health of the members is unknown.
func FromList(members []etcd.Member, path model.Path, servers []Server, at time.Time) Membership {
	out := combine(listing{members: members, path: path}, servers, nil, at)
	for i := range out.Members.Value {
		out.Members.Value[i].Answers = model.Unknown[bool](fmt.Sprintf("the member is unreachable, and the member list comes from the %s", path), at)
	}
	return out
}

func statusOfAll(ctx context.Context, c Members, nodes []string) []answer {
	answers := make([]answer, len(nodes))
	var wg sync.WaitGroup
	for i, node := range nodes {
		wg.Go(func() {
			status, err := c.Status(ctx, node)
			answers[i] = answer{node: node, path: c.Path(node), status: status, err: err}
		})
	}
	wg.Wait()
	return answers
}

// attempts is the maximum number of voters from which the list is requested. The
// limit restricts the duration.
const attempts = 2

// readList requests the list from the leader first, because the leader always
// has the current list.
func readList(ctx context.Context, c Members, answers []answer) (listing, error) {
	var problems []string
	var voters []answer
	for _, a := range answers {
		switch {
		case a.err != nil:
			problems = append(problems, a.err.Error())
		case a.status.Learner:
			problems = append(problems, fmt.Sprintf("etcd on node %s is a learner", a.node))
		default:
			voters = append(voters, a)
		}
	}
	slices.SortStableFunc(voters, func(a, b answer) int { return cmp.Compare(rank(a.status), rank(b.status)) })
	for i, voter := range voters {
		if i == attempts {
			break
		}
		members, alarms, err := listAndAlarms(ctx, c, voter.node)
		if err == nil {
			return listing{members: members, alarms: alarms, path: voter.path}, nil
		}
		problems = append(problems, err.Error())
	}
	if len(problems) == 0 {
		return listing{}, errors.New("no server has a Node yet")
	}
	slices.Sort(problems)
	return listing{}, fmt.Errorf("no etcd voter returned the member list: %s", strings.Join(slices.Compact(problems), "; "))
}

func rank(s etcd.Status) int {
	switch s.Leader {
	case s.ID:
		return 0
	case 0:
		return 2
	default:
		return 1
	}
}

func listAndAlarms(ctx context.Context, c Members, node string) (members []etcd.Member, alarms []etcd.Alarm, err error) {
	var listErr, alarmErr error
	var wg sync.WaitGroup
	wg.Go(func() { members, listErr = c.Members(ctx, node) })
	wg.Go(func() { alarms, alarmErr = c.Alarms(ctx, node) })
	wg.Wait()
	return members, alarms, errors.Join(listErr, alarmErr)
}

// Confirm returns an error unless the member on a node returns the members of an
// earlier read, and no alarm. The response needs quorum.
func Confirm(ctx context.Context, c Members, node string, want []model.Member) error {
	members, alarms, err := listAndAlarms(ctx, c, node)
	if err != nil {
		return err
	}
	if len(alarms) > 0 {
		return fmt.Errorf("etcd has the alarm %s", alarms[0].Kind)
	}
	slices.SortFunc(members, func(a, b etcd.Member) int { return cmp.Compare(a.ID, b.ID) })
	if !slices.EqualFunc(members, want, func(a etcd.Member, b model.Member) bool { return a.ID == b.ID && a.Learner == b.Learner }) {
		return errors.New("etcd has other members")
	}
	return nil
}

// listing is the response of one voter.
type listing struct {
	members []etcd.Member
	alarms  []etcd.Alarm
	path    model.Path
}

func combine(list listing, servers []Server, answers []answer, at time.Time) Membership {
	byID, byNode := map[uint64]answer{}, map[string]answer{}
	answered := map[uint64]string{}
	for _, a := range answers {
		byNode[a.node] = a
		if a.err == nil {
			byID[a.status.ID] = a
			answered[a.status.ID] = a.node
		}
	}
	out := Membership{Path: list.path, Node: map[uint64]string{}}
	if i := slices.IndexFunc(list.members, etcd.Member.IsPlaceholder); i >= 0 {
		if list.path != model.Supervisor { // that list may be outdated
			out.Placeholder = list.members[i].ID
		}
		list.members = slices.Delete(slices.Clone(list.members), i, i+1)
	}
	matched := Match(list.members, servers, answered)
	leader, furthest := leaderOf(byID), furthestIndex(byID)
	members := make([]model.Member, 0, len(list.members))
	for _, listed := range list.members {
		m := model.Member{ID: listed.ID, Name: listed.Name, PeerURLs: listed.PeerURLs, ClientURLs: listed.ClientURLs, Learner: listed.Learner}
		m.Leader = leader == listed.ID
		m.Alarms = alarmsOf(list.alarms, listed.ID)
		node := answered[listed.ID]
		if i, ok := matched[listed.ID]; ok {
			m.Machine = servers[i].Machine
			m.HostDeletionPending = servers[i].HostDeletionPending
			node = cmp.Or(node, servers[i].Node)
		}
		out.Node[listed.ID] = node
		if own, ok := byID[listed.ID]; ok {
			m.Answers = model.Known(own.status.Leader != 0, at)
			m.Version = own.status.Version
			m.Path = own.path
			m.Database = model.Database{SizeBytes: own.status.Size, InUseBytes: own.status.SizeInUse, QuotaBytes: own.status.Quota}
			m.Lag = furthest - min(furthest, own.status.Applied)
		} else {
			m.Answers = unanswered(listed, node, byNode[node], at)
		}
		members = append(members, m)
	}
	slices.SortFunc(members, func(a, b model.Member) int { return cmp.Compare(a.ID, b.ID) })
	out.Members = model.Known(members, at)
	return out
}

// unanswered returns why a member did not respond. Only a refused connection
// proves that the member is down, because the kubelet responded and no process
// listened. The same applies if another member responded from the node.
func unanswered(m etcd.Member, node string, own answer, at time.Time) model.Fact[bool] {
	switch {
	case node == "" && m.Name == "":
		return model.Unknown[bool]("the member has not started yet", at)
	case node != "" && own.node == "":
		return model.Unknown[bool]("Node "+node+" does not exist, or is being deleted and has no Machine", at)
	case own.node == "":
		return model.Unknown[bool]("the member has no Node, and does not respond at the address of a Machine", at)
	case own.err == nil:
		return model.Known(false, at)
	case errors.Is(own.err, etcd.ErrNotRunning):
		return model.Known(false, at)
	default:
		return model.Unknown[bool](own.err.Error(), at)
	}
}

// leaderOf returns the leader according to the members with the latest term, 0
// if they do not agree.
func leaderOf(answers map[uint64]answer) uint64 {
	var term, leader uint64
	for _, a := range answers {
		if a.status.Leader == 0 {
			continue
		}
		switch {
		case a.status.Term > term:
			term = a.status.Term
			leader = a.status.Leader
		case a.status.Term == term && a.status.Leader != leader:
			leader = 0
		}
	}
	return leader
}

func furthestIndex(answers map[uint64]answer) uint64 {
	var out uint64
	for _, a := range answers {
		out = max(out, a.status.Index)
	}
	return out
}

func alarmsOf(alarms []etcd.Alarm, id uint64) []string {
	var out []string
	for _, a := range alarms {
		if a.Member == id {
			out = append(out, a.Kind)
		}
	}
	slices.Sort(out)
	return out
}
