package restore_test

// Restores beside tools that write objects back, and beside strict admission.

import (
	"fmt"
	"testing"

	. "github.com/onsi/gomega"
	admissionv1 "k8s.io/api/admissionregistration/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	"sigs.k8s.io/cluster-api/util/conditions"
	"sigs.k8s.io/controller-runtime/pkg/client"

	bootstrapv1 "github.com/drover-project/drover/api/bootstrap/v1beta2"
	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/bootstrap/bootstrapdata"
	"github.com/drover-project/drover/internal/management/desired"
	"github.com/drover-project/drover/internal/management/record"
	"github.com/drover-project/drover/internal/management/secrets"
	"github.com/drover-project/drover/internal/render"
	"github.com/drover-project/drover/internal/snapshot/bucket"
	"github.com/drover-project/drover/test/support/apiserver"
	"github.com/drover-project/drover/test/support/clustertest"
	"github.com/drover-project/drover/test/support/etcdtest"
)

const (
	rotated      = "rotated"
	acceptNewest = `{"spec":{"acceptLossSince":"2025-12-17T05:40:00Z"}}`
	acceptOlder  = `{"spec":{"acceptLossSince":"2025-12-16T15:46:40Z"}}`
)

func (w *world) setToken(value string) {
	w.t.Helper()
	w.setSecret("c-token", map[string][]byte{secrets.ValueKey: []byte(value)})
}

func (w *world) token() (string, error) { return secrets.LookupToken(w.t.Context(), api, w.key("c")) }

// afterRotation is a cluster whose token was rotated after the snapshots.
func afterRotation(w *world, cp *controlplanev1.RKE2ControlPlane) {
	w.setToken(rotated)
	w.Expect(secrets.KeepToken(w.t.Context(), api, api, w.key("c"), secrets.TokenHash(token), token)).To(Succeed())
	record.SetPreviousToken(cp, secrets.TokenHash(token), true)
}

func (w *world) rendered(m *clusterv1.Machine) render.Input {
	w.t.Helper()
	target := &bootstrapdata.Target{Machine: m, Config: &bootstrapv1.RKE2Config{}, Cluster: w.cluster}
	w.Expect(api.Get(w.t.Context(), w.key(m.Spec.Bootstrap.ConfigRef.Name), target.Config)).To(Succeed())
	in, _, err := (&bootstrapdata.Renderer{Reader: api}).Render(w.t.Context(), target, w.controlPlane(), nil)
	w.Expect(err).NotTo(HaveOccurred())
	return in
}

// deny lets an admission policy refuse one kind of request of the manager, and returns the function that ends that.
func (w *world) deny(group, resource string, verb admissionv1.OperationType) (allow func()) {
	w.t.Helper()
	return w.denyIf("true", group, resource, verb)
}

// denyIf is deny for the requests that match an expression. The refusal of a Secret quotes its value.
func (w *world) denyIf(match, group, resource string, verb admissionv1.OperationType) (allow func()) {
	w.t.Helper()
	name := metav1.ObjectMeta{Name: w.namespace + "-" + resource}
	policy := &admissionv1.ValidatingAdmissionPolicy{ObjectMeta: name, Spec: admissionv1.ValidatingAdmissionPolicySpec{
		MatchConstraints: &admissionv1.MatchResources{
			NamespaceSelector: &metav1.LabelSelector{MatchLabels: map[string]string{corev1.LabelMetadataName: w.namespace}},
			ResourceRules: []admissionv1.NamedRuleWithOperations{
				{RuleWithOperations: admissionv1.RuleWithOperations{
					Operations: []admissionv1.OperationType{verb}, Rule: admissionv1.Rule{APIGroups: []string{group}, APIVersions: []string{"*"}, Resources: []string{resource}},
				}},
				{RuleWithOperations: admissionv1.RuleWithOperations{
					Operations: []admissionv1.OperationType{admissionv1.Create}, Rule: admissionv1.Rule{APIGroups: []string{""}, APIVersions: []string{"*"}, Resources: []string{"configmaps"}},
				}},
			},
		},
		Validations: []admissionv1.Validation{{
			Expression: fmt.Sprintf("request.name != 'probe' && !(request.userInfo.username == %q && %s)", apiserver.ControlPlaneUser, match), Message: "denied by the site",
			MessageExpression: "'denied by the site: ' + string(object.data.value)",
		}},
	}}
	binding := &admissionv1.ValidatingAdmissionPolicyBinding{ObjectMeta: name, Spec: admissionv1.ValidatingAdmissionPolicyBindingSpec{
		PolicyName: name.Name, ValidationActions: []admissionv1.ValidationAction{admissionv1.Deny},
	}}
	w.Expect(api.Create(w.t.Context(), policy)).To(Succeed())
	w.Expect(api.Create(w.t.Context(), binding)).To(Succeed())
	w.Eventually(func() error { // a policy takes effect later
		return api.Create(w.t.Context(), &corev1.ConfigMap{ObjectMeta: metav1.ObjectMeta{Namespace: w.namespace, Name: "probe"}}, client.DryRunAll)
	}).Should(MatchError(ContainSubstring("denied by the site")))
	return func() { w.Expect(api.Delete(w.t.Context(), binding)).To(Succeed()) }
}

