package main

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"os"
	"os/exec"
	"strings"
	"testing"
	"time"
	"unicode"

	. "github.com/onsi/gomega"
	rbacv1 "k8s.io/api/rbac/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/plan"
	"github.com/drover-project/drover/internal/plugin/explain"
	"github.com/drover-project/drover/internal/plugin/inspect"
	"github.com/drover-project/drover/test/support/apiserver"
	"github.com/drover-project/drover/test/support/clustertest"
)

// command runs the program as from a shell.
func command(t *testing.T, args ...string) (string, error) {
	t.Helper()
	c := root()
	var out bytes.Buffer
	c.SetOut(&out)
	c.SetErr(&out)
	c.SetArgs(args)
	err := c.ExecuteContext(t.Context())
	return out.String(), err
}

// TestCluster observes one control plane in a real API server during a rollout, with all permissions and with few
// permissions.
func TestCluster(t *testing.T) {
	w := newFixture(t)
	t.Run("with all rights", w.withAllRights)
	t.Run("members", w.members)
	t.Run("plan", w.plan)
	t.Run("with few rights", w.withFewRights)
	t.Run("with no rights", w.withNoRights)
	t.Run("without a Cluster", w.withoutCluster)
	t.Run("down for a restore", w.downForRestore)
	t.Run("plan in place", w.planInPlace)
	t.Run("plan refuses what apply refuses", w.planRefuses)
	t.Run("explain in place", w.explainInPlace)
	t.Run("paused", w.paused)
	t.Run("draining", w.draining)
	t.Run("watch", w.watch)
	t.Run("host is not destroyed", w.hostRemains)
}

func (w *fixture) withAllRights(t *testing.T) {
	g := NewWithT(t)
	var out bytes.Buffer
	err := (&explaining{}).once(t.Context(), w.session(), &out)
	g.Expect(err).To(MatchError(errInProgress))
	g.Expect(out.String()).To(And(
		HavePrefix("Rolling out. Nothing needs you.\nCluster     demo/c, control plane cp, v1.36.3+rke2r1\n"),
		ContainSubstring("server 1 of 3 is being replaced"),
		ContainSubstring("3 voters, 3 healthy, failure tolerance 1"),
		ContainSubstring("create a Machine (replacement of an outdated server) [rule replace_outdated_server]"),
		Not(ContainSubstring("Forbidden")), Not(ContainSubstring("limited view")),
	))
}

func (w *fixture) members(t *testing.T) {
	g := NewWithT(t)
	var out bytes.Buffer
	g.Expect((&listing{}).run(t.Context(), w.session(), &out)).To(Succeed())
	g.Expect(out.String()).To(And(ContainSubstring("etcd of demo/c: 3 voters, 3 healthy, failure tolerance 1"), ContainSubstring("leader")))
	for _, line := range strings.Split(strings.TrimSpace(out.String()), "\n")[1:4] {
		g.Expect(line).To(MatchRegexp(`^[0-9a-f]+ +n\d-\S+ +m\d +n\d +voter .* http\S+ +healthy$`))
	}
	out.Reset()
	g.Expect((&listing{clusterFlags{output: output{format: "json"}}}).run(t.Context(), w.session(), &out)).To(Succeed())
	var got explain.Members
	g.Expect(json.Unmarshal(out.Bytes(), &got)).To(Succeed())
	g.Expect(got.Has).To(BeTrue())
	g.Expect(got.List).To(HaveLen(3))
	g.Expect(got.List[0].PeerURLs).NotTo(BeEmpty())
}

