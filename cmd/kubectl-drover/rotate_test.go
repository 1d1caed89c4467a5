package main

import (
	"bytes"
	"io"
	"slices"
	"strings"
	"testing"
	"time"

	. "github.com/onsi/gomega"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	clientcmdapi "k8s.io/client-go/tools/clientcmd/api"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	"sigs.k8s.io/cluster-api/util/conditions"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/yaml"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/management/record"
	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/operation/progress"
	"github.com/drover-project/drover/internal/plugin/inspect"
	"github.com/drover-project/drover/test/support/apiserver"
	"github.com/drover-project/drover/test/support/clustertest"
	"github.com/drover-project/drover/test/support/pages"
)

func TestSubjectsOfRotate(t *testing.T) {
	g := NewWithT(t)
	for _, args := range [][]string{{"c"}, {"c", "certs"}, {"token", "c"}, {"c", "token", "certificates"}} {
		_, err := command(t, append([]string{"rotate", "--kubeconfig", "/no/such/file"}, args...)...)
		g.Expect(err).To(MatchError(HaveSuffix("kubectl drover rotate CLUSTER certificates|encryption-keys|token")))
	}
	g.Expect(command(t, "__complete", "rotate", "c", "")).To(HavePrefix("certificates\nencryption-keys\ntoken\n:4\n"))
}

// documentedRotation returns the RKE2Rotation that the guide shows.
func documentedRotation(t *testing.T) *controlplanev1.RKE2Rotation {
	g, r := NewWithT(t), &controlplanev1.RKE2Rotation{}
	blocks := slices.DeleteFunc(pages.Read(t, "../../docs/operate/certificates.md").Left(), func(b pages.Block) bool {
		return !strings.Contains(b.Text, "kind: RKE2Rotation\n")
	})
	g.Expect(blocks).To(HaveLen(1))
	g.Expect(yaml.UnmarshalStrict([]byte(blocks[0].Text), r)).To(Succeed())
	return r
}

func TestRotation(t *testing.T) {
	w := newFixture(t)
	t.Run("renewal", w.planRenewal)
	w.g.Expect(w.api.Get(t.Context(), client.ObjectKeyFromObject(w.cp), w.cp)).To(Succeed())
	w.cp.Spec.ServerConfig.Etcd.BackupConfig.S3 = &controlplanev1.EtcdS3{Endpoint: "s3.example.com"}
	w.g.Expect(w.api.Update(t.Context(), w.cp)).To(Succeed())
	t.Run("rotate", w.rotate)
	t.Run("explain and plan", w.explainRotation)
}

func (w *fixture) planRenewal(t *testing.T) {
	g := NewWithT(t)
	edit(t, w, w.cp, func(cp *controlplanev1.RKE2ControlPlane) {
		cp.Spec.Version, cp.Spec.Rollout.Before.CertificatesExpiryDays = oldVersion, new(int32(30))
	})
	edit(t, w, w.servers[1], func(m *clusterv1.Machine) {
		metav1.SetMetaDataAnnotation(&m.ObjectMeta, clusterv1.MachineCertificatesExpiryDateAnnotation, time.Now().Add(-time.Hour).Format(time.RFC3339))
	})
	var out bytes.Buffer
	g.Expect((&planning{proposal: inspect.Proposal{InPlace: "Prefer"}}).run(t.Context(), w.session(), &out)).To(Succeed())
	g.Expect(out.String()).To(And(
		MatchRegexp(`\nm1: in place\n  differs  certificates expire .* renewal due`), ContainSubstring("only renews the certificates"), ContainSubstring("1 changed in place, 0 replaced"),
	))
}

