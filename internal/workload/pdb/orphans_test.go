package pdb_test

import (
	"testing"

	. "github.com/onsi/gomega"
	corev1 "k8s.io/api/core/v1"
	policyv1 "k8s.io/api/policy/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/drover-project/drover/internal/workload/pdb"
	"github.com/drover-project/drover/test/support/clustertest"
)

func TestBudgetThatCountsAPodWithoutNode(t *testing.T) {
	const refusal = "the disruption budget cart still counts pod b, whose Node gone does not exist"
	for name, c := range map[string]struct {
		objects []client.Object
		want    string
	}{
		"the Node is gone":              {[]client.Object{budget("cart", 1), pod("b", on("gone"))}, refusal},
		"the Node exists":               {[]client.Object{budget("cart", 1), pod("b")}, ""},
		"no budget":                     {[]client.Object{pod("b", on("gone"))}, ""},
		"the API server refuses anyway": {[]client.Object{budget("cart", 0), pod("b", on("gone"))}, ""},
		"two budgets":                   {[]client.Object{budget("cart", 1), budget("second", 1), pod("b", on("gone"))}, ""},
		"not Ready":                     {[]client.Object{budget("cart", 1), pod("b", on("gone"), notReady)}, ""},
		"terminating":                   {[]client.Object{budget("cart", 1), pod("b", on("gone"), terminating)}, ""},
		"not scheduled":                 {[]client.Object{budget("cart", 1), pod("b", on(""))}, ""},
		"another application":           {[]client.Object{budget("cart", 1), pod("b", on("gone"), otherApp)}, ""},
	} {
		orphans := pdb.NewOrphans(cluster(t, nil, append(c.objects, pod("a"))...))
		for range 2 { // the second answer is remembered
			NewWithT(t).Expect(orphans.Refusal(t.Context(), pod("a"))).To(Equal(c.want), name)
		}
	}
}

func TestFailedReadAllowsNoEviction(t *testing.T) {
	for _, unreadable := range []runtime.Object{&policyv1.PodDisruptionBudgetList{}, &corev1.PodList{}, &corev1.Node{}} {
		orphans := pdb.NewOrphans(cluster(t, unreadable, budget("cart", 1), pod("a"), pod("b", on("gone"))))
		for range 2 { // a failure is not remembered as an answer
			_, err := orphans.Refusal(t.Context(), pod("a"))
			NewWithT(t).Expect(err).To(MatchError(clustertest.ErrUnreadable), "%T", unreadable)
		}
	}
}

func TestOrphanCountsAlsoWhileTheAPIServerRefuses(t *testing.T) {
	for name, c := range map[string]struct {
		objects []client.Object
		want    bool
	}{
		"no eviction is allowed": {[]client.Object{budget("cart", 0), pod("b", on("gone"))}, true},
		"two budgets":            {[]client.Object{budget("cart", 1), budget("second", 1), pod("b", on("gone"))}, true},
		"the Node exists":        {[]client.Object{budget("cart", 0), pod("b")}, false},
	} {
		orphans := pdb.NewOrphans(cluster(t, nil, append(c.objects, pod("a"))...))
		NewWithT(t).Expect(orphans.AreCounted(t.Context(), []corev1.Pod{*pod("other", otherApp), *pod("a")})).To(Equal(c.want), name)
	}
}
