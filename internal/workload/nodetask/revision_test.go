package nodetask

import (
	"bytes"
	"crypto/sha256"
	"os"
	"os/exec"
	"path/filepath"
	"testing"
	"time"

	. "github.com/onsi/gomega"
	pb "go.etcd.io/etcd/api/v3/etcdserverpb"

	"github.com/drover-project/drover/internal/workload/etcd"
	"github.com/drover-project/drover/test/support/etcdtest"
)

func TestEtcdContinuesFromTheRaisedRevision(t *testing.T) {
	g, cluster := NewWithT(t), etcdtest.Start(t, 1)
	member, path := cluster.Members[0], filepath.Join(t.TempDir(), "snapshot")
	kv := pb.NewKVClient(cluster.Conn(member))
	// raise saves a snapshot, and returns the file before and after raise_revision.
	raise := func() (before, after []byte, failure error) {
		var saved bytes.Buffer
		g.Expect(cluster.Access(etcd.NewPool(time.Now)).Snapshot(t.Context(), member.Node(), &saved)).To(Succeed())
		g.Expect(os.WriteFile(path, saved.Bytes(), 0o600)).To(Succeed())
		cmd := exec.Command("sh", "-euc", script("revision.sh")+`raise_revision "$1" || exit; has_checksum "$1"`, "sh", path)
		cmd.Env = append(os.Environ(), "LC_ALL=C")
		failure = cmd.Run()
		after, err := os.ReadFile(path)
		g.Expect(err).NotTo(HaveOccurred())
		return saved.Bytes(), after, failure
	}
	// bbolt would keep less than a quarter of a page inside the list of buckets. No cluster has so little data.
	g.Expect(kv.Put(t.Context(), &pb.PutRequest{Key: []byte("/registry/b"), Value: make([]byte, os.Getpagesize())})).Error().NotTo(HaveOccurred())
	// The value looks like the entry that the script searches for.
	decoy := &pb.PutRequest{Key: []byte("/registry/a"), Value: []byte("finishedCompactRev\x00\x00\x00\x00\x00\x00\x00\x01_")}
	put, err := kv.Put(t.Context(), decoy)
	g.Expect(err).NotTo(HaveOccurred())

	before, after, err := raise()
	g.Expect(err).To(HaveOccurred(), "etcd has never compacted")
	g.Expect(bytes.Equal(after, before)).To(BeTrue(), "the file has changed")

	for range 2 {
		seen := put.Header.Revision
		g.Expect(kv.Compact(t.Context(), &pb.CompactionRequest{Revision: seen, Physical: true})).Error().NotTo(HaveOccurred())
		least := max(seen+1_000_000_000, time.Now().Unix()*10_000)
		before, after, err = raise()
		g.Expect(err).NotTo(HaveOccurred())
		g.Expect(len(after)).To(Equal(len(before)))
		sum := sha256.Sum256(after[:len(after)-sha256.Size])
		g.Expect(after[len(after)-sha256.Size:]).To(Equal(sum[:]))

		cluster.RestartFrom(member, path)
		kv = pb.NewKVClient(cluster.Conn(member))
		got, err := kv.Range(t.Context(), &pb.RangeRequest{Key: decoy.Key})
		g.Expect(err).NotTo(HaveOccurred())
		g.Expect(got.Kvs).To(ConsistOf(HaveField("Value", decoy.Value)))
		g.Expect(got.Header.Revision).To(BeNumerically(">=", least))
		g.Expect(kv.Range(t.Context(), &pb.RangeRequest{Key: decoy.Key, Revision: seen})).Error().To(MatchError(ContainSubstring("compacted")))
		put, err = kv.Put(t.Context(), decoy)
		g.Expect(err).NotTo(HaveOccurred())
		g.Expect(put.Header.Revision).To(Equal(got.Header.Revision + 1))
	}
}
