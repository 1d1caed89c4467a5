package main

import (
	"bytes"
	"encoding/json"
	"slices"
	"strings"
	"testing"
	"time"

	. "github.com/onsi/gomega"
	authorizationv1 "k8s.io/api/authorization/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/plan"
	"github.com/drover-project/drover/internal/plugin/explain"
	"github.com/drover-project/drover/test/support/clustertest"
	"github.com/drover-project/drover/test/support/reporttest"
)

// blamesCluster matches what a user without permissions must not read about a healthy cluster.
var blamesCluster = MatchRegexp(`(?i)unreachable|not respond|no connection|NO QUORUM`)

// TestViewer reads a healthy cluster with roles that lack Secrets.
func TestViewer(t *testing.T) {
	w := newFixture(t)
	w.cp.Spec.Version = oldVersion
	w.g.Expect(w.api.Update(t.Context(), w.cp)).To(Succeed())
	w.report(t, func(*reporttest.Plane) {})
	rules, full := slices.Concat(documentedRules(t, "explain"), documentedRules(t, "status")), documentedRules(t, "full view")
	for i, name := range full[0].ResourceNames {
		full[0].ResourceNames[i] = strings.Replace(name, "CLUSTER", "c", 1)
	}
	onlyKubeconfig := *full[0].DeepCopy()
	onlyKubeconfig.ResourceNames = []string{"c-kubeconfig"}
	viewer, half := w.granted(t, "viewer", rules), w.granted(t, "half", append(slices.Clone(rules), onlyKubeconfig))
	all := w.granted(t, "all", slices.Concat(rules, full))

	t.Run("no Secret", func(t *testing.T) { w.readsStoredAnswer(t, viewer, full[0].ResourceNames) })
	t.Run("only the kubeconfig", func(t *testing.T) { w.readsStoredAnswer(t, half, []string{"c-etcd"}) })
	t.Run("the documented rules are enough", func(t *testing.T) {
		g := NewWithT(t)
		var out bytes.Buffer
		g.Expect((&explaining{}).once(t.Context(), w.sessionWith(all), &out)).To(Succeed())
		g.Expect((&listing{}).run(t.Context(), w.sessionWith(all), &out)).To(Succeed())
		g.Expect((&planning{}).run(t.Context(), w.sessionWith(all), &out)).To(Succeed())
		g.Expect(out.String()).To(And(ContainSubstring("3 voters, 3 healthy"), Not(MatchRegexp("Forbidden|limited view"))))
	})
	t.Run("a wait for a Secret that the role lacks", func(t *testing.T) {
		edit(t, w, w.cp, func(cp *controlplanev1.RKE2ControlPlane) { cp.Spec.Version = newVersion })
		w.report(t, func(p *reporttest.Plane) {
			p.Outdate(3)
			p.Cluster.BootstrapData.Known, p.Cluster.BootstrapData.Value, p.Cluster.BootstrapData.Reason = true, false, "Secret demo/login does not exist"
		})
		e, err := w.sessionWith(all).Explain(t.Context())
		NewWithT(t).Expect(e, err).To(And(HaveField("Action", ""), HaveField("Waits", ConsistOf(HaveField("Message", ContainSubstring("demo/login"))))))
	})
	t.Run("an outage that the manager reports", func(t *testing.T) {
		w.report(t, func(p *reporttest.Plane) { p.Disconnect() })
		out, err := command(t, "explain", "demo/c", "--kubeconfig", viewer)
		NewWithT(t).Expect(err).To(MatchError(errBlocked), out)
		NewWithT(t).Expect(out).To(HavePrefix("Needs you: the workload cluster is unreachable."))
	})
	t.Run("an adopted cluster without Secrets for etcd", func(t *testing.T) {
		edit(t, w, w.cp, func(cp *controlplanev1.RKE2ControlPlane) {
			cp.Spec.Version = oldVersion
			metav1.SetMetaDataAnnotation(&cp.ObjectMeta, controlplanev1.LegacyAnnotation, "")
		})
		w.report(t, func(*reporttest.Plane) {})
		w.readsStoredAnswer(t, viewer, full[0].ResourceNames)
	})
	t.Run("a deletion", func(t *testing.T) {
		g := NewWithT(t)
		edit(t, w, w.cp, func(cp *controlplanev1.RKE2ControlPlane) { cp.Finalizers = []string{"example.com/keep"} })
		g.Expect(w.api.Delete(t.Context(), w.cp)).To(Succeed())
		w.report(t, func(p *reporttest.Plane) { p.ControlPlane.Deleting = true })
		out, err := command(t, "explain", "demo/c", "--kubeconfig", viewer)
		g.Expect(code(err)).To(BeElementOf(exitInProgress, exitBlocked), out)
		g.Expect(out).NotTo(blamesCluster)
	})
}

