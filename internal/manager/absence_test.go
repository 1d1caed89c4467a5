package manager

import (
	"context"
	"testing"

	. "github.com/onsi/gomega"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"

	"github.com/drover-project/drover/internal/management/scope"
	"github.com/drover-project/drover/test/support/clustertest"
)

// The host of a leaving server is missing in many observations. No action may rely on the cache for this fact.
func TestReadsOfAMissingHost(t *testing.T) {
	g := NewWithT(t)
	w := clustertest.New(t, 0)
	m := w.AddServer(0)
	host := w.Scope().Infrastructure["m0"].Object
	g.Expect(w.Management.Delete(t.Context(), host)).To(Succeed())
	reads := 0
	live := interceptor.NewClient(w.Management, interceptor.Funcs{
		Get: func(ctx context.Context, c client.WithWatch, key client.ObjectKey, obj client.Object, opts ...client.GetOption) error {
			if _, isHost := obj.(*unstructured.Unstructured); isHost {
				reads++
			}
			return c.Get(ctx, key, obj, opts...)
		},
	})
	cached := interceptor.NewClient(w.Management, interceptor.Funcs{
		Get: func(ctx context.Context, c client.WithWatch, key client.ObjectKey, obj client.Object, opts ...client.GetOption) error {
			return confirmingClient{Client: c, live: live}.Get(ctx, key, obj, opts...)
		},
	})
	load := func() *scope.Scope {
		cp := w.Scope().ControlPlane
		reads = 0
		s, err := scope.Load(t.Context(), cached, cached, cp)
		g.Expect(err).NotTo(HaveOccurred())
		g.Expect(s.Infrastructure["m0"].Missing).To(BeTrue())
		return s
	}
	load()
	g.Expect(reads).To(Equal(1), "the server stays")

	g.Expect(w.Management.Delete(t.Context(), m)).To(Succeed())
	s := load()
	g.Expect(reads).To(BeZero(), "the server leaves")
	g.Expect(s.Changed(t.Context(), live)).To(BeEmpty())
	g.Expect(reads).To(Equal(1), "before an action")

	host.SetResourceVersion("")
	w.Create(w.Management, host)
	g.Expect(s.Changed(t.Context(), live)).To(Equal(host.GetKind() + " m0 has appeared"))
}
