package file_test

import (
	"archive/zip"
	"bytes"
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"hash/fnv"
	"io"
	"os"
	"path/filepath"
	"testing"

	. "github.com/onsi/gomega"
	"go.etcd.io/bbolt"
	"go.etcd.io/etcd/api/v3/mvccpb"

	"github.com/drover-project/drover/internal/snapshot/file"
)

func pack(t *testing.T, files ...[]byte) []byte {
	var out bytes.Buffer
	g, archive := NewWithT(t), zip.NewWriter(&out)
	for i, content := range files {
		w, err := archive.Create(fmt.Sprintf("%0200d", i))
		g.Expect(err).NotTo(HaveOccurred())
		g.Expect(w.Write(content)).To(Equal(len(content)))
	}
	g.Expect(archive.Close()).To(Succeed())
	return out.Bytes()
}

// stating returns the database of rke2 with another size in its meta pages.
func stating(t *testing.T, size int64) []byte {
	db := database(t)
	for _, meta := range [][]byte{db[pageHeader:], db[pageSize+pageHeader:]} {
		binary.NativeEndian.PutUint64(meta[40:], uint64(size/pageSize))
		sum := fnv.New64a()
		_, _ = sum.Write(meta[:56])
		binary.NativeEndian.PutUint64(meta[56:], sum.Sum64())
	}
	return db
}

// volume limits the files of a new folder to a number of bytes. peak is the most that
// the folder contained before a write.
func volume(t *testing.T, size int64) (dir string, peak *int64) {
	dir, peak = t.TempDir(), new(int64)
	file.SetVolume(t, func() int64 {
		var used int64
		entries, _ := os.ReadDir(dir)
		for _, entry := range entries {
			if info, err := entry.Info(); err == nil {
				used += info.Size()
			}
		}
		*peak = max(*peak, used)
		return size - used
	})
	return dir, peak
}

func TestQuickRefusals(t *testing.T) {
	zeros, whole := make([]byte, 48<<20), unzip(t, rke2)
	packed := pack(t, whole)
	understated := bytes.Clone(packed)
	binary.LittleEndian.PutUint32(understated[bytes.LastIndex(packed, []byte("PK\x01\x02"))+24:], 1000)
	for name, c := range map[string]struct {
		data  []byte
		size  int64
		cause string
		peak  int64
	}{
		"nothing":                 {nil, 0, "meta pages", 0},
		"zeros":                   {zeros, 0, "meta pages", 0},
		"zip of zeros":            {pack(t, zeros), 0, "meta pages", 0},
		"zip in a zip":            {pack(t, packed), 0, "meta pages", 0},
		"zeros after a database":  {pack(t, append(database(t), zeros...)), 0, "far longer", 33 << 20},
		"object above the limit":  {whole, file.MaxSize + 1, "limit of 16 GiB", 0},
		"content above the limit": {pack(t, stating(t, file.MaxSize+pageSize)), 0, "limit of 16 GiB", 0},
		"zip with a wrong size":   {understated, 0, "can't be unpacked", 0},
		"cut zip":                 {packed[:len(packed)/2], 0, "can't be unpacked", 0},
		"two files":               {pack(t, whole, whole), 0, "2 files", 0},
		"long list of files":      {pack(t, make([][]byte, 5000)...), 0, "can't be unpacked", 3 << 20},
	} {
		t.Run(name, func(t *testing.T) {
			g := NewWithT(t)
			dir, peak := volume(t, 1<<40)
			_, err := file.Receive(t.Context(), dir, c.size, send(c.data))
			g.Expect(err).To(And(MatchError(file.ErrDamaged), MatchError(ContainSubstring(c.cause))))
			g.Expect(*peak).To(BeNumerically("<=", c.peak+1<<20))
			g.Expect(os.ReadDir(dir)).To(BeEmpty())
		})
	}
}