// granted is operator, and returns when the API server applies the rules.
func (w *fixture) granted(t *testing.T, name string, rules []rbacv1.PolicyRule) string {
	kubeconfig := w.operator(name, rules...)
	NewWithT(t).Eventually(func() (bool, error) {
		review := &authorizationv1.SubjectAccessReview{Spec: authorizationv1.SubjectAccessReviewSpec{
			User:               "system:serviceaccount:" + clustertest.Namespace + ":" + name,
			ResourceAttributes: &authorizationv1.ResourceAttributes{Namespace: clustertest.Namespace, Verb: "get", Group: "cluster.x-k8s.io", Resource: "clusters"},
		}}
		err := w.api.Create(t.Context(), review)
		return review.Status.Allowed, err
	}).Should(BeTrue())
	return kubeconfig
}

// report stores the status that the manager reports ten minutes after a change of three healthy servers.
func (w *fixture) report(t *testing.T, change func(*reporttest.Plane)) {
	p := reporttest.Healthy(time.Now().Add(-10*time.Minute), clustertest.Namespace, "c", "m0", "m1", "m2")
	p.Report()
	change(p)
	p.After(10 * time.Minute)
	if plan.Decide(p.Observation).Settled() {
		NewWithT(t).Expect(p.Object.Status.Verdict.State).To(Equal(controlplanev1.VerdictSettled))
	}
	NewWithT(t).Expect(w.api.Get(t.Context(), client.ObjectKeyFromObject(w.cp), w.cp)).To(Succeed())
	w.cp.Status = p.Object.Status
	w.cp.Status.ObservedGeneration = w.cp.Generation
	w.status(w.cp)
}

func (w *fixture) readsStoredAnswer(t *testing.T, kubeconfig string, advised []string) {
	g := NewWithT(t)
	const stored = "the manager reports 3 members, 3 healthy, failure tolerance 1"
	for _, c := range []struct {
		args []string
		code int
		want string
	}{
		{[]string{"explain", "c"}, 0, stored},
		{[]string{"members", "c"}, exitBlocked, stored},
		{[]string{"status"}, 0, "ready"},
		{[]string{"plan", "c"}, exitFailure, "you lack a permission"},
		{[]string{"check", "c", "--version", newVersion}, 5, "you lack a permission"},
	} {
		for _, format := range [][]string{nil, {"-o", "json"}} {
			out, err := command(t, slices.Concat(c.args, format, []string{"-n", clustertest.Namespace, "--kubeconfig", kubeconfig})...)
			g.Expect(code(err)).To(Equal(c.code), "%v: %s %v", c.args, out, err)
			if c.code == exitFailure {
				out += err.Error()
			}
			g.Expect(out).To(And(ContainSubstring(c.want), Not(blamesCluster), Not(ContainSubstring("c-token"))), "%v", c.args)
		}
	}
	out, _ := command(t, "explain", "demo/c", "-o", "json", "--kubeconfig", kubeconfig)
	var e explain.Explanation
	g.Expect(json.Unmarshal([]byte(out), &e)).To(Succeed())
	g.Expect(e.Denied).To(ContainElement(And(HaveField("Resource", "secrets"), HaveField("Names", ConsistOf(advised)))))
}