// withoutServers deletes the only server while Drover is paused.
func (w *world) withoutServers() {
	w.t.Helper()
	w.pause(true)
	w.Eventually(func() bool { return conditions.IsTrue(w.controlPlane(), clusterv1.PausedCondition) }).Should(BeTrue())
	w.patch(&clusterv1.Machine{}, "former", `{"metadata":{"finalizers":null}}`)
	w.delete(&clusterv1.Machine{}, "former")
}

func TestGitWritesTheRotatedTokenBack(t *testing.T) {
	t.Parallel()
	w := newWorld(t, afterRotation, func(_ *world, cp *controlplanev1.RKE2ControlPlane) { cp.Spec.Replicas = new(int32(3)) })
	w.request("back", nightly)
	r := w.await("back", isPending, "would be lost", "these Secrets: c-token", "stop the tool first")
	w.Expect(conditions.GetMessage(r, controlplanev1.SnapshotVerifiedCondition)).To(ContainSubstring("c-token"), "the plugin shows this message")
	w.patch(&controlplanev1.RKE2Restore{}, "back", acceptNewest)
	m := w.awaitServer("back")
	w.Expect(w.token()).To(Equal(token))

	w.pause(true)
	w.setToken(rotated)
	w.setSecret("c-token-agent", map[string][]byte{secrets.ValueKey: []byte("from-git")})
	other := etcdtest.NewCA(t, t.TempDir())
	w.setCA(secrets.ServerCA, other.Certificate, other.Key)
	in := w.rendered(&m)
	identity, err := w.facts.Open(in.Token)
	w.Expect(err).NotTo(HaveOccurred(), "the token of the restored server opens the data")
	w.Expect(in.AgentToken).To(Equal(identity.AgentToken))
	w.Expect(in.CAs.Server.Cert).To(Equal(w.serverCA))

	t.Log("Drover needs the restored CA to reach the server")
	w.pause(false)
	w.Eventually(func() (secrets.CAPair, error) {
		return secrets.LookupCA(t.Context(), api, w.key("c"), secrets.ServerCA)
	}).Should(HaveField("Cert", w.serverCA))

	t.Log("no further server is created for the token of Git")
	w.patch(&controlplanev1.RKE2ControlPlane{}, "cp", `{"spec":{"replicas":1}}`)
	w.complete("back")
	w.Expect(conditions.GetMessage(w.await("back", completed), controlplanev1.SnapshotVerifiedCondition)).To(ContainSubstring("c-token"))
	w.setToken(rotated)
	w.Eventually(func() string { return conditions.GetMessage(w.controlPlane(), controlplanev1.UpkeepSucceededCondition) }).Should(
		ContainSubstring("Failed to confirm the token: Secret c-token"))
	w.patch(&controlplanev1.RKE2ControlPlane{}, "cp", `{"spec":{"replicas":3}}`)
	w.Eventually(func() any { return w.controlPlane().Status.Waits }).Should(ContainElement(And(
		HaveField("Message", ContainSubstring("Secret c-token has a token that")), HaveField("NeedsOperator", true))))
	w.Expect(w.machines()).To(HaveLen(1))
	w.setToken(token)
	w.Eventually(w.machines).Should(HaveLen(2))
}

