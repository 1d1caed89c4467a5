package harness

import (
	"context"
	"errors"
	"fmt"
	"sync"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	"sigs.k8s.io/cluster-api/util/conditions"

	"github.com/drover-project/drover/lab/internal/scenario/previousprovider"
)

// exclusionHook is the pre-drain hook that Drover sets on each server, and CAPRKE2 did not.
const exclusionHook = "pre-drain.delete.hook.machine.cluster.x-k8s.io/rke2-lb-exclusion"

// Imitate plays CAPRKE2 for the clusters with these specs while the steps create them. The first error ends all work.
func (r *Run) Imitate(ctx context.Context, steps func(context.Context), specs ...Spec) {
	// Without an error, the probes that the steps start run as long as ctx.
	ctx, abort := context.WithCancelCause(ctx)
	abortOn := func(err error) error {
		if err != nil {
			abort(err)
		}
		return err
	}
	faults := make([]error, len(specs))
	var builders sync.WaitGroup
	for i, s := range specs {
		builders.Go(func() {
			provider := previousprovider.Provider{Client: r.Management, Dial: r.Lab.DialContext, Cluster: s.Key(), Say: r.say}
			faults[i] = abortOn(provider.Build(ctx))
		})
	}
	err := abortOn(Attempt(func() { steps(ctx) }))
	builders.Wait()
	Require(errors.Join(append(faults, err)...), "create clusters as CAPRKE2 does")
	r.Note("CAPRKE2 has finished, and stops")
}

// Seed creates a cluster the way CAPRKE2 does, and returns when all servers and workers are ready.
func (r *Run) Seed(ctx context.Context, s Spec) (c *Cluster) {
	s = AsCAPRKE2(s)
	r.Imitate(ctx, func(ctx context.Context) { c = r.Create(ctx, s) }, s)
	return c
}

// AsCAPRKE2 returns a spec as the admission of CAPRKE2 stores it: with a format, and a line break before each list.
func AsCAPRKE2(s Spec) Spec {
	s.APICheck, s.Format = true, "cloud-config"
	if s.Users != "" {
		s.Users = "\n" + s.Users
	}
	if s.PatchedUsers != "" {
		s.PatchedUsers = "\n" + s.PatchedUsers
	}
	return s
}

// AdoptionFaults lists all differences from an adopted cluster: missing hooks, outdated servers, and conditions of the
// control plane.
func (c *Cluster) AdoptionFaults(ctx context.Context) ([]string, error) {
	machines, err := c.Servers(ctx)
	if err != nil {
		return nil, err
	}
	var out []string
	for i := range machines {
		m := &machines[i]
		for _, hook := range []string{exclusionHook, OurHook} {
			if _, ok := m.Annotations[hook]; !ok {
				out = append(out, m.Name+" has no hook "+hook)
			}
		}
		if c := conditions.Get(m, clusterv1.MachineUpToDateCondition); c == nil || c.Status != metav1.ConditionTrue {
			out = append(out, fmt.Sprintf("%s is not up to date: %s", m.Name, OneLine(Text(c))))
		}
	}
	plane, err := c.Plane(ctx, ControlPlaneKind.Version)
	if err != nil {
		return nil, err
	}
	available, err := conditions.UnstructuredGet(plane, clusterv1.AvailableCondition)
	if err != nil {
		return nil, fmt.Errorf("read the conditions of the control plane: %w", err)
	}
	if available == nil || available.Status != metav1.ConditionTrue {
		out = append(out, "control plane "+c.Spec.Name+" is not available: "+OneLine(Text(available)))
	}
	return append(out, c.planeFaults(ctx, c.Spec.Servers)...), nil
}
