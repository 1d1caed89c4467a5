package operation_test

import (
	"context"
	"fmt"
	"strings"
	"testing"
	"time"

	. "github.com/onsi/gomega"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	"sigs.k8s.io/controller-runtime/pkg/client"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/management/secrets"
	"github.com/drover-project/drover/internal/operation"
	"github.com/drover-project/drover/internal/snapshot/bucket"
	"github.com/drover-project/drover/test/support/apiserver"
	"github.com/drover-project/drover/test/support/buckettest"
	"github.com/drover-project/drover/test/support/builder"
)

const snapshotFile = "etcd-snapshot-n0-1765950000"

// kind is one row of the table. Add a row for each controller on the lifecycle.
type kind struct {
	// object returns the manifest of the reconciled object.
	object func(w *world) operation.Object
	// condition and reason show that the controller has done its work with the Cluster.
	condition, reason string
	// also checks the rest of that work.
	also func(w *world)
}

var kinds = map[string]kind{
	"RKE2Snapshot": {
		object: func(w *world) operation.Object {
			return &controlplanev1.RKE2Snapshot{ObjectMeta: w.named("mine"), Spec: controlplanev1.RKE2SnapshotSpec{ClusterName: "prod", File: snapshotFile, DeletionPolicy: controlplanev1.SnapshotDelete}}
		},
		condition: controlplanev1.SnapshotAvailableCondition, reason: controlplanev1.SnapshotAvailableReason,
		also: func(w *world) {
			w.Expect(w.object.GetFinalizers()).To(ConsistOf(controlplanev1.RKE2SnapshotFinalizer))
			w.Expect(w.object.GetOwnerReferences()).To(BeEmpty(), "a snapshot outlives its Cluster")
		},
	},
	"RKE2Restore": {
		object: func(w *world) operation.Object {
			return &controlplanev1.RKE2Restore{ObjectMeta: w.named("back"), Spec: controlplanev1.RKE2RestoreSpec{ClusterName: "prod", Source: controlplanev1.RestoreSource{File: snapshotFile}}}
		},
		// The controller has read the file, which contains no database.
		condition: controlplanev1.SnapshotVerifiedCondition, reason: controlplanev1.SnapshotDamagedReason,
		also: func(w *world) {
			w.Expect(w.object.GetOwnerReferences()).To(ConsistOf(HaveField("UID", w.cluster.UID)))
			w.Expect(w.object.GetAnnotations()).To(HaveKey(controlplanev1.CreatedAtAnnotation))
		},
	},
	"listing": {
		object:    func(w *world) operation.Object { return w.cp },
		condition: controlplanev1.SnapshotRecentCondition, reason: controlplanev1.SnapshotNotDueReason,
		also: func(w *world) {
			w.Expect(w.snapshots()).To(ConsistOf(HaveField("Spec.File", snapshotFile)))
			token, _, err := secrets.LookupKeptToken(w.t.Context(), api, w.namespace, secrets.TokenHash("token"))
			w.Expect(token, err).To(Equal("token"))
		},
	},
}

func annotate(o client.Object, on bool) {
	o.SetAnnotations(nil)
	if on {
		o.SetAnnotations(map[string]string{clusterv1.PausedAnnotation: ""})
	}
}

