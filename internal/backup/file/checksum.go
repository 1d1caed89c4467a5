package file

import (
	"archive/zip"
	"bytes"
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
)

// sector is the unit of the size of a database file. etcd recognizes the checksum
// by the remainder of the size.
const sector = 512

// unpack returns the path of the unpacked file, and a function that deletes what
// unpack created.
func unpack(path string) (string, func(), error) {
	archive, err := zip.OpenReader(path)
	if errors.Is(err, zip.ErrFormat) {
		return path, func() {}, nil
	}
	if err != nil {
		return "", nil, err
	}
	defer func() { _ = archive.Close() }()
	if len(archive.File) != 1 {
		return "", nil, fmt.Errorf("%w: the zip archive contains %d files instead of one", ErrDamaged, len(archive.File))
	}
	content, err := archive.File[0].Open()
	if err != nil {
		return "", nil, fmt.Errorf("%w: %w", ErrDamaged, err)
	}
	defer func() { _ = content.Close() }()
	out, err := os.CreateTemp(filepath.Dir(path), ".unpacked-*")
	if err != nil {
		return "", nil, err
	}
	remove := func() { _ = os.Remove(out.Name()) }
	_, err = io.Copy(out, content)
	if err = errors.Join(err, out.Close()); err != nil {
		remove()
		return "", nil, fmt.Errorf("failed to unpack %s: %w", path, err)
	}
	return out.Name(), remove, nil
}

// verify compares the checksum of a file, and returns the size of the file.
func verify(path string) (int64, error) {
	in, err := os.Open(path)
	if err != nil {
		return 0, err
	}
	defer func() { _ = in.Close() }()
	size, err := copyDatabase(context.Background(), io.Discard, in)
	return size + sha256.Size, err
}

// copyDatabase copies a snapshot without the checksum, and compares the checksum.
// copyDatabase returns the size of the database.
func copyDatabase(ctx context.Context, out io.Writer, in *os.File) (int64, error) {
	info, err := in.Stat()
	if err != nil {
		return 0, err
	}
	size := info.Size() - sha256.Size
	if size <= 0 || size%sector != 0 {
		return 0, fmt.Errorf("%w: the checksum at the end is missing", ErrDamaged)
	}
	hash := sha256.New()
	if _, err := io.CopyN(io.MultiWriter(out, hash), reader{ctx: ctx, Reader: in}, size); err != nil {
		return 0, err
	}
	expected, err := io.ReadAll(in)
	if err != nil {
		return 0, err
	}
	if !bytes.Equal(expected, hash.Sum(nil)) {
		return 0, fmt.Errorf("%w: the checksum differs", ErrDamaged)
	}
	return size, nil
}

// reader ends with the context.
type reader struct {
	io.Reader
	ctx context.Context
}

// Read implements io.Reader.
func (r reader) Read(b []byte) (int, error) {
	if err := r.ctx.Err(); err != nil {
		return 0, err
	}
	return r.Reader.Read(b)
}
