package main

import (
	"bytes"
	"context"
	"encoding/json"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	. "github.com/onsi/gomega"
	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	corev1 "k8s.io/api/core/v1"
	networkingv1beta1 "k8s.io/api/networking/v1beta1"
	policyv1 "k8s.io/api/policy/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/client-go/rest"
	clientcmdapi "k8s.io/client-go/tools/clientcmd/api"
	"k8s.io/utils/ptr"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	"sigs.k8s.io/controller-runtime/pkg/client"

	bootstrapv1 "github.com/drover-project/drover/api/bootstrap/v1beta2"
	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/management/secrets"
	"github.com/drover-project/drover/internal/plugin/check"
	"github.com/drover-project/drover/internal/plugin/inspect"
	"github.com/drover-project/drover/internal/workload"
	"github.com/drover-project/drover/test/support/apiserver"
	"github.com/drover-project/drover/test/support/clustertest"
)

func TestCheckRefusesBadInput(t *testing.T) {
	const v = " --version " + newVersion
	for args, want := range map[string]string{
		"c":                               "--version is required",
		"c --version latest":              "expected vX.Y.Z+rke2rN",
		"c --version v1.36":               "expected vX.Y.Z+rke2rN",
		v:                                 "name a CLUSTER",
		"c -A" + v:                        "not both",
		"c -l a=b" + v:                    "not both",
		"c d" + v:                         "at most 1 arg",
		"c -o yaml" + v:                   `choose "json"`,
		"c --skip pdb" + v:                `--skip "pdb": choose from version, `,
		"c --min-api-uptime=-1s" + v:      "--min-api-uptime must not",
		"c --max-snapshot-age=0" + v:      "--max-snapshot-age must be",
		"c --workload-call-timeout=0" + v: "must be greater than 0",
		"c" + v + " --skip " + strings.Join(check.Names(), ","): "leaves no check",
	} {
		_, err := command(t, append([]string{"check", "--kubeconfig", t.TempDir() + "/none"}, strings.Fields(args)...)...)
		NewWithT(t).Expect(err).To(MatchError(ContainSubstring(want)), args)
		NewWithT(t).Expect(code(err)).To(Equal(exitFailure))
	}
}

// TestCheck has a real API server and real etcd members. Each step builds on the steps before.
func TestCheck(t *testing.T) {
	w := newChecked(t)
	t.Run("passes", w.passes)
	t.Run("certificates of workers", w.workerCertificates)
	t.Run("version and skew", w.versions)
	t.Run("health check and pause", w.rolloutWaits)
	t.Run("gates", w.gates)
	t.Run("plan knows what hosts run", w.planKnowsWhatHostsRun)
	t.Run("settings", w.settings)
	t.Run("topology", w.topology)
	t.Run("removed APIs", w.removedAPIs)
	t.Run("removed flags", w.removedFlags)
	t.Run("charts and hosts", w.chartsAndHosts)
	t.Run("budgets", w.budgets)
	t.Run("task pods", w.taskPods)
	t.Run("permissions", w.permissions)
	t.Run("many clusters", w.manyClusters)
	t.Run("snapshot, CA and alarm", w.backupAndEtcd)
}

func (w *checked) passes(t *testing.T) {
	g := NewWithT(t)
	a := w.check(t, newVersion)
	g.Expect(with(a.Clusters[0], check.Passed)).To(HaveLen(len(check.Names())-1), a.Text())
	g.Expect(a.of(check.Snapshot)).To(HavePrefix("warning: the control plane has no bucket"))
	g.Expect(a.of(check.EtcdSpace)).To(Equal("passed: the largest database has 1 MiB of 2048 MiB (0%)"))
	g.Expect(a.of(check.Rollout)).To(Equal("passed: the plan completes: 3 servers replaced, 0 changed in place"))
	g.Expect(a.code).To(BeZero())
	k := question(newVersion)
	k.strict = true
	g.Expect(w.ask(t, k, w.session()).code).To(Equal(exitBlocked))
	k.options.Skip = []string{"snapshot"}
	g.Expect(w.ask(t, k, w.session()).code).To(BeZero())
}

