// Package infrastructure tests what a reference to an infrastructure template can reach through a whole manager with the
// shipped permissions.
package infrastructure

import (
	"context"
	"os"
	"testing"
	"time"

	. "github.com/onsi/gomega"
	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/client-go/rest"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
	metricsserver "sigs.k8s.io/controller-runtime/pkg/metrics/server"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/manager"
	"github.com/drover-project/drover/test/support/apiserver"
	"github.com/drover-project/drover/test/support/builder"
	"github.com/drover-project/drover/test/support/loopback"
	"github.com/drover-project/drover/test/support/need"
)

var (
	api     client.Client
	shipped *rest.Config
)

func TestMain(m *testing.M) {
	shared := apiserver.InfrastructureKind(builder.InfraGroup, "v1", "SharedMachineTemplate")
	shared.Spec.Scope = apiextensionsv1.ClusterScoped
	os.Exit(apiserver.Main(m, apiserver.Options{
		Kinds: []apiserver.Kinds{apiserver.Drover, apiserver.ClusterAPI},
		CRDs: []*apiextensionsv1.CustomResourceDefinition{
			shared, apiserver.InfrastructureKind(builder.InfraGroup, "v1", "TestIdentity"),
			apiserver.InfrastructureKind(builder.InfraGroup, "v1", "TestMachineTemplate"), apiserver.InfrastructureKind("own.example.com", "v1", "OwnMachineTemplate"),
		},
	}, apiserver.WithControlPlaneManager(func(_ context.Context, mgr ctrl.Manager, admin client.Client) error {
		api, shipped = admin, mgr.GetConfig()
		return nil
	})))
}

func TestReferences(t *testing.T) {
	need.Time(t)
	g, namespace := NewWithT(t), apiserver.Namespace(t, api)
	ctx, cancel := context.WithCancel(t.Context())
	mgr, err := manager.New(ctx, shipped, manager.Options{
		ControlPlane: true, SyncPeriod: time.Hour, ScratchDir: t.TempDir(), Metrics: metricsserver.Options{BindAddress: "0"},
	})
	g.Expect(err).NotTo(HaveOccurred())
	ended := make(chan error)
	go func() { ended <- mgr.Start(ctx) }()
	defer func() { cancel(); g.Expect(<-ended).To(Succeed()) }()

	shared, identity := object(t, "SharedMachineTemplate", ""), object(t, "TestIdentity", namespace)
	for _, c := range []struct{ cluster, group, kind, name, want string }{
		{"unwatchable", "own.example.com", "OwnMachineTemplate", "t", "is forbidden"},
		{"shared", builder.InfraGroup, "SharedMachineTemplate", "t", "the kind is cluster-scoped, which is not allowed"},
		{"absent", builder.InfraGroup, "SharedMachineTemplate", "absent", "the kind is cluster-scoped, which is not allowed"},
		{"identity", builder.InfraGroup, "TestIdentity", "t", "the kind TestIdentity is not allowed"},
		{"own-kind", controlplanev1.GroupVersion.Group, "RKE2ControlPlaneTemplate", "t", "belongs to no infrastructure provider"},
		{"ordinary", builder.InfraGroup, "TestMachineTemplate", "t", "does not exist"},
	} {
		cp := controlPlane(t, namespace, c.cluster, clusterv1.ContractVersionedObjectReference{APIGroup: c.group, Kind: c.kind, Name: c.name})
		g.Eventually(func() ([]controlplanev1.Wait, error) {
			err := api.Get(ctx, client.ObjectKeyFromObject(cp), cp)
			return cp.Status.Waits, err
		}).Should(ContainElement(HaveField("Message", And(ContainSubstring(c.kind), ContainSubstring(c.want)))), c.cluster)
	}
	for _, was := range []*unstructured.Unstructured{shared, identity} {
		now := was.DeepCopy()
		g.Expect(api.Get(ctx, client.ObjectKeyFromObject(was), now)).To(Succeed())
		g.Expect(now).To(Equal(was), "the manager has not written the object")
	}
	synced := make(chan bool, 1)
	go func() { synced <- mgr.GetCache().WaitForCacheSync(ctx) }()
	g.Eventually(synced).Should(Receive(BeTrue()), "each controller waits for this before it starts")
}

func object(t *testing.T, kind, namespace string) *unstructured.Unstructured {
	o := &unstructured.Unstructured{Object: map[string]any{"spec": map[string]any{"template": map[string]any{"spec": map[string]any{}}}}}
	o.SetAPIVersion(builder.InfraGroup + "/v1")
	o.SetKind(kind)
	o.SetNamespace(namespace)
	o.SetName("t")
	NewWithT(t).Expect(api.Create(t.Context(), o)).To(Succeed())
	return o
}

// controlPlane creates a control plane that needs only its template for the first server.
func controlPlane(t *testing.T, namespace, name string, template clusterv1.ContractVersionedObjectReference) *controlplanev1.RKE2ControlPlane {
	g, cluster := NewWithT(t), builder.Cluster(namespace, name, name)
	cluster.Spec.ControlPlaneEndpoint = clusterv1.APIEndpoint{Host: "127.0.0.1", Port: int32(loopback.Address().Port())}
	g.Expect(api.Create(t.Context(), cluster)).To(Succeed())
	cluster.Status.Initialization.InfrastructureProvisioned = new(true)
	g.Expect(api.Status().Update(t.Context(), cluster)).To(Succeed())
	cp := builder.ControlPlane(cluster, template.Kind, template.Name)
	cp.Spec.MachineTemplate.Spec.InfrastructureRef = template
	g.Expect(api.Create(t.Context(), cp)).To(Succeed())
	return cp
}
