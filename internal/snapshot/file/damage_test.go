package file_test

import (
	"bytes"
	"crypto/sha256"
	"encoding/binary"
	"errors"
	"math/rand/v2"
	"os"
	"path/filepath"
	"testing"

	. "github.com/onsi/gomega"
	"go.etcd.io/bbolt"

	"github.com/drover-project/drover/internal/snapshot/file"
	"github.com/drover-project/drover/test/support/need"
)

// A page of the snapshot rke2 begins with its number (8 bytes), its kind (2), the
// number of its elements (2) and the number of further pages (4). Elements have 16 bytes.
const (
	pageSize, pageHeader = 4096, 16
	branch, leaf         = 1, 2
)

// database returns the snapshot rke2 without its checksum.
func database(t *testing.T) []byte {
	whole := unzip(t, rke2)
	return whole[:len(whole)-sha256.Size]
}

// withChecksum writes a snapshot, as etcd does for a database that is already damaged.
func withChecksum(t *testing.T, db []byte) string {
	path, sum := filepath.Join(t.TempDir(), "snapshot"), sha256.Sum256(db)
	NewWithT(t).Expect(os.WriteFile(path, append(bytes.Clone(db), sum[:]...), 0o600)).To(Succeed())
	return path
}

// edited returns the database of rke2 after a transaction.
func edited(t *testing.T, edit func(*bbolt.Tx) error) []byte {
	g, path := NewWithT(t), filepath.Join(t.TempDir(), "db")
	g.Expect(os.WriteFile(path, database(t), 0o600)).To(Succeed())
	db, err := bbolt.Open(path, 0o600, &bbolt.Options{NoSync: true, NoFreelistSync: true})
	g.Expect(err).NotTo(HaveOccurred())
	g.Expect(errors.Join(db.Update(edit), db.Close())).To(Succeed())
	data, err := os.ReadFile(path)
	g.Expect(err).NotTo(HaveOccurred())
	return data
}

// expectDamaged compares the whole message, which must not quote the file.
func expectDamaged(t *testing.T, db []byte, cause string) {
	t.Helper()
	g, path := NewWithT(t), withChecksum(t, db)
	_, err := file.Inspect(t.Context(), path)
	g.Expect(err).To(And(MatchError(file.ErrDamaged), MatchError(file.ErrDamaged.Error()+": "+cause)))
	g.Expect(file.Prepare(t.Context(), path, path+".out")).To(MatchError(file.ErrDamaged))
	g.Expect(filepath.Glob(path + "*")).To(ConsistOf(path))
}

// rootOfKeys returns the offset of the top page of the bucket "key".
func rootOfKeys(t *testing.T) (offset int) {
	edited(t, func(tx *bbolt.Tx) error { offset = int(tx.Bucket([]byte("key")).Root()) * pageSize; return nil })
	return offset
}

func TestDamagedPages(t *testing.T) {
	need.Time(t)
	const inconsistent = "the pages of the database are inconsistent"
	root := rootOfKeys(t)
	t.Run("one bit makes bbolt panic in a goroutine", func(t *testing.T) {
		db := database(t)
		db[root+12] ^= 0x80
		expectDamaged(t, db, inconsistent)
	})
	t.Run("a page is its own child", func(t *testing.T) {
		db := database(t)
		NewWithT(t).Expect(db[root+8]).To(BeEquivalentTo(branch))
		copy(db[root+pageHeader+8:], db[root:root+8])
		expectDamaged(t, db, inconsistent)
	})
	t.Run("a small bucket is its own child", func(t *testing.T) {
		db := edited(t, func(tx *bbolt.Tx) error {
			bucket, err := tx.CreateBucket([]byte("endless"))
			return errors.Join(err, bucket.Put([]byte("k"), []byte("v")))
		})
		// The page of a small bucket follows the name and a header of 16 bytes.
		page := db[bytes.Index(db, []byte("endless"))+len("endless")+16:]
		page[8] = branch
		clear(page[pageHeader : pageHeader+16])
		expectDamaged(t, db, "reading the database exceeds the memory limit")
	})
	t.Run("a value ends after the file", func(t *testing.T) {
		db := edited(t, func(tx *bbolt.Tx) error {
			bucket, err := tx.CreateBucket([]byte("unknown"))
			return errors.Join(err, bucket.Put([]byte("k"), []byte("v")))
		})
		page := db[bytes.Index(db, []byte("unknown\x00"))+len("unknown")+16:]
		page[pageHeader+15] ^= 0x40
		expectDamaged(t, db, "the entries of a bucket are inconsistent")
	})
	for name, offset := range map[string]int{"first meta page": 40, "second meta page": pageSize + 40} {
		t.Run(name, func(t *testing.T) {
			db := database(t)
			db[offset] ^= 1
			expectDamaged(t, db, "the file does not begin with the meta pages of a database")
		})
	}
}