func TestVolumeTooSmall(t *testing.T) {
	for name, c := range map[string]struct {
		size   int64
		write  func(io.Writer) error
		needed string
	}{
		"known size":          {100 << 20, func(io.Writer) error { return errors.New("the download has started") }, "116 MiB"},
		"size in a meta page": {0, send(stating(t, 200<<20)), "216 MiB"},
		"unpacked size":       {0, send(pack(t, stating(t, 300<<20))), "316 MiB"},
		"unknown size":        {0, send(append([]byte("PK"), make([]byte, 8<<20)...)), "21 MiB"},
		"source drops errors": {0, func(w io.Writer) error {
			_, _ = w.Write(append(stating(t, 200<<20), make([]byte, 1<<20)...))
			return nil
		}, "216 MiB"},
	} {
		t.Run(name, func(t *testing.T) {
			g := NewWithT(t)
			dir, _ := volume(t, 20<<20)
			_, err := file.Receive(t.Context(), dir, c.size, c.write)
			g.Expect(err).To(MatchError(And(ContainSubstring("--scratch-dir"), ContainSubstring("at least "+c.needed))))
			g.Expect(err).NotTo(MatchError(file.ErrDamaged))
			g.Expect(os.ReadDir(dir)).To(BeEmpty())
		})
	}
	t.Run("copy", func(t *testing.T) {
		dir, _ := volume(t, 16<<20)
		NewWithT(t).Expect(file.Prepare(t.Context(), withChecksum(t, database(t)), filepath.Join(dir, "out"))).
			To(And(MatchError(ContainSubstring("--scratch-dir")), Not(MatchError(file.ErrDamaged))))
	})
}

func TestInterruptedTransfer(t *testing.T) {
	g, dir, broken := NewWithT(t), t.TempDir(), errors.New("connection reset")
	_, err := file.Receive(t.Context(), dir, 0, func(w io.Writer) error { _, _ = w.Write([]byte("PK")); return broken })
	g.Expect(err).To(BeIdenticalTo(broken))
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	_, err = file.Receive(ctx, dir, 0, send(unzip(t, rke2)))
	g.Expect(err).To(BeIdenticalTo(context.Canceled))
	g.Expect(os.ReadDir(dir)).To(BeEmpty())
}

// The copy of this database takes several transactions.
func TestManyKeys(t *testing.T) {
	g := NewWithT(t)
	original, err := file.Inspect(t.Context(), withChecksum(t, database(t)))
	g.Expect(err).NotTo(HaveOccurred())
	const keys, changes = 30_000, 40_000
	whole, err := os.ReadFile(withChecksum(t, edited(t, func(tx *bbolt.Tx) error {
		for i := range changes {
			change := mvccpb.KeyValue{Key: fmt.Append(nil, "/many/", i%keys), ModRevision: int64(1_000_000 + i), Value: make([]byte, 100)}
			value, err := change.Marshal()
			revision := append(binary.BigEndian.AppendUint64(nil, uint64(change.ModRevision)), "_\x00\x00\x00\x00\x00\x00\x00\x00"...)
			if err := errors.Join(err, tx.Bucket([]byte("key")).Put(revision, value)); err != nil {
				return err
			}
		}
		return nil
	})))
	g.Expect(err).NotTo(HaveOccurred())
	// The volume has room for two copies and the reserve.
	dir, _ := volume(t, 2*int64(len(whole))+16<<20)
	path, err := file.Receive(t.Context(), dir, 0, send(pack(t, whole)))
	g.Expect(err).NotTo(HaveOccurred())
	g.Expect(file.Inspect(t.Context(), path)).To(HaveField("Keys", original.Keys+keys))
	g.Expect(file.Prepare(t.Context(), path, path+".out")).To(Succeed())
	// The server has a Node, a password and a Lease.
	g.Expect(file.Inspect(t.Context(), path+".out")).To(And(HaveField("Keys", original.Keys+keys-3), HaveField("Nodes", original.Nodes[:1])))
}
