package file

import (
	"archive/zip"
	"bufio"
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"math"
	"os"

	"github.com/drover-project/drover/internal/operation/transfer"
)

const (
	zipMagic = "PK"
	// maxDirectory is the limit for the list of files in a zip archive, which is read
	// into memory.
	maxDirectory = 1 << 20
	// bufferSize is the size of a write, and more than headSize.
	bufferSize = 256 << 10
)

// Receive stores what write writes in the folder, and returns the path of the unpacked
// file. size is the expected number of bytes, 0 if unknown. The error is ErrDamaged if
// the data are no database, or exceed MaxSize. Receive leaves no other file, and no
// file after an error.
func Receive(ctx context.Context, dir string, size int64, write func(io.Writer) error) (string, error) {
	if size > MaxSize {
		return "", errTooLarge
	}
	if err := transfer.Expect(ctx, size); err != nil {
		return "", err
	}
	if err := needSpace(dir, 0, size); err != nil {
		return "", err
	}
	received := &sink{ctx: ctx, dir: dir, expected: size, mayBePacked: true}
	path, err := received.store(write)
	if err != nil || !received.packed {
		return path, err
	}
	defer func() { _ = os.Remove(path) }()
	return (&sink{ctx: ctx, dir: dir}).store(func(w io.Writer) error { return unpack(path, received.written, w) })
}

// unpack writes the only file of a zip archive.
func unpack(path string, size int64, w io.Writer) error {
	in, err := os.Open(path)
	if err != nil {
		return err
	}
	defer func() { _ = in.Close() }()
	limited := &limitedReaderAt{ReaderAt: in, left: maxDirectory}
	archive, err := zip.NewReader(limited, size)
	if err != nil {
		return zipError(err)
	}
	if len(archive.File) != 1 {
		return damage(fmt.Sprintf("the zip archive contains %d files instead of one", len(archive.File)))
	}
	limited.left = math.MaxInt64
	content, err := archive.File[0].Open()
	if err != nil {
		return zipError(err)
	}
	defer func() { _ = content.Close() }()
	if _, err := io.Copy(w, content); err != nil {
		return zipError(err)
	}
	return nil
}

// zipError separates the errors of the disk from the errors of the archive.
func zipError(err error) error {
	if failure, ok := errors.AsType[*fs.PathError](err); ok && failure.Op == "read" {
		return err
	}
	return damage("the zip archive can't be unpacked")
}

// limitedReaderAt fails after a number of bytes.
type limitedReaderAt struct {
	io.ReaderAt
	left int64
}

// ReadAt implements io.ReaderAt.
func (r *limitedReaderAt) ReadAt(b []byte, offset int64) (int, error) {
	r.left -= int64(len(b))
	if r.left < 0 {
		return 0, zip.ErrFormat
	}
	return r.ReaderAt.ReadAt(b, offset)
}

// sink writes one file within the limits for size and space. The limits apply to the
// real bytes, independent of what a header states.
type sink struct {
	ctx         context.Context
	dir         string
	mayBePacked bool
	expected    int64

	out     *os.File
	packed  bool
	limit   int64
	written int64
	// err is the first error of Write, which the source of the data may not pass on.
	err error
}

// store returns the path of a new file with what write writes.
func (s *sink) store(write func(io.Writer) error) (path string, err error) {
	if s.out, err = os.CreateTemp(s.dir, "snapshot-"); err != nil {
		return "", explainFull(err)
	}
	// With the buffer, the first Write contains the whole head of the file.
	buffer := bufio.NewWriterSize(s, bufferSize)
	if err = write(buffer); err == nil {
		err = buffer.Flush()
	}
	err = cmp.Or(s.err, err, s.out.Close())
	if err == nil && s.written == 0 {
		err = errNoDatabase
	}
	if err != nil {
		_ = os.Remove(s.out.Name())
		return "", explainFull(err)
	}
	return s.out.Name(), nil
}

// Write implements io.Writer.
func (s *sink) Write(b []byte) (n int, err error) {
	s.err = s.admit(b)
	if s.err == nil {
		n, s.err = s.out.Write(b)
		s.written += int64(n)
	}
	return n, s.err
}

func (s *sink) admit(b []byte) error {
	if err := s.ctx.Err(); err != nil {
		return err
	}
	if s.written == 0 {
		s.packed = s.mayBePacked && bytes.HasPrefix(b, []byte(zipMagic))
		s.limit = MaxSize
		if !s.packed {
			size, err := databaseSize(b)
			if err != nil {
				return err
			}
			if err := transfer.Expect(s.ctx, size); err != nil {
				return err
			}
			s.expected = size
			s.limit = size + maxPadding
		}
	}
	size := s.written + int64(len(b))
	switch {
	case size > MaxSize:
		return errTooLarge
	case size > s.limit:
		return errTooLong
	}
	if err := transfer.Grow(s.ctx, int64(len(b))); err != nil {
		return err
	}
	return needSpace(s.dir, s.written, max(size, s.expected))
}
