package file_test

import (
	"archive/zip"
	"bytes"
	"context"
	"io"
	"os"
	"path/filepath"
	"testing"
	"time"

	. "github.com/onsi/gomega"
	pb "go.etcd.io/etcd/api/v3/etcdserverpb"

	"github.com/drover-project/drover/internal/backup/file"
	"github.com/drover-project/drover/internal/management/secrets"
	"github.com/drover-project/drover/internal/workload/etcd"
	"github.com/drover-project/drover/internal/workload/etcd/etcdtest"
)

// rke2 is a snapshot that RKE2's own code made in the laboratory, with one server
// and one worker: rke2 etcd-snapshot save --etcd-snapshot-compress. token is the
// token of that cluster, which no longer exists.
const (
	rke2  = "testdata/rke2.zip"
	token = "dd1348667b6482783b31c4e0bd2af4c6"
)

func TestSnapshotOfRKE2(t *testing.T) {
	g := NewWithT(t)
	facts, err := file.Inspect(rke2, token)
	g.Expect(err).NotTo(HaveOccurred())
	g.Expect(facts.Nodes).To(Equal([]file.Node{
		{Name: "demo-workers-xjdjv-7kgpt", Release: "v1.36.3+rke2r1"},
		{Name: "demo-xxkc6", Release: "v1.36.3+rke2r1", Server: true},
	}))
	g.Expect(facts.TokenHash).To(Equal(file.TokenHash(token)))
	g.Expect(facts.EtcdVersion).To(Equal("3.6.0"))
	g.Expect(facts.ClusterID).To(HaveLen(36))
	g.Expect(facts.Revision).To(BeNumerically(">", facts.Keys))
	g.Expect(facts.Keys).To(BeNumerically(">", 100))
	g.Expect(facts.Size).To(BeNumerically(">", 500_000))
	for _, purpose := range secrets.Purposes(false) {
		pair := facts.Identity.Authorities[purpose]
		g.Expect(pair.Problem(time.Unix(1_798_100_000, 0))).To(BeEmpty(), string(purpose))
	}
	g.Expect(string(facts.Identity.ServiceAccountKey)).To(ContainSubstring("PRIVATE KEY"))

	t.Log("another token does not open the snapshot, and the hash tells which one does")
	facts, err = file.Inspect(rke2, "another")
	g.Expect(err).To(MatchError(file.ErrWrongToken))
	g.Expect(facts.TokenHash).To(Equal(file.TokenHash("K10abc::server:" + token)))
	g.Expect(facts.Nodes).To(HaveLen(2))
	g.Expect(facts.Identity).To(BeZero())
}

func TestDamagedFiles(t *testing.T) {
	whole := unzip(t, rke2)
	flipped := bytes.Clone(whole)
	flipped[len(flipped)/2] ^= 1
	for name, content := range map[string][]byte{
		"empty": {}, "cut": whole[:len(whole)-4096], "without checksum": whole[:len(whole)-32], "one bit differs": flipped,
	} {
		t.Run(name, func(t *testing.T) {
			g := NewWithT(t)
			in, out := filepath.Join(t.TempDir(), "in"), filepath.Join(t.TempDir(), "out")
			g.Expect(os.WriteFile(in, content, 0o600)).To(Succeed())
			_, err := file.Inspect(in, token)
			g.Expect(err).To(MatchError(file.ErrDamaged))
			g.Expect(file.Prepare(t.Context(), in, out)).To(MatchError(file.ErrDamaged))
			g.Expect(filepath.Glob(out + "*")).To(BeEmpty())
		})
	}
}

func unzip(t *testing.T, path string) []byte {
	t.Helper()
	archive, err := zip.OpenReader(path)
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = archive.Close() }()
	content, err := archive.File[0].Open()
	if err != nil {
		t.Fatal(err)
	}
	data, err := io.ReadAll(content)
	if err != nil {
		t.Fatal(err)
	}
	return data
}

