package manager

import (
	"testing"

	. "github.com/onsi/gomega"
	corev1 "k8s.io/api/core/v1"
	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/client-go/rest"
	toolscache "k8s.io/client-go/tools/cache"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	"sigs.k8s.io/controller-runtime/pkg/client"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/test/support/apiserver"
)

// Upkeep finds the fields that Drover no longer wants in the managed fields of cached objects.
func TestOnlyOwnManagedFieldsAreCached(t *testing.T) {
	g := NewWithT(t)
	apply, update := metav1.ManagedFieldsOperationApply, metav1.ManagedFieldsOperationUpdate
	all := []metav1.ManagedFieldsEntry{
		{Manager: controlplanev1.FieldManager, Operation: apply}, {Manager: controlplanev1.FieldManager, Operation: update},
		{Manager: controlplanev1.MetadataFieldManager, Operation: apply}, {Manager: "capi-machine", Operation: apply},
	}
	for _, object := range []client.Object{&clusterv1.Machine{}, &unstructured.Unstructured{Object: map[string]any{}}} {
		object.SetManagedFields(all)
		cached, err := Options{ControlPlane: true}.cached(object)
		g.Expect(err).NotTo(HaveOccurred())
		g.Expect(cached).To(HaveField("GetManagedFields()", HaveExactElements(
			HaveField("Manager", controlplanev1.FieldManager), HaveField("Manager", controlplanev1.MetadataFieldManager))))
	}
	deleted := toolscache.DeletedFinalStateUnknown{Key: "a/b"}
	g.Expect(Options{ControlPlane: true}.cached(deleted)).To(Equal(deleted))
}

//nolint:staticcheck // the deprecated conditions are the subject
func TestDeprecatedConditionsAreCachedOnlyForADeletion(t *testing.T) {
	for kind, isKept := range map[clusterv1.ConditionType]bool{
		clusterv1.MachineNodeHealthyV1Beta1Condition:              false,
		clusterv1.DrainingSucceededV1Beta1Condition:               true,
		clusterv1.VolumeDetachSucceededV1Beta1Condition:           true,
		clusterv1.PreTerminateDeleteHookSucceededV1Beta1Condition: true,
	} {
		g, m, all := NewWithT(t), &clusterv1.Machine{}, clusterv1.Conditions{{Type: clusterv1.ReadyV1Beta1Condition}, {Type: kind}}
		m.SetV1Beta1Conditions(all)
		if !isKept { // a patch of a part of the list would remove the rest
			all = nil
		}
		g.Expect(Options{ControlPlane: true}.cached(m)).To(HaveField("GetV1Beta1Conditions()", all), string(kind))
	}
}

func TestTheBootstrapProviderCachesLessOfAMachine(t *testing.T) {
	g := NewWithT(t)
	read := &clusterv1.Machine{
		ObjectMeta: metav1.ObjectMeta{Name: "m", Annotations: map[string]string{"a": "b"}},
		Spec:       clusterv1.MachineSpec{ProviderID: "p"},
		Status:     clusterv1.MachineStatus{NodeRef: clusterv1.MachineNodeReference{Name: "n"}, Addresses: clusterv1.MachineAddresses{{Address: "10.0.0.1"}}},
	}
	whole := read.DeepCopy()
	whole.ManagedFields = []metav1.ManagedFieldsEntry{{Manager: controlplanev1.FieldManager, Operation: metav1.ManagedFieldsOperationApply}}
	whole.Status.Conditions = []metav1.Condition{{Type: clusterv1.MachineReadyCondition}}
	whole.Status.NodeInfo = &corev1.NodeSystemInfo{}
	g.Expect(Options{Bootstrap: true}.cached(whole.DeepCopy())).To(Equal(read))
	g.Expect(Options{Bootstrap: true, ControlPlane: true}.cached(whole.DeepCopy())).To(Equal(whole))
}

