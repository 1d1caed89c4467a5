package preflight_test

import (
	"context"
	"slices"
	"testing"
	"time"

	. "github.com/onsi/gomega"
	rbacv1 "k8s.io/api/rbac/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/rest"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/metrics"
	metricsserver "sigs.k8s.io/controller-runtime/pkg/metrics/server"

	"github.com/drover-project/drover/internal/manager"
	"github.com/drover-project/drover/internal/preflight"
	"github.com/drover-project/drover/test/support/apiserver"
	"github.com/drover-project/drover/test/support/need"
)

func TestAPausedObjectGetsNoWrite(t *testing.T) {
	w := waiting(t)
	for name, steps := range map[string][2]func(){
		"Cluster": {func() { w.patch(w.cluster, `{"spec":{"paused":true}}`) }, func() { w.patch(w.cluster, `{"spec":{"paused":false}}`) }},
		"control plane": {
			func() { w.annotate(w.cp, clusterv1.PausedAnnotation, "") }, func() { w.unannotate(w.cp, clusterv1.PausedAnnotation) },
		},
		"MachineSet": {
			func() { w.annotate(w.set("pool"), clusterv1.PausedAnnotation, "") }, func() { w.unannotate(w.set("pool"), clusterv1.PausedAnnotation) },
		},
	} {
		t.Log(name)
		pause, resume := steps[0], steps[1]
		pause()
		w.reconcile()
		w.expectNoWrite(func() { w.setVersion(oldRelease) })
		resume()
		w.awaitChecked("pool")
		pause()
		w.reconcile()
		w.expectNoWrite(func() { w.setVersion(newRelease) })
		resume()
		w.awaitSkipped("pool", stable)
	}
}

func TestTheWatchFilterOfTheControlPlaneDecides(t *testing.T) {
	w := newWorld(t)
	w.start(func(r *preflight.Reconciler) { r.WatchFilter = "mine" })
	w.expectNoWrite(func() { w.setVersion(newRelease) })
	w.patch(w.cp, `{"metadata":{"labels":{%q:"mine"}}}`, clusterv1.WatchLabel)
	w.awaitSkipped("pool", stable)
}

func TestTheClusterOfAnotherProviderGetsNoWrite(t *testing.T) {
	w := newWorld(t)
	w.setVersion(newRelease)
	w.patch(w.cluster, `{"spec":{"controlPlaneRef":{"kind":"KubeadmControlPlane"}}}`)
	w.expectNoWrite(func() { w.start() })
}

func TestTheNextManagerEndsTheSkip(t *testing.T) {
	w := waiting(t)
	w.stop()
	w.addServer("cp-c", newRelease)
	w.start()
	w.awaitChecked("pool")
}

func TestAtRestThereIsNoRequestAndLittleInMemory(t *testing.T) {
	w := newWorld(t)
	w.start()
	w.reconcile()
	before := w.requests.Load()
	w.applySet("second", oldRelease, nil)
	w.Expect(w.reconcile()).To(BeZero())
	w.Expect(w.requests.Load()).To(Equal(before))
	w.Expect(w.r.Cached(client.ObjectKeyFromObject(w.cluster))).To(And(HaveLen(2), HaveEach(And(
		HaveField("ManagedFields", BeEmpty()), HaveField("Labels", BeEmpty()), HaveField("Annotations", BeEmpty()), HaveField("Spec.Selector", BeZero()),
	))))
}

// A Deployment of an earlier release may run this image with its previous role.
func TestTheManagerRunsWithoutPermissionForMachineSets(t *testing.T) {
	need.Time(t)
	w := newWorld(t)
	role := &rbacv1.ClusterRole{}
	w.must(api.Get(w.Context(), client.ObjectKey{Name: apiserver.ControlPlaneUser}, role))
	all, name := role.Rules, metav1.ObjectMeta{Name: w.namespace}
	role = &rbacv1.ClusterRole{ObjectMeta: name, Rules: slices.DeleteFunc(slices.Clone(all), func(r rbacv1.PolicyRule) bool {
		return slices.Contains(r.Resources, "machinesets")
	})}
	w.create(role)
	w.create(&rbacv1.ClusterRoleBinding{
		ObjectMeta: name, RoleRef: rbacv1.RoleRef{APIGroup: rbacv1.GroupName, Kind: "ClusterRole", Name: role.Name},
		Subjects: []rbacv1.Subject{{APIGroup: rbacv1.GroupName, Kind: rbacv1.UserKind, Name: w.namespace}},
	})
	as := rest.CopyConfig(shipped)
	as.Impersonate.UserName = w.namespace
	w.setVersion(newRelease)
	before := w.reconciles()
	w.startAs(as)
	w.Eventually(w.reconciles).Should(BeNumerically(">", before), "the controller waits for MachineSets")

	role.Rules = all
	w.must(api.Update(w.Context(), role))
	w.awaitSkipped("pool", stable)
}

// reconciles returns how often the controllers of this process have reconciled.
func (w *world) reconciles() (sum float64) {
	families, err := metrics.Registry.Gather()
	w.must(err)
	for _, family := range families {
		if family.GetName() == "controller_runtime_reconcile_total" {
			for _, series := range family.GetMetric() {
				sum += series.GetCounter().GetValue()
			}
		}
	}
	return sum
}

func TestTheProductRunsTheController(t *testing.T) {
	need.Time(t)
	w := newWorld(t)
	// Without an owner, the other controllers leave the control plane alone.
	w.patch(w.cp, `{"metadata":{"ownerReferences":null},"spec":{"version":%q}}`, newRelease)
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	mgr, err := manager.New(ctx, shipped, manager.Options{
		ControlPlane: true, Namespace: w.namespace, SyncPeriod: time.Hour, ScratchDir: t.TempDir(), Metrics: metricsserver.Options{BindAddress: "0"},
	})
	w.must(err)
	ended := make(chan error)
	go func() { ended <- mgr.Start(ctx) }()
	w.awaitSkipped("pool", stable)
	cancel()
	w.must(<-ended)
}
