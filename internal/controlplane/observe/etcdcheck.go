package observe

import (
	"context"
	"errors"
	"math/rand/v2"

	"github.com/drover-project/drover/internal/management/scope"
	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/workload/membership"
)

// CheckEtcd returns an error if etcd's members differ from those of an earlier
// observation, if etcd has an alarm, or if this is unknown. A single member is asked, a
// random one each time, because a connection to a member is expensive.
func (o *Observer) CheckEtcd(ctx context.Context, s *scope.Scope, members []model.Member) error {
	nodes := s.NodeNames()
	if len(nodes) == 0 {
		return errors.New("no server has a Node")
	}
	session, err := o.Connector.Open(ctx, s)
	if err != nil {
		return err
	}
	c, err := session.Etcd(ctx)
	if err != nil {
		return err
	}
	return membership.Confirm(ctx, c, nodes[rand.N(len(nodes))], members)
}