func (w *fixture) plan(t *testing.T) {
	g := NewWithT(t)
	var out bytes.Buffer
	g.Expect((&planning{}).run(t.Context(), w.session(), &out)).To(Succeed())
	g.Expect(out.String()).To(And(
		ContainSubstring("Machine new-1\n   1. Drover: create a Machine (replacement of an outdated server): new-1 [replace_outdated_server]\n"),
		ContainSubstring("delete Machine m0 (the Machine is outdated: version v1.36.2+rke2r1, desired v1.36.3+rke2r1) [delete_surplus_server]"),
		ContainSubstring("In the end, the control plane matches the spec.\nServers: 3 replaced, 3 created, 3 deleted."),
	))

	out.Reset()
	g.Expect((&planning{proposal: inspect.Proposal{Version: "v1.36.4+rke2r1", Replicas: ptr.To[int32](5)}, clusterFlags: clusterFlags{output: output{format: "json"}}}).run(t.Context(), w.session(), &out)).To(Succeed())
	var got inspect.Outlook
	g.Expect(json.Unmarshal(out.Bytes(), &got)).To(Succeed())
	g.Expect(got.Changes).To(ConsistOf("spec.version: v1.36.3+rke2r1 -> v1.36.4+rke2r1", "spec.replicas: 3 -> 5"))
	g.Expect(got.Totals.Created).To(Equal(5))
	g.Expect(got.Settled).To(BeTrue())

	for version, why := range map[string]string{
		"v1.38.0+rke2r1": "", "v1.35.1+rke2r1": "a downgrade from", "v1.36": "not an RKE2 release",
	} {
		out.Reset()
		err := (&planning{proposal: inspect.Proposal{Version: version}}).run(t.Context(), w.session(), &out)
		g.Expect(err).To(MatchError(errBlocked), version)
		g.Expect(out.String()).To(And(ContainSubstring("REFUSED: spec.version"), ContainSubstring(why), Not(ContainSubstring("new-1"))), version)
	}
	out.Reset()
	g.Expect((&planning{proposal: inspect.Proposal{Replicas: ptr.To[int32](0)}}).run(t.Context(), w.session(), &out)).To(MatchError(errBlocked))

	// The change must not be stored.
	stored := &controlplanev1.RKE2ControlPlane{}
	g.Expect(w.api.Get(t.Context(), client.ObjectKeyFromObject(w.cp), stored)).To(Succeed())
	g.Expect(stored.ResourceVersion).To(Equal(w.cp.ResourceVersion))
}

// reading are the rights without which nothing can be said.
var reading = []rbacv1.PolicyRule{
	{APIGroups: []string{"cluster.x-k8s.io"}, Resources: []string{"clusters"}, Verbs: []string{"get"}},
	{APIGroups: []string{"cluster.x-k8s.io"}, Resources: []string{"machines"}, Verbs: []string{"list"}},
	{APIGroups: []string{"controlplane.cluster.x-k8s.io"}, Resources: []string{"rke2controlplanes"}, Verbs: []string{"get"}},
}

// Missing permissions are listed, and the waits come from the manager's report.
func (w *fixture) withFewRights(t *testing.T) {
	g := NewWithT(t)
	w.say([]controlplanev1.Wait{{
		Rule: "join_one_server_at_a_time", Message: "Machine cp-d is joining and waits for its Node to register", Since: metav1.Date(2026, 1, 2, 2, 52, 5, 0, time.UTC),
		Blockers: []controlplanev1.Blocker{{Kind: "Machine", Name: "cp-d", Unblock: "wait until the Machine's etcd member is a voter"}},
	}}, metav1.Condition{Type: controlplanev1.CertificatesAvailableCondition, Status: metav1.ConditionTrue, Reason: "Available"})
	kubeconfig := w.operator("few", reading...)
	w.documented(t, kubeconfig)
	out, err := command(t, "explain", "c", "-n", clustertest.Namespace, "--kubeconfig", kubeconfig)
	g.Expect(err).To(MatchError(errInProgress))
	g.Expect(out).To(And(
		ContainSubstring(`limited view: you lack a permission (secrets "c-kubeconfig" is forbidden)`),
		ContainSubstring("Machine cp-d is joining and waits for its Node to register [rule join_one_server_at_a_time] (for "),
		ContainSubstring("Forbidden   get secrets in namespace demo of the management cluster"),
		ContainSubstring(`{apiGroups: [""], resources: ["secrets"], verbs: ["get"], resourceNames: ["c-etcd", "c-kubeconfig"]}`),
		ContainSubstring(`{apiGroups: ["infrastructure.cluster.x-k8s.io"], resources: ["labmachines"], verbs: ["get"]`),
		ContainSubstring(`{apiGroups: ["bootstrap.cluster.x-k8s.io"], resources: ["rke2configs"], verbs: ["get"]`),
	))
	for _, sub := range []string{"plan", "members"} {
		out, err := command(t, sub, "c", "-n", clustertest.Namespace, "--kubeconfig", kubeconfig)
		text := out
		if err != nil {
			text += err.Error()
		}
		g.Expect(text).To(And(ContainSubstring(`resources: ["secrets"]`), ContainSubstring("c-kubeconfig")), sub)
	}
	_, err = command(t, "plan", "c", "-n", clustertest.Namespace, "--kubeconfig", kubeconfig)
	g.Expect(code(err)).To(Equal(exitFailure))
	_, err = command(t, "members", "c", "-n", clustertest.Namespace, "--kubeconfig", kubeconfig)
	g.Expect(code(err)).To(Equal(exitBlocked))
}

