package file

import (
	"bytes"
	"context"
	"crypto/sha256"
	"errors"
	"io"
	"os"
)

// sector is the unit of the size of a database file. etcd recognizes the checksum
// by the remainder of the size.
const sector = 512

// verify compares the length and the checksum of a file, and returns the size of
// the file.
func verify(ctx context.Context, path string) (int64, error) {
	in, err := os.Open(path)
	if err != nil {
		return 0, err
	}
	defer func() { _ = in.Close() }()
	size, err := verifyLength(in)
	if err != nil {
		return 0, err
	}
	hash := sha256.New()
	if _, err := io.CopyN(hash, reader{ctx: ctx, Reader: in}, size-sha256.Size); err != nil {
		return 0, err
	}
	expected, err := io.ReadAll(in)
	if err != nil {
		return 0, err
	}
	if !bytes.Equal(expected, hash.Sum(nil)) {
		return 0, damage("the checksum differs")
	}
	return size, nil
}

func verifyLength(in *os.File) (int64, error) {
	info, err := in.Stat()
	if err != nil {
		return 0, err
	}
	head := make([]byte, min(headSize, info.Size()))
	if _, err := in.ReadAt(head, 0); err != nil {
		return 0, err
	}
	stated, err := databaseSize(head)
	switch size := info.Size(); {
	case err != nil:
		return 0, err
	case size > MaxSize:
		return 0, errTooLarge
	case size > stated+maxPadding:
		return 0, errTooLong
	case size < stated:
		return 0, damage("the file is shorter than its database")
	case size%sector != sha256.Size:
		return 0, damage("the checksum at the end is missing")
	}
	return info.Size(), nil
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