func TestLifecycleOfEveryKind(t *testing.T) {
	problems := map[string]struct {
		of  func(w *world) client.Object
		set func(w *world, on bool)
	}{
		"paused Cluster":       {func(w *world) client.Object { return w.cluster }, func(w *world, on bool) { w.cluster.Spec.Paused = &on }},
		"paused control plane": {func(w *world) client.Object { return w.cp }, func(w *world, on bool) { annotate(w.cp, on) }},
		"paused object":        {func(w *world) client.Object { return w.object }, func(w *world, on bool) { annotate(w.object, on) }},
		// In all other cases, only the Cluster has the label.
		"Cluster of another manager": {func(w *world) client.Object { return w.cluster }, func(w *world, on bool) {
			w.cluster.Labels[clusterv1.WatchLabel] = filter
			if on {
				w.cluster.Labels[clusterv1.WatchLabel] = "theirs"
				w.object.SetLabels(map[string]string{clusterv1.WatchLabel: filter})
			}
		}},
	}
	for name, k := range kinds {
		for cause, problem := range problems {
			t.Run(name+"/"+cause, func(t *testing.T) {
				w := newWorld(t, k)
				problem.set(w, true)
				w.apply()
				w.expectUntouched()
				if w.object == operation.Object(w.cp) {
					w.Expect(w.snapshots()).To(BeEmpty())
				}
				w.patch(problem.of(w), func() { problem.set(w, false) })
				w.expectDone()
			})
		}
		t.Run(name+"/move", func(t *testing.T) {
			w := newWorld(t, k)
			w.apply()
			w.expectDone()
			previous := w.cluster.UID
			w.move()
			w.Expect(w.cluster.UID).NotTo(Equal(previous))
			w.expectUntouched()
			w.patch(w.cluster, func() { w.cluster.Spec.Paused = nil })
			w.expectDone()
			w.Expect(w.s3.Keys()).To(ConsistOf("prod/" + snapshotFile))
		})
	}
}

// world is a namespace with Cluster prod, a bucket with one snapshot, and one object of a kind.
type world struct {
	Gomega
	t         *testing.T
	namespace string
	kind      kind
	s3        *buckettest.Service
	cluster   *clusterv1.Cluster
	cp        *controlplanev1.RKE2ControlPlane
	object    operation.Object
}

func newWorld(t *testing.T, k kind) *world {
	t.Helper()
	w := &world{Gomega: NewWithT(t), t: t, kind: k, namespace: apiserver.Namespace(t, api)}
	w.SetDefaultEventuallyTimeout(90 * time.Second)
	w.SetDefaultEventuallyPollingInterval(100 * time.Millisecond)
	var settings bucket.Settings
	w.s3, settings = buckettest.Start(t)
	b, err := bucket.New(settings)
	w.Expect(err).NotTo(HaveOccurred())
	w.Expect(b.Put(t.Context(), snapshotFile, strings.NewReader("data"), 4, map[string]string{bucket.TokenHash: secrets.TokenHash("token")})).To(Succeed())
	w.create(&corev1.Secret{ObjectMeta: w.named("prod-token"), Data: map[string][]byte{secrets.ValueKey: []byte("token")}})
	w.create(&corev1.Secret{ObjectMeta: w.named("s3"), Data: map[string][]byte{
		"aws_access_key_id": []byte(settings.AccessKey), "aws_secret_access_key": []byte(settings.SecretKey), "ca.pem": settings.EndpointCA,
	}})
	w.cluster = builder.Cluster(w.namespace, "prod", "prod-cp")
	w.cluster.Labels = map[string]string{clusterv1.WatchLabel: filter}
	w.cp = builder.UnownedControlPlane(w.cluster, "TestMachineTemplate", "t")
	w.cp.Spec.Replicas = ptr.To[int32](1)
	reference := &corev1.ObjectReference{Name: "s3"}
	w.cp.Spec.ServerConfig.Etcd.BackupConfig.S3 = &controlplanev1.EtcdS3{
		Endpoint: settings.Endpoint, Bucket: settings.Bucket, Folder: settings.Folder, S3CredentialSecret: reference, EndpointCASecret: reference,
	}
	w.object = k.object(w)
	t.Cleanup(func() { _ = api.Delete(context.WithoutCancel(t.Context()), w.cluster) })
	return w
}

func (w *world) named(name string) metav1.ObjectMeta {
	return metav1.ObjectMeta{Namespace: w.namespace, Name: name}
}

