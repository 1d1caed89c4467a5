package file

import (
	"context"
	"crypto/sha256"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"os"
	"time"

	"go.etcd.io/bbolt"
)

const (
	// minimumRaise is the minimum by which Prepare raises the revision.
	minimumRaise = 1_000_000_000
	// revisionsPerSecond is more than any cluster writes in the long run.
	revisionsPerSecond = 10_000
)

// Prepare writes a copy of a snapshot, from which clients of the API server
// recover without a restart. Without Prepare, the revision goes back with a
// restore: kubelets and controllers that have seen later revisions get neither an
// error nor new events. In the copy, the latest revision is higher than any
// revision that the cluster can have had, and all earlier revisions are marked as
// compacted, so clients list all objects again.
//
// The new revision follows the clock, because the same snapshot can be restored
// twice. The copy is never packed. If Prepare fails, out does not exist.
func Prepare(ctx context.Context, in, out string) error {
	unpacked, remove, err := unpack(in)
	if err != nil {
		return err
	}
	defer remove()
	partial := out + ".partial"
	defer func() { _ = os.Remove(partial) }()
	if err := copyWithoutChecksum(ctx, unpacked, partial); err != nil {
		return fmt.Errorf("failed to copy %s: %w", in, err)
	}
	if err := raiseRevision(partial, time.Now()); err != nil {
		return fmt.Errorf("failed to raise the revision of the copy of %s: %w", in, err)
	}
	if err := appendChecksum(ctx, partial); err != nil {
		return fmt.Errorf("failed to complete the copy of %s: %w", in, err)
	}
	return os.Rename(partial, out)
}

func copyWithoutChecksum(ctx context.Context, from, to string) error {
	in, err := os.Open(from)
	if err != nil {
		return err
	}
	defer func() { _ = in.Close() }()
	out, err := os.OpenFile(to, os.O_WRONLY|os.O_CREATE|os.O_TRUNC, 0o600)
	if err != nil {
		return err
	}
	_, err = copyDatabase(ctx, out, in)
	return errors.Join(err, out.Close())
}

// raiseRevision writes the same two entries as `etcdutl snapshot restore
// --bump-revision --mark-compacted`: an empty change with the new revision, and an
// order to compact up to the new revision. etcd carries out the order at its next
// start.
func raiseRevision(path string, now time.Time) error {
	// The list of free pages is not part of etcd's files.
	db, err := bbolt.Open(path, 0o600, &bbolt.Options{Timeout: openTimeout, NoFreelistSync: true, FreelistType: bbolt.FreelistMapType})
	if err != nil {
		return fmt.Errorf("%w: %w", ErrDamaged, err)
	}
	err = db.Update(func(tx *bbolt.Tx) error {
		changes, meta := tx.Bucket([]byte(keyBucket)), tx.Bucket([]byte(metaBucket))
		if changes == nil || meta == nil {
			return ErrDamaged
		}
		latest, _ := changes.Cursor().Last()
		if len(latest) < revisionLength {
			return ErrDamaged
		}
		raised := max(int64(binary.BigEndian.Uint64(latest))+minimumRaise, now.Unix()*revisionsPerSecond)
		revision := make([]byte, revisionLength)
		binary.BigEndian.PutUint64(revision, uint64(raised))
		revision[8] = '_'
		return errors.Join(changes.Put(revision, nil), meta.Put([]byte("scheduledCompactRev"), revision))
	})
	return errors.Join(err, db.Close())
}

func appendChecksum(ctx context.Context, path string) error {
	file, err := os.OpenFile(path, os.O_RDWR, 0)
	if err != nil {
		return err
	}
	hash := sha256.New()
	_, err = io.Copy(hash, reader{ctx: ctx, Reader: file})
	if err == nil {
		_, err = file.Write(hash.Sum(nil))
	}
	return errors.Join(err, file.Sync(), file.Close())
}