func TestEntriesThatStopEtcd(t *testing.T) {
	need.Time(t)
	const revision, unreadable = "\x00\x00\x00\x00\x01\x00\x00\x00_\x00\x00\x00\x00\x00\x00\x00\x00", "etcd can't read an entry of the bucket "
	for _, c := range []struct{ bucket, key, value, cause string }{
		{"key", revision[:16], "", unreadable + "key"},
		{"key", revision + "x", "", unreadable + "key"},
		{"key", revision[:8] + "^" + revision[9:], "", unreadable + "key"},
		{"key", "\x80" + revision[1:], "", unreadable + "key"},
		{"key", revision, "\xff", "a change of a key can't be decoded"},
		{"key", revision, "\x0a\x01k\x18\x01", "a change of a key has two different revisions"},
		{"meta", "consistent_index", "1", unreadable + "meta"},
		{"meta", "finishedCompactRev", "1", unreadable + "meta"},
		{"meta", "confState", "{", unreadable + "meta"},
		{"cluster", "clusterVersion", "3.6/0", unreadable + "cluster"},
		{"lease", "12345678", "\xff", unreadable + "lease"},
		{"alarm", "\xff", "", unreadable + "alarm"},
		{"members", "1a", "{", unreadable + "members"},
		{"members_removed", "xy", "removed", unreadable + "members_removed"},
		{"authUsers", "root", "\xff", unreadable + "authUsers"},
		{"authRoles", "root", "\xff", unreadable + "authRoles"},
	} {
		t.Run(c.bucket, func(t *testing.T) {
			expectDamaged(t, edited(t, func(tx *bbolt.Tx) error { return tx.Bucket([]byte(c.bucket)).Put([]byte(c.key), []byte(c.value)) }), c.cause)
		})
	}
}

// Earlier releases stored copies with an empty change and with padding, like etcdutl.
func TestCopyWithEmptyChange(t *testing.T) {
	g := NewWithT(t)
	original, err := file.Inspect(t.Context(), withChecksum(t, database(t)))
	g.Expect(err).NotTo(HaveOccurred())
	revision := append(binary.BigEndian.AppendUint64(nil, 1<<50), "_\x00\x00\x00\x00\x00\x00\x00\x00"...)
	db := edited(t, func(tx *bbolt.Tx) error {
		return errors.Join(tx.Bucket([]byte("key")).Put(revision, nil), tx.Bucket([]byte("meta")).Put([]byte("scheduledCompactRev"), revision))
	})
	path := withChecksum(t, append(db, make([]byte, 16<<20)...))
	g.Expect(file.Inspect(t.Context(), path)).To(And(HaveField("Keys", original.Keys), HaveField("Revision", int64(1<<50))))
	g.Expect(file.Prepare(t.Context(), path, path+".out")).To(Succeed())
	g.Expect(file.Inspect(t.Context(), path+".out")).To(HaveField("Revision", int64(1<<50+1_000_000_000)))
}

// Each file is refused, or gives a copy that is intact.
func TestFlippedBits(t *testing.T) {
	need.Time(t)
	g, db := NewWithT(t), database(t)
	var pages []int
	for offset := 0; offset < len(db); offset += pageSize {
		if kind := db[offset+8]; binary.NativeEndian.Uint64(db[offset:]) == uint64(offset/pageSize) && (kind == branch || kind == leaf) {
			pages = append(pages, offset)
		}
	}
	random, refused := rand.New(rand.NewPCG(1, 2)), 0
	const runs = 60
	for range runs {
		flipped := bytes.Clone(db)
		offset, bit := pages[random.IntN(len(pages))]+random.IntN(pageHeader+16), random.IntN(8)
		flipped[offset] ^= 1 << bit
		path := withChecksum(t, flipped)
		if _, err := file.Inspect(t.Context(), path); err != nil {
			g.Expect(err).To(Or(MatchError(file.ErrDamaged), MatchError(file.ErrNoIdentity)), "byte %d, bit %d", offset, bit)
			refused++
			continue
		}
		g.Expect(file.Prepare(t.Context(), path, path+".out")).To(Succeed(), "byte %d, bit %d", offset, bit)
		g.Expect(file.Inspect(t.Context(), path+".out")).Error().NotTo(HaveOccurred(), "byte %d, bit %d", offset, bit)
	}
	g.Expect(refused).To(And(BeNumerically(">", runs/2), BeNumerically("<", runs)))
}
