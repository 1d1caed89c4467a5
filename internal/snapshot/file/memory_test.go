package file

import (
	"encoding/binary"
	"fmt"
	"os"
	"path/filepath"
	"testing"

	"github.com/onsi/gomega"
	"go.etcd.io/bbolt"
	"go.etcd.io/etcd/api/v3/mvccpb"

	"github.com/drover-project/drover/test/support/need"
)

// The child process ends at its memory limit, which here is far below the size of the database.
func TestDatabaseLargerThanTheHeap(t *testing.T) {
	need.Time(t)
	const size, heap, valueSize = 128 << 20, 50_000_000, 2 << 10
	g, path := gomega.NewWithT(t), filepath.Join(t.TempDir(), "db")
	db, err := bbolt.Open(path, 0o600, &bbolt.Options{NoSync: true, NoFreelistSync: true, NoGrowSync: true})
	g.Expect(err).NotTo(gomega.HaveOccurred())
	w := &writer{db: db}
	g.Expect(w.begin([]byte(keyBucket))).To(gomega.Succeed())
	for i := range int64(size / valueSize) {
		change := mvccpb.KeyValue{Key: fmt.Append(nil, "/many/", i), ModRevision: i + 1, Value: make([]byte, valueSize)}
		value, err := change.Marshal()
		g.Expect(err).NotTo(gomega.HaveOccurred())
		revision := append(binary.BigEndian.AppendUint64(nil, uint64(change.ModRevision)), "_\x00\x00\x00\x00\x00\x00\x00\x00"...)
		g.Expect(w.put(revision, value)).To(gomega.Succeed())
	}
	g.Expect(w.markCompacted(1)).To(gomega.Succeed())
	g.Expect(w.close()).To(gomega.Succeed())

	copying := newTask(path, path+".out", size)
	copying.Memory = heap
	g.Expect(copying.run(t.Context())).Error().NotTo(gomega.HaveOccurred())
	info, err := os.Stat(copying.Out)
	g.Expect(err).NotTo(gomega.HaveOccurred())
	g.Expect(info.Size()).To(gomega.BeNumerically(">", size))

	t.Log("the child stops at the end of its space, and of the memory that the manager can spare")
	copying.Space = 16 << 20
	g.Expect(copying.runInSpace(t.Context())).To(gomega.MatchError(errOutgrown))
	info, err = os.Stat(copying.Out)
	g.Expect(err).NotTo(gomega.HaveOccurred())
	g.Expect(info.Size()).To(gomega.BeNumerically("<", copying.Space+3*batchSize))
	copying.Space, copying.Share = 2*size, 1
	g.Expect(copying.runInSpace(t.Context())).To(gomega.And(gomega.MatchError(gomega.ContainSubstring("raise the memory limit")), gomega.Not(gomega.MatchError(ErrDamaged))))
}
