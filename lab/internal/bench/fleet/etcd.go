package fleet

import (
	"context"
	"crypto/tls"
	"net/netip"
	"slices"
	"sync"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	"golang.org/x/net/http2"
	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"
)

// etcdVersion is the version that the members report.
const etcdVersion = "3.6.14"

// membership contains the etcd members of one cluster. The first member is the
// leader.
type membership struct {
	mu     sync.Mutex
	all    []*pb.Member
	nodes  map[uint64]string
	nextID uint64
	term   uint64
}

func (m *membership) add(node, name string, address netip.Addr) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.nextID++
	m.nodes[m.nextID] = node
	m.all = append(m.all, &pb.Member{
		ID: m.nextID, Name: name,
		PeerURLs: []string{"https://" + address.String() + ":2380"}, ClientURLs: []string{"https://" + address.String() + ":2379"},
	})
}

func (m *membership) remove(node string) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.all = slices.DeleteFunc(m.all, func(member *pb.Member) bool { return m.nodes[member.ID] == node })
}

// on returns the header of the responses of a node's member, and all members. Without a member, the node is
// unavailable.
func (m *membership) on(node string) (header *pb.ResponseHeader, members []*pb.Member, err error) {
	m.mu.Lock()
	defer m.mu.Unlock()
	for _, member := range m.all {
		if m.nodes[member.ID] == node {
			return &pb.ResponseHeader{ClusterId: 1, MemberId: member.ID, RaftTerm: m.term + 1, Revision: 1}, slices.Clone(m.all), nil
		}
	}
	return nil, nil, status.Error(codes.Unavailable, "the member was removed")
}

// etcdServer responds for the member of one node.
type etcdServer struct {
	pb.UnimplementedClusterServer
	pb.UnimplementedMaintenanceServer
	*membership
	node string
}

// serve responds to a client of a node's member, and returns when the connection has ended.
func (m *membership) serve(conn *tls.Conn, node string) {
	e := &etcdServer{membership: m, node: node}
	server := grpc.NewServer()
	defer server.Stop()
	pb.RegisterClusterServer(server, e)
	pb.RegisterMaintenanceServer(server, e)
	(&http2.Server{}).ServeConn(conn, &http2.ServeConnOpts{Handler: server}) //nolint:staticcheck // a tunnel has no listener
}

// Status implements etcdserverpb.MaintenanceServer.
func (e *etcdServer) Status(_ context.Context, _ *pb.StatusRequest) (*pb.StatusResponse, error) {
	header, members, err := e.on(e.node)
	if err != nil {
		return nil, err
	}
	return &pb.StatusResponse{Header: header, Version: etcdVersion, Leader: members[0].ID, RaftIndex: 1, RaftAppliedIndex: 1, RaftTerm: header.RaftTerm}, nil
}

// Alarm implements etcdserverpb.MaintenanceServer.
func (e *etcdServer) Alarm(_ context.Context, _ *pb.AlarmRequest) (*pb.AlarmResponse, error) {
	header, _, err := e.on(e.node)
	return &pb.AlarmResponse{Header: header}, err
}

// MoveLeader implements etcdserverpb.MaintenanceServer.
func (e *etcdServer) MoveLeader(_ context.Context, r *pb.MoveLeaderRequest) (*pb.MoveLeaderResponse, error) {
	header, _, err := e.on(e.node)
	if err != nil {
		return nil, err
	}
	e.mu.Lock()
	defer e.mu.Unlock()
	i := slices.IndexFunc(e.all, func(member *pb.Member) bool { return member.ID == r.TargetID })
	if i < 0 {
		return nil, rpctypes.ErrGRPCMemberNotFound
	}
	e.all[0], e.all[i] = e.all[i], e.all[0]
	e.term++
	return &pb.MoveLeaderResponse{Header: header}, nil
}

// MemberList implements etcdserverpb.ClusterServer.
func (e *etcdServer) MemberList(_ context.Context, _ *pb.MemberListRequest) (*pb.MemberListResponse, error) {
	header, members, err := e.on(e.node)
	return &pb.MemberListResponse{Header: header, Members: members}, err
}

// MemberRemove implements etcdserverpb.ClusterServer.
func (e *etcdServer) MemberRemove(_ context.Context, r *pb.MemberRemoveRequest) (*pb.MemberRemoveResponse, error) {
	header, _, err := e.on(e.node)
	if err != nil {
		return nil, err
	}
	e.mu.Lock()
	defer e.mu.Unlock()
	before := len(e.all)
	e.all = slices.DeleteFunc(e.all, func(member *pb.Member) bool { return member.ID == r.ID })
	if len(e.all) == before {
		return nil, rpctypes.ErrGRPCMemberNotFound
	}
	return &pb.MemberRemoveResponse{Header: header, Members: slices.Clone(e.all)}, nil
}
