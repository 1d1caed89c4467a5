package restore_test

import (
	"context"
	"io"
	"net"
	"os"
	"path/filepath"
	"testing"
	"time"

	. "github.com/onsi/gomega"
	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	corev1 "k8s.io/api/core/v1"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	"sigs.k8s.io/controller-runtime/pkg/client"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/management/record"
	"github.com/drover-project/drover/internal/management/scope"
	"github.com/drover-project/drover/internal/management/secrets"
	"github.com/drover-project/drover/internal/restore"
	"github.com/drover-project/drover/internal/snapshot/file"
	"github.com/drover-project/drover/internal/snapshot/storage"
	"github.com/drover-project/drover/internal/workload"
	"github.com/drover-project/drover/internal/workload/connect"
	"github.com/drover-project/drover/internal/workload/etcd"
	"github.com/drover-project/drover/test/support/etcdtest"
)

// The life of restores of a member: on a healthy cluster, and with a survivor that
// lacks changes of the newest snapshot.
func TestNewestMember(t *testing.T) {
	t.Parallel()
	c := etcdtest.Start(t, 3)
	members.Store(c)
	w := newWorld(t, func(w *world, _ *controlplanev1.RKE2ControlPlane) {
		w.setCA(secrets.EtcdCA, c.CA.Certificate, c.CA.Key)
	})
	server := &clusterv1.Machine{}
	w.Expect(api.Get(t.Context(), w.key("former"), server)).To(Succeed())
	w.Expect(api.Status().Patch(t.Context(), server, client.RawPatch("application/merge-patch+json", []byte(`{"status":{"nodeRef":{"name":"n0"}}}`)))).To(Succeed())
	put := func(member int, key string, value []byte) {
		w.Eventually(func() error {
			_, err := pb.NewKVClient(c.Conn(c.Members[member])).Put(t.Context(), &pb.PutRequest{Key: []byte(key), Value: value})
			return err
		}).Should(Succeed())
	}
	put(0, "/bootstrap/"+secrets.TokenHash(token), w.facts.Sealed)

	w.request("drill", "", dryRun)
	w.await("drill", refused, "needs no restore")
	w.request("early", "")
	w.await("early", refused, "needs no restore")

	lagging := c.Access(etcd.NewPool(time.Now))
	newer := w.uploadNewer(lagging)
	c.Kill(c.Members[1])
	c.Kill(c.Members[2])
	w.Eventually(func() (etcd.Status, error) { return lagging.Status(t.Context(), "n0") }).Should(HaveField("Leader", BeZero()))

	t.Log("the refusal holds in the outage, also for an object that is created again")
	w.delete(&controlplanev1.RKE2Restore{}, "early")
	w.delete(&corev1.Secret{}, "early-restore")
	w.request("early", "")
	w.await("early", refused)

	w.request("late", "")
	r := w.await("late", isPending, "snapshot "+newer+" has newer data")
	w.Expect(r.Status.Snapshot.NewerSnapshot).To(Equal(newer))
	w.untouched()
	w.patch(&controlplanev1.RKE2Restore{}, "late", `{"spec":{"acceptLossSince":"`+r.Status.Snapshot.TakenAt.UTC().Format(time.RFC3339)+`"}}`)
	w.awaitServer("late")
	w.request("second", "")
	w.await("second", isPending, "restore the file "+r.Status.Snapshot.Copy)
	w.Expect(r.Status.Snapshot.Copy).To(HavePrefix("restore-late-"))
	w.delete(&controlplanev1.RKE2Restore{}, "second")
	w.complete("late")

	t.Log("the copy stays, also if the name is used again for a file")
	w.delete(&controlplanev1.RKE2Restore{}, "late")
	w.request("late", nightly, confirmation)
	w.await("late", refused, "another name")
	w.Expect(w.s3.Keys()).To(ContainElement(HavePrefix("prod/restore-late-")))
}

// uploadNewer uploads a snapshot with a higher revision than the member's, from a host with a
// slow clock.
func (w *world) uploadNewer(access *etcd.Cluster) string {
	const name, ofTrial = "nightly-n1-1765940000", "id-ba6543210-nightly-n1-1765945000"
	path, err := file.Receive(w.t.Context(), w.t.TempDir(), 0, func(out io.Writer) error { return access.Snapshot(w.t.Context(), "n1", out) })
	w.Expect(err).NotTo(HaveOccurred())
	raised := filepath.Join(w.t.TempDir(), "raised")
	w.Expect(file.Prepare(w.t.Context(), path, raised)).To(Succeed())
	w.Expect(w.bucket.PutFile(w.t.Context(), name, raised, nil)).To(Succeed())
	// The later file of a trial has the same cluster ID and a lower revision.
	w.Expect(w.bucket.PutFile(w.t.Context(), ofTrial, path, nil)).To(Succeed())
	return name
}

// Each reason for which no member responds has its own advice.
func TestNoMemberResponds(t *testing.T) {
	t.Parallel()
	c, w := etcdtest.Start(t, 2), newWorld(t)
	s, err := scope.Load(t.Context(), api, api, w.controlPlane())
	w.Expect(err).NotTo(HaveOccurred())
	s.Machines["former"].Status.NodeRef.Name = "n0"
	w.setCA(secrets.EtcdCA, c.CA.Certificate, c.CA.Key)
	verify := func(route etcd.Route) error {
		verifier := restore.Verifier{Live: api, Storage: storage.Storage{Reader: api}, Members: &connect.Connector{Secrets: api, Members: etcd.NewPool(time.Now), Routes: []etcd.Route{route}}}
		_, err := verifier.Verify(workload.WithTimeouts(t.Context(), workload.Timeouts{Dial: 3 * time.Second, Call: time.Minute}), s, record.Request{Source: record.NewestMember})
		return err
	}
	dropped := etcd.Route{Dial: func(context.Context, string) (net.Conn, error) { return nil, os.ErrDeadlineExceeded }}
	w.Eventually(verify).WithArguments(dropped).Should(MatchError(ContainSubstring("start a host and open the port")))
	c.Kill(c.Members[0])
	c.Kill(c.Members[1])
	w.Eventually(verify).WithArguments(c.Route()).Should(MatchError(ContainSubstring("etcd does not run there")))
	c.Restart(c.Members[0])
	w.Eventually(verify).WithArguments(c.Route()).Should(MatchError(ContainSubstring("etcd serves no clients after a restart without quorum")))
}
