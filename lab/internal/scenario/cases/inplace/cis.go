package inplace

import (
	"context"
	"fmt"
	"strings"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/drover-project/drover/lab/internal/scenario/harness"
	"github.com/drover-project/drover/lab/internal/scenario/harness/changes"
	"github.com/drover-project/drover/lab/internal/scenario/timeline"
)

// CISProfile is the scenario cis.
var CISProfile = harness.Scenario{
	Name: "cis",
	Purpose: "The only server has the CIS profile, and gets a release, a setting and a file in place. Before and after, etcd runs as " +
		"its own user, and Pod Security refuses a pod with the host's network.",
	OneServer: true,
	Play: func(ctx context.Context, r *harness.Run) {
		c := changes.StartInPlace(ctx, r, harness.Spec{Name: "cis", Servers: 1,
			Hosts: harness.FixedHosts[:1], InPlace: changes.RequireInPlace, Profile: "cis"}, 0)
		checkHardened(ctx, c.Cluster, "at first")
		state := changes.HostState{Version: harness.VersionNew, Setting: 1}
		c.Ask(ctx, state)
		r.Figure(timeline.Took("change of the only server", c.Reach(ctx, state)))
		checkHardened(ctx, c.Cluster, "after the change")
		c.CheckNothingLeft(ctx)
		c.CheckPods(ctx)
		c.CheckRestarts(ctx, 1)
		c.End(ctx, "A server with the CIS profile is changed in place")
	},
}

// checkHardened records that etcd runs as its own user, and that Pod Security applies to other namespaces.
func checkHardened(ctx context.Context, c *harness.Cluster, when string) {
	const owner = `for p in /proc/[0-9]*; do [ "$(cat $p/comm 2>/dev/null)" != etcd ] || stat -c %U $p; done`
	user := strings.TrimSpace(harness.Must(c.Run.Script(ctx, harness.Must(c.Servers(ctx))[0].Spec.InfrastructureRef.Name, owner)))
	c.Run.Check("etcd", "runs as the user etcd "+when, user == "etcd", "user %q", user)

	pod := &corev1.Pod{
		ObjectMeta: metav1.ObjectMeta{Namespace: metav1.NamespacePublic, Name: "unrestricted"},
		Spec:       harness.Deployment("unrestricted", 1, "true", corev1.PodSpec{}).Spec.Template.Spec,
	}
	err := c.Workload.Create(ctx, pod, client.DryRunAll)
	refused := apierrors.IsForbidden(err) && strings.Contains(err.Error(), "restricted:")
	c.Run.Check("Pod Security", "refuses a pod with the host's network "+when, refused, "%s", harness.Shorten(fmt.Sprint(err)))
}
