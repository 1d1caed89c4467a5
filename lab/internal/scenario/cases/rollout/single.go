package rollout

import (
	"context"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/drover-project/drover/lab/internal/scenario/harness"
	"github.com/drover-project/drover/lab/internal/scenario/timeline"
)

// SingleServerReplace is the scenario single-server-replace.
var SingleServerReplace = harness.Scenario{
	Name:    "single-server-replace",
	Purpose: "The only server of a cluster is replaced in an upgrade. No acknowledged write is lost.",
	Short:   true,
	Play:    playSingle,
}

func playSingle(ctx context.Context, r *harness.Run) {
	replaceOnly(ctx, r, harness.Spec{Name: "single"}, "The only server is replaced")
}

// replaceOnly creates a cluster with one server and upgrades it by replacement.
func replaceOnly(ctx context.Context, r *harness.Run, s harness.Spec, title string) {
	s.Servers, s.Version, s.MaxSurge, s.DrainSeconds = 1, harness.VersionOld, 1, 60
	c := r.Create(ctx, s)
	kept := &corev1.ConfigMap{
		ObjectMeta: metav1.ObjectMeta{Name: "kept", Namespace: harness.Namespace},
		Data:       map[string]string{"written": "before the upgrade"},
	}
	harness.Require(c.Workload.Create(ctx, kept), "write before the upgrade")
	c.CoverServers(ctx)
	c.StartClients(ctx)
	c.Upgrade(ctx)
	took := time.Since(c.Began)
	back := &corev1.ConfigMap{}
	harness.Require(c.Workload.Get(ctx, client.ObjectKeyFromObject(kept), back), "read after the upgrade")
	r.Check("data", "written before is readable after", back.Data["written"] == kept.Data["written"], "%q", back.Data["written"])
	c.Conclude(ctx, title)
	most := timeline.MostServers(r.Log.Events())
	r.Check("control plane", "one replacement beside the old server", most == 2, "at most %d servers at once", most)
	r.CheckLeaderMoved()
	r.Figure(timeline.Took("replacement of the only server", took))
}
