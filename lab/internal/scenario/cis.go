package scenario

import (
	"context"
	"fmt"
	"strings"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/drover-project/drover/lab/internal/scenario/timeline"
)

var cisProfile = Scenario{
	Name:    "cis",
	Purpose: "The only server has the CIS profile, and gets a release, a setting and a file in place. The profile stays in effect.",
	play: func(ctx context.Context, r *Run) {
		c := r.startInPlace(ctx, Spec{Name: "cis", Servers: 1, Hosts: fixedHosts[:1], InPlace: requireInPlace, Profile: "cis"}, 0)
		c.checkHardened(ctx, "at first")
		state := hostState{versionNew, 1}
		c.ask(ctx, state)
		r.Figure(timeline.Took("change of the only server", c.reach(ctx, state)))
		c.checkHardened(ctx, "after the change")
		c.checkNothingLeft(ctx)
		c.checkPods(ctx)
		c.checkRestarts(ctx, 1)
		c.end(ctx, "A server with the CIS profile is changed in place")
	},
}

// allowHostNetwork exempts the pods of scenarios from the Pod Security of the CIS profile.
func (c *Cluster) allowHostNetwork(ctx context.Context) {
	patch(ctx, c.Workload, &corev1.Namespace{ObjectMeta: metav1.ObjectMeta{Name: namespace}},
		fields{"metadata": fields{"labels": fields{"pod-security.kubernetes.io/enforce": "privileged"}}})
}

// checkHardened records that etcd runs as its own user, and that Pod Security applies to other namespaces.
func (c *Cluster) checkHardened(ctx context.Context, when string) {
	const owner = `for p in /proc/[0-9]*; do [ "$(cat $p/comm 2>/dev/null)" != etcd ] || stat -c %U $p; done`
	user := strings.TrimSpace(must(c.r.script(ctx, must(c.servers(ctx))[0].Spec.InfrastructureRef.Name, owner)))
	c.r.Check("etcd", "runs as the user etcd "+when, user == "etcd", "user %q", user)

	pod := &corev1.Pod{
		ObjectMeta: metav1.ObjectMeta{Namespace: metav1.NamespacePublic, Name: "unrestricted"},
		Spec:       deployment("unrestricted", 1, "true", corev1.PodSpec{}).Spec.Template.Spec,
	}
	err := c.Workload.Create(ctx, pod, client.DryRunAll)
	refused := apierrors.IsForbidden(err) && strings.Contains(err.Error(), "restricted:")
	c.r.Check("Pod Security", "refuses a pod with the host's network "+when, refused, "%s", shorten(fmt.Sprint(err)))
}