func (w *checked) versions(t *testing.T) {
	g := NewWithT(t)
	g.Expect(w.check(t, "v1.36.1+rke2r1").of(check.Version)).To(MatchRegexp("^blocked: .*a downgrade from"))
	a := w.check(t, "v1.38.0+rke2r1")
	g.Expect(a.of(check.Version)).To(MatchRegexp("^blocked: .*one minor version at a time"))
	g.Expect(a.of(check.RemovedFlags)).To(HavePrefix("unknown: this plugin does not know"))
	g.Expect(a.code).To(Equal(exitBlocked))

	// The specs stay as they are.
	w.kubelet("w0", "v1.33.5+rke2r1")
	w.kubelet("n1", "v1.35.7+rke2r1")
	a = w.check(t, nextMinor)
	g.Expect(a.of(check.WorkerSkew)).To(HavePrefix("blocked: Node w0: kubelet v1.33.5+rke2r1"))
	g.Expect(a.of(check.Version)).To(MatchRegexp("^blocked: .*ahead of version v1.35.7"))
	w.kubelet("w0", oldVersion)
	w.kubelet("n1", oldVersion)
}

func (w *checked) rolloutWaits(t *testing.T) {
	w.edit(w.cp, func() {
		w.cp.Annotations = map[string]string{clusterv1.PausedAnnotation: ""}
		w.cp.Spec.Rollout.HealthChecks = []controlplanev1.HealthCheck{{Name: "cart", APIVersion: "apps/v1", Kind: "Deployment", Namespace: "shop", ObjectName: "cart"}}
	})
	NewWithT(t).Expect(strings.Split(w.check(t, newVersion).of(check.Rollout), "\n")).To(HaveExactElements(
		HavePrefix("blocked: health check cart fails: "), HavePrefix("blocked: RKE2ControlPlane demo/cp has the annotation "+clusterv1.PausedAnnotation),
	))
	w.edit(w.cp, func() { w.cp.Annotations, w.cp.Spec.Rollout.HealthChecks = nil, nil })
}

func (w *checked) removedAPIs(t *testing.T) {
	g := NewWithT(t)
	g.Expect(w.check(t, nextMinor).of(check.RemovedAPIs)).To(HavePrefix("passed: no call of an API that 1.37 removes, on 3 API servers"))
	k := question(nextMinor)
	k.options.MinUptime = 24 * time.Hour
	g.Expect(w.ask(t, k, w.session()).of(check.RemovedAPIs)).To(HavePrefix("unknown: the API server on Machine m0 started"))

	foreign := clustertest.Node("n9")
	delete(foreign.Labels, workload.EtcdRoleLabel)
	w.create(foreign)
	w.noRoute = "m1"
	g.Expect(w.check(t, nextMinor).of(check.RemovedAPIs)).To(Equal("unknown: the metrics of the API server on Machine m1 are unknown: no route works\n" +
		"unknown: the metrics of the API server on Node n9 are unknown: the Node belongs to no Machine of the control plane"))
	g.Expect(w.api.Delete(t.Context(), foreign)).To(Succeed())

	list := &unstructured.UnstructuredList{}
	list.SetGroupVersionKind(networkingv1beta1.SchemeGroupVersion.WithKind("ServiceCIDRList"))
	g.Expect(w.api.List(t.Context(), list)).To(Succeed())
	g.Eventually(func() string { return w.check(t, nextMinor).of(check.RemovedAPIs) }).Should(HavePrefix(
		"blocked: a client has called networking.k8s.io/v1beta1 servicecidrs, which Kubernetes 1.37 removes (seen on Machine m0, Machine m2, the endpoint)"))
	g.Expect(w.check(t, newVersion).of(check.RemovedAPIs)).To(HavePrefix("passed"))
	w.noRoute = ""
}

