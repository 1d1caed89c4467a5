package move

import (
	"context"
	"strings"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"sigs.k8s.io/controller-runtime/pkg/client"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/lab/internal/host/control"
	"github.com/drover-project/drover/lab/internal/scenario/clusterctl"
	"github.com/drover-project/drover/lab/internal/scenario/harness"
	"github.com/drover-project/drover/lab/internal/scenario/harness/changes"
)

// Stopped is the scenario move-stopped.
var Stopped = harness.Scenario{
	Name: "move-stopped",
	Purpose: "A canary is rolled back and deleted, and clusterctl moves the cluster that the canary has stopped. That cluster stays " +
		"stopped and asks for an operator, and the command in its status lets the change begin.",
	Setup: harness.Setup{ProviderLater: true},
	Play:  playMoveStopped,
}

const soakTime = 20 * time.Second

func playMoveStopped(ctx context.Context, r *harness.Run) {
	harness.Require(r.Lab.StartProvider(ctx, control.StartRequest{Args: []string{"--wave-soak-time=" + soakTime.String()}}), "start the manager")
	create := func(name, order string, windows []any) *harness.Cluster {
		return r.Create(ctx, harness.Spec{
			Name: name, Servers: 1, Version: harness.VersionOld, MaxSurge: 1, DrainSeconds: 60, InPlace: changes.RequireInPlace,
			Windows: windows, Annotations: map[string]string{controlplanev1.RolloutOrderAnnotation: order},
		})
	}
	canary := create("canary", "-1", harness.WeeklyWindow(harness.InWindowZone(time.Now().Add(harness.Week/2)), "1h"))
	c := create("stopped", "100", nil)
	change := harness.Fields{"files": []any{harness.Fields{"path": harness.SettingFile, "content": "new"}}}
	c.PatchPlane(ctx, change)
	canary.PatchPlane(ctx, change)
	canary.AwaitWait(ctx, harness.WindowRule)
	r.Note("rolling the canary back before its window opens")
	canary.PatchPlane(ctx, harness.Fields{"files": nil})
	canary.AwaitWait(ctx, "stop_later_waves")
	r.Note("deleting the canary")
	harness.Require(r.Management.Delete(ctx, harness.Object(harness.ClusterKind, canary.Spec.Name, nil)))
	harness.Require(r.WaitFor(ctx, "the canary to go", func(ctx context.Context) (bool, string, error) {
		key := client.ObjectKey{Namespace: harness.Namespace, Name: canary.Spec.Name}
		err := r.Management.Get(ctx, key, harness.Object(harness.ClusterKind, key.Name, nil))
		return apierrors.IsNotFound(err), "the Cluster exists", client.IgnoreNotFound(err)
	}))
	canary.Stop()
	checkStaysStopped(ctx, c, "without its canary")

	target := r.AddManagement(ctx)
	for _, name := range []string{"", harness.SecondPlane} {
		harness.Require(clusterctl.Register(ctx, harness.Must(r.Lab.LocalManagementKubeconfig(ctx, name))))
	}
	moveTo(ctx, c, "the second management cluster", target, harness.Must(r.Lab.LocalManagementKubeconfig(ctx, harness.SecondPlane)))
	c.Machines.FollowAt(ctx, r.Management)
	advice := checkStaysStopped(ctx, c, "after the move")

	r.Note("following the advice: %s", advice)
	key, value, _ := strings.Cut(advice[strings.LastIndex(advice, " ")+1:], "=")
	c.Annotate(ctx, c.PlaneAt(harness.ControlPlaneKind.Version), key, value)
	harness.Require(r.WaitFor(ctx, "the change to be complete", func(ctx context.Context) (bool, string, error) {
		v := c.TypedPlane(ctx).Status.Verdict
		return v.State == controlplanev1.VerdictSettled, v.Message, nil
	}))
	host := harness.Must(c.Servers(ctx))[0].Spec.InfrastructureRef.Name
	content := strings.TrimSpace(harness.Must(r.Script(ctx, host, "cat "+harness.SettingFile)))
	r.Check(c.Spec.Name, "has the change after the pass", content == "new", "content %s", content)
}

// checkStaysStopped records that a cluster asks for an operator and takes no rollout slot, and returns the advice.
func checkStaysStopped(ctx context.Context, c *harness.Cluster, when string) (advice string) {
	harness.Require(c.Run.WaitFor(ctx, c.Spec.Name+" to need an operator", func(ctx context.Context) (bool, string, error) {
		for _, w := range c.TypedPlane(ctx).Status.Waits {
			if w.NeedsOperator && len(w.Blockers) > 0 && w.Blockers[0].Name == harness.Namespace+"/canary" {
				c.Run.Step("%s", w.Message)
				advice = w.Blockers[0].Unblock
			}
		}
		return advice != "", "no wait names the canary", nil
	}))
	looks, faults := c.Run.Watch(ctx, 2*soakTime, func(ctx context.Context) (faults []string, err error) {
		if c.HasSlot(ctx) {
			faults = append(faults, "has a rollout slot")
		}
		return faults, nil
	})
	c.Run.CheckNone(c.Spec.Name, "stays stopped "+when, faults, "%d looks", looks)
	return advice
}
