package file

import (
	"encoding/binary"
	"errors"
	"fmt"
	"hash/fnv"
	"syscall"

	"github.com/drover-project/drover/internal/operation/transfer"
)

// MaxSize is the limit for a snapshot in bytes, both packed and unpacked: twice
// the 8 GiB that etcd recommends as its maximum. A larger file is ErrDamaged.
const MaxSize int64 = 16 << 30

const (
	// maxPadding is the limit for the bytes after the last page. bbolt extends a file
	// in steps of 16 MiB.
	maxPadding = 32 << 20
	// reserve is the space that stays free on the volume.
	reserve = 16 << 20
)

// A database begins with two meta pages (go.etcd.io/bbolt: internal/common/meta.go).
const (
	metaMagic, metaVersion   = 0xED0CDAED, 2
	metaStart, metaEnd       = 16, 80
	minPageSize, maxPageSize = 1 << 10, 64 << 10
	// headSize is the number of bytes that contain both meta pages.
	headSize = maxPageSize + metaEnd
)

var (
	errTooLarge   = damage(fmt.Sprintf("the file is larger than the limit of %d GiB", MaxSize>>30))
	errNoDatabase = damage("the file does not begin with the meta pages of a database")
	errTooLong    = damage("the file is far longer than its database")
)

type metaPage struct {
	Magic, Version, PageSize, Flags                        uint32
	Root, Sequence, Freelist, Pages, Transaction, Checksum uint64
}

func readMeta(head []byte, offset uint32) (meta metaPage, ok bool) {
	if len(head) < int(offset)+metaEnd {
		return meta, false
	}
	data := head[offset+metaStart : offset+metaEnd]
	_, err := binary.Decode(data, binary.NativeEndian, &meta)
	sum := fnv.New64a()
	_, _ = sum.Write(data[:len(data)-8])
	isIntact := meta.Magic == metaMagic && meta.Version == metaVersion && meta.Checksum == sum.Sum64()
	hasValidPageSize := meta.PageSize >= minPageSize && meta.PageSize <= maxPageSize
	return meta, err == nil && isIntact && hasValidPageSize
}

// databaseSize returns the size that the first bytes of a database state. Both meta
// pages must be valid: with only one, bbolt may read an earlier state.
func databaseSize(head []byte) (int64, error) {
	meta, ok := readMeta(head, 0)
	if !ok {
		return 0, errNoDatabase
	}
	second, ok := readMeta(head, meta.PageSize)
	if !ok || second.PageSize != meta.PageSize {
		return 0, errNoDatabase
	}
	if second.Transaction > meta.Transaction {
		meta = second
	}
	if meta.Pages > uint64(MaxSize)/uint64(meta.PageSize) {
		return 0, errTooLarge
	}
	return int64(meta.Pages) * int64(meta.PageSize), nil
}

// freeSpace is a variable for tests.
var freeSpace = availableBytes

// availableBytes returns the free space of a folder's volume, if the space is known.
func availableBytes(dir string) (int64, bool) {
	free, size := transfer.Volume(dir)
	return free, size > 0
}

// needSpace returns an error if a file in dir can't grow from written to size bytes.
func needSpace(dir string, written, size int64) error {
	free, known := freeSpace(dir)
	if !known || free+written >= size+reserve {
		return nil
	}
	return fmt.Errorf("the volume of --scratch-dir is too small: a copy of the snapshot needs at least %d MiB, and %d MiB are free",
		(size+reserve+1<<20-1)>>20, (free+written)>>20)
}

// explainFull names the flag if the volume became full after needSpace.
func explainFull(err error) error {
	if errors.Is(err, syscall.ENOSPC) || errors.Is(err, syscall.EDQUOT) {
		return fmt.Errorf("the volume of --scratch-dir is full, and needs room for two copies of the snapshot: %w", err)
	}
	return err
}
