package restore_test

import (
	"bytes"
	"context"
	"errors"
	"testing"
	"time"

	. "github.com/onsi/gomega"
	admissionv1 "k8s.io/api/admissionregistration/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/tools/events"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/controlplane/act"
	"github.com/drover-project/drover/internal/controlplane/observe"
	"github.com/drover-project/drover/internal/management/record"
	"github.com/drover-project/drover/internal/management/secrets"
	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/plan"
	"github.com/drover-project/drover/internal/restore"
	"github.com/drover-project/drover/internal/snapshot/bucket"
	"github.com/drover-project/drover/internal/snapshot/storage"
	"github.com/drover-project/drover/test/support/buckettest"
	"github.com/drover-project/drover/test/support/clustertest"
	"github.com/drover-project/drover/test/support/etcdtest"
)

// fixture is a control plane with one server, and a verified and confirmed restore.
type fixture struct {
	*clustertest.World
	Gomega
	t  *testing.T
	s3 *buckettest.Service
}

func setUp(t *testing.T) *fixture {
	t.Helper()
	f := &fixture{World: clustertest.New(t, 1), Gomega: NewWithT(t), t: t}
	var settings bucket.Settings
	f.s3, settings = buckettest.Start(t)
	f.AddServer(0)
	f.AddSecret("s3", map[string][]byte{"aws_access_key_id": []byte(settings.AccessKey), "aws_secret_access_key": []byte(settings.SecretKey), "ca.pem": settings.EndpointCA})
	cp, reference := f.Scope().ControlPlane, &corev1.ObjectReference{Name: "s3"}
	cp.Spec.ServerConfig.Etcd.BackupConfig.S3 = &controlplanev1.EtcdS3{
		Endpoint: settings.Endpoint, Bucket: settings.Bucket, Folder: settings.Folder, S3CredentialSecret: reference, EndpointCASecret: reference,
	}
	cp.Annotations = map[string]string{controlplanev1.InitializedAnnotation: "true", controlplanev1.FirstServerByAnnotation: controlplanev1.FirstServerByDrover}
	f.Expect(f.Management.Update(t.Context(), cp)).To(Succeed())
	b, err := bucket.New(settings)
	f.Expect(err).NotTo(HaveOccurred())
	f.Expect(b.Put(t.Context(), "copy", bytes.NewReader([]byte("data")), 4, nil)).To(Succeed())

	taken := time.Unix(1_765_950_000, 0)
	f.Create(f.Management, &controlplanev1.RKE2Restore{
		ObjectMeta: metav1.ObjectMeta{Namespace: clustertest.Namespace, Name: "back", UID: "back"},
		Spec:       controlplanev1.RKE2RestoreSpec{ClusterName: "c", Source: controlplanev1.RestoreSource{File: "nightly"}, AcceptLossSince: metav1.NewTime(taken)},
	})
	rec := &record.Record{Source: "file:nightly", Request: "back", Phase: record.Verified, Data: record.Data{Copy: "copy", TakenAt: taken}}
	f.Expect(rec.Save(t.Context(), f.Management, f.Cluster, "back")).Error().NotTo(HaveOccurred())
	return f
}

// run lets the planner act until it waits or fails, and returns the kinds of the actions.
func (f *fixture) run() ([]string, model.Decision, error) {
	f.t.Helper()
	actor := act.New(act.Options{Client: f.Management, Live: f.Management, Connector: f.Connector(), Recorder: events.NewFakeRecorder(100), Suffix: func() string { return "new" }})
	observer := observe.New(observe.Options{Client: f.Management, Live: f.Management, Connector: f.Connector(), Storage: &storage.Storage{Reader: f.Management}})
	var kinds []string
	for range 20 {
		s := f.Scope()
		seen, err := observer.Observe(f.t.Context(), s)
		f.Expect(err).NotTo(HaveOccurred())
		d := plan.Decide(seen)
		if d.Action == nil || s.Operation == nil {
			return kinds, d, nil
		}
		if err := actor.Do(f.t.Context(), s, seen, d.Action); err != nil {
			return kinds, d, err
		}
		kinds = append(kinds, model.KindOf(d.Action))
	}
	f.t.Fatalf("no end: %v", kinds)
	return nil, model.Decision{}, nil
}

func (f *fixture) does(kinds ...string) model.Decision {
	f.t.Helper()
	done, d, err := f.run()
	f.Expect(done, err).To(HaveExactElements(kinds))
	return d
}