func TestTheCacheOfAManager(t *testing.T) {
	kind := schema.GroupVersionKind{Group: "infrastructure.cluster.x-k8s.io", Version: "v1", Kind: "TestMachine"}
	crd := apiserver.InfrastructureKind(kind.Group, kind.Version, kind.Kind)
	server := apiserver.Start(t, apiserver.Options{Kinds: []apiserver.Kinds{apiserver.Clusters}, CRDs: []*apiextensionsv1.CustomResourceDefinition{crd}})
	g, ctx := NewWithT(t), t.Context()
	scheme, err := Scheme()
	g.Expect(err).NotTo(HaveOccurred())
	admin, err := client.New(server.Config, client.Options{Scheme: scheme})
	g.Expect(err).NotTo(HaveOccurred())
	own, other := apiserver.Namespace(t, admin), apiserver.Namespace(t, admin)

	options := managerOptions(scheme, nil, Options{ControlPlane: true, Namespace: own}).Cache
	options.Scheme = scheme
	options.Mapper = admin.RESTMapper()
	options.HTTPClient, err = rest.HTTPClientFor(server.Config)
	g.Expect(err).NotTo(HaveOccurred())
	cached, err := newCache(server.Config, options)
	g.Expect(err).NotTo(HaveOccurred())
	go func() { _ = cached.Start(ctx) }()
	g.Expect(cached.WaitForCacheSync(ctx)).To(BeTrue())

	t.Run("follows the objects of its namespace", func(t *testing.T) {
		g := NewWithT(t)
		clusters := func() ([]clusterv1.Cluster, error) {
			list := &clusterv1.ClusterList{}
			err := cached.List(ctx, list)
			return list.Items, err
		}
		g.Expect(clusters()).To(BeEmpty())
		cluster := &clusterv1.Cluster{}
		for _, namespace := range []string{other, own} {
			cluster = &clusterv1.Cluster{ObjectMeta: metav1.ObjectMeta{Namespace: namespace, Name: "c"}, Spec: clusterv1.ClusterSpec{Paused: new(true)}}
			g.Expect(admin.Create(ctx, cluster)).To(Succeed())
		}
		g.Eventually(clusters).Should(ConsistOf(And(HaveField("UID", cluster.UID), HaveField("Spec", cluster.Spec))))
		g.Expect(admin.Delete(ctx, cluster)).To(Succeed())
		g.Eventually(clusters).Should(BeEmpty())
	})

	for name, c := range map[string]struct {
		labels   map[string]string
		isCached bool
	}{
		"template":      {nil, true},
		"server":        {map[string]string{clusterv1.MachineControlPlaneLabel: ""}, true},
		"copied-server": {map[string]string{clusterv1.MachineControlPlaneLabel: "", clusterv1.MachineSetNameLabel: "a"}, true},
		"worker":        {map[string]string{clusterv1.MachineSetNameLabel: "a"}, false},
		"pool-worker":   {map[string]string{clusterv1.MachinePoolNameLabel: "a"}, false},
	} {
		t.Run("returns the whole "+name, func(t *testing.T) {
			g := NewWithT(t)
			empty := func() *unstructured.Unstructured {
				host := &unstructured.Unstructured{}
				host.SetGroupVersionKind(kind)
				return host
			}
			host := empty()
			host.SetNamespace(own)
			host.SetName(name)
			host.SetLabels(c.labels)
			host.Object["spec"] = map[string]any{"cores": int64(2)}
			g.Expect(admin.Create(ctx, host)).To(Succeed())
			kept, read := empty(), empty()
			g.Eventually(cached.(splitCache).infrastructure.Get).WithArguments(ctx, client.ObjectKeyFromObject(host), kept).Should(Succeed())
			g.Expect(kept.Object["spec"] != nil).To(Equal(c.isCached))
			g.Expect(cached.Get(ctx, client.ObjectKeyFromObject(host), read)).To(Succeed())
			g.Expect(read.Object).To(HaveKeyWithValue("spec", host.Object["spec"]))
		})
	}
}
