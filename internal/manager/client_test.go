package manager

import (
	"context"
	"testing"

	. "github.com/onsi/gomega"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"
)

// A user's own Secret has no cluster label and is not in the cache.
func TestSecretsOutsideOfTheCacheAreFound(t *testing.T) {
	meta := metav1.ObjectMeta{Namespace: "a", Name: "mine"}
	live := fake.NewFakeClient(&corev1.Secret{ObjectMeta: meta}, &corev1.ConfigMap{ObjectMeta: meta})
	c := confirmingClient{Client: fake.NewFakeClient(), live: live}
	key := client.ObjectKey{Namespace: "a", Name: "mine"}
	if err := c.Get(t.Context(), key, &corev1.Secret{}); err != nil {
		t.Errorf("the Secret was not found: %v", err)
	}
	if err := c.Get(t.Context(), key, &corev1.ConfigMap{}); !apierrors.IsNotFound(err) {
		t.Errorf("a ConfigMap was read past the cache: %v", err)
	}
	key.Name = "nobody's"
	if err := c.Get(t.Context(), key, &corev1.Secret{}); !apierrors.IsNotFound(err) {
		t.Errorf("a Secret that does not exist gave %v", err)
	}
}

// The cache does not contain bootstrap data, but whoever reads them gets them.
func TestBootstrapDataAreReadFromTheAPIServer(t *testing.T) {
	g := NewWithT(t)
	data := &corev1.Secret{ObjectMeta: metav1.ObjectMeta{Namespace: "a", Name: "server-1"}, Data: map[string][]byte{"format": []byte("cloud-config"), "value": []byte("#cloud-config")}}
	token := &corev1.Secret{ObjectMeta: metav1.ObjectMeta{Namespace: "a", Name: "c-token"}, Data: map[string][]byte{"value": []byte("t")}}
	live, cached := fake.NewFakeClient(data.DeepCopy()), fake.NewFakeClient()
	for _, secret := range []*corev1.Secret{data.DeepCopy(), token.DeepCopy()} {
		trimmed, err := Options{ControlPlane: true}.cached(secret)
		g.Expect(err).NotTo(HaveOccurred())
		g.Expect(cached.Create(t.Context(), trimmed.(*corev1.Secret))).To(Succeed())
	}
	c := confirmingClient{Client: cached, live: live}
	for _, want := range []*corev1.Secret{data, token} {
		got := &corev1.Secret{}
		g.Expect(cached.Get(t.Context(), client.ObjectKeyFromObject(want), got)).To(Succeed())
		g.Expect(string(got.Data["value"])).NotTo(ContainSubstring("cloud"))
		g.Expect(c.Get(t.Context(), client.ObjectKeyFromObject(want), got)).To(Succeed())
		g.Expect(got.Data).To(Equal(want.Data))
	}
}

// The cache may not contain a new infrastructure machine yet. Its absence in the
// cache is no evidence that the host was deleted.
func TestAbsenceOfAHostIsConfirmed(t *testing.T) {
	host := &unstructured.Unstructured{}
	host.SetAPIVersion("infrastructure.cluster.x-k8s.io/v1")
	host.SetKind("TestMachine")
	host.SetName("new")
	c := confirmingClient{Client: fake.NewFakeClient(), live: fake.NewFakeClient(host.DeepCopy())}
	if err := c.Get(t.Context(), client.ObjectKeyFromObject(host), host); err != nil {
		t.Errorf("the host was not found: %v", err)
	}
}

// A cluster's Machines come from an index. The fake client fails without the index.
func TestMachinesOfAClusterAreIndexed(t *testing.T) {
	g := NewWithT(t)
	scheme, err := Scheme()
	g.Expect(err).NotTo(HaveOccurred())
	cached := fake.NewClientBuilder().WithScheme(scheme)
	g.Expect(Options{ControlPlane: true}.indexByCluster(t.Context(), indexer{cached})).To(Succeed())
	for _, name := range []string{"a", "b"} {
		cached.WithObjects(&clusterv1.Machine{ObjectMeta: metav1.ObjectMeta{Namespace: "demo", Name: name, Labels: map[string]string{clusterv1.ClusterNameLabel: name}}})
	}
	seen := &client.ListOptions{}
	c := confirmingClient{Client: interceptor.NewClient(cached.Build(), interceptor.Funcs{
		List: func(ctx context.Context, c client.WithWatch, list client.ObjectList, opts ...client.ListOption) error {
			seen.ApplyOptions(opts)
			return c.List(ctx, list, opts...)
		},
	})}
	list := &clusterv1.MachineList{}
	g.Expect(c.List(t.Context(), list, client.InNamespace("demo"), client.MatchingLabels{clusterv1.ClusterNameLabel: "a"})).To(Succeed())
	g.Expect(list.Items).To(ConsistOf(HaveField("Name", "a")))
	g.Expect(seen.FieldSelector.String()).To(Equal("cluster=a"))
	g.Expect(c.List(t.Context(), list)).To(Succeed())
	g.Expect(list.Items).To(HaveLen(2))
	g.Expect(c.List(t.Context(), &corev1.SecretList{}, client.MatchingLabels{clusterv1.ClusterNameLabel: "b"})).To(Succeed())
	g.Expect(seen.FieldSelector.String()).To(Equal("cluster=b"))
}

// indexer creates the indexes of a fake client.
type indexer struct{ *fake.ClientBuilder }

func (i indexer) IndexField(_ context.Context, object client.Object, field string, of client.IndexerFunc) error {
	i.WithIndex(object, field, of)
	return nil
}

// A manager must not work at the same time as the corresponding manager of CAPRKE2.
func TestLeaderID(t *testing.T) {
	if id := (Options{Bootstrap: true}).leaderID(); id != "rke2-bootstrap-manager-leader-election-capi" {
		t.Error(id)
	}
	if id := (Options{Bootstrap: true, ControlPlane: true}).leaderID(); id != "rke2-controlplane-manager-leader-election-capi" {
		t.Error(id)
	}
}
