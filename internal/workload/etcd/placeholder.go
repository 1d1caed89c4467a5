package etcd

import (
	"context"
	"slices"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"google.golang.org/grpc"
)

// placeholderURL is the peer URL of the placeholder. Connections to this address do not
// leave the host.
const placeholderURL = "https://127.0.0.1:1"

// IsPlaceholder reports whether AddPlaceholder has added the member.
func (m Member) IsPlaceholder() bool {
	return m.Learner && m.Name == "" && slices.Equal(m.PeerURLs, []string{placeholderURL})
}

// AddPlaceholder adds a learner that never starts. A learner does not count for the
// quorum, and etcd accepts no second learner.
func (c *Cluster) AddPlaceholder(ctx context.Context, voterNode string) error {
	return c.call(ctx, voterNode, "add the placeholder", func(ctx context.Context, conn *grpc.ClientConn) error {
		_, err := pb.NewClusterClient(conn).MemberAdd(ctx, &pb.MemberAddRequest{PeerURLs: []string{placeholderURL}, IsLearner: true})
		return err
	})
}
