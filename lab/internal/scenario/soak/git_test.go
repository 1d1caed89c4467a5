package soak

import (
	"bytes"
	"context"
	"io"
	"slices"
	"strings"
	"testing"
	"time"

	. "github.com/onsi/gomega"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"
	"sigs.k8s.io/controller-runtime/pkg/envtest"

	bootstrapv1 "github.com/drover-project/drover/api/bootstrap/v1beta2"
	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/lab/internal/scenario/harness"
	"github.com/drover-project/drover/lab/internal/scenario/harness/gitops"
	"github.com/drover-project/drover/lab/internal/scenario/harness/restores"
	"github.com/drover-project/drover/lab/internal/scenario/harness/rotations"
	"github.com/drover-project/drover/lab/internal/scenario/timeline"
	"github.com/drover-project/drover/test/support/need"
)

func tokenSecret(token string) *corev1.Secret {
	return &corev1.Secret{
		ObjectMeta: metav1.ObjectMeta{Namespace: harness.Namespace, Name: "soak-token"}, Type: clusterv1.ClusterSecretType,
		Data: map[string][]byte{"value": []byte(token)},
	}
}

func TestTheSecondWriterPutsObjectsBack(t *testing.T) {
	g, ctx := NewWithT(t), t.Context()
	environment := &envtest.Environment{
		BinaryAssetsDirectory: need.Envtest(t), ErrorIfCRDPathMissing: true,
		CRDDirectoryPaths: []string{"../../../../config/crd/bases/controlplane.cluster.x-k8s.io_rke2restores.yaml"},
	}
	config, err := environment.Start()
	g.Expect(err).NotTo(HaveOccurred(), "start an API server")
	t.Cleanup(func() { _ = environment.Stop() })
	r := &harness.Run{Management: harness.Must(client.NewWithWatch(config, client.Options{Scheme: harness.Scheme})),
		Log: &timeline.Log{}, Out: io.Discard}
	secret := tokenSecret("first")
	harness.Create(ctx, r.Management, secret)
	repository, stop := gitops.Start(ctx, r, []string{secret.Name}, func() time.Duration { return gitops.EagerSync })
	stored := func() map[string][]byte {
		now := &corev1.Secret{}
		g.Expect(r.Management.Get(ctx, client.ObjectKeyFromObject(secret), now)).To(Succeed())
		return now.Data
	}

	harness.Patch(ctx, r.Management, secret, harness.Fields{"data": harness.Fields{"value": []byte("second"), "other": []byte("kept")}})
	g.Eventually(repository.Corrections, time.Minute).Should(Equal(1))
	g.Expect(stored()).To(Equal(map[string][]byte{"value": []byte("first"), "other": []byte("kept")}))
	g.Expect(repository.CommitToken(ctx, secret.Name, "third")).To(Succeed())
	g.Expect(stored()).To(HaveKeyWithValue("value", []byte("third")))
	stop()

	const since = "2026-01-01T21:04:05Z"
	order := restores.Create(ctx, r, harness.Spec{Name: "soak"}, "back", restores.FileSource("file")).Object
	repository.Commit(order)
	harness.Patch(ctx, r.Management, order, harness.Fields{"spec": harness.Fields{"acceptLossSince": since}})
	g.Expect(repository.Sync(ctx)).To(Succeed())
	g.Expect(r.Management.Get(ctx, client.ObjectKeyFromObject(order), order)).To(Succeed())
	g.Expect(harness.TextAt(order, "spec", "acceptLossSince")).To(Equal(since), "a field that Git lacks stays")
	g.Expect(order.GetManagedFields()).To(ContainElement(And(HaveField("Manager", gitops.FieldManager),
		HaveField("Operation", metav1.ManagedFieldsOperationApply))))

	repository.Commit(order)
	previous := order.GetUID()
	g.Expect(r.Management.Delete(ctx, order)).To(Succeed())
	g.Expect(repository.Sync(ctx)).To(Succeed())
	g.Expect(r.Management.Get(ctx, client.ObjectKeyFromObject(order), order)).To(Succeed())
	g.Expect(order.GetUID()).NotTo(Equal(previous))
	g.Expect(harness.TextAt(order, "spec", "acceptLossSince")).To(Equal(since))

	g.Expect(repository.Edit(ctx, order, harness.Annotation("note", "from Git"))).To(Succeed())
	g.Expect(r.Management.Get(ctx, client.ObjectKeyFromObject(order), order)).To(Succeed())
	g.Expect(order.GetAnnotations()).To(HaveKey("note"))
	g.Expect(repository.Edit(ctx, order, harness.Annotation("note", nil))).To(Succeed())
	g.Expect(r.Management.Get(ctx, client.ObjectKeyFromObject(order), order)).To(Succeed())
	g.Expect(order.GetAnnotations()).To(BeEmpty(), "a field that leaves Git is removed")

	repository.Remove(order)
	g.Expect(r.Management.Delete(ctx, order)).To(Succeed())
	g.Expect(repository.Sync(ctx)).To(Succeed())
	g.Expect(r.Management.Get(ctx, client.ObjectKeyFromObject(order), order)).To(Satisfy(apierrors.IsNotFound))
	g.Expect(repository.Corrections()).To(Equal(2))
}

// hostsWithTokens is a lab whose hosts have the file of the token.
type hostsWithTokens struct {
	harness.Lab
	tokens map[string]string
}

func (l hostsWithTokens) Exec(_ context.Context, machine string, _ ...string) (string, int, error) {
	if l.tokens[machine] == "" {
		return "no such file", 1, nil
	}
	return "K10hash::server:" + l.tokens[machine] + "\n", 0, nil
}

