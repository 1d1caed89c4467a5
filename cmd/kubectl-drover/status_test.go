package main

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"os/exec"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	. "github.com/onsi/gomega"
	corev1 "k8s.io/api/core/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/tools/clientcmd"
	clientcmdapi "k8s.io/client-go/tools/clientcmd/api"
	"sigs.k8s.io/controller-runtime/pkg/client"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/test/support/apiserver"
)

const statusPage = "../../docs/operate/explain.md"

// statusWorld is a real API server with clusters in the namespaces demo and shop.
type statusWorld struct {
	*fixture
	// reader has the rules of the manual in namespace demo.
	reader *rest.Config
	admin  string
}

func startManagement(t testing.TB, namespaces ...string) (*rest.Config, client.Client) {
	g := NewWithT(t)
	server := apiserver.Start(t, apiserver.Options{Kinds: []apiserver.Kinds{apiserver.Drover, apiserver.ClusterAPI}})
	scheme, err := apiserver.Scheme()
	g.Expect(err).NotTo(HaveOccurred())
	api, err := server.Client(scheme)
	g.Expect(err).NotTo(HaveOccurred())
	for _, name := range namespaces {
		g.Expect(api.Create(t.Context(), &corev1.Namespace{ObjectMeta: metav1.ObjectMeta{Name: name}})).To(Succeed())
	}
	return server.Config, api
}

func TestStatus(t *testing.T) {
	w := statusWorld{fixture: &fixture{T: t, g: NewWithT(t)}}
	w.config, w.api = startManagement(t, "demo", "shop")
	w.admin = apiserver.Kubeconfig(t, w.config, &clientcmdapi.AuthInfo{ClientCertificateData: w.config.CertData, ClientKeyData: w.config.KeyData})
	var err error
	w.reader, err = clientcmd.BuildConfigFromFlags("", w.operator("reader", documentedRules(t, "status")...))
	w.g.Expect(err).NotTo(HaveOccurred())

	ready := settledPlane(t, "demo", "a")
	ready.Labels["env"], ready.Labels["chart"] = "overridden", "v2"
	w.g.Expect(store(t.Context(), w.api, ready, map[string]string{"env": "prod"})).To(Succeed())
	rolling := rollOut(settledPlane(t, "demo", "b"), 1, time.Hour, controlplanev1.Wait{Rule: "join_one_server_at_a_time", Message: "joins"})
	w.g.Expect(store(t.Context(), w.api, rolling, map[string]string{"env": "test"})).To(Succeed())
	blocked := rollOut(settledPlane(t, "shop", "c"), 0, time.Hour, controlplanev1.Wait{Rule: "keep_quorum", Message: "stuck\x1b[2J\u009b", NeedsOperator: true})
	w.g.Expect(store(t.Context(), w.api, blocked, nil)).To(Succeed())

	t.Run("choice", w.choice)
	t.Run("json", w.json)
	t.Run("ui", w.ui)
	t.Run("errors", w.errors)
	t.Run("settings", w.settings)
	t.Run("columns of kubectl get", w.columns)
	t.Run("interrupted watch", w.interrupted)
	t.Run("watch", w.watchStatus)
}

var statusRow = regexp.MustCompile(`(?m)^(?:\w+ +)?([a-z]) +(?:a-cp +)?(ready|rolling-out|blocked!) `)

func (w statusWorld) choice(t *testing.T) {
	for _, c := range []struct {
		args, names string
		code        int
	}{
		{"-A", "cba", exitBlocked}, {"-n demo", "ba", exitInProgress}, {"-n demo -o wide a", "a", 0}, {"-A b-cp", "b", exitInProgress},
		{"-A -l env=prod", "a", 0}, {"-A -l env!=prod", "cb", exitBlocked}, {"-A -l chart=v2,env=prod", "a", 0}, {"-A -l env=overridden", "", 0}, {"", "", 0},
	} {
		out, err := command(t, append(strings.Fields("status "+c.args), "--kubeconfig", w.admin)...)
		names := ""
		for _, match := range statusRow.FindAllStringSubmatch(out, -1) {
			names += match[1]
		}
		if names != c.names || code(err) != c.code || strings.HasPrefix(out, "Found no cluster") != (names == "") || strings.ContainsAny(out, "\x1b\u009b") {
			t.Errorf("status %s: want %q and code %d, got %v:\n%s", c.args, c.names, c.code, err, out)
		}
	}
}