func (w *checked) removedFlags(t *testing.T) {
	g := NewWithT(t)
	w.edit(w.template, func() {
		w.template.Spec.Template.Spec.AgentConfig.Kubelet = &bootstrapv1.ComponentConfig{ExtraArgs: []string{"feature-gates=SidecarContainers=true"}}
	})
	// A spec that already has the version, as before a maintenance window, hides nothing.
	for _, spec := range []string{nextMinor, oldVersion} {
		w.edit(w.cp, func() {
			w.cp.Spec.Version = spec
			w.cp.Spec.ServerConfig.KubeControllerManager = &bootstrapv1.ComponentConfig{ExtraArgs: []string{"concurrent-service-syncs=2"}}
		})
		a := w.check(t, nextMinor)
		g.Expect(strings.Split(a.of(check.RemovedFlags), "\n")).To(HaveExactElements(
			MatchRegexp(`^blocked: RKE2ControlPlane cp: spec.serverConfig.kubeControllerManager.extraArgs\[0\]: .*--concurrent-service-syncs`),
			MatchRegexp(`^blocked: RKE2ConfigTemplate agents of MachineDeployment workers: .*feature gate SidecarContainers`),
		))
		g.Expect(a.of(check.Version)).NotTo(ContainSubstring("concurrent-service-syncs"))
	}
	g.Expect(w.check(t, newVersion).of(check.RemovedFlags)).To(HavePrefix("passed"))
	w.edit(w.cp, func() { w.cp.Spec.ServerConfig.KubeControllerManager = nil })
}

func (w *checked) budgets(t *testing.T) {
	g := NewWithT(t)
	add := func(name, node string, change func(*corev1.Pod)) {
		pod := clustertest.Pod("none", node)
		pod.Namespace, pod.Name, pod.Labels = metav1.NamespaceDefault, name, map[string]string{"app": "cart", "name": name}
		change(pod)
		w.pod(pod)
	}
	same := func(*corev1.Pod) {}
	add("on-server", "n0", same)
	add("on-worker", "w0", same)
	add("without-machine", "elsewhere", same)
	add("skipped-by-rule", "w0", same)
	add("skipped-by-label", "w0", func(p *corev1.Pod) { p.Labels[clusterv1.PodDrainLabel] = "skip" })
	add("without-budget", "w0", func(p *corev1.Pod) { p.Labels = nil })
	add("of-daemonset", "w0", func(p *corev1.Pod) {
		p.OwnerReferences = []metav1.OwnerReference{{APIVersion: "apps/v1", Kind: "DaemonSet", Name: "d", UID: "d", Controller: ptr.To(true)}}
	})
	w.create(&clusterv1.MachineDrainRule{ObjectMeta: metav1.ObjectMeta{Namespace: clustertest.Namespace, Name: "skip"}, Spec: clusterv1.MachineDrainRuleSpec{
		Drain: clusterv1.MachineDrainRuleDrainConfig{Behavior: clusterv1.MachineDrainRuleDrainBehaviorSkip},
		Pods:  []clusterv1.MachineDrainRulePodSelector{{Selector: &metav1.LabelSelector{MatchLabels: map[string]string{"name": "skipped-by-rule"}}}},
	}})
	budget := &policyv1.PodDisruptionBudget{
		ObjectMeta: metav1.ObjectMeta{Namespace: metav1.NamespaceDefault, Name: "cart"},
		Spec:       policyv1.PodDisruptionBudgetSpec{Selector: &metav1.LabelSelector{MatchLabels: map[string]string{"app": "cart"}}},
	}
	w.create(budget)
	budget.Status = policyv1.PodDisruptionBudgetStatus{ObservedGeneration: 1, CurrentHealthy: 6, DesiredHealthy: 6}
	w.status(budget)
	const both = "blocked: namespace default, pod on-server on Node n0, on-worker on Node w0: PodDisruptionBudget cart allows 0 disruptions: 6 healthy pods, 6 required"
	g.Expect(w.check(t, newVersion).of(check.Budgets)).To(Equal(both))

	w.edit(w.cp, func() { w.cp.Spec.Rollout.InPlace.Mode = controlplanev1.InPlacePrefer })
	g.Expect(w.check(t, newVersion).of(check.Budgets)).To(MatchRegexp("^warning: namespace default, pod on-worker on Node w0: .* not changed in place$"))
	g.Expect(w.check(t, nextMinor).of(check.Budgets)).To(Equal(both))

	w.edit(w.worker, func() { w.worker.Annotations[clusterv1.ExcludeNodeDrainingAnnotation] = "" })
	w.edit(w.servers[0], func() { w.servers[0].Spec.Deletion.NodeDrainTimeoutSeconds = ptr.To[int32](120) })
	g.Expect(w.check(t, nextMinor).of(check.Budgets)).To(MatchRegexp("^warning: namespace default, pod on-server on Node n0: .* after 2m0s without the eviction$"))
	w.edit(w.cp, func() { w.cp.Spec.Rollout.InPlace.Mode = controlplanev1.InPlaceNever })
}