// A client that has seen later revisions must be told to list again, also after a
// second restore of the same snapshot.
func TestPreparedCopyInEtcd(t *testing.T) {
	g := NewWithT(t)
	c := etcdtest.Start(t, 1)
	member := c.Members[0]
	kv := pb.NewKVClient(c.Conn(member))
	put := func(key string) int64 {
		r, err := kv.Put(t.Context(), &pb.PutRequest{Key: []byte(key), Value: []byte("v")})
		g.Expect(err).NotTo(HaveOccurred())
		return r.Header.Revision
	}
	put("/registry/a")
	put("/bootstrap/0123456789ab")
	put("/registry/b")
	_, err := kv.DeleteRange(t.Context(), &pb.DeleteRangeRequest{Key: []byte("/registry/b")})
	g.Expect(err).NotTo(HaveOccurred())

	saved, prepared := filepath.Join(t.TempDir(), "saved"), filepath.Join(t.TempDir(), "prepared")
	out, err := os.Create(saved)
	g.Expect(err).NotTo(HaveOccurred())
	access := c.Access(etcd.NewPool(time.Now))
	g.Expect(access.Snapshot(t.Context(), member.Node(), out)).To(Succeed())
	g.Expect(out.Close()).To(Succeed())
	seen := put("/registry/c")

	before, err := file.Inspect(saved, token)
	g.Expect(err).To(MatchError(file.ErrWrongToken))
	g.Expect(before.TokenHash).To(Equal("0123456789ab"))
	g.Expect(before.Keys).To(Equal(2))
	g.Expect(before.Revision).To(Equal(seen - 1))

	g.Expect(file.Prepare(t.Context(), saved, prepared)).To(Succeed())
	after, err := file.Inspect(prepared, token)
	g.Expect(err).To(MatchError(file.ErrWrongToken))
	g.Expect(after.Keys).To(Equal(2))
	g.Expect(after.Revision).To(BeNumerically(">=", before.Revision+1_000_000_000))

	c.RestartFrom(member, prepared)
	ctx, cancel := context.WithTimeout(t.Context(), 30*time.Second)
	defer cancel()
	watch, err := pb.NewWatchClient(c.Conn(member)).Watch(ctx)
	g.Expect(err).NotTo(HaveOccurred())
	g.Expect(watch.Send(&pb.WatchRequest{RequestUnion: &pb.WatchRequest_CreateRequest{
		CreateRequest: &pb.WatchCreateRequest{Key: []byte("/registry/a"), StartRevision: seen + 1},
	}})).To(Succeed())
	var compacted int64
	for compacted == 0 {
		r, err := watch.Recv()
		g.Expect(err).NotTo(HaveOccurred())
		compacted = r.CompactRevision
	}
	g.Expect(compacted).To(Equal(after.Revision))
	r, err := pb.NewKVClient(c.Conn(member)).Range(ctx, &pb.RangeRequest{Key: []byte("/registry/a")})
	g.Expect(err).NotTo(HaveOccurred())
	g.Expect(r.Kvs).To(HaveLen(1))
	g.Expect(r.Header.Revision).To(BeNumerically(">=", after.Revision))
}

func TestExactlyOneCluster(t *testing.T) {
	g := NewWithT(t)
	c := etcdtest.Start(t, 1)
	access := c.Access(etcd.NewPool(time.Now))
	inspect := func() error {
		out, err := os.Create(filepath.Join(t.TempDir(), "saved"))
		g.Expect(err).NotTo(HaveOccurred())
		g.Expect(access.Snapshot(t.Context(), "n0", out)).To(Succeed())
		g.Expect(out.Close()).To(Succeed())
		_, err = file.Inspect(out.Name(), token)
		return err
	}
	put := func(key string) {
		_, err := pb.NewKVClient(c.Conn(c.Members[0])).Put(t.Context(), &pb.PutRequest{Key: []byte(key)})
		g.Expect(err).NotTo(HaveOccurred())
	}
	g.Expect(inspect()).To(MatchError(file.ErrNoIdentity))
	t.Log("the key is a lock while the first server creates the data")
	put("/bootstrap/" + file.TokenHash(token))
	g.Expect(inspect()).To(MatchError(file.ErrNoIdentity))
	put("/bootstrap/0123456789ab")
	g.Expect(inspect()).To(MatchError(ContainSubstring("found 2")))
}
