package failure

import (
	"context"
	"fmt"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/drover-project/drover/lab/internal/host/control"
	"github.com/drover-project/drover/lab/internal/scenario/harness"
)

// SpecErrorAndFailedServer is the scenario spec-error-and-failed-server.
var SpecErrorAndFailedServer = harness.Scenario{
	Name: "spec-error-and-failed-server",
	Purpose: "An adopted control plane has a spec that Drover's admission refuses, and one of three hosts fails. A " +
		"MachineHealthCheck marks the Machine, and Drover replaces the server.",
	Setup: harness.Setup{ProviderLater: true},
	Play:  playSpecErrorAndFailedServer,
}

func playSpecErrorAndFailedServer(ctx context.Context, r *harness.Run) {
	c := r.Seed(ctx, harness.Spec{Name: "adopted", Servers: 3, Version: harness.VersionOld, MaxSurge: 1, DrainSeconds: 30})
	// The two names of the same setting contradict each other.
	wrong := harness.Fields{"strategy": harness.Fields{"type": "RollingUpdate", "rollingUpdate": harness.Fields{"maxSurge": int64(0)}}}
	c.PatchPlane(ctx, harness.Fields{"rollout": wrong})
	r.Note("starting Drover on a control plane with a spec that admission refuses")
	harness.Require(r.Lab.StartProvider(ctx, control.StartRequest{}), "start Drover")
	awaitRefusal(ctx, c, wrong)
	c.WaitNodesSettled(ctx)
	c.StartClients(ctx)
	c.Remediate(ctx, c.Follower(ctx))
	c.End(ctx, harness.VersionOld)
}

// awaitRefusal waits until a new control plane with the same spec.rollout is refused.
func awaitRefusal(ctx context.Context, c *harness.Cluster, rollout harness.Fields) {
	other := c.Spec
	other.Name = "refused"
	plane := other.PlaneObject().(*unstructured.Unstructured)
	harness.Require(unstructured.SetNestedField(plane.Object, rollout, "spec", "rollout"), "set spec.rollout")
	harness.Require(c.Run.WaitFor(ctx, "admission to refuse the spec", func(ctx context.Context) (bool, string, error) {
		err := c.Run.Management.Create(ctx, plane.DeepCopy(), client.DryRunAll)
		return apierrors.IsInvalid(err), fmt.Sprint(err), nil
	}))
}
