package connect

import (
	"cmp"
	"context"
	"slices"
	"sync"

	"github.com/drover-project/drover/internal/management/scope"
	"github.com/drover-project/drover/internal/workload/etcd"
)

// Survivors are the etcd members that respond.
type Survivors struct {
	*etcd.Cluster
	// Members are the voters that respond, the one with the newest data first.
	Members []Survivor
	// Failures are the errors of the other members.
	Failures []error
}

// Survivor is the status of the etcd member on a node.
type Survivor struct {
	etcd.Status
	Node string
}

// Survivors asks all etcd members directly, which needs no API server and no quorum.
func (c *Connector) Survivors(ctx context.Context, s *scope.Scope) (Survivors, error) {
	members, err := c.Direct(ctx, s)
	if err != nil {
		return Survivors{}, err
	}
	return voters(ctx, s, members), nil
}

// Voters asks all etcd members of a cluster whose API server responds.
func (c *Connector) Voters(ctx context.Context, s *scope.Scope) (Survivors, error) {
	session, err := c.Open(ctx, s)
	if err != nil {
		return Survivors{}, err
	}
	members, err := session.Etcd(ctx)
	if err != nil {
		return Survivors{}, err
	}
	return voters(ctx, s, members), nil
}

func voters(ctx context.Context, s *scope.Scope, members *etcd.Cluster) Survivors {
	out := Survivors{Cluster: members}
	nodes := s.NodeNames()
	statuses, errs := make([]etcd.Status, len(nodes)), make([]error, len(nodes))
	var wg sync.WaitGroup // the timeouts of failed servers must not add up
	for i, node := range nodes {
		wg.Go(func() { statuses[i], errs[i] = members.Status(ctx, node) })
	}
	wg.Wait()
	for i, node := range nodes {
		status, err := statuses[i], errs[i]
		if err != nil {
			out.Failures = append(out.Failures, err)
			continue
		}
		if status.Learner {
			continue // its data may be incomplete
		}
		out.Members = append(out.Members, Survivor{Status: status, Node: node})
	}
	slices.SortStableFunc(out.Members, func(a, b Survivor) int {
		return cmp.Or(cmp.Compare(b.Applied, a.Applied), cmp.Compare(b.Revision, a.Revision))
	})
	return out
}