// create also waits for the manager's cache, in which kinds have no order.
func (w *world) create(o client.Object) {
	w.t.Helper()
	o.SetUID("")
	o.SetResourceVersion("")
	w.Expect(api.Create(w.t.Context(), o)).To(Succeed())
	if o.GetNamespace() != "" {
		w.awaitCache(o)
	}
}

func (w *world) awaitCache(o client.Object) {
	w.t.Helper()
	w.Eventually(func() (client.Object, error) {
		seen := o.DeepCopyObject().(client.Object)
		return seen, cached.Get(w.t.Context(), client.ObjectKeyFromObject(o), seen)
	}).Should(And(HaveField("UID", o.GetUID()), HaveField("Generation", BeNumerically(">=", o.GetGeneration()))))
}

func (w *world) patch(o client.Object, change func()) {
	w.t.Helper()
	before := o.DeepCopyObject().(client.Object)
	change()
	w.Expect(api.Patch(w.t.Context(), o, client.MergeFrom(before))).To(Succeed())
}

// apply creates the objects, and then sets the owner of the control plane as Cluster API does.
func (w *world) apply() {
	w.t.Helper()
	w.create(w.cluster)
	w.create(w.cp)
	w.patch(w.cp, func() { w.cp.OwnerReferences = builder.OwnedBy(w.cluster) })
	if w.object != operation.Object(w.cp) {
		w.create(w.object)
	}
}

// move deletes the objects as clusterctl does, and creates them again. The API server drops
// their status. The owner of the object keeps its previous UID, as with a backup tool.
func (w *world) move() {
	w.t.Helper()
	w.patch(w.cluster, func() { w.cluster.Spec.Paused = ptr.To(true) })
	w.awaitCache(w.cluster)
	for _, o := range []client.Object{w.object, w.cp, w.cluster} {
		source := o.DeepCopyObject().(client.Object)
		err := api.Patch(w.t.Context(), source, client.RawPatch("application/merge-patch+json",
			[]byte(`{"metadata":{"finalizers":null,"annotations":{"clusterctl.cluster.x-k8s.io/delete-for-move":""}}}`)))
		w.Expect(client.IgnoreNotFound(err)).To(Succeed())
		w.Expect(client.IgnoreNotFound(api.Delete(w.t.Context(), source))).To(Succeed())
	}
	w.object.SetConditions(nil)
	w.apply()
}

// expectUntouched lets reconciles pass: one has ended when the next one reads the object.
func (w *world) expectUntouched() {
	w.t.Helper()
	before := w.object.DeepCopyObject().(operation.Object)
	reads := live.of(client.ObjectKeyFromObject(w.object), w.object)
	for i := range 3 {
		count := reads.Load()
		w.patch(w.object, func() {
			labels := w.object.GetLabels()
			w.object.SetLabels(map[string]string{"changed": fmt.Sprint(i), clusterv1.WatchLabel: labels[clusterv1.WatchLabel]})
		})
		w.Eventually(reads.Load).Should(BeNumerically(">", count))
	}
	w.Expect(w.object.GetConditions()).To(ConsistOf(HaveField("Reason", controlplanev1.WaitingForControllerReason)))
	w.Expect(w.object.GetFinalizers()).To(Equal(before.GetFinalizers()))
	w.Expect(w.object.GetOwnerReferences()).To(Equal(before.GetOwnerReferences()))
}

func (w *world) expectDone() {
	w.t.Helper()
	w.Eventually(func() ([]metav1.Condition, error) {
		err := api.Get(w.t.Context(), client.ObjectKeyFromObject(w.object), w.object)
		return w.object.GetConditions(), err
	}).Should(ContainElement(And(HaveField("Type", w.kind.condition), HaveField("Reason", w.kind.reason))))
	w.kind.also(w)
}

func (w *world) snapshots() []controlplanev1.RKE2Snapshot {
	found := &controlplanev1.RKE2SnapshotList{}
	w.Expect(api.List(w.t.Context(), found, client.InNamespace(w.namespace))).To(Succeed())
	return found.Items
}