// documented runs the commands with which docs/operate/explain.md reads status.waits, and
// compares what is printed with what the page shows.
func (w *fixture) documented(t *testing.T, kubeconfig string) {
	g := NewWithT(t)
	page, err := os.ReadFile("../../docs/operate/explain.md")
	g.Expect(err).NotTo(HaveOccurred())
	const begin = "kubectl get rke2controlplane demo -o jsonpath='{range .status.waits"
	_, rest, found := strings.Cut(string(page), begin)
	g.Expect(found).To(BeTrue(), "the page has no command that begins with %s", begin)
	path, rest, _ := strings.Cut(rest, "'\n```\n\n```\n")
	want, _, _ := strings.Cut(rest, "```")
	get := func(format string) string {
		out, err := exec.CommandContext(t.Context(), apiserver.Kubectl(t), "get", "rke2controlplane", "cp", "-n", clustertest.Namespace,
			"--kubeconfig", kubeconfig, "-o", format).CombinedOutput()
		g.Expect(err).NotTo(HaveOccurred(), string(out))
		return string(out)
	}
	g.Expect(get("jsonpath={range .status.waits" + path)).To(Equal(want))
	g.Expect(get("wide")).To(And(ContainSubstring("WAITS FOR"), ContainSubstring(w.cp.Status.Waits[0].Rule)))
}

func (w *fixture) withNoRights(t *testing.T) {
	g := NewWithT(t)
	_, err := command(t, "explain", "c", "-n", clustertest.Namespace, "--kubeconfig", w.operator("none"))
	g.Expect(code(err)).To(Equal(exitFailure))
	g.Expect(err).To(MatchError(ContainSubstring(
		`missing permission: get clusters in namespace demo of the management cluster; sufficient RBAC rule: {apiGroups: ["cluster.x-k8s.io"], resources: ["clusters"], verbs: ["get"], resourceNames: ["c"]}`)))
}

func (w *fixture) paused(t *testing.T) {
	g := NewWithT(t)
	w.set(t, func() { w.cluster.Spec.Paused = ptr.To(true) })
	result, err := w.session().Explain(t.Context())
	g.Expect(err).NotTo(HaveOccurred())
	g.Expect(result.State).To(Equal(explain.Paused))
	g.Expect(result.Paused).To(ConsistOf("Cluster demo/c has spec.paused: true"))
	w.set(t, func() { w.cluster.Spec.Paused = nil })
}

// set changes the Cluster.
func (w *fixture) set(t *testing.T, change func()) {
	t.Helper()
	g := NewWithT(t)
	g.Expect(w.api.Get(t.Context(), client.ObjectKeyFromObject(w.cluster), w.cluster)).To(Succeed())
	before := w.cluster.DeepCopy()
	change()
	g.Expect(w.api.Patch(t.Context(), w.cluster, client.MergeFrom(before))).To(Succeed())
}

// Who holds up a drain is found in the workload cluster itself.
func (w *fixture) draining(t *testing.T) {
	g := NewWithT(t)
	w.drain(w.servers[0])
	var out bytes.Buffer
	err := (&explaining{}).once(t.Context(), w.session(), &out)
	g.Expect(err).To(MatchError(errBlocked))
	g.Expect(out.String()).To(And(
		ContainSubstring("Machine m0, step 4 of 9"),
		ContainSubstring("Machine controller: DrainingNode"), ContainSubstring("Drain not completed yet"),
		ContainSubstring("blocked by! Pod default/cart-0: PodDisruptionBudget cart allows 0 disruptions: 1 healthy pod, 1 required"),
		Not(ContainSubstring("etcd-n0")), Not(ContainSubstring("Forbidden")),
	))
	g.Expect(strings.Count(out.String(), "\n")).To(BeNumerically("<=", 24))
}

