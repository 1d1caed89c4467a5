package file

import (
	"bytes"
	"cmp"
	"encoding/binary"
	"fmt"
	"hash/maphash"
	"slices"
	"time"

	"go.etcd.io/bbolt"
	"go.etcd.io/etcd/api/v3/mvccpb"
)

// openTimeout is the timeout for the lock of a database file.
const openTimeout = 10 * time.Second

// database is an intact database. Only the child process has one, and never closes
// the file.
type database struct {
	tx *bbolt.Tx
	// revision is etcd's latest revision.
	revision int64
	// latest reports for each change, in the order of the revisions, whether the
	// change is the last of its key.
	latest []bool
}

// openDatabase checks all pages and entries of a file. allow raises the memory limit.
func openDatabase(path string, allow func(bytes int64)) (*database, error) {
	// verify has checked all that Open reads, so an error is not the file's fault.
	db, err := bbolt.Open(path, 0o400, &bbolt.Options{ReadOnly: true, Timeout: openTimeout})
	if err != nil {
		return nil, fmt.Errorf("failed to open the database: %w", err)
	}
	tx, err := db.Begin(false)
	if err != nil {
		return nil, fmt.Errorf("failed to read the database: %w", err)
	}
	if <-tx.Check() != nil {
		return nil, damage("the pages of the database are inconsistent")
	}
	if err := tx.ForEach(checkBucket); err != nil {
		return nil, err
	}
	changes, meta := tx.Bucket([]byte(keyBucket)), tx.Bucket([]byte(metaBucket))
	if changes == nil || meta == nil {
		return nil, damage("the database is not etcd's")
	}
	d := &database{tx: tx}
	// A compaction can remove the last change, if the change is a deletion.
	last, _ := changes.Cursor().Last()
	for _, revision := range [][]byte{last, meta.Get([]byte(scheduledCompaction)), meta.Get([]byte(finishedCompaction))} {
		if revision != nil {
			d.revision = max(d.revision, int64(binary.BigEndian.Uint64(revision)))
		}
	}
	d.latest, err = findLatest(changes, allow)
	return d, err
}

// mark stands for a change in 16 bytes, because a database can contain millions of
// changes. high and low are a hash of the key with a random seed. With 96 bits, two
// of 100 million keys have the same hash in one of 10^13 runs.
type mark struct {
	high          uint64
	low, position uint32
}

func findLatest(changes *bbolt.Bucket, allow func(bytes int64)) ([]bool, error) {
	count := changes.Stats().KeyN
	allow(int64(count) * 2 * 16)
	marks := make([]mark, 0, count)
	high, low := maphash.MakeSeed(), maphash.MakeSeed()
	var change mvccpb.KeyValue
	err := changes.ForEach(func(revision, value []byte) error {
		if err := readChange(&change, revision, value); err != nil {
			return err
		}
		marks = append(marks, mark{maphash.Bytes(high, change.Key), uint32(maphash.Bytes(low, change.Key)), uint32(len(marks))})
		return nil
	})
	slices.SortFunc(marks, func(a, b mark) int {
		return cmp.Or(cmp.Compare(a.high, b.high), cmp.Compare(a.low, b.low), cmp.Compare(a.position, b.position))
	})
	latest := make([]bool, len(marks))
	for i, m := range marks {
		latest[m.position] = i+1 == len(marks) || marks[i+1].high != m.high || marks[i+1].low != m.low
	}
	return latest, err
}

// readChange decodes an entry of keyBucket, and reuses the memory of change.
func readChange(change *mvccpb.KeyValue, revision, value []byte) error {
	*change = mvccpb.KeyValue{Key: change.Key[:0], Value: change.Value[:0]}
	if change.Unmarshal(value) != nil {
		return damage("a change of a key can't be decoded")
	}
	// Deletions and the empty change of `etcdutl snapshot restore --bump-revision` contain no revision.
	written := len(revision) == revisionLength && len(change.Key) > 0
	if written && change.ModRevision != int64(binary.BigEndian.Uint64(revision)) {
		return damage("a change of a key has two different revisions")
	}
	return nil
}

// forEachKey visits the latest change of each existing key, in the order of the
// revisions. revision and value are the entry, and stay valid after the call.
func (d *database) forEachKey(visit func(change *mvccpb.KeyValue, revision, value []byte) error) error {
	var change mvccpb.KeyValue
	position := -1
	return d.tx.Bucket([]byte(keyBucket)).ForEach(func(revision, value []byte) error {
		position++
		if !d.latest[position] || len(revision) > revisionLength {
			return nil
		}
		if err := readChange(&change, revision, value); err != nil || len(change.Key) == 0 {
			return err
		}
		return visit(&change, revision, value)
	})
}

// checkBucket reads each byte that writeCopy can read. bbolt's own check skips small
// buckets and all values.
func checkBucket(name []byte, bucket *bbolt.Bucket) error {
	if bucket == nil || len(name) == 0 || len(name) > bbolt.MaxKeySize {
		return damage("the list of buckets is invalid")
	}
	var previous []byte
	seed, kind := maphash.MakeSeed(), string(name)
	return bucket.ForEach(func(key, value []byte) error {
		// The value is nil for a bucket within the bucket, which etcd never creates.
		if value == nil || len(value) > maxValue || len(key) > bbolt.MaxKeySize || bytes.Compare(previous, key) >= 0 {
			return damage("the entries of a bucket are inconsistent")
		}
		previous = key
		_ = maphash.Bytes(seed, key)
		_ = maphash.Bytes(seed, value)
		return checkEntry(kind, key, value)
	})
}