// Git prunes the RKE2Restore after the start, and writes its CA back.
func TestIdentityOutlivesTheRKE2Restore(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.request("back", nightly, confirmation)
	w.awaitServer("back")
	w.delete(&controlplanev1.RKE2Restore{}, "back")
	other := etcdtest.NewCA(t, t.TempDir())
	w.pause(true)
	w.setCA(secrets.ServerCA, other.Certificate, other.Key)
	w.patch(&corev1.Secret{}, "c-ca", `{"immutable":true}`)
	w.pause(false)
	w.Eventually(func() any { return w.controlPlane().Status.Conditions }).Should(ContainElement(
		HaveField("Message", MatchRegexp("Failed to follow restore back: .*c-ca: the Secret is immutable"))))

	w.delete(&corev1.Secret{}, "c-ca")
	w.Eventually(func() (secrets.CAPair, error) {
		return secrets.LookupCA(t.Context(), api, w.key("c"), secrets.ServerCA)
	}).Should(HaveField("Cert", w.serverCA))
}

func TestGitSetsTheVersionBack(t *testing.T) {
	t.Parallel()
	const upgraded = "v1.38.1+rke2r1"
	w := newWorld(t, func(_ *world, cp *controlplanev1.RKE2ControlPlane) { cp.Spec.Version = upgraded })
	w.patch(&clusterv1.Machine{}, "former", `{"metadata":{"finalizers":["example.com/host"]}}`)
	w.request("back", nightly, confirmation, func(s *controlplanev1.RKE2RestoreSpec) { s.RestoreVersion = true })
	w.await("back", inProgress, "being deleted")
	w.patch(&controlplanev1.RKE2ControlPlane{}, "cp", `{"spec":{"version":"`+upgraded+`"}}`)
	w.patch(&clusterv1.Machine{}, "former", `{"metadata":{"finalizers":null}}`)
	w.Expect(w.awaitServer("back").Spec.Version).To(Equal("v1.36.3+rke2r1"))
}

// The token was stored with "echo TOKEN | base64", and the Secret of the CA has a further key.
func TestSecretsWithTheSameMeaningStay(t *testing.T) {
	t.Parallel()
	w := newWorld(t, func(w *world, _ *controlplanev1.RKE2ControlPlane) {
		w.setToken(token + "\n")
		w.patch(&corev1.Secret{}, "c-token", `{"immutable":true}`)
		w.patch(&corev1.Secret{}, "c-ca", `{"stringData":{"ca.crt":"root"},"immutable":true}`)
		w.patch(&corev1.Secret{}, "c-token-agent", `{"stringData":{"note":"mine"}}`)
	})
	w.request("drill", nightly, dryRun)
	w.await("drill", controlplanev1.RestoreDrillPassedReason)
	w.request("back", nightly, confirmation)
	w.complete("back")
	agent := &corev1.Secret{}
	w.Expect(api.Get(t.Context(), w.key("c-token-agent"), agent)).To(Succeed())
	w.Expect(agent.Data).To(And(HaveKeyWithValue("note", []byte("mine")), Not(HaveKeyWithValue(secrets.ValueKey, []byte("agent")))))
}

func TestSecretBecomesImmutableAfterTheStart(t *testing.T) {
	t.Parallel()
	w := newWorld(t, afterRotation)
	w.patch(&clusterv1.Machine{}, "former", `{"metadata":{"finalizers":["example.com/host"]}}`)
	w.request("back", nightly, confirmation)
	w.await("back", inProgress, "being deleted")
	w.patch(&corev1.Secret{}, "c-token", `{"immutable":true}`)
	w.patch(&clusterv1.Machine{}, "former", `{"metadata":{"finalizers":null}}`)
	m := w.awaitServer("back")
	w.Expect(w.rendered(&m).Token).To(Equal(token))
	w.await("back", inProgress, "c-token: the Secret is immutable")

	w.delete(&corev1.Secret{}, "c-token")
	w.Eventually(w.token).Should(Equal(token))
}

// Each write that follows the start stops the restore before the start, and fails a dry run.
func TestRefusedWrites(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		group, resource string
		verb            admissionv1.OperationType
	}{
		{clusterv1.GroupVersion.Group, "machines", admissionv1.Create},
		{clusterv1.GroupVersion.Group, "machines", admissionv1.Update},
		{clusterv1.GroupVersion.Group, "machines", admissionv1.Delete},
		{bootstrapv1.GroupVersion.Group, "rke2configs", admissionv1.Create},
		{clustertest.InfraGroup, "labmachines", admissionv1.Create},
		{controlplanev1.GroupVersion.Group, "rke2controlplanes", admissionv1.Update},
		{"", "secrets", admissionv1.Update},
	} {
		t.Run(fmt.Sprint(c.verb, " ", c.resource), func(t *testing.T) {
			t.Parallel()
			w := newWorld(t)
			w.Eventually(func() any { return w.controlPlane().Status.Waits }).ShouldNot(BeEmpty())
			allow := w.deny(c.group, c.resource, c.verb)
			w.request("drill", nightly, dryRun)
			cause := "denied by the site"
			if c.resource == "secrets" { // a refusal can quote the data
				cause = "c-token-agent: status 422; kubectl shows"
			}
			r := w.await("drill", refused, "refuses a write", cause)
			w.Expect(conditions.GetMessage(r, controlplanev1.RestoreCompletedCondition)).NotTo(ContainSubstring("denied by the site: "))
			w.request("back", nightly, confirmation)
			w.await("back", isPending, "refuses a write", cause, "allow the write")
			w.untouched()
			allow()
			w.awaitServer("back")
		})
	}
}

