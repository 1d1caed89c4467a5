package main

import (
	"context"
	"os"
	"strings"
	"testing"
	"time"

	. "github.com/onsi/gomega"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/tools/clientcmd"
	"sigs.k8s.io/controller-runtime/pkg/client"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/plugin/check"
	"github.com/drover-project/drover/internal/plugin/fleet"
	"github.com/drover-project/drover/internal/plugin/inspect"
	"github.com/drover-project/drover/internal/plugin/operate"
	"github.com/drover-project/drover/internal/plugin/rollout"
	"github.com/drover-project/drover/test/support/builder"
	"github.com/drover-project/drover/test/support/clustertest"
	"github.com/drover-project/drover/test/support/reporttest"
)

// upgraded is a cluster for which a test plays the manager and Cluster API.
type upgraded struct {
	*checked
	// kubeconfig has only the permissions that the manual lists for upgrade.
	kubeconfig string
}

// running is a command that runs beside the test.
type running struct {
	*printed
	interrupt context.CancelFunc
	ended     chan error
}

// start begins an upgrade. answer is what the user types, empty without a terminal.
func (w *upgraded) start(t *testing.T, answer string, u rollout.Upgrade, skip ...string) running {
	g := NewWithT(t)
	config, err := clientcmd.BuildConfigFromFlags("", w.kubeconfig)
	g.Expect(err).NotTo(HaveOccurred())
	u.Client, _, err = newWriter(config)
	g.Expect(err).NotTo(HaveOccurred())
	r := running{printed: &printed{}, ended: make(chan error, 1)}
	u.Console, u.Pause = operate.NewConsole(nil, r), 20*time.Millisecond
	if answer != "" {
		u.Console = operate.NewConsole(strings.NewReader(answer+"\n"), r)
		u.Console.Size = func() (int, int) { return 80, 24 }
	}
	command := &upgrading{upgrade: u, checkFlags: checkFlags{options: check.Options{MaxSnapshotAge: time.Hour, Skip: skip}}}
	command.options.Target, err = parseVersion("1.36.3")
	g.Expect(err).NotTo(HaveOccurred())
	var ctx context.Context
	ctx, r.interrupt = context.WithCancel(t.Context())
	open := func(client.ObjectKey) (*inspect.Session, error) { return w.sessionWith(w.kubeconfig), nil }
	go func() { r.ended <- command.with(ctx, []client.ObjectKey{client.ObjectKeyFromObject(w.cluster)}, open) }()
	return r
}

func (r running) shows(t *testing.T, text string) {
	t.Helper()
	NewWithT(t).Eventually(r.String, time.Minute, 10*time.Millisecond).Should(ContainSubstring(text))
}

// endsWith waits for the end, and compares the exit code.
func (r running) endsWith(t *testing.T, want int, texts ...string) {
	t.Helper()
	var err error
	g := NewWithT(t)
	g.Eventually(r.ended, time.Minute).Should(Receive(&err), r.String)
	all := r.String()
	if code(err) == exitFailure {
		all += errorText(err)
	}
	g.Expect(code(err)).To(Equal(want), all)
	for _, text := range texts {
		g.Expect(all).To(ContainSubstring(text))
	}
}

// report stores the verdict of the manager about the current spec.
func (w *upgraded) report(v controlplanev1.Verdict) {
	w.g.Expect(w.api.Get(w.Context(), client.ObjectKeyFromObject(w.cp), w.cp)).To(Succeed())
	w.cp.Status.Verdict, w.cp.Status.Waits = &v, nil
	if v.State == controlplanev1.VerdictProgressing {
		w.cp.Status.Waits = []controlplanev1.Wait{{Rule: "join_one_server_at_a_time", Message: v.Message, Since: metav1.Now()}}
	}
	w.reportAvailable()
}

// versions returns the desired versions of the servers and of the workers.
func (w *upgraded) versions() []string {
	w.g.Expect(w.api.Get(w.Context(), client.ObjectKeyFromObject(w.cp), w.cp)).To(Succeed())
	w.g.Expect(w.api.Get(w.Context(), client.ObjectKeyFromObject(w.deployment), w.deployment)).To(Succeed())
	return []string{w.cp.Spec.Version, w.deployment.Spec.Template.Spec.Version}
}

func (w *upgraded) run(t *testing.T, args ...string) (string, int) {
	out, err := command(t, append(args, "--kubeconfig", w.kubeconfig)...)
	if code(err) == exitFailure {
		out += errorText(err)
	}
	return out, code(err)
}

func TestUpgrade(t *testing.T) {
	w := &upgraded{checked: newChecked(t)}
	w.kubeconfig = w.operator("upgrader", append(documentedRules(t, "check"), documentedRules(t, "upgrade")...)...)
	w.report(controlplanev1.Verdict{State: controlplanev1.VerdictSettled})
	t.Run("nothing changes without a yes", w.withoutYes)
	t.Run("nothing changes against a check or a tool", w.refusals)
	t.Run("hold and resume", w.holdAndResume)
	t.Run("servers, then workers", w.serversThenWorkers)
	t.Run("not started", w.notStarted)
	t.Run("doctor", w.doctor)
}

