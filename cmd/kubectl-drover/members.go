package main

import (
	"context"
	"fmt"
	"io"

	"github.com/spf13/cobra"

	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/plugin/inspect"
)

// listing holds the flags of members.
type listing struct{ clusterFlags }

func membersHelp() string {
	return help(`List the etcd members and the failure tolerance. The list comes from an etcd voter, through the API
server of the workload cluster. The command needs the Secrets CLUSTER-kubeconfig and CLUSTER-etcd.
Without them, the command shows the members that the manager has reported, and ends with 4.`, exitCodes(map[int]string{
		0:              "All members are healthy voters, or the cluster has an external datastore.",
		exitFailure:    "The command has failed.",
		exitInProgress: "A member is joining, or the cluster has not started yet.",
		exitBlocked:    "A member is unhealthy or unreachable, or the list can't be read.",
	}))
}

func membersCommand() *cobra.Command {
	l := &listing{clusterFlags{output: output{keepsLines: true}}}
	return l.command(&cobra.Command{
		Use:     "members CLUSTER",
		Short:   "List the etcd members and the failure tolerance",
		Long:    membersHelp(),
		Example: "  kubectl drover members prod -n shop",
	}, l.run)
}

func (l *listing) run(ctx context.Context, s *inspect.Session, out io.Writer) error {
	ctx, cancel := context.WithTimeout(ctx, inspect.LookTimeout(ctx))
	defer cancel()
	v, err := s.See(ctx, nil)
	if err != nil {
		return lacking(fmt.Errorf("failed to list members: %w", err), s.Lacking())
	}
	members := s.Members(v)
	if err := l.output.write(out, members); err != nil {
		return err
	}
	switch joining, unhealthy := members.Unsettled(); {
	case v.Observation.ControlPlane.Datastore == model.External:
		return nil
	case !v.Observation.ControlPlane.Initialized:
		return errInProgress
	case !members.Has, unhealthy:
		return errBlocked
	case joining:
		return errInProgress
	default:
		return nil
	}
}
