package restore

import (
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
	"github.com/drover-project/drover/internal/backup/file"
	"github.com/drover-project/drover/internal/management/secrets"
	"github.com/drover-project/drover/internal/workload/etcd"
	"github.com/drover-project/drover/internal/workload/etcd/etcdtest"
)

// The life of restores of a member: on a healthy cluster, with a host on which etcd does not
// run, and with a survivor that lacks changes of the newest snapshot.
func TestNewestMember(t *testing.T) {
	t.Parallel()
	c := etcdtest.Start(t, 3)
	members.Store(c)
	w := newWorld(t, func(w *world, _ *controlplanev1.RKE2ControlPlane) {
		w.setAuthority(secrets.EtcdCA, c.Authority.Certificate, c.Authority.Key)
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
	put(0, "/bootstrap/"+file.TokenHash(token), w.facts.Sealed)

	w.request("drill", "", drill)
	w.await("drill", refused, "needs no restore")
	w.request("early", "")
	w.await("early", refused, "needs no restore")

	c.Kill(c.Members[0])
	put(1, "/registry/later", nil)
	saved, err := os.Create(filepath.Join(t.TempDir(), "saved"))
	w.Expect(err).NotTo(HaveOccurred())
	w.Expect(c.Access(etcd.NewPool(time.Now)).Snapshot(t.Context(), "n1", saved)).To(Succeed())
	w.Expect(saved.Close()).To(Succeed())
	const newer = "nightly-n1-1765940000" // its host's clock is slow
	w.Expect(w.bucket.PutFile(t.Context(), newer, saved.Name(), nil)).To(Succeed())
	c.Kill(c.Members[1])
	c.Kill(c.Members[2])

	t.Log("the refusal holds in the outage, also for an object that is created again")
	w.delete(&controlplanev1.RKE2Restore{}, "early")
	w.delete(&corev1.Secret{}, "early-restore")
	w.request("early", "")
	w.await("early", refused)

	w.request("late", "")
	w.await("late", isPending, "etcd does not run there")
	c.Restart(c.Members[0])
	r := w.await("late", isPending, "snapshot "+newer+" has newer data")
	w.Expect(r.Status.Snapshot.NewerSnapshot).To(Equal(newer))
	w.untouched()
	w.patch(&controlplanev1.RKE2Restore{}, "late", `{"spec":{"acceptLossSince":"`+r.Status.Snapshot.TakenAt.UTC().Format(time.RFC3339)+`"}}`)
	w.complete("late")

	t.Log("the copy stays, also if the name is used again for a file")
	w.delete(&controlplanev1.RKE2Restore{}, "late")
	w.request("late", nightly, consent)
	w.await("late", refused, "another name")
	w.Expect(w.s3.Keys()).To(ContainElement(HavePrefix("prod/restore-late-")))
}
