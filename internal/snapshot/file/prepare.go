package file

import (
	"bytes"
	"context"
	"crypto/sha256"
	"encoding/binary"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"time"

	"go.etcd.io/bbolt"
	"go.etcd.io/etcd/api/v3/mvccpb"

	"github.com/drover-project/drover/internal/management/nodeowner"
	"github.com/drover-project/drover/internal/operation/transfer"
)

const (
	// minimumRaise is the minimum by which Prepare raises the revision.
	minimumRaise = 1_000_000_000
	// revisionsPerSecond is more than any cluster writes in the long run.
	revisionsPerSecond = 10_000
	// batchSize is the memory for one transaction in bytes, and entrySize is about what
	// bbolt needs for an entry besides key and value.
	batchSize, entrySize = 4 << 20, 256
)

// Prepare writes a copy of an unpacked snapshot, from which clients of the API server
// recover without a restart. Without Prepare, the revision goes back with a
// restore: kubelets and controllers that have seen later revisions get neither an
// error nor new events. In the copy, the latest revision is higher than any
// revision that the cluster can have had, and all earlier revisions are marked as
// compacted, so clients list all objects again. The new revision follows the clock,
// because the same snapshot can be restored twice.
//
// The copy has no history, no free pages and no alarms, so a database that was at its
// quota accepts writes again. The copy also lacks the Nodes of servers; see
// Nodes. If Prepare fails, out is not written.
func Prepare(ctx context.Context, in, out string) error { return prepare(ctx, in, out, nil, Nodes{}) }

func prepare(ctx context.Context, in, out string, sealed []byte, nodes Nodes) error {
	size, err := verify(ctx, in)
	if err != nil {
		return err
	}
	partial := out + ".partial"
	defer func() { _ = os.Remove(partial) }()
	copying := newTask(in, partial, size)
	copying.Sealed = sealed
	copying.Nodes = nodes
	// Most copies are smaller than their original. Only the child finds out.
	for copying.Space = size; ; copying.Space += copying.Space / 2 {
		if err = copying.runInSpace(ctx); !errors.Is(err, errOutgrown) {
			break
		}
	}
	if err != nil {
		return err
	}
	if err := appendChecksum(ctx, partial); err != nil {
		return fmt.Errorf("failed to complete the copy of the snapshot: %w", explainFull(err))
	}
	return os.Rename(partial, out)
}

// errOutgrown means that a copy needs more space than its task has.
var errOutgrown = errors.New("the copy is larger than expected")

// runInSpace takes the space for the copy of a task, and runs the task.
func (t task) runInSpace(ctx context.Context) error {
	// bbolt would add to the file of an interrupted attempt.
	if err := os.Remove(t.Out); err != nil && !errors.Is(err, os.ErrNotExist) {
		return err
	}
	if err := transfer.Grow(ctx, t.Space); err != nil {
		return err
	}
	if err := needSpace(filepath.Dir(t.Out), 0, t.Space); err != nil {
		return err
	}
	if _, err := t.run(ctx); err != nil {
		return fmt.Errorf("failed to copy the snapshot: %w", err)
	}
	return nil
}

// Nodes says which Nodes a copy has. A restore replaces all servers but the one that stays.
type Nodes struct {
	// Stays is the Node of a server that the copy keeps, empty for none.
	Stays string
	// Removed are the Nodes of workers whose Machines no longer exist.
	Removed []string
}

// omitted returns the keys that tie the name of a Node to its host. A new host with an old name would be refused for its
// password (k3s-io/k3s: pkg/nodepassword), or would inherit the provider ID of the old host.
func (want Nodes) omitted(nodes []Node) map[string]bool {
	keys := map[string]bool{}
	for _, n := range nodes {
		if (n.Server && n.Name != want.Stays) || slices.Contains(want.Removed, n.Name) {
			keys[nodePrefix+n.Name] = true
			keys["/registry/secrets/kube-system/"+n.Name+nodeowner.PasswordSuffix] = true
			keys[leasePrefix+"kube-node-lease/"+n.Name] = true
			keys["/registry/csinodes/"+n.Name] = true
		}
	}
	return keys
}