func TestSteps(t *testing.T) {
	f := setUp(t)
	reads, responds := 0, false
	f.Workload = interceptor.NewClient(f.Workload, interceptor.Funcs{
		List: func(ctx context.Context, c client.WithWatch, list client.ObjectList, opts ...client.ListOption) error {
			if responds {
				return c.List(ctx, list, opts...)
			}
			if _, nodes := list.(*corev1.NodeList); nodes {
				reads++
			}
			return context.DeadlineExceeded
		},
	})
	f.s3.SetDown(true)
	f.Expect(f.does().Rule).To(Equal("verify_data_before_restore"), "without the bucket nothing is deleted")
	f.s3.SetDown(false)

	reads = 0
	f.does("StartRestore", "DeleteMachine", "ReleasePreTerminateHook")
	f.Expect(reads).To(Equal(1), "each read of an API server that has failed lasts until the time-out")
	gone := f.Scope().Machines["m0"]
	f.Expect(gone.Annotations).To(HaveKey(clusterv1.ExcludeNodeDrainingAnnotation))
	gone.Finalizers = nil
	f.Expect(f.Management.Update(t.Context(), gone)).To(Succeed())
	f.does("CreateMachine")
	f.Expect(reads).To(BeNumerically(">", 1), "no server may respond when the new one is created")

	t.Log("the new server responds; one Node has no Machine, and one has")
	responds = true
	started := f.Scope().Machines["cp-new"]
	started.Status.NodeRef.Name = "n0"
	f.Expect(f.Management.Status().Update(t.Context(), started)).To(Succeed())
	f.Create(f.Workload, clustertest.Node("n7"))
	f.AddServer(1)
	// The data come from a rotation, during which Secrets are read-only.
	f.Create(f.Workload, &admissionv1.ValidatingAdmissionPolicyBinding{ObjectMeta: metav1.ObjectMeta{Name: "gate", Labels: map[string]string{"app.kubernetes.io/name": "drover-rotation"}}})
	f.Create(f.Workload, &admissionv1.ValidatingAdmissionPolicyBinding{ObjectMeta: metav1.ObjectMeta{Name: "other"}})
	// In the data, a server leaves from the Node that the new server has.
	own := &corev1.Node{}
	f.Expect(f.Workload.Get(t.Context(), client.ObjectKey{Name: "n0"}, own)).To(Succeed())
	own.Spec.Unschedulable, own.Labels[corev1.LabelNodeExcludeBalancers] = true, "true"
	own.Annotations[controlplanev1.LeavingMachineAnnotation] = "m0"
	own.Annotations[controlplanev1.FirstMachineAnnotation] = "worker"
	own.Annotations[controlplanev1.LoadBalancerExcludedAtAnnotation] = "2026-01-01T00:00:00Z"
	f.Expect(f.Workload.Update(t.Context(), own)).To(Succeed())
	f.does("DeleteFormerNodes", "CompleteRestore")
	f.Expect(f.Workload.Get(t.Context(), client.ObjectKey{Name: "n0"}, own)).To(Succeed())
	f.Expect(own.Spec.Unschedulable).To(BeFalse())
	f.Expect(own.Labels).NotTo(HaveKey(corev1.LabelNodeExcludeBalancers))
	f.Expect(own.Annotations).NotTo(HaveKey(controlplanev1.LeavingMachineAnnotation))
	f.Expect(own.Annotations).To(HaveKey(controlplanev1.FirstMachineAnnotation), "the Node still has the labels and taints of a worker")
	bindings := &admissionv1.ValidatingAdmissionPolicyBindingList{}
	f.Expect(f.Workload.List(t.Context(), bindings)).To(Succeed())
	f.Expect(bindings.Items).To(ConsistOf(HaveField("Name", "other")))
	nodes := &corev1.NodeList{}
	f.Expect(f.Workload.List(t.Context(), nodes)).To(Succeed())
	f.Expect(nodes.Items).To(ConsistOf(HaveField("Name", "n0"), HaveField("Name", "n1")))
}

func TestWorkersAreUncordonedAlsoIfTheServerWasNotObserved(t *testing.T) {
	f := setUp(t)
	worker := &clusterv1.Machine{ObjectMeta: metav1.ObjectMeta{Namespace: clustertest.Namespace, Name: "w", Labels: map[string]string{clusterv1.ClusterNameLabel: "c"}}}
	worker.Spec.Bootstrap.ConfigRef = f.Scope().Machines["m0"].Spec.Bootstrap.ConfigRef
	f.Create(f.Management, worker)
	worker.Status.NodeRef.Name = "w"
	f.Expect(f.Management.Status().Update(t.Context(), worker)).To(Succeed())
	node := &corev1.Node{ObjectMeta: metav1.ObjectMeta{Name: "w", Annotations: map[string]string{controlplanev1.CordonedAnnotation: "true"}}}
	node.Spec.Unschedulable = true
	f.Create(f.Workload, node)

	actor := act.New(act.Options{Client: f.Management, Live: f.Management, Connector: f.Connector(), Recorder: events.NewFakeRecorder(100)})
	f.Expect(actor.Do(t.Context(), f.Scope(), model.Observation{Now: time.Now()}, model.StartRestore{Restore: "back"})).To(Succeed())
	f.Expect(actor.Do(t.Context(), f.Scope(), model.Observation{Now: time.Now()}, model.CompleteRestore{Restore: "back"})).To(Succeed())
	f.Expect(f.Workload.Get(t.Context(), client.ObjectKeyFromObject(node), node)).To(Succeed())
	f.Expect(node.Spec.Unschedulable).To(BeFalse())
}