// permissions uses the rules of the manual.
func (w *checked) permissions(t *testing.T) {
	g := NewWithT(t)
	enough := w.operator("enough", documentedRules(t, "check")...)
	g.Eventually(func() error {
		return question(newVersion).one(t.Context(), w.routed(w.sessionWith(enough)), &bytes.Buffer{})
	}).Should(Succeed())

	few := w.operator("few",
		rbacv1.PolicyRule{APIGroups: []string{clusterv1.GroupVersion.Group}, Resources: []string{"clusters", "machines"}, Verbs: []string{"get", "list"}},
		rbacv1.PolicyRule{APIGroups: []string{controlplanev1.GroupVersion.Group}, Resources: []string{"*"}, Verbs: []string{"get", "list"}})
	g.Eventually(func() error { return question(newVersion).one(t.Context(), w.sessionWith(few), &bytes.Buffer{}) }).Should(MatchError(errUnknown))
	a := w.ask(t, question(newVersion), w.sessionWith(few))
	g.Expect(a.code).To(Equal(5))
	g.Expect(with(a.Clusters[0], check.Passed)).To(BeEmpty())
	g.Expect(a.Text()).To(And(ContainSubstring(`secrets "c-kubeconfig" is forbidden`), ContainSubstring(`resources: ["machinedeployments"], verbs: ["list"]`)))

	_, err := command(t, "check", "c", "-n", clustertest.Namespace, "--version", newVersion, "--kubeconfig", w.operator("none"))
	g.Expect(err).To(MatchError(ContainSubstring("missing permission: get clusters")))
	g.Expect(code(err)).To(Equal(exitFailure))
}

func (w *checked) manyClusters(t *testing.T) {
	g := NewWithT(t)
	// The workload cluster of the first session responds only after the rows of the second are printed.
	released, release := context.WithCancel(t.Context())
	hanging := httptest.NewServer(http.HandlerFunc(func(r http.ResponseWriter, _ *http.Request) {
		<-released.Done()
		r.WriteHeader(http.StatusBadGateway)
	}))
	defer hanging.Close()
	defer release()
	slow, quick := w.session(), w.routed(w.session())
	slow.Connector.Clusters = workload.New(workload.Kubeconfigs{Secrets: slow.Client, Adjust: func(c *rest.Config) { *c = rest.Config{Host: hanging.URL} }})
	k, out, done := question(newVersion), &printed{}, make(chan error)
	k.output.format = ""
	go func() {
		open := func(key client.ObjectKey) (*inspect.Session, error) {
			return map[string]*inspect.Session{"slow": slow, "quick": quick}[key.Name], nil
		}
		done <- k.many(t.Context(), []client.ObjectKey{{Name: "slow"}, {Name: "quick"}}, open, out)
	}()
	g.Eventually(out.String).WithTimeout(time.Minute).Should(ContainSubstring("budgets        warning"))
	g.Expect(out.String()).NotTo(ContainSubstring("UNKNOWN"))
	release()
	g.Expect(<-done).To(MatchError(errUnknown), out.String)
	g.Expect(out.String()).To(And(ContainSubstring("UNKNOWN  the workload cluster is unreachable"), HaveSuffix("UNKNOWN. Clusters: 1 unknown, 1 warning.\n")))

	lone := &controlplanev1.RKE2ControlPlane{ObjectMeta: metav1.ObjectMeta{Namespace: metav1.NamespaceDefault, Name: "lone"}, Spec: w.cp.Spec}
	w.create(lone)
	admin := apiserver.Kubeconfig(t, w.config, &clientcmdapi.AuthInfo{ClientCertificateData: w.config.CertData, ClientKeyData: w.config.KeyData})
	text, err := command(t, "check", "-A", "--version", newVersion, "--kubeconfig", admin, "-o", "json")
	g.Expect(err).To(MatchError(errUnknown))
	var report check.Report
	g.Expect(json.Unmarshal([]byte(text), &report)).To(Succeed())
	g.Expect(report.Clusters).To(HaveExactElements(HaveField("Name", "lone"), HaveField("Name", "c")))
	g.Expect(with(report.Clusters[0], check.Unknown)).To(HaveLen(len(check.Names())))
	// Without a kubelet, the plugin has no route to etcd.
	g.Expect(with(report.Clusters[1], check.Unknown)).To(ConsistOf(check.EtcdVersion, check.EtcdAlarms, check.EtcdSpace, check.Rollout))
	_, err = command(t, "check", "-A", "-l", "env=typo", "--version", newVersion, "--kubeconfig", admin)
	g.Expect(err).To(MatchError(ContainSubstring("found no cluster")))
}

