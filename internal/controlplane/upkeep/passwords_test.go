package upkeep

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	"sigs.k8s.io/cluster-api/util/collections"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"

	"github.com/drover-project/drover/internal/management/scope"
)

// Only the old password of a node that does not exist goes.
func TestPasswordsOfNodesThatAreGone(t *testing.T) {
	now := time.Date(2026, 1, 1, 12, 0, 0, 0, time.UTC)
	secret := func(namespace, name string, age time.Duration) client.Object {
		return &corev1.Secret{ObjectMeta: metav1.ObjectMeta{Namespace: namespace, Name: name, CreationTimestamp: metav1.NewTime(now.Add(-age))}}
	}
	workload := fake.NewClientBuilder().WithObjects(
		&corev1.Node{ObjectMeta: metav1.ObjectMeta{Name: "here"}},
		secret("kube-system", "here.node-password.rke2", time.Hour),
		secret("kube-system", "gone.node-password.rke2", time.Hour),
		secret("kube-system", "gone.example.com.node-password.rke2", time.Hour),
		secret("kube-system", "joining.node-password.rke2", time.Minute),
		secret("kube-system", "rke2-serving", time.Hour),
		secret("default", "gone.node-password.rke2", time.Hour),
	).Build()
	u := &Upkeep{Nodes: oneCluster{workload}, Now: func() time.Time { return now }}
	s := serverOf("v1.34.1+rke2r1")
	left := func() string {
		t.Helper()
		if err := u.passwords(t.Context(), s); err != nil {
			t.Fatal(err)
		}
		list := &corev1.SecretList{}
		if err := workload.List(t.Context(), list); err != nil {
			t.Fatal(err)
		}
		var names []string
		for _, item := range list.Items {
			names = append(names, item.Namespace+"/"+strings.TrimSuffix(item.Name, ".node-password.rke2"))
		}
		slices.Sort(names)
		return strings.Join(names, " ")
	}
	const want = "default/gone kube-system/here kube-system/joining kube-system/rke2-serving"
	if got := left(); got != want {
		t.Errorf("left are %s, want %s", got, want)
	}
	now = now.Add(9 * time.Minute)
	if got := left(); got != want {
		t.Errorf("looked again too soon, left are %s", got)
	}
	now = now.Add(2 * time.Minute)
	if got := left(); got != "default/gone kube-system/here kube-system/rke2-serving" {
		t.Errorf("one that never joined: left are %s", got)
	}
}

// serverOf is a cluster with one server of a release.
func serverOf(release string) *scope.Scope {
	return &scope.Scope{
		Cluster:  &clusterv1.Cluster{ObjectMeta: metav1.ObjectMeta{Name: "demo", UID: "u"}},
		Machines: collections.FromMachines(&clusterv1.Machine{ObjectMeta: metav1.ObjectMeta{Name: "m"}, Spec: clusterv1.MachineSpec{Version: release}}),
	}
}

// Newer releases of RKE2 delete old passwords themselves, and are not asked.
func TestPasswordsThatRKE2Deletes(t *testing.T) {
	u := &Upkeep{Now: time.Now} // without access to the workload cluster
	if err := u.passwords(t.Context(), serverOf("v1.34.2+rke2r1")); err != nil {
		t.Error(err)
	}
}

// A workload cluster gives few requests at a time: their number may not grow
// with that of its Nodes.
func TestPasswordsOfManyNodes(t *testing.T) {
	now := time.Now()
	var objects []client.Object
	for i := range 1000 {
		name := fmt.Sprintf("node-%d", i)
		objects = append(objects, &corev1.Node{ObjectMeta: metav1.ObjectMeta{Name: name}}, &corev1.Secret{ObjectMeta: metav1.ObjectMeta{
			Namespace: "kube-system", Name: name + passwordSuffix, CreationTimestamp: metav1.NewTime(now.Add(-time.Hour)),
		}})
	}
	requests := 0
	workload := fake.NewClientBuilder().WithObjects(objects...).WithInterceptorFuncs(interceptor.Funcs{
		Get: func(ctx context.Context, c client.WithWatch, key client.ObjectKey, obj client.Object, opts ...client.GetOption) error {
			requests++
			return c.Get(ctx, key, obj, opts...)
		},
		List: func(ctx context.Context, c client.WithWatch, list client.ObjectList, opts ...client.ListOption) error {
			requests++
			return pages(ctx, c, list, opts...)
		},
		Delete: func(_ context.Context, _ client.WithWatch, obj client.Object, _ ...client.DeleteOption) error {
			return fmt.Errorf("%s is deleted although its Node exists", obj.GetName())
		},
	}).Build()
	u := &Upkeep{Nodes: oneCluster{workload}, Now: func() time.Time { return now }}
	if err := u.passwords(t.Context(), serverOf("v1.34.1+rke2r1")); err != nil {
		t.Fatal(err)
	}
	if requests != 4 {
		t.Errorf("%d requests, want 2 pages of Secrets and 2 of Nodes", requests)
	}
}

// pages lists half of the metadata at a time, which the fake client can't.
func pages(ctx context.Context, c client.WithWatch, list client.ObjectList, opts ...client.ListOption) error {
	options := (&client.ListOptions{}).ApplyOptions(opts)
	if err := c.List(ctx, list, opts...); err != nil {
		return err
	}
	items := &list.(*metav1.PartialObjectMetadataList).Items
	half := len(*items) / 2
	if options.Continue == "" {
		*items = (*items)[:half]
		list.SetContinue("next")
		return nil
	}
	*items = (*items)[half:]
	return nil
}
