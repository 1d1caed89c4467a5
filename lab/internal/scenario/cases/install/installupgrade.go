package install

import (
	"context"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/drover-project/drover/lab/internal/scenario/harness"
	"github.com/drover-project/drover/lab/internal/scenario/timeline"
)

// upgrade installs the next release beside the running cluster, which must not notice.
func upgrade(ctx context.Context, i *harness.Installation, c *harness.Cluster) {
	harness.Require(i.Repository.AddRelease(nextRelease))
	before := harness.Must(c.MachineIdentities(ctx))
	output := i.Clusterctl(ctx, "upgrade", "plan")
	i.Run.Check("clusterctl upgrade plan", "offers the next release",
		harness.ContainsLine(output, "control-plane-rke2", i.Repository.Drover, nextRelease), "%s", harness.FoundLine(output, "control-plane-rke2"))
	i.Run.Note("clusterctl upgrade apply: rke2 %s", nextRelease)
	began := time.Now()
	i.Clusterctl(ctx, "upgrade", "apply", "--bootstrap=rke2:"+nextRelease, "--control-plane=rke2:"+nextRelease,
		"--wait-providers", "--wait-provider-timeout=300")
	i.Run.Figure(timeline.Took("clusterctl upgrade apply --wait-providers", time.Since(began)))
	judgeManagers(ctx, i, nextRelease)
	c.WaitComplete(ctx, c.Spec.Servers, c.Spec.Version)
	i.Run.CheckNone("upgraded managers", "replace no machine",
		harness.Diff(before, harness.Must(c.MachineIdentities(ctx))), "%d machines before", len(before))
}

// remove runs `clusterctl delete`, which deletes the managers. CRDs and the objects of users remain.
func remove(ctx context.Context, i *harness.Installation) {
	i.Clusterctl(ctx, "delete", "--bootstrap=rke2", "--control-plane=rke2")
	exists := func(kind schema.GroupVersionKind, key client.ObjectKey) bool {
		o := &metav1.PartialObjectMetadata{}
		o.SetGroupVersionKind(kind)
		err := i.Run.Management.Get(ctx, key, o)
		harness.Require(client.IgnoreNotFound(err), "look for", kind.Kind, key.Name)
		return err == nil
	}
	for _, d := range harness.ManagerDeployments {
		if d.Drover {
			found := exists(appsv1.SchemeGroupVersion.WithKind("Deployment"), client.ObjectKey{Namespace: d.Namespace, Name: d.Name})
			i.Run.Check("clusterctl delete", "removes "+d.Name, !found, "found: %t", found)
		}
	}
	found := exists(apiextensionsv1.SchemeGroupVersion.WithKind("CustomResourceDefinition"),
		client.ObjectKey{Name: "rke2controlplanes." + harness.ControlPlaneKind.Group})
	i.Run.Check("clusterctl delete", "keeps the kinds", found, "found: %t", found)
}