func (w *checked) backupAndEtcd(t *testing.T) {
	g := NewWithT(t)
	w.bucket()
	w.cp.Status.NewestSnapshot = &controlplanev1.NewestSnapshotStatus{File: "old", TakenAt: metav1.NewTime(time.Now().Add(-50 * time.Hour))}
	w.status(w.cp)
	add := func(name, cluster string, available metav1.ConditionStatus, age time.Duration) {
		s := &controlplanev1.RKE2Snapshot{ObjectMeta: metav1.ObjectMeta{Namespace: clustertest.Namespace, Name: name}, Spec: controlplanev1.RKE2SnapshotSpec{ClusterName: cluster}}
		w.create(s)
		s.Status.TakenAt = metav1.NewTime(time.Now().Add(-age))
		s.Status.Conditions = []metav1.Condition{{Type: controlplanev1.SnapshotAvailableCondition, Status: available, Reason: "Test", LastTransitionTime: metav1.Now()}}
		w.status(s)
	}
	add("missing", "c", metav1.ConditionFalse, 0)
	add("other", "d", metav1.ConditionTrue, 0)
	g.Expect(w.check(t, newVersion).of(check.Snapshot)).To(Equal("warning: the newest snapshot is 2d2h old"))
	add("new", "c", metav1.ConditionTrue, 2*time.Hour)

	w.caExpires(secrets.ClientCA, time.Now().Add(-time.Minute))
	_, _, leader, _ := w.etcd.Leader(w.etcd.Access(w.session().Connector.Members))
	_, err := pb.NewMaintenanceClient(w.etcd.Conn(w.etcd.Members[0])).Alarm(t.Context(), &pb.AlarmRequest{Action: pb.AlarmRequest_ACTIVATE, MemberID: leader, Alarm: pb.AlarmType_NOSPACE})
	g.Expect(err).NotTo(HaveOccurred())
	a := w.check(t, newVersion)
	g.Expect(a.of(check.Snapshot)).To(HavePrefix("passed: the newest snapshot is 2h"))
	g.Expect(a.of(check.Certificates)).To(HavePrefix("blocked: the CA in Secret c-cca expired on"))
	g.Expect(a.of(check.EtcdAlarms)).To(MatchRegexp("^blocked: etcd member .* has the alarm NOSPACE$"))
}

func (w *checked) workerCertificates(t *testing.T) {
	g := NewWithT(t)
	defer w.workerExpires(time.Now().AddDate(1, 0, 0))
	w.edit(w.worker, func() { delete(w.worker.Annotations, controlplanev1.WorkerCertificatesExpiryAnnotation) })
	g.Expect(w.check(t, newVersion).of(check.Certificates)).To(HavePrefix("unknown: the expiry of the certificate of worker w0 is unknown"))
	at := time.Now().UTC().AddDate(0, 0, 5)
	w.workerExpires(at)
	g.Expect(w.check(t, newVersion).of(check.Certificates)).To(Equal("warning: the certificate of worker w0 expires on " + at.Format(time.DateOnly)))
}
