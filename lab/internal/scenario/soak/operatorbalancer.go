package soak

import (
	"context"
	"net"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/client-go/rest"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/drover-project/drover/lab/internal/host/control"
	"github.com/drover-project/drover/lab/internal/infra"
	"github.com/drover-project/drover/lab/internal/scenario/harness"
)

// directTimeout limits a request to a server's own address. One attempt of a step may ask several servers.
const directTimeout = 3 * time.Second

// dropAll deletes all Machines, and lets the manager see the deletion only when the load balancer has no server. A
// manager that runs as a pod is not stopped.
func (o *operator) dropAll(ctx context.Context, _ string) {
	if o.Run.Installed != nil {
		o.deleteAll(ctx, "")
		return
	}
	harness.Require(o.Run.Lab.StopProvider(ctx), "stop the manager")
	o.deleteAll(ctx, "")
	harness.Require(o.Run.WaitFor(ctx, "the load balancer to drop all servers", func(ctx context.Context) (bool, string, error) {
		balancers, err := o.Run.Lab.Balancers(ctx)
		serves := func(b infra.Balancer) bool { return b.Cluster == o.Spec.Key() && len(b.Backends) > 0 }
		return !slices.ContainsFunc(balancers, serves), "not yet", err
	}))
	look, cancel := context.WithTimeout(ctx, directTimeout)
	defer cancel()
	err := o.Workload.List(look, &corev1.NodeList{})
	o.Run.Check("endpoint", "is dead before a replacement exists", err != nil, "%v", err)
	harness.Require(o.Run.Lab.StartProvider(ctx, control.StartRequest{Program: o.manager}), "start the manager")
}

// inWorkload repeats a request to the workload cluster. If the load balancer has dropped the servers that work, the
// endpoint may need a later step to return, so the request also goes to these servers.
func (o *operator) inWorkload(ctx context.Context, request func(context.Context, client.Client)) {
	o.retry(ctx, func(ctx context.Context) error {
		err := harness.Attempt(func() { request(ctx, o.Workload) })
		if err == nil || o.Spec.Balancer != harness.DropDeletedMachines {
			return err
		}
		servers, _ := o.Servers(ctx) // the next attempt reads again
		for _, m := range servers {
			if m.DeletionTimestamp.IsZero() || harness.InternalIP(&m) == "" {
				continue
			}
			config := rest.CopyConfig(o.Config)
			config.Host, config.Timeout = "https://"+net.JoinHostPort(harness.InternalIP(&m), "6443"), directTimeout
			if harness.Attempt(func() { request(ctx, harness.Must(client.New(config, client.Options{Scheme: harness.Scheme}))) }) == nil {
				return nil
			}
		}
		return err
	})
}
