package manager

import (
	"context"
	"testing"
	"time"

	. "github.com/onsi/gomega"
	corev1 "k8s.io/api/core/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/rest"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
	metricsserver "sigs.k8s.io/controller-runtime/pkg/metrics/server"

	"github.com/drover-project/drover/internal/controlplane/observe"
	"github.com/drover-project/drover/test/support/apiserver"
)

func TestOnlySeveralFleetsNeedToReadNamespaces(t *testing.T) {
	g, ctx := NewWithT(t), t.Context()
	server := apiserver.Start(t, apiserver.Options{})
	scheme, err := Scheme()
	g.Expect(err).NotTo(HaveOccurred())
	admin, err := server.Client(scheme)
	g.Expect(err).NotTo(HaveOccurred())
	limited := rest.CopyConfig(server.Config)
	limited.Impersonate.UserName = "manager"
	mgr, err := ctrl.NewManager(limited, ctrl.Options{Scheme: scheme, Metrics: metricsserver.Options{BindAddress: "0"}})
	g.Expect(err).NotTo(HaveOccurred())
	fleets := func(o Options) func(string) (string, error) {
		o.MaxConcurrentRollouts = 1
		q, err := o.queue(ctx, mgr, &observe.Options{})
		g.Expect(err).NotTo(HaveOccurred())
		return q.FleetOf
	}
	g.Expect(fleets(Options{})).To(BeNil())
	g.Expect(fleets(Options{FleetLabel: "team", Namespace: "only"})("only")).To(Equal("namespace/only"))

	fleetOf := fleets(Options{FleetLabel: "team"})
	server.Go(mgr.Start)
	for name, labels := range map[string]map[string]string{"web": {"team": "shop"}, "shop": nil, "empty": {"team": ""}} {
		g.Expect(admin.Create(ctx, &corev1.Namespace{ObjectMeta: metav1.ObjectMeta{Name: name, Labels: labels}})).To(Succeed())
	}
	g.Eventually(func() error { _, err := fleetOf("web"); return err }).WithTimeout(time.Minute).Should(MatchError(ContainSubstring("forbidden")))
	g.Expect(mgr.GetCache().WaitForCacheSync(ctx)).To(BeTrue(), "the controllers start")

	grant(ctx, g, admin, rbacv1.PolicyRule{APIGroups: []string{""}, Resources: []string{"namespaces"}, Verbs: []string{"list", "watch"}})
	await := func(namespace, want string) {
		g.Eventually(fleetOf).WithArguments(namespace).WithTimeout(3 * time.Minute).Should(Equal(want))
	}
	await("web", "shop")
	await("shop", "namespace/shop")
	await("empty", "namespace/empty")
	g.Expect(fleetOf("missing")).Error().To(HaveOccurred())

	g.Expect(admin.Update(ctx, &corev1.Namespace{ObjectMeta: metav1.ObjectMeta{Name: "web"}})).To(Succeed())
	await("web", "namespace/web")
}

func grant(ctx context.Context, g Gomega, admin client.Client, rule rbacv1.PolicyRule) {
	name := metav1.ObjectMeta{Name: "manager"}
	g.Expect(admin.Create(ctx, &rbacv1.ClusterRole{ObjectMeta: name, Rules: []rbacv1.PolicyRule{rule}})).To(Succeed())
	g.Expect(admin.Create(ctx, &rbacv1.ClusterRoleBinding{
		ObjectMeta: name, RoleRef: rbacv1.RoleRef{APIGroup: rbacv1.GroupName, Kind: "ClusterRole", Name: name.Name},
		Subjects: []rbacv1.Subject{{APIGroup: rbacv1.GroupName, Kind: rbacv1.UserKind, Name: "manager"}},
	})).To(Succeed())
}