func (w statusWorld) json(t *testing.T) {
	g := NewWithT(t)
	out, err := command(t, "status", "-A", "-o", "json", "--kubeconfig", w.admin)
	g.Expect(err).To(MatchError(errBlocked))
	var got struct {
		SchemaVersion int
		Clusters      []map[string]any
		Summary       json.RawMessage
	}
	g.Expect(json.Unmarshal([]byte(out), &got)).To(Succeed())
	g.Expect(got.SchemaVersion).To(Equal(1))
	g.Expect(string(got.Summary)).To(MatchJSON(`{"total": 3, "needOperator": 1, "inProgress": 1, "ready": 1, "places": 0}`))
	g.Expect(got.Clusters[0]).To(And(
		HaveKeyWithValue("name", "c"), HaveKeyWithValue("state", "blocked"), HaveKeyWithValue("needsOperator", true), HaveKeyWithValue("rule", "keep_quorum"),
		HaveKeyWithValue("failureTolerance", 1.0), HaveKeyWithValue("members", HaveLen(3)), HaveKey("certificatesExpireAt"), HaveKey("newestSnapshotAt"),
		HaveKeyWithValue("runbook", HavePrefix(model.Manual+"operate/")),
	))
	g.Expect(got.Clusters[1]).NotTo(HaveKey("runbook"))
	g.Expect(out).To(And(ContainSubstring(`stuck\u001b[2J\u009b`), Not(ContainSubstring("preRKE2Commands"))))
	g.Expect(command(t, "status", "-o", "json", "--kubeconfig", w.admin)).To(ContainSubstring(`"clusters": []`))
}

func (w statusWorld) errors(t *testing.T) {
	reader, other, silent, closed := newGate(t, w.reader), newGate(t, w.config), newGate(t, w.config), newGate(t, w.config)
	other.fail(func(w http.ResponseWriter, r *http.Request) bool { http.NotFound(w, r); return true })
	silent.fail(func(_ http.ResponseWriter, r *http.Request) bool { <-r.Context().Done(); return true })
	closed.Close()
	lister := w.operator("lister", rbacv1.PolicyRule{APIGroups: []string{controlplanev1.GroupVersion.Group}, Resources: []string{"rke2controlplanes"}, Verbs: []string{"list"}})
	for _, c := range []struct{ kubeconfig, args, want string }{
		{w.admin, "-o yaml", `--output yaml: choose "wide" or "json"`},
		{w.admin, "-l env=(", `invalid label selector "env=("`},
		{w.admin, "-n a/b", `invalid namespace "a/b"`},
		{w.admin, "-n demo c", `found no cluster "c" with an RKE2ControlPlane in namespace demo; use -A`},
		{reader.kubeconfig, "-A", "use --namespace instead of --all-namespaces"},
		{lister, "-n demo -l env", "resources: [clusters], verbs: [list, watch]"},
		{lister, "-n demo --watch", "failed to watch rke2controlplanes.controlplane.cluster.x-k8s.io"},
		{other.kubeconfig, "", "does not serve controlplane.cluster.x-k8s.io/v1beta2"},
		{silent.kubeconfig, "--request-timeout 50ms", "check that the API server " + silent.URL + " is reachable"},
		{closed.kubeconfig, "--watch", "check that the API server " + closed.URL + " is reachable"},
	} {
		out, err := command(t, append(strings.Fields("status "+c.args), "--kubeconfig", c.kubeconfig)...)
		if code(err) != exitFailure || !strings.Contains(err.Error(), c.want) || out != "" {
			t.Errorf("status %s: want %q, got %v and %q", c.args, c.want, err, out)
		}
	}
}

// interrupter ends a command as soon as the command prints.
type interrupter func()

func (i interrupter) Write(p []byte) (int, error) { i(); return len(p), nil }

// interrupted checks that a watch that has seen no cluster does not report success.
func (w statusWorld) interrupted(t *testing.T) {
	for want, responds := range map[string]bool{"interrupted before": false, `found no cluster "typo"`: true} {
		ctx, interrupt := context.WithCancel(t.Context())
		gate := newGate(t, w.reader)
		if !responds {
			gate.fail(func(_ http.ResponseWriter, r *http.Request) bool { interrupt(); <-r.Context().Done(); return true })
		}
		c := root()
		c.SetOut(interrupter(interrupt))
		c.SetArgs([]string{"status", "typo", "-w", "-n", "demo", "--kubeconfig", gate.kubeconfig})
		if err := c.ExecuteContext(ctx); code(err) != exitFailure || !strings.Contains(err.Error(), want) {
			t.Errorf("want %q, got %v", want, err)
		}
		interrupt()
	}
}

func (w statusWorld) columns(t *testing.T) {
	g := NewWithT(t)
	get := func(args ...string) string {
		out, err := exec.CommandContext(t.Context(), apiserver.Kubectl(t), append([]string{"get", "--kubeconfig", w.admin, "--cache-dir", t.TempDir()}, args...)...).CombinedOutput()
		g.Expect(err).NotTo(HaveOccurred(), string(out))
		t.Log("\n" + string(out))
		return string(out)
	}
	g.Expect(store(t.Context(), w.api, settledPlane(t, "default", "payments-prod"), nil)).To(Succeed())
	for line := range strings.Lines(get("rke2controlplanes", "-A")) {
		g.Expect(len(line)).To(BeNumerically("<=", 121), line)
	}
	wide := get("rke2controlplanes", "-n", "demo", "-o", "wide")
	heading, _, _ := strings.Cut(wide, "\n")
	names := slices.Sorted(slices.Values(strings.Fields(heading)))
	g.Expect(slices.Compact(slices.Clone(names))).To(Equal(names))
	g.Expect(strings.Index(heading, "WAITS FOR")).To(BeNumerically("<=", 120))
	g.Expect(wide).To(HaveSuffix("   join_one_server_at_a_time\n"))
}