// writeCopy writes a new database without a checksum.
func (d *database) writeCopy(t task, facts Facts, now time.Time) error {
	path, sealed := t.Out, t.Sealed
	// The list of free pages is not part of etcd's files. appendChecksum syncs the file.
	db, err := bbolt.Open(path, 0o600, &bbolt.Options{
		Timeout: openTimeout, PageSize: d.tx.DB().Info().PageSize, NoFreelistSync: true, NoSync: true, NoGrowSync: true,
	})
	if err != nil {
		return err
	}
	w, omitted := &writer{db: db, space: t.Space}, t.Nodes.omitted(facts.Nodes)
	err = d.tx.ForEach(func(name []byte, bucket *bbolt.Bucket) error {
		if err := w.begin(name); err != nil {
			return err
		}
		switch string(name) {
		case alarmBucket:
			return nil
		case keyBucket:
			return d.forEachKey(func(change *mvccpb.KeyValue, revision, value []byte) error {
				switch hash, bootstrap := bytes.CutPrefix(change.Key, []byte(bootstrapPrefix)); {
				case omitted[string(change.Key)], bootstrap && string(hash) != facts.TokenHash:
					return nil
				case bootstrap && len(sealed) > 0:
					return w.putChange(revision, change, sealed)
				}
				return w.put(revision, value)
			})
		}
		return bucket.ForEach(w.put)
	})
	if err != nil {
		return err
	}
	if err := w.markCompacted(max(d.revision+minimumRaise, now.Unix()*revisionsPerSecond)); err != nil {
		return err
	}
	return w.close()
}

// writer fills a database in transactions of a limited size.
type writer struct {
	db      *bbolt.DB
	name    []byte
	bucket  *bbolt.Bucket
	pending int
	// space is the limit for the file in bytes, zero for none.
	space int64
}

// commit commits what was put, and returns the size of the database.
func (w *writer) commit() (size int64, err error) {
	if err := w.bucket.Tx().Commit(); err != nil {
		return 0, err
	}
	err = w.db.View(func(tx *bbolt.Tx) error { size = tx.Size(); return nil })
	if w.space > 0 && size+sha256.Size > w.space {
		return 0, errOutgrown
	}
	return size, err
}

// begin commits what was put, and continues with a bucket.
func (w *writer) begin(name []byte) error {
	if w.bucket != nil {
		if _, err := w.commit(); err != nil {
			return err
		}
	}
	tx, err := w.db.Begin(true)
	if err != nil {
		return err
	}
	if w.bucket, err = tx.CreateBucketIfNotExists(name); err != nil {
		return err
	}
	// The keys arrive in order, so no page needs room for later keys.
	w.bucket.FillPercent = 1
	w.name = name
	w.pending = 0
	return nil
}

func (w *writer) put(key, value []byte) error {
	if w.pending > batchSize {
		if err := w.begin(w.name); err != nil {
			return err
		}
	}
	w.pending += len(key) + len(value) + entrySize
	return w.bucket.Put(key, value)
}

// putChange puts a change of a key with another value.
func (w *writer) putChange(revision []byte, change *mvccpb.KeyValue, value []byte) error {
	entry, err := (&mvccpb.KeyValue{
		Key: change.Key, CreateRevision: change.CreateRevision, ModRevision: change.ModRevision, Version: change.Version, Value: value,
	}).Marshal()
	if err != nil {
		return err
	}
	return w.put(revision, entry)
}

// markCompacted records a finished compaction. etcd continues from that revision
// (go.etcd.io/etcd/server/v3: storage/mvcc/kvstore.go).
func (w *writer) markCompacted(main int64) error {
	revision := make([]byte, revisionLength)
	binary.BigEndian.PutUint64(revision, uint64(main))
	revision[8] = '_'
	if err := w.begin([]byte(metaBucket)); err != nil {
		return err
	}
	return errors.Join(w.put([]byte(scheduledCompaction), revision), w.put([]byte(finishedCompaction), revision))
}

// close commits what was put, and ends the file after its last page.
func (w *writer) close() error {
	size, err := w.commit()
	if err != nil {
		return err
	}
	path := w.db.Path()
	if err := w.db.Close(); err != nil {
		return err
	}
	return os.Truncate(path, size)
}
