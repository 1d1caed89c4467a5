package probe

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"net"
	"net/url"
	"slices"
	"strings"
	"sync"
	"time"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	clientv3 "go.etcd.io/etcd/client/v3"
	"go.uber.org/zap"
	"google.golang.org/grpc"
	"google.golang.org/grpc/backoff"
	"k8s.io/apimachinery/pkg/util/wait"

	"github.com/drover-project/drover/lab/internal/scenario/timeline"
)

const (
	// memberPeriod is the time between two reads of the member list. EtcdLogs determines the exact time of a removal.
	// Without a log, the time is between two reads.
	memberPeriod = 500 * time.Millisecond
	etcdTimeout  = time.Second
	etcdPort     = "2379"
)

// reconnect finds a member soon after its return. By default, gRPC waits up to two minutes.
var reconnect = grpc.WithConnectParams(grpc.ConnectParams{
	Backoff: backoff.Config{BaseDelay: time.Second, Multiplier: 2, MaxDelay: 4 * time.Second}, MinConnectTimeout: 10 * time.Second,
})

// DialFunc opens a connection to an address inside the lab.
type DialFunc func(ctx context.Context, network, address string) (net.Conn, error)

// Member is one entry of etcd's member list.
type Member struct {
	ID      uint64
	Name    string
	Node    string
	Address string
	Learner bool
	Leader  bool
}

// Etcd reaches the members of one workload cluster directly, one client per member.
type Etcd struct {
	dial DialFunc
	tls  *tls.Config

	mu      sync.Mutex
	clients map[string]*clientv3.Client
}

// NewEtcd returns a client that connects on first use. Close the client at the end.
func NewEtcd(dial DialFunc, config *tls.Config) *Etcd {
	return &Etcd{dial: dial, tls: config, clients: map[string]*clientv3.Client{}}
}

// Close ends all connections.
func (e *Etcd) Close() {
	e.mu.Lock()
	defer e.mu.Unlock()
	for _, c := range e.clients {
		_ = c.Close()
	}
	e.clients = map[string]*clientv3.Client{}
}

// Client returns the client of the member at an IP address.
func (e *Etcd) Client(ip string) (*clientv3.Client, error) {
	e.mu.Lock()
	defer e.mu.Unlock()
	if c, ok := e.clients[ip]; ok {
		return c, nil
	}
	c, err := clientv3.New(clientv3.Config{
		Endpoints: []string{"https://" + net.JoinHostPort(ip, etcdPort)}, TLS: e.tls.Clone(), DialTimeout: etcdTimeout,
		Logger: zap.NewNop(),
		DialOptions: []grpc.DialOption{reconnect, grpc.WithContextDialer(func(ctx context.Context, addr string) (net.Conn, error) {
			return e.dial(ctx, "tcp", addr)
		})},
	})
	if err != nil {
		return nil, fmt.Errorf("etcd client for %s: %w", ip, err)
	}
	e.clients[ip] = c
	return c, nil
}

// Members reads the member list and the leader through the first address that answers with a quorum read.
func (e *Etcd) Members(ctx context.Context, addresses []string) ([]Member, error) {
	if len(addresses) == 0 {
		return nil, errors.New("no etcd address is known yet")
	}
	var errs []error
	for _, ip := range addresses {
		list, err := e.membersFrom(ctx, ip)
		if err == nil {
			return list, nil
		}
		errs = append(errs, fmt.Errorf("%s: %w", ip, err))
	}
	return nil, fmt.Errorf("read etcd members: %w", errors.Join(errs...))
}

func (e *Etcd) membersFrom(ctx context.Context, ip string) ([]Member, error) {
	c, err := e.Client(ip)
	if err != nil {
		return nil, err
	}
	ctx, cancel := context.WithTimeout(ctx, etcdTimeout)
	defer cancel()
	list, err := c.MemberList(ctx)
	if err != nil {
		return nil, err
	}
	status, err := c.Status(ctx, c.Endpoints()[0])
	if err != nil {
		return nil, err
	}
	var out []Member
	for _, m := range list.Members {
		out = append(out, Member{
			ID: m.ID, Name: m.Name, Node: nodeOf(m.Name), Address: peerIP(m), Learner: m.IsLearner, Leader: m.ID == status.Leader,
		})
	}
	return out, nil
}