func TestTheOperatorCommitsTheTokenOnlyAsTheManualSays(t *testing.T) {
	const named, rotated = "Secret soak-token has a previous token", "K10hash::server:new"
	both := map[string]string{"a": "new", "b": "new", "leaving": "old"}
	for name, tc := range map[string]struct {
		wait, config, rotation, record string
		hosts                          map[string]string
		want                           string
	}{
		"nothing waits":          {hosts: both, want: "old"},
		"during a rotation":      {record: timeline.RotationRestart, hosts: both, want: "old"},
		"after a rotation":       {record: timeline.RotationCompleted, hosts: both, want: rotated},
		"the planner waits":      {wait: named, hosts: both, want: rotated},
		"bootstrap data wait":    {config: named, hosts: both, want: rotated},
		"a rotation waits":       {rotation: "RKE2 refuses the token in Secret soak-token: write", hosts: both, want: rotated},
		"another Secret":         {wait: "Secret soak-token-agent is missing", hosts: both, want: "old"},
		"Git is right":           {wait: named, hosts: map[string]string{"a": "old"}, want: "old"},
		"the servers disagree":   {wait: named, hosts: map[string]string{"a": "new", "b": "old"}, want: "old"},
		"only a leaving server":  {wait: named, hosts: map[string]string{"leaving": "new"}, want: rotated},
		"no server has the file": {record: timeline.RotationCompleted, want: "old"},
	} {
		meta := func(name string) metav1.ObjectMeta {
			return metav1.ObjectMeta{Namespace: harness.Namespace, Name: name,
				Labels: map[string]string{clusterv1.ClusterNameLabel: "soak", clusterv1.MachineControlPlaneLabel: ""}}
		}
		plane, config, rotation := &controlplanev1.RKE2ControlPlane{ObjectMeta: meta("soak")}, &bootstrapv1.RKE2Config{ObjectMeta: meta("c")}, &controlplanev1.RKE2Rotation{ObjectMeta: meta("r")}
		plane.Status.Waits = []controlplanev1.Wait{{Message: tc.wait}}
		config.Status.Conditions = []metav1.Condition{{Status: metav1.ConditionFalse, Message: tc.config}}
		rotation.Status.Conditions = []metav1.Condition{{Status: metav1.ConditionFalse, Message: tc.rotation}}
		objects := []client.Object{tokenSecret("old"), plane, config, rotation}
		for _, host := range []string{"a", "b", "leaving"} {
			m := &clusterv1.Machine{ObjectMeta: meta(host)}
			m.Spec.InfrastructureRef.Name, m.Status.NodeRef.Name = host, host
			if host == "leaving" {
				m.Finalizers, m.DeletionTimestamp = []string{clusterv1.MachineFinalizer}, new(metav1.Now())
			}
			objects = append(objects, m)
		}
		r := &harness.Run{
			Lab: hostsWithTokens{tokens: tc.hosts}, Management: fake.NewClientBuilder().WithScheme(harness.Scheme).WithObjects(objects...).Build(),
			Log: &timeline.Log{}, Out: io.Discard,
		}
		r.Log.Append(timeline.Event{Kind: timeline.RotationStep, Rotation: "r", Object: tc.record})
		o := &operator{Cluster: &harness.Cluster{Run: r, Spec: harness.Spec{Name: "soak"}},
			rotations: []*askedRotation{{name: "r", subject: rotations.JoinToken}}}
		var stop func()
		o.git, stop = gitops.Start(t.Context(), r, []string{"soak-token"}, func() time.Duration { return time.Hour })
		o.tendGit(t.Context())
		stop()
		if inGit, stored := o.git.Token("soak-token"), rotations.Token(t.Context(), o.Cluster)["password"]; inGit != tc.want || stored != rotations.PasswordOf(tc.want) {
			t.Errorf("%s: Git has %q, the Secret %q", name, inGit, stored)
		}
		if open := tc.record == timeline.RotationCompleted && tc.want == "old"; open != (len(o.uncommitted()) > 0) {
			t.Errorf("%s: %d rotations are uncommitted", name, len(o.uncommitted()))
		}
	}
}

func TestListsWithTheSecondWriterMeetTheWriter(t *testing.T) {
	for seed := range uint64(40) {
		with := kinds{git: true, restores: seed%4 == 0, inPlace: seed%5 == 0}
		steps := harness.Must(parseSteps(stepsText(randomSteps(seed, 1+2*int(seed%2), 8, with))))
		if !undoesToken(steps) || !contains(steps, "delete-synced") || (with.restores && !contains(steps, restoreMistakes...)) {
			t.Errorf("seed %d: %v", seed, steps)
		}
		first, again := gitPauses(steps), gitPauses(slices.Clone(steps))
		for range 20 {
			if first() != again() {
				t.Fatalf("seed %d: the pauses differ", seed)
			}
		}
	}
	for list, want := range map[string]bool{
		"snapshot rotate=token restore":          true,
		"snapshot rotate=token snapshot restore": false,
		"snapshot restore rotate=token":          false,
		"snapshot rotate=certificates restore":   false,
	} {
		if undoesToken(harness.Must(parseSteps(list))) != want {
			t.Errorf("%s: want %t", list, want)
		}
	}
}

func TestDeleteSyncedNeedsTheSecondWriter(t *testing.T) {
	c := Command(nil)
	c.SetArgs([]string{"--dry-run", "--play", "snapshot delete-synced=snapshot"})
	c.SetErr(&bytes.Buffer{})
	if err := c.Execute(); err == nil || !strings.Contains(err.Error(), "needs --git") {
		t.Errorf("got %v", err)
	}
}