func TestRefusedSecrets(t *testing.T) {
	t.Parallel()
	for cause, match := range map[string]string{"bytes of bootstrap data: status 422": "has(object.data.format)", "-restore: status 422": "has(object.data.record)"} {
		t.Run(match, func(t *testing.T) {
			t.Parallel()
			w := newWorld(t)
			allow := w.denyIf(match, "", "secrets", admissionv1.Create)
			w.request("drill", nightly, dryRun)
			w.await("drill", refused, cause)
			w.request("back", nightly, confirmation)
			w.await("back", isPending, cause)
			w.untouched()
			allow()
			w.awaitServer("back")
		})
	}
}

func TestOperationsNeedNoOwner(t *testing.T) {
	t.Parallel()
	w := healthyWorld(t)
	w.deny(controlplanev1.GroupVersion.Group, "rke2restores", admissionv1.Update)
	w.deny(controlplanev1.GroupVersion.Group, "rke2rotations", admissionv1.Update)
	w.startRotation("a")
	w.request("back", nightly, confirmation)
	w.complete("back")
	w.Expect(w.await("back", completed).OwnerReferences).To(BeEmpty())
}

// The manager may not delete Secrets, and therefore not change their owners.
func TestOwnersOfSecretsStay(t *testing.T) {
	t.Parallel()
	w := newWorld(t, func(w *world, _ *controlplanev1.RKE2ControlPlane) {
		w.patch(&corev1.Secret{}, "c-token", `{"metadata":{"ownerReferences":null}}`)
	})
	w.Eventually(func() (map[string]string, error) {
		found := &corev1.Secret{}
		err := api.Get(t.Context(), w.key("c-token"), found)
		return found.Labels, err
	}).Should(HaveKey(secrets.MoveLabel), "clusterctl moves the token without an owner")

	w.request("back", nightly)
	w.await("back", isPending, "would be lost")
	w.patch(&corev1.Secret{}, "back-restore", `{"metadata":{"ownerReferences":null}}`) // as from a backup
	w.patch(&controlplanev1.RKE2Restore{}, "back", acceptNewest)
	w.complete("back")
}

func TestNewerSnapshotNeedsConfirmationWithoutServers(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.withoutServers()
	w.request("back", older)
	w.pause(false)
	r := w.await("back", isPending, "the bucket has the newer snapshot "+nightly, "create another one with spec.source.file: "+nightly)
	w.Expect(r.Status.Snapshot.NewerSnapshot).To(Equal(nightly))
	w.Expect(w.machines()).To(BeEmpty())
	w.patch(&controlplanev1.RKE2Restore{}, "back", acceptOlder)
	w.awaitServer("back")
}