// nodeOf cuts the suffix that RKE2 appends to the node's name (rke2: <node>-<8 hex digits>).
func nodeOf(member string) string {
	node, _, _ := strings.CutLast(member, "-")
	return node
}

func peerIP(m *pb.Member) string {
	for _, p := range m.PeerURLs {
		if u, err := url.Parse(p); err == nil {
			return u.Hostname()
		}
	}
	return ""
}

// Membership is the last known member list.
type Membership struct {
	log *timeline.Log

	mu      sync.Mutex
	members []Member
	at      time.Time
	leader  Member
	known   map[uint64]Member
	// mayReset is true while the operator lets the only server replace its data.
	mayReset bool
}

// FollowMembers polls the member list until ctx ends and notes what changed.
func FollowMembers(ctx context.Context, e *Etcd, addresses func() []string, log *timeline.Log) *Membership {
	m := &Membership{log: log, known: map[uint64]Member{}}
	missed := false
	go wait.NonSlidingUntilWithContext(ctx, func(ctx context.Context) {
		asked := time.Now()
		list, err := e.Members(ctx, m.leaderFirst(addresses()))
		if err != nil {
			missed = true
			log.Append(timeline.Event{Kind: timeline.QuorumMissed})
			return
		}
		if missed {
			missed = false
			log.Append(timeline.Event{Kind: timeline.QuorumBack})
		}
		m.take(list, asked)
	}, memberPeriod)
	return m
}

// Known returns a member, present or past, that was listed with a name.
func (m *Membership) Known(id uint64) (Member, bool) {
	m.mu.Lock()
	defer m.mu.Unlock()
	member, ok := m.known[id]
	return member, ok
}

// Current returns the last list and the time of the read.
func (m *Membership) Current() ([]Member, time.Time) {
	m.mu.Lock()
	defer m.mu.Unlock()
	return slices.Clone(m.members), m.at
}

// leaderFirst moves the address of the last known leader to the front.
func (m *Membership) leaderFirst(addresses []string) []string {
	m.mu.Lock()
	defer m.mu.Unlock()
	if i := slices.Index(addresses, m.leader.Address); i > 0 {
		addresses[0], addresses[i] = addresses[i], addresses[0]
	}
	return addresses
}

// take compares a new list, requested at the given time, with the last one.
func (m *Membership) take(list []Member, asked time.Time) {
	m.mu.Lock()
	defer m.mu.Unlock()
	events := memberEvents(m.members, list, m.leader.ID)
	if m.mayReset && isSameOnlyServer(m.members, list) {
		events = nil
	}
	for _, e := range events {
		e.Since = m.at
		m.log.Append(e)
	}
	m.members, m.at = list, asked
	for _, member := range list {
		if member.Leader {
			m.leader = member
		}
		if member.Name != "" {
			m.known[member.ID] = member
		}
	}
}

// AllowReset sets whether the only server may get another member. That is then no removal.
func (m *Membership) AllowReset(allowed bool) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.mayReset = allowed
}

func isSameOnlyServer(before, now []Member) bool {
	return len(before) == 1 && len(now) == 1 && before[0].Node == now[0].Node
}

// memberEvents returns the differences between two lists.
func memberEvents(before, now []Member, oldLeader uint64) []timeline.Event {
	var out []timeline.Event
	for _, m := range now {
		i := slices.IndexFunc(before, func(b Member) bool { return b.ID == m.ID })
		if m.Name == "" {
			continue // added and not started yet: it has no name to show; it counts once it has one
		}
		e := timeline.Event{Node: m.Node, Object: m.Name}
		switch {
		case i < 0 || before[i].Name == "":
			e.Kind, e.Detail = timeline.MemberAdded, "voter"
			if m.Learner {
				e.Detail = "learner"
			}
			out = append(out, e)
		case before[i].Learner && !m.Learner:
			e.Kind = timeline.MemberVoter
			out = append(out, e)
		}
		if m.Leader && m.ID != oldLeader {
			out = append(out, timeline.Event{Kind: timeline.LeaderChanged, Node: m.Node, Object: m.Name})
		}
	}
	for _, b := range before {
		switch {
		case slices.ContainsFunc(now, func(m Member) bool { return m.ID == b.ID }):
		case b.Name == "":
			out = append(out, timeline.Event{Kind: timeline.UnstartedMemberGone})
		default:
			out = append(out, timeline.Event{Kind: timeline.MemberGone, Node: b.Node, Object: b.Name})
		}
	}
	return out
}
