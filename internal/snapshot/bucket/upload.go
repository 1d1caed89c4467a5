package bucket

import (
	"context"
	"crypto/md5"
	"encoding/base64"
	"io"
	"os"
	"time"

	"github.com/minio/minio-go/v7"
	"github.com/minio/minio-go/v7/pkg/s3utils"
)

const (
	// partSize is the size of the parts of an upload. S3's 10,000 parts then allow 156 GiB.
	partSize = 16 << 20
	// abortTimeout is the timeout for the deletion of the parts of a failed upload.
	abortTimeout = 5 * time.Second
)

// Put writes an object of exactly size bytes. The object appears only when it is
// complete, and replaces an object of the same name. Each request carries
// Content-MD5, the one checksum that all S3 services verify, and is repeated after a
// temporary failure. Unless r is an io.ReaderAt, Put keeps one part in memory.
func (b *Bucket) Put(ctx context.Context, name string, r io.Reader, size int64, metadata map[string]string) error {
	if !isFileName(name) {
		return invalidName("write", name)
	}
	ctx, moving := watch(ctx)
	defer moving.stop()
	options := minio.PutObjectOptions{
		UserMetadata: metadata, ContentType: "application/octet-stream", PartSize: partSize, SendContentMd5: true, Progress: moving,
		// Over plain HTTP the client would sign chunks, which not all services can read.
		DisableContentSha256: true,
	}
	var err error
	// The client sends no parts to Google Cloud Storage.
	if file, ok := r.(io.ReaderAt); ok && size > partSize && !s3utils.IsGoogleEndpoint(*b.client.EndpointURL()) {
		err = b.putParts(ctx, b.key(name), io.NewSectionReader(file, 0, size), options)
	} else {
		_, err = b.client.PutObject(ctx, b.name, b.key(name), r, size, options)
	}
	if err != nil {
		return b.failed("write", name, moving.cause(err))
	}
	return nil
}

// putParts uploads a file in parts. With Content-MD5, the client would keep a part in memory for as long as a slow
// bucket takes, and it leaves the parts of a canceled upload in the bucket.
func (b *Bucket) putParts(ctx context.Context, key string, file *io.SectionReader, options minio.PutObjectOptions) (err error) {
	core := minio.Core{Client: b.client}
	id, err := core.NewMultipartUpload(ctx, b.name, key, options)
	if err != nil {
		return err
	}
	defer func() {
		if err != nil {
			ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), abortTimeout)
			defer cancel()
			_ = core.AbortMultipartUpload(ctx, b.name, key, id)
		}
	}()
	var parts []minio.CompletePart
	for offset := int64(0); offset < file.Size(); offset += partSize {
		size, sum := min(partSize, file.Size()-offset), md5.New()
		if _, err := io.Copy(sum, io.NewSectionReader(file, offset, size)); err != nil {
			return err
		}
		sent, err := core.PutObjectPart(ctx, b.name, key, id, len(parts)+1, part{io.NewSectionReader(file, offset, size), options.Progress}, size,
			minio.PutObjectPartOptions{Md5Base64: base64.StdEncoding.EncodeToString(sum.Sum(nil)), DisableContentSha256: true})
		if err != nil {
			return err
		}
		parts = append(parts, minio.CompletePart{PartNumber: sent.PartNumber, ETag: sent.ETag})
	}
	_, err = core.CompleteMultipartUpload(ctx, b.name, key, id, parts, minio.PutObjectOptions{})
	return err
}

// part reports its progress. The client repeats only a request whose body can seek.
type part struct {
	io.ReadSeeker
	progress io.Reader
}

// Read implements io.Reader.
func (p part) Read(b []byte) (int, error) {
	_, _ = p.progress.Read(b)
	return p.ReadSeeker.Read(b)
}

// PutFile writes a local file as an object.
func (b *Bucket) PutFile(ctx context.Context, name, path string, metadata map[string]string) error {
	in, err := os.Open(path)
	if err != nil {
		return err
	}
	defer func() { _ = in.Close() }()
	info, err := in.Stat()
	if err != nil {
		return err
	}
	return b.Put(ctx, name, in, info.Size(), metadata)
}