func (w *upgraded) withoutYes(t *testing.T) {
	w.start(t, "", rollout.Upgrade{DryRun: true}).endsWith(t, 0, "Ready to upgrade the cluster to v1.36.3+rke2r1.\n",
		"Servers     3 replaced, one at a time", "Workers     MachineDeployment workers (1 worker), after the servers", "snapshot       warning", "dry run")
	w.start(t, "", rollout.Upgrade{}).endsWith(t, exitFailure, "nothing is changed: there is no terminal to ask: use --yes")
	w.start(t, " ", rollout.Upgrade{}).endsWith(t, exitFailure, "Upgrade now? [y/N]", "nothing is changed")
	NewWithT(t).Expect(w.versions()).To(HaveEach(oldVersion))
}

func (w *upgraded) refusals(t *testing.T) {
	w.kubelet("w0", "v1.30.1+rke2r1")
	w.start(t, "", rollout.Upgrade{Yes: true}).endsWith(t, exitBlocked, "Needs you: blocked by the check worker-skew. Nothing is changed.", "upgrade these workers")
	w.start(t, "", rollout.Upgrade{DryRun: true}, "worker-skew", "hosts").endsWith(t, 0)
	w.kubelet("w0", "unknown")
	w.start(t, "", rollout.Upgrade{Yes: true}).endsWith(t, exitUnknown, "no result of the check worker-skew")
	w.kubelet("w0", oldVersion)

	w.edit(w.cp, func() {
		w.cp.Labels = map[string]string{"kustomize.toolkit.fluxcd.io/name": "clusters", "kustomize.toolkit.fluxcd.io/namespace": "flux-system"}
	})
	w.start(t, "", rollout.Upgrade{Yes: true}).endsWith(t, exitBlocked, "another tool owns the version",
		"set spec.version of RKE2ControlPlane cp to v1.36.3+rke2r1 in Git, at the source of Flux's Kustomization flux-system/clusters")
	w.edit(w.cp, func() { w.cp.Labels = nil })
	NewWithT(t).Expect(w.versions()).To(HaveEach(oldVersion))
}

func (w *upgraded) holdAndResume(t *testing.T) {
	g := NewWithT(t)
	says := func(want string, wantCode int, args ...string) {
		t.Helper()
		out, code := w.run(t, args...)
		g.Expect(out).To(ContainSubstring(want))
		g.Expect(code).To(Equal(wantCode), out)
		w.versions()
	}
	says("demo/c is not held.", 0, "resume", "demo/c")
	says("demo/c is held.", 0, "hold", "cp", "-n", "demo", "--reason", "look first")
	g.Expect(w.cp.Annotations).To(HaveKeyWithValue(controlplanev1.HoldRolloutAnnotation, "look first"))
	before := w.cp.ResourceVersion
	says("already held: look first.", 0, "hold", "demo/cp", "--reason", "look first")
	g.Expect(w.cp.ResourceVersion).To(Equal(before))
	says("your reason is added: mine too", 0, "hold", "demo/cp", "--reason", "mine too")
	says("demo/c stays held: look first.", 0, "resume", "demo/c", "--reason", "mine too")
	w.start(t, "", rollout.Upgrade{DryRun: true}).endsWith(t, 0, "Hold        look first; no server is begun before: kubectl drover resume c -n demo")

	hold := client.RawPatch("application/merge-patch+json", []byte(`{"spec":{"rollout":{"hold":true}}}`))
	g.Expect(w.api.Patch(t.Context(), w.cp, hold, client.FieldOwner("helm"))).To(Succeed())
	says("remove spec.rollout.hold of RKE2ControlPlane cp in the source of the tool helm", exitBlocked, "resume", "demo/c")
	g.Expect(w.cp.Annotations).To(HaveKey(controlplanev1.HoldRolloutAnnotation))
	w.edit(w.cp, func() { w.cp.Spec.Rollout.Hold = nil })
	g.Expect(w.api.Patch(t.Context(), w.cp, hold, client.FieldOwner("kubectl-patch"))).To(Succeed())
	says("demo/c is resumed.", 0, "resume", "demo/c")
	g.Expect(w.cp.Annotations).NotTo(HaveKey(controlplanev1.HoldRolloutAnnotation))
	g.Expect(w.cp.Spec.Rollout.Hold).To(BeNil())

	says("Cluster demo/other does not exist", exitFailure, "hold", "other", "-n", "demo")
	says("name a CLUSTER", exitFailure, "hold", "-n", "demo")
	says("without -n", exitFailure, "hold", "demo/c", "-n", "other")
	w.report(controlplanev1.Verdict{State: controlplanev1.VerdictSettled})
}

