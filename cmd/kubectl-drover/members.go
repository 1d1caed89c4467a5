package main

import (
	"context"
	"fmt"
	"io"

	"github.com/spf13/cobra"

	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/plugin/explain"
	"github.com/drover-project/drover/internal/plugin/inspect"
)

// listing holds the flags of members.
type listing struct{ clusterFlags }

func membersCommand() *cobra.Command {
	l := &listing{}
	return l.command(&cobra.Command{
		Use:   "members CLUSTER",
		Short: "List the etcd members and the failure tolerance",
		Long: `List the etcd members and the failure tolerance.

The list comes from an etcd voter, through the API server of the workload cluster. The command needs the Secrets
CLUSTER-kubeconfig and CLUSTER-etcd.

Exit codes: 0 all members are healthy voters, 1 failure, 3 a member is joining, 4 a member is unhealthy or unreachable.`,
		Example: "  kubectl drover members prod -n shop",
	}, l.run)
}

func (l *listing) run(ctx context.Context, s *inspect.Session, out io.Writer) error {
	ctx, cancel := context.WithTimeout(ctx, inspect.LookTimeout(ctx))
	defer cancel()
	v, err := s.See(ctx, nil)
	if err != nil {
		return lacking(fmt.Errorf("failed to list members: %w", err), s.Denied.Denied())
	}
	members := explain.MembersOf(v.Observation, s.Denied.Denied())
	if err := l.output.write(out, members); err != nil {
		return err
	}
	switch joining, unhealthy := members.Unsettled(); {
	case v.Observation.ControlPlane.Datastore == model.External:
		return nil
	case !members.Has, unhealthy:
		return errBlocked
	case joining:
		return errInProgress
	default:
		return nil
	}
}