func TestReplacedTokenTakesThePlaceOfTheRestoredOne(t *testing.T) {
	f := setUp(t)
	cp := f.Scope().ControlPlane
	record.SetPreviousToken(cp, secrets.TokenHash("oldest"), true)
	record.SetPreviousToken(cp, secrets.TokenHash("restored"), true)
	f.Expect(f.Management.Update(t.Context(), cp)).To(Succeed())
	s := f.Scope()
	replaced, err := secrets.LookupToken(t.Context(), f.Management, s.ClusterKey())
	f.Expect(err).NotTo(HaveOccurred())
	s.Operation.Record.Identity.Token = "restored"
	f.Expect(restore.Writer{Client: f.Management, Live: f.Management}.AdoptIdentity(t.Context(), s)).To(Succeed())
	f.Expect(f.Scope().ControlPlane.Annotations).To(HaveKeyWithValue(controlplanev1.FormerTokensAnnotation, secrets.TokenHash("oldest")+" "+secrets.TokenHash(replaced)))
}

// A quota refuses the Secret that would keep the replaced token.
func TestTokenThatCannotBeKeptStays(t *testing.T) {
	f := setUp(t)
	s := f.Scope()
	replaced, err := secrets.LookupToken(t.Context(), f.Management, s.ClusterKey())
	f.Expect(err).NotTo(HaveOccurred())
	f.Calls = func(_ string, object client.Object) error {
		if object.GetName() == secrets.KeptToken(secrets.TokenHash(replaced)) {
			return apierrors.NewForbidden(corev1.Resource("secrets"), object.GetName(), errors.New("exceeded quota"))
		}
		return nil
	}
	restored := etcdtest.NewCA(t, t.TempDir())
	s.Operation.Record.Identity = record.Identity{Token: "restored", CAs: map[string]record.CA{
		string(secrets.ServerCA): {Cert: restored.Certificate, Key: restored.Key},
	}}
	f.Expect(restore.Writer{Client: f.Management, Live: f.Management}.AdoptIdentity(t.Context(), s)).To(Satisfy(secrets.IsDenied))
	f.Expect(secrets.LookupCA(t.Context(), f.Management, s.ClusterKey(), secrets.ServerCA)).To(HaveField("Cert", restored.Certificate))
	f.Expect(secrets.LookupToken(t.Context(), f.Management, s.ClusterKey())).To(Equal(replaced))
}

// A server without a Machine still runs, and the operator stops the server as the message says.
func TestServerStillResponds(t *testing.T) {
	f := setUp(t)
	f.does("StartRestore", "DeleteMachine", "ReleasePreTerminateHook")
	gone := f.Scope().Machines["m0"]
	gone.Finalizers = nil
	f.Expect(f.Management.Update(t.Context(), gone)).To(Succeed())
	f.Expect(f.does().Waits[0].Blockers[0].Unblock).To(HavePrefix("stop the server"))
	f.Connected = false
	f.does("CreateMachine")
}

// A cancel between the two writes of the start prevents the start.
func TestCancelWithinTheStart(t *testing.T) {
	f := setUp(t)
	object := f.Scope().Operation.Request.Object
	f.After = func(string, client.Object) error {
		f.After = func(string, client.Object) error { return nil }
		return f.Management.Delete(t.Context(), object)
	}
	_, _, err := f.run()
	f.Expect(act.IsRefused(err)).To(BeTrue())
	f.Expect(f.Scope().Operation).To(BeNil())
}

// After a crash between the two writes of the start, the restore can still be canceled.
func TestCrashWithinTheStart(t *testing.T) {
	f := setUp(t)
	f.After = func(string, client.Object) error { return context.Canceled }
	_, _, err := f.run()
	f.Expect(err).To(MatchError(context.Canceled))
	f.After = func(string, client.Object) error { return nil }
	f.Expect(f.Scope().Operation.Phase()).To(Equal(record.Verified))
	f.Expect(f.Management.Delete(t.Context(), f.Scope().Operation.Request.Object)).To(Succeed())
	f.Expect(f.Scope().Operation).To(BeNil())
}

// After a failure, the host has its present release, which a lower version in the spec would replace.
func TestVersionFollowsARestoreOnTheHost(t *testing.T) {
	const lower = "v1.30.0+rke2r1"
	f := setUp(t)
	object := &controlplanev1.RKE2Restore{}
	f.Expect(f.Management.Get(t.Context(), client.ObjectKey{Namespace: clustertest.Namespace, Name: "back"}, object)).To(Succeed())
	object.Spec.RestoreVersion = true
	f.Expect(f.Management.Update(t.Context(), object)).To(Succeed())
	s, w := f.Scope(), restore.Writer{Client: f.Management, Live: f.Management}
	s.Operation.Record.HostPath = "/snapshots/copy"
	s.Operation.Record.Version = lower
	present := s.ControlPlane.Spec.Version
	f.Expect(w.Start(t.Context(), s)).To(Succeed())
	f.Expect(f.Scope().ControlPlane.Spec.Version).To(Equal(present))
	f.Expect(w.SetVersion(t.Context(), f.Scope())).To(Succeed())
	f.Expect(f.Scope().ControlPlane.Spec.Version).To(Equal(lower))
}