func (w *upgraded) serversThenWorkers(t *testing.T) {
	g := NewWithT(t)
	first := w.start(t, "y", rollout.Upgrade{})
	first.shows(t, "Upgrading the servers. Nothing needs you.\n\nMACHINE       ROLE    VERSION  STEP     FOR\nm0            server  1.36.2   waiting\n")
	stuck := controlplanev1.Verdict{State: controlplanev1.VerdictNeedsOperator, Cause: "Drain", Rule: "drain_before_member_removal", Message: "Machine m0 is being drained"}
	w.report(stuck)
	first.shows(t, "Needs you: a drain does not end.")
	w.start(t, "", rollout.Upgrade{Yes: true}).endsWith(t, exitBlocked, "Machine m0 is being drained", "stuck-drain.md")
	w.report(controlplanev1.Verdict{State: controlplanev1.VerdictProgressing, Message: "a step"})
	first.shows(t, "a step")
	first.interrupt()
	first.endsWith(t, exitInProgress, "Neither the servers nor the workers need the command", "Run the same command again")
	w.start(t, "", rollout.Upgrade{Timeout: 200 * time.Millisecond}).endsWith(t, exitInProgress, "is already set")
	g.Expect(w.versions()).To(Equal([]string{newVersion, oldVersion}))
	g.Expect(w.deployment.Annotations).To(HaveKeyWithValue(controlplanev1.FollowServersAnnotation, newVersion))

	asManager := func() {
		w.versions()
		w.edit(w.deployment, func() {
			w.deployment.Spec.Template.Spec.Version = newVersion
			w.deployment.Annotations = map[string]string{controlplanev1.FollowedVersionAnnotation: newVersion}
		})
	}
	asManager()
	w.report(controlplanev1.Verdict{State: controlplanev1.VerdictSettled}) // as for a moment after the change
	second := w.start(t, "", rollout.Upgrade{Yes: true})
	second.shows(t, "MachineDeployment workers has got the version")
	w.edit(w.deployment, func() { w.deployment.Spec.Template.Spec.Version = oldVersion })
	second.endsWith(t, exitBlocked, "Stopped: the workers have got another version.")
	g.Expect(w.versions()).To(Equal([]string{newVersion, oldVersion}))

	third := w.start(t, "", rollout.Upgrade{Yes: true})
	third.shows(t, "MachineDeployment workers is next")
	g.Expect(w.versions()).To(Equal([]string{newVersion, oldVersion}))
	g.Expect(w.deployment.Annotations).To(Equal(map[string]string{controlplanev1.FollowServersAnnotation: newVersion}))
	asManager()
	w.edit(w.worker, func() { w.worker.Spec.Version = newVersion })
	third.endsWith(t, 0, "The upgrade to v1.36.3+rke2r1 is complete.")
}

// notStarted asks about a cluster in its first second: no Cluster as the owner, no status, and an endpoint that must not be tried.
func (w *upgraded) notStarted(t *testing.T) {
	g := NewWithT(t)
	cluster := builder.Cluster(clustertest.Namespace, "new", "new-cp")
	cluster.Spec.ControlPlaneEndpoint = w.cluster.Spec.ControlPlaneEndpoint
	w.create(cluster)
	cluster.Status.Initialization.InfrastructureProvisioned = new(true)
	w.status(cluster)
	cp := builder.ControlPlane(cluster, "LabMachineTemplate", "t")
	cp.OwnerReferences = []metav1.OwnerReference{{APIVersion: "v1", Kind: "Secret", Name: "new-shim", UID: "1"}} // as a topology creates it
	w.create(cp)
	endpoint := newGate(t, w.config)
	kubeconfig, err := os.ReadFile(endpoint.kubeconfig)
	g.Expect(err).NotTo(HaveOccurred())
	w.create(&corev1.Secret{ObjectMeta: metav1.ObjectMeta{Namespace: cp.Namespace, Name: "new-kubeconfig"}, Data: map[string][]byte{"value": kubeconfig}})
	out, code := w.run(t, "explain", "demo/new")
	g.Expect(out).To(And(HavePrefix("Not started yet. Nothing needs you.\n"), Not(MatchRegexp(reporttest.Alarm.String()))))
	g.Expect(code).To(Equal(exitInProgress))
	out, code = w.run(t, "plan", "demo/new-cp", "--version", "1.36.3r2")
	g.Expect(out).To(And(HavePrefix("1 server added"), ContainSubstring("-> v1.36.3+rke2r2")))
	g.Expect(code).To(BeZero())
	g.Expect(endpoint.seen()).To(BeEmpty())
	g.Expect(fleet.ClusterOf(cp)).To(And(HaveField("State", fleet.Provisioning), HaveField("Message", HavePrefix("creating")), HaveField("NeedsOperator", false)))
}