// rotate runs the command with the permissions that the documentation lists.
func (w *fixture) rotate(t *testing.T) {
	g := NewWithT(t)
	kubeconfig := w.operator("rotates", documentedRules(t, "rotate")...)
	s, n := &w.cp.Status, w.cp.Spec.Replicas
	s.ObservedGeneration, s.Replicas, s.ReadyReplicas, s.UpToDateReplicas = w.cp.Generation, n, n, n
	conditions.Set(w.cp, metav1.Condition{Type: controlplanev1.AvailableCondition, Status: metav1.ConditionTrue, Reason: "Available"})
	w.status(w.cp)
	run := func(args ...string) (string, error) {
		return command(t, append([]string{"rotate", "c", "--wait=false", "-n", clustertest.Namespace, "--kubeconfig", kubeconfig}, args...)...)
	}
	// Only a user who may read the Secret learns before the request that the token can't change.
	token := &corev1.Secret{ObjectMeta: metav1.ObjectMeta{Namespace: clustertest.Namespace, Name: "c-token"}}
	g.Expect(w.api.Patch(t.Context(), token, client.RawPatch(types.MergePatchType, []byte(`{"immutable":true}`)))).To(Succeed())
	admin := apiserver.Kubeconfig(t, w.config, &clientcmdapi.AuthInfo{ClientCertificateData: w.config.CertData, ClientKeyData: w.config.KeyData})
	_, err := run("token", "-y", "--kubeconfig", admin)
	g.Expect(err).To(MatchError(MatchRegexp("^the token can't be rotated: .*immutable.*; nothing was rotated$")))

	// The API server needs a moment to know new roles.
	g.Eventually(run).WithArguments("EncryptionKeys", "-y", "--skip-snapshot").WithTimeout(time.Minute).Should(ContainSubstring("Created RKE2Rotation c-encryption-keys-"))
	g.Expect(run("encryption-keys", "--accept-outage")).To(ContainSubstring("No further rotation is requested"))
	list := &controlplanev1.RKE2RotationList{}
	g.Expect(w.api.List(t.Context(), list)).To(Succeed())
	g.Expect(list.Items).To(ConsistOf(HaveField("Spec", controlplanev1.RKE2RotationSpec{
		ClusterName: "c", What: controlplanev1.RotateEncryptionKeys, AcceptOutage: true, SkipSnapshot: true,
	})))
	g.Expect(w.api.Delete(t.Context(), &list.Items[0])).To(Succeed())
}

func (w *fixture) explainRotation(t *testing.T) {
	g := NewWithT(t)
	explained := func(s *inspect.Session) string {
		var out bytes.Buffer
		_ = (&explaining{}).once(t.Context(), s, &out)
		return out.String()
	}
	rules := documentedRules(t, "explain")
	few, previous := w.sessionWith(w.operator("explains", rules...)), w.sessionWith(w.operator("previous", reading...))
	g.Eventually(explained).WithArguments(previous).WithTimeout(time.Minute).Should(And(HavePrefix("Needs you: you lack a permission"), Not(ContainSubstring("rke2rotations"))))

	r := documentedRotation(t)
	r.Namespace, r.Spec.ClusterName = clustertest.Namespace, "c"
	w.create(r)
	g.Expect(explained(w.session())).To(ContainSubstring("A rotation is requested. Nothing needs you."))
	got, err := w.planned(t, inspect.Proposal{}, "")
	g.Expect(err).NotTo(HaveOccurred())
	g.Expect(got.Totals).To(And(HaveField("RotationRestarts", 3), HaveField("Replaced", 3)))
	g.Expect(got.Events).To(ContainElement(HaveField("Rule", "take_snapshot_before_rotation")))

	// The rotation has started, and m0 has restarted.
	sc, err := w.session().Load(t.Context())
	g.Expect(err).NotTo(HaveOccurred())
	state := &record.Rotation{ID: "abc", What: model.Certificates, Calls: []model.Call{model.NoCall}, Step: model.RotationRestart, Servers: sc.Names()}
	rec := &record.Record{Kind: record.Rotations, Cluster: "c", Source: "Certificates", Phase: record.Started, Rotation: state}
	g.Expect(progress.Writer{Client: w.api}.Save(t.Context(), sc, r.Name, rec)).To(Succeed())
	edit(t, w, w.cp, func(cp *controlplanev1.RKE2ControlPlane) {
		metav1.SetMetaDataAnnotation(&cp.ObjectMeta, controlplanev1.RotationAnnotation, r.Name)
	})
	edit(t, w, w.servers[0], func(m *clusterv1.Machine) {
		metav1.SetMetaDataAnnotation(&m.ObjectMeta, controlplanev1.RotatedAnnotation, state.Mark())
	})
	r.Status.Step, r.Status.Round, r.Status.Rounds = "Restart", 1, 1
	conditions.Set(r, metav1.Condition{Type: controlplanev1.RotationCompletedCondition, Status: metav1.ConditionFalse, Reason: controlplanev1.RotationInProgressReason})
	w.status(r)
	g.Expect(explained(w.session())).To(And(ContainSubstring("Rotating the certificates"), ContainSubstring("step Restart; servers left: m1, m2\n")))
	g.Expect(explained(few)).To(ContainSubstring("of the certificates, step Restart\n"))
	g.Expect(explained(previous)).To(ContainSubstring("list rke2rotations"))
	g.Expect((&planning{}).run(t.Context(), few, io.Discard)).To(MatchError(ContainSubstring("Secret " + r.Name + "-rotation, can't be read")))
	var out bytes.Buffer
	g.Expect((&planning{}).run(t.Context(), w.session(), &out)).To(Succeed())
	g.Expect(out.String()).To(And(ContainSubstring("rotates the certificates"), ContainSubstring("Restarts of servers for the rotation: 2.")))
}