// A Cluster is created again from Git, where an RKE2Restore was left with its confirmation.
func TestOldRestoreInGit(t *testing.T) {
	t.Parallel()
	for name, answer := range map[string]func(*world) string{
		"confirm the older file": func(w *world) string {
			w.patch(&controlplanev1.RKE2Restore{}, "back", `{"spec":{"clusterUID":"`+string(w.cluster.UID)+`"}}`)
			return "back"
		},
		"restore the newer file": func(w *world) string {
			w.request("newest", nightly)
			w.delete(&controlplanev1.RKE2Restore{}, "back")
			return "newest"
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			w := newWorld(t, func(w *world, cp *controlplanev1.RKE2ControlPlane) {
				cp.Annotations, w.isNew = nil, true
				w.Expect(w.bucket.PutFile(t.Context(), "nightly-n0-1766000000.zip", snapshot, map[string]string{bucket.ClusterID: "an empty cluster"})).To(Succeed())
				w.request("back", older, confirmation)
			})
			w.await("back", isPending, "the bucket has the newer snapshot "+nightly, `set spec.clusterUID to "`+string(w.cluster.UID))
			w.Expect(w.machines()).To(BeEmpty())
			server := w.complete(answer(w))
			w.patch(&controlplanev1.RKE2ControlPlane{}, "cp", annotation(controlplanev1.InitializedAnnotation, "true")) // no made-up server responds

			t.Log("Git is connected later; the server has newer data than each file")
			w.request("late", nightly, confirmation)
			w.await("late", isPending, "may be meant for an earlier Cluster")
			w.patch(&controlplanev1.RKE2Restore{}, "late", `{"spec":{"clusterUID":"of an earlier Cluster"}}`)
			w.Eventually(func() int64 {
				return w.await("late", isPending, "set spec.clusterUID").Status.Conditions[0].ObservedGeneration
			}).Should(BeEquivalentTo(2))
			w.Expect(w.machines()).To(ConsistOf(HaveField("Name", server)))
			w.delete(&controlplanev1.RKE2Restore{}, "late")

			t.Log("no earlier Cluster knew a file of this one")
			own := desired.SnapshotPrefix(w.controlPlane()) + "nightly-n0-1766100000.zip"
			w.Expect(w.bucket.PutFile(t.Context(), own, snapshot, nil)).To(Succeed())
			w.request("own", own, confirmation)
			w.awaitServer("own")
		})
	}
}

// A Cluster is created again with its CAs from Git, and starts empty. The old RKE2Restore comes later.
func TestOldRestoreInGitAfterAnEmptyStart(t *testing.T) {
	t.Parallel()
	const namedByUser = "before-upgrade-1765950000.zip"
	w := newWorld(t, func(w *world, cp *controlplanev1.RKE2ControlPlane) {
		cp.Annotations[desired.SnapshotPrefixAnnotation] = "id-0123456ab-"
		w.Expect(w.bucket.PutFile(t.Context(), namedByUser, snapshot, nil)).To(Succeed())
	})
	w.request("back", namedByUser, confirmation)
	w.await("back", isPending, "may be meant for an earlier Cluster")
	w.untouched()
}

// A trial beside the original has the same cluster ID, and has written the newest file.
func TestSnapshotsOfATrial(t *testing.T) {
	t.Parallel()
	const original, trial = "id-0123456ab-nightly-n0-1766000000.zip", "id-ba6543210-nightly-n0-1766100000.zip"
	upload := func(w *world, _ *controlplanev1.RKE2ControlPlane) {
		for _, name := range []string{original, trial} {
			w.Expect(w.bucket.PutFile(t.Context(), name, snapshot, map[string]string{bucket.ClusterID: w.facts.ClusterID})).To(Succeed())
		}
	}
	w := newWorld(t, upload, func(_ *world, cp *controlplanev1.RKE2ControlPlane) {
		cp.Annotations[desired.SnapshotPrefixAnnotation] = "id-0123456ab-"
	})
	w.request("back", original)
	w.Expect(w.await("back", isPending, "would be lost").Status.Snapshot.NewerSnapshot).To(BeEmpty())

	t.Log("a new Cluster can't tell a trial from a successor")
	w = newWorld(t, upload, func(w *world, cp *controlplanev1.RKE2ControlPlane) {
		cp.Annotations, w.isNew = nil, true
		w.request("back", original)
	})
	r := w.await("back", isPending, "the bucket has the newer snapshot "+trial, "was no trial")
	w.Expect(conditions.GetMessage(r, controlplanev1.SnapshotVerifiedCondition)).To(ContainSubstring("was no trial"), "the plugin shows this message")
}

// An earlier provider has stored a value that the running servers ignore, and with which no new server starts.
func TestStoredValueThatStopsANewServer(t *testing.T) {
	t.Parallel()
	w := newWorld(t, func(_ *world, cp *controlplanev1.RKE2ControlPlane) {
		cp.Spec.AgentConfig.NodeLabels = []string{"node-role.kubernetes.io/worker=true"}
	})
	w.request("drill", nightly, dryRun)
	w.await("drill", refused, "nodeLabels")
	w.request("back", nightly, confirmation)
	w.await("back", isPending, "nodeLabels")
	w.untouched()
	w.patch(&controlplanev1.RKE2ControlPlane{}, "cp", `{"spec":{"agentConfig":{"nodeLabels":null}}}`)
	w.awaitServer("back")
}