// A watch prints all changes, and returns the outcome of the last observation.
func (w *fixture) watch(t *testing.T) {
	g := NewWithT(t)
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	out := &printed{}
	ended := make(chan error, 1)
	go func() { ended <- (&explaining{}).follow(ctx, w.session(), out) }()
	g.Eventually(out.String).WithTimeout(time.Minute).Should(ContainSubstring("blocked"))
	w.set(t, func() { w.cluster.Spec.Paused = ptr.To(true) })
	g.Eventually(out.String).WithTimeout(time.Minute).Should(ContainSubstring("has spec.paused: true"))
	w.set(t, func() { w.cluster.Spec.Paused = nil })
	g.Eventually(func() int { return strings.Count(out.String(), "demo/c, control plane") }).WithTimeout(time.Minute).Should(Equal(3))
	cancel()
	g.Eventually(ended).WithTimeout(time.Minute).Should(Receive(MatchError(errBlocked)))
}

func (w *fixture) hostRemains(t *testing.T) {
	g := NewWithT(t)
	w.release(w.servers[0])
	result, err := w.session().Explain(t.Context())
	g.Expect(err).NotTo(HaveOccurred())
	g.Expect(result.Leaving.Step).To(Equal(plan.Destruction))
	g.Expect(result.BlockingObjects).To(ContainElement(And(HaveField("Kind", "LabMachine"), HaveField("Why", "finalizer lab.example.com/host"))))
}

// A change of observation times alone is not printed again.
func TestEssence(t *testing.T) {
	at := time.Now()
	e := func(blocker model.Blocker, lag uint64, now time.Time) explain.Explanation {
		return explain.Explanation{Now: now, UnhealthyMembers: []explain.Row{{Lag: lag}}, Waits: []explain.Wait{{Wait: model.Wait{Blockers: []model.Blocker{blocker}}}}}
	}
	first := e(model.Blocker{Kind: "etcd member", Since: at}, 1, at)
	same := essence(first) == essence(e(model.Blocker{Kind: "etcd member", Since: at.Add(time.Second)}, 2, at.Add(time.Second)))
	if !same || first.Waits[0].Blockers[0].Since != at || first.UnhealthyMembers[0].Lag != 1 {
		t.Errorf("same %v, %+v", same, first)
	}
	if essence(e(model.Blocker{Kind: "Machine", Since: at}, 1, at)) == essence(e(model.Blocker{Kind: "Machine", Since: at.Add(time.Second)}, 1, at)) {
		t.Error("a new phase of a Machine is news")
	}
}

func TestExitCodes(t *testing.T) {
	for want, err := range map[int]error{
		0: nil, exitFailure: errors.New("no connection"), exitViolation: errViolation,
		exitInProgress: outcome(explain.InProgress), exitBlocked: outcome(explain.Blocked),
	} {
		if got := code(err); got != want {
			t.Errorf("%v: exit code %d, want %d", err, got, want)
		}
	}
	if outcome(explain.Settled) != nil || code(outcome(explain.Paused)) != exitBlocked {
		t.Error("settled is 0, paused is 4")
	}
}

// No output of the plugin controls a terminal.
func TestOutputStaysText(t *testing.T) {
	const message = "red\x1b[31m\x7f\u009b\u202e\U000e0001é"
	g, result := NewWithT(t), inspect.Outlook{Warnings: []string{message + "\nnext"}}
	result.Waits = []model.Wait{{Message: message}}
	controls := func(text string) bool {
		return strings.ContainsFunc(text, func(r rune) bool { return r != '\n' && !unicode.IsGraphic(r) })
	}
	var text, encoded bytes.Buffer
	g.Expect((&output{}).write(&text, result)).To(Succeed())
	g.Expect((&output{format: "json"}).write(&encoded, result)).To(Succeed())
	g.Expect([]string{text.String(), encoded.String(), errorText(errors.New(message))}).To(HaveEach(And(ContainSubstring("é"), Not(Satisfy(controls)))))
	g.Expect(text.String()).To(ContainSubstring("é next\n"))
	var decoded inspect.Outlook
	g.Expect(json.Unmarshal(encoded.Bytes(), &decoded)).To(Succeed())
	g.Expect(decoded.Warnings).To(Equal(result.Warnings))
}

func TestBadFlags(t *testing.T) {
	for _, args := range [][]string{{"explain"}, {"plan", "c", "-o", "yaml"}, {"members", "c", "--kubeconfig", "/no/such/file"}} {
		if _, err := command(t, args...); code(err) != exitFailure {
			t.Errorf("%v: %v", args, err)
		}
	}
}