func (w statusWorld) watchStatus(t *testing.T) {
	g, gate := NewWithT(t), newGate(t, w.reader)
	g.SetDefaultEventuallyTimeout(5 * time.Minute)
	ctx, interrupt := context.WithCancel(t.Context())
	defer interrupt()
	var out printed
	c := root()
	c.SetOut(&out)
	c.SetArgs([]string{"status", "-w", "-n", "demo", "-l", "env", "--kubeconfig", gate.kubeconfig})
	ended := make(chan error, 1)
	go func() { ended <- c.ExecuteContext(ctx) }()
	read := 0
	next := func(pattern string) {
		t.Helper()
		var news string
		g.Eventually(func() string { news = out.String()[read:]; return news }).Should(MatchRegexp(pattern + "$"))
		g.Expect(news).To(MatchRegexp("^" + pattern + "$"))
		read += len(news)
	}
	b := &controlplanev1.RKE2ControlPlane{ObjectMeta: metav1.ObjectMeta{Namespace: "demo", Name: "b-cp"}}
	report := func(message string) {
		patch := fmt.Appendf(nil, `[{"op": "replace", "path": "/status/waits/0/message", "value": %q}]`, message)
		g.Expect(w.api.Status().Patch(ctx, b, client.RawPatch("application/json-patch+json", patch))).To(Succeed())
	}
	next(`NAME .*\nb .* joins\na .*\n\n2 clusters: 1 in progress, 1 ready.\n`)

	a := &controlplanev1.RKE2ControlPlane{ObjectMeta: metav1.ObjectMeta{Namespace: "demo", Name: "a-cp"}}
	g.Expect(w.api.Patch(ctx, a, client.RawPatch("application/merge-patch+json", []byte(`{"metadata": {"labels": {"not": "shown"}}}`)))).To(Succeed())
	report("drains")
	next(`b +rolling-out .* drains\n`)

	gate.fail(func(w http.ResponseWriter, _ *http.Request) bool { w.WriteHeader(http.StatusBadGateway); return true })
	gate.CloseClientConnections()
	next(`DISCONNECTED since .*\nfailed to watch .*\n(check .*\n)?`)
	g.Expect(w.api.Delete(ctx, a)).To(Succeed())
	// The first watch after the outage stays open until the test lets its resourceVersion expire.
	expire, once := make(chan struct{}), sync.Once{}
	gate.fail(func(w http.ResponseWriter, r *http.Request) (answered bool) {
		if r.URL.Query().Has("watch") && strings.HasSuffix(r.URL.Path, "rke2controlplanes") {
			once.Do(func() { answered = true })
		}
		if answered {
			w.Header().Set("Content-Type", "application/json")
			_ = http.NewResponseController(w).Flush()
			select {
			case <-expire:
			case <-r.Context().Done():
			}
			_, _ = io.WriteString(w, `{"type": "ERROR", "object": {"kind": "Status", "apiVersion": "v1", "status": "Failure", "reason": "Expired", "code": 410}}`)
		}
		return answered
	})
	next(`Connected again at .*\na +gone .* deleted, or no longer selected\n`)
	report("missed by the watch")
	close(expire)
	next(`b +rolling-out .* missed by the watch\n`)

	g.Expect(store(ctx, w.api, settledPlane(t, "demo", "d"), nil)).To(Succeed())
	label, err := exec.CommandContext(ctx, apiserver.Kubectl(t), "label", "cluster", "d", "env=new", "-n", "demo", "--kubeconfig", w.admin, "--cache-dir", t.TempDir()).CombinedOutput()
	g.Expect(err).NotTo(HaveOccurred(), string(label))
	next(`(d +unknown .*\n)?d +ready .*\n`)
	g.Expect(w.api.Delete(ctx, b)).To(Succeed())
	next(`b +gone .*\n`)

	interrupt()
	g.Eventually(ended).Should(Receive(BeNil()))
	g.Expect(slices.Compact(slices.Sorted(slices.Values(gate.seen())))).To(Equal([]string{
		"GET /apis/cluster.x-k8s.io/v1beta2/namespaces/demo/clusters watch=",
		"GET /apis/cluster.x-k8s.io/v1beta2/namespaces/demo/clusters watch=true",
		"GET /apis/controlplane.cluster.x-k8s.io/v1beta2/namespaces/demo/rke2controlplanes watch=",
		"GET /apis/controlplane.cluster.x-k8s.io/v1beta2/namespaces/demo/rke2controlplanes watch=true",
	}))

	plain := newGate(t, w.reader)
	g.Expect(command(t, "status", "-n", "demo", "--kubeconfig", plain.kubeconfig)).To(HaveSuffix("1 cluster: 1 ready.\n"))
	g.Expect(plain.seen()).To(Equal([]string{
		"GET /apis/controlplane.cluster.x-k8s.io/v1beta2/namespaces/demo/rke2controlplanes watch=",
		"GET /apis/cluster.x-k8s.io/v1beta2/namespaces/demo/clusters watch=",
	}))
}
