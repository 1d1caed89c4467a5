package main

import (
	"context"
	"time"

	"github.com/spf13/cobra"
	"k8s.io/client-go/rest"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/drover-project/drover/internal/plugin/rollout"
)

func rebootHelp() string {
	return help(`Reboot each host of a cluster that has booted before now, for example for a new kernel
(docs/operate/reboot.md). Drover drains a Node, reboots its host, waits for health, and goes on:
first the servers, and then the workers. Windows, waves, rollout slots, health checks and holds
apply as in any rollout. Drover installs no packages.

The command shows what will happen, asks, and sets spec.rollout.rebootAfter to the time of the
management cluster. It does not wait for the reboots. If the field comes from Git, Helm or a
ClusterClass, the command says what to change there. If one cluster can't take the request, none
gets it.`, exitCodes(map[int]string{
		0:           "All clusters have the request. With --cancel, none has one.",
		exitFailure: "The command has failed, or the answer was not yes.",
		exitBlocked: "Another tool sets the field, or a cluster has two etcd members.",
	}))
}

func rebootCommand() *cobra.Command {
	var yes, cancel bool
	c := holding(&cobra.Command{
		Use:     "reboot (CLUSTER | -l SELECTOR | -A)",
		Short:   "Reboot all hosts, one at a time",
		Long:    rebootHelp(),
		Example: "  kubectl drover reboot prod -n shop\n  kubectl drover reboot -A -l env=prod --yes\n  kubectl drover reboot prod --cancel",
	}, func(ctx context.Context, config *rest.Config, h rollout.Holder, keys []client.ObjectKey) error {
		r := rollout.Reboot{Holder: h, Yes: yes, Now: func(ctx context.Context) (time.Time, error) { return rollout.TimeOf(ctx, config) }}
		if cancel {
			return r.Cancel(ctx, keys)
		}
		return r.Request(ctx, keys)
	})
	c.Flags().BoolVarP(&yes, "yes", "y", false, "Reboot without a question")
	c.Flags().BoolVar(&cancel, "cancel", false, "Withdraw the request, so that no further host reboots")
	return c
}
