package file_test

import (
	"archive/zip"
	"bytes"
	"io"
	"os"
	"path/filepath"
	"slices"
	"testing"
	"time"

	. "github.com/onsi/gomega"
	pb "go.etcd.io/etcd/api/v3/etcdserverpb"

	"github.com/drover-project/drover/internal/management/secrets"
	"github.com/drover-project/drover/internal/snapshot/file"
	"github.com/drover-project/drover/internal/workload/etcd"
	"github.com/drover-project/drover/test/support/etcdtest"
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
	packed, err := os.ReadFile(rke2)
	g.Expect(err).NotTo(HaveOccurred())
	dir := t.TempDir()
	path, err := file.Receive(t.Context(), dir, int64(len(packed)), send(packed))
	g.Expect(err).NotTo(HaveOccurred())
	g.Expect(filepath.Glob(dir+"/*")).To(ConsistOf(path), "the zip archive is deleted")
	facts, err := file.Inspect(t.Context(), path)
	g.Expect(err).NotTo(HaveOccurred())
	identity, err := facts.Open(token)
	g.Expect(err).NotTo(HaveOccurred())
	g.Expect(facts.LastWrite).To(BeTemporally("~", time.Unix(1_798_015_354, 0), 3*time.Second), "the time in the name of the snapshot")
	g.Expect(facts.Nodes).To(Equal([]file.Node{
		{Name: "demo-workers-xjdjv-7kgpt", Machine: "demo-workers-xjdjv-7kgpt", Release: "v1.36.3+rke2r1"},
		{Name: "demo-xxkc6", Machine: "demo-xxkc6", Release: "v1.36.3+rke2r1", Server: true},
	}))
	g.Expect(facts.TokenHash).To(Equal(secrets.TokenHash(token)))
	g.Expect(facts.EtcdVersion).To(Equal("3.6.0"))
	g.Expect(facts.ClusterID).To(HaveLen(36))
	g.Expect(facts.Revision).To(BeNumerically(">", facts.Keys))
	g.Expect(facts.Keys).To(BeNumerically(">", 100))
	g.Expect(facts.Size).To(BeNumerically(">", 500_000))
	for _, purpose := range secrets.Purposes(false) {
		pair := identity.CAs[purpose]
		g.Expect(pair.Problem(time.Unix(1_798_100_000, 0))).To(BeEmpty(), string(purpose))
	}
	g.Expect(string(identity.ServiceAccountKey)).To(ContainSubstring("PRIVATE KEY"))

	t.Log("another token does not open the snapshot, and the hash tells which one does")
	identity, err = facts.Open("another")
	g.Expect(err).To(MatchError(file.ErrWrongToken))
	g.Expect(facts.TokenHash).To(Equal(secrets.TokenHash("K10abc::server:" + token)))
	g.Expect(identity).To(BeZero())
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
			_, err := file.Inspect(t.Context(), in)
			g.Expect(err).To(MatchError(file.ErrDamaged))
			g.Expect(file.Prepare(t.Context(), in, out)).To(MatchError(file.ErrDamaged))
			g.Expect(filepath.Glob(out + "*")).To(BeEmpty())
		})
	}
}

func unzip(t testing.TB, path string) []byte {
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

func send(data []byte) func(io.Writer) error {
	return func(w io.Writer) error {
		// Small pieces, as from a network.
		for piece := range slices.Chunk(data, 1000) {
			if _, err := w.Write(piece); err != nil {
				return err
			}
		}
		return nil
	}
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
		facts, err := file.Inspect(t.Context(), out.Name())
		if err == nil {
			_, err = facts.Open(token)
		}
		return err
	}
	put := func(key string) {
		_, err := pb.NewKVClient(c.Conn(c.Members[0])).Put(t.Context(), &pb.PutRequest{Key: []byte(key)})
		g.Expect(err).NotTo(HaveOccurred())
	}
	g.Expect(inspect()).To(MatchError(file.ErrNoIdentity))
	t.Log("the key is a lock while the first server creates the data")
	put("/bootstrap/" + secrets.TokenHash(token))
	g.Expect(inspect()).To(MatchError(file.ErrNoIdentity))
	put("/bootstrap/0123456789ab")
	g.Expect(inspect()).To(MatchError(ContainSubstring("found 2")))
}
