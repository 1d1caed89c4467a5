package observe_test

import (
	"context"
	"errors"
	"testing"

	. "github.com/onsi/gomega"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"

	"github.com/drover-project/drover/test/support/clustertest"
)

func TestRefusedMirrorPodIsNoFailure(t *testing.T) {
	g, w := NewWithT(t), clustertest.New(t, 0)
	w.AddServer(0)
	g.Expect(w.Workload.Delete(t.Context(), clustertest.Pod("kube-scheduler", "n0"))).To(Succeed())
	dryRuns := 0
	w.Workload = interceptor.NewClient(w.Workload, interceptor.Funcs{
		Create: func(ctx context.Context, c client.WithWatch, o client.Object, options ...client.CreateOption) error {
			if o.GetAnnotations()[corev1.MirrorPodAnnotationKey] == "" {
				return c.Create(ctx, o, options...)
			}
			g.Expect(options).To(ConsistOf(client.DryRunAll))
			dryRuns++
			return apierrors.NewForbidden(corev1.Resource("pods"), o.GetName(), errors.New("failed quota: site"))
		},
	})
	o := observer(w, &network{})
	look(t, w, o)
	seen := look(t, w, o)
	m := &seen.Machines[0]
	g.Expect(seen.IsUnhealthy(m)).To(BeFalse())
	g.Expect(m.MirrorRefusal).To(And(ContainSubstring("the mirror pod of kube-scheduler"), HaveSuffix("failed quota: site")))
	g.Expect(m.Components["kube-scheduler"]).To(And(HaveField("Known", false), HaveField("Reason", m.MirrorRefusal)))
	g.Expect(dryRuns).To(Equal(1))
}
