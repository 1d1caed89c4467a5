// Package bucket reads and writes the snapshots that RKE2 keeps in an S3 bucket.
//
// All settings mean the same as RKE2's own etcd-s3-* settings, and object names
// are those that RKE2 uses: the file name below the folder. Objects in subfolders can
// only be read, because a subfolder may belong to another cluster.
package bucket

import (
	"cmp"
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"path"
	"strings"
	"time"

	"github.com/minio/minio-go/v7"
	"github.com/minio/minio-go/v7/pkg/credentials"
)

const (
	// DefaultEndpoint is RKE2's default for Settings.Endpoint.
	DefaultEndpoint = "s3.amazonaws.com"
	// defaultRegion is RKE2's default.
	defaultRegion = "us-east-1"
	// notesFolder is the folder in which RKE2 stores the extra metadata of a
	// snapshot under the name of the snapshot (k3s-io/k3s: pkg/etcd/snapshot).
	notesFolder = ".metadata"
	// callTimeout is the timeout of every call that transfers no file.
	callTimeout = 30 * time.Second
	// stallTimeout is how long a transfer may stand still.
	stallTimeout = 2 * time.Minute
	// retries is the maximum number of attempts of one request.
	retries = 3
)

// Keys of the metadata that RKE2 stores with each snapshot.
const (
	// TokenHash is the key of the hash of the token that opens the snapshot.
	TokenHash = "rke2-token-hash"
	// ClusterID is the key of the UID of the namespace kube-system.
	ClusterID = "rke2-cluster-id"
	// NodeName is the key of the name of the server that made the snapshot.
	NodeName = "rke2-node-name"
)

// Settings are RKE2's settings etcd-s3-*
// (https://docs.rke2.io/datastore/backup_restore#s3-compatible-object-store-support).
type Settings struct {
	// Endpoint is the host and port of the S3 service, without a scheme. The
	// default is s3.amazonaws.com.
	Endpoint string
	// Region is the region of the bucket. The default is us-east-1.
	Region string
	// Bucket is the name of the bucket, which must exist.
	Bucket string
	// Folder is the folder of the snapshots in the bucket, empty for the bucket's
	// root.
	Folder string
	// BucketLookup is how the name of the bucket is sent: "dns", "path" or "auto",
	// which is the default.
	BucketLookup string
	// EndpointCA contains the CAs of the endpoint in PEM
	// format. If EndpointCA is empty, the CAs of the system are used.
	EndpointCA []byte
	// AccessKey, SecretKey and SessionToken are the credentials. If AccessKey is
	// empty, the credentials of the environment's cloud role are used.
	AccessKey, SecretKey, SessionToken string
	// Proxy is the URL of a proxy, or "none" to ignore the proxy settings of the
	// environment. Proxy may contain a password.
	Proxy string
	// Insecure disables TLS.
	Insecure bool
	// SkipSSLVerify disables the verification of the endpoint's certificate.
	SkipSSLVerify bool
}

// Object is one file in the bucket.
type Object struct {
	// Name is the name below the folder of the Settings.
	Name string
	// Size is the size in bytes.
	Size int64
	// Modified is the time of the upload by the clock of the S3 service.
	Modified time.Time
	// Metadata are the labels of the upload, with lower-case keys. List leaves
	// Metadata empty, because S3 returns the labels only for single objects.
	Metadata map[string]string
	// HostPath is the path of a file that is on the disk of a server, and empty in a bucket.
	HostPath string
}

// Bucket provides access to the snapshots in one folder of a bucket. A Bucket is
// safe for concurrent use.
type Bucket struct {
	client       *minio.Client
	name, folder string
}

// New returns access to a bucket. New sends no request. No error contains a
// secret.
func New(s Settings) (*Bucket, error) {
	if s.Bucket == "" {
		return nil, errors.New("the name of the S3 bucket is empty")
	}
	transport, err := s.transport()
	if err != nil {
		return nil, err
	}
	client, err := minio.New(cmp.Or(s.Endpoint, DefaultEndpoint), &minio.Options{
		Creds: s.credentials(), Secure: !s.Insecure, Region: cmp.Or(s.Region, defaultRegion),
		BucketLookup: s.lookup(), Transport: limited{transport}, MaxRetries: retries,
	})
	if err != nil {
		return nil, fmt.Errorf("invalid S3 endpoint %q: %w", s.Endpoint, err)
	}
	return &Bucket{client: client, name: s.Bucket, folder: s.Folder}, nil
}

func (s Settings) credentials() *credentials.Credentials {
	if s.AccessKey == "" {
		return credentials.New(cloudRole())
	}
	return credentials.NewStaticV4(s.AccessKey, s.SecretKey, s.SessionToken)
}

// cloudRole has an HTTP client of its own. With the client of the bucket, the proxy
// and the CAs of a user would also apply to the requests for the role's keys.
func cloudRole() *credentials.IAM {
	return &credentials.IAM{Client: &http.Client{Timeout: callTimeout}}
}

func (s Settings) lookup() minio.BucketLookupType {
	switch strings.ToLower(s.BucketLookup) {
	case "dns":
		return minio.BucketLookupDNS
	case "path":
		return minio.BucketLookupPath
	default:
		return minio.BucketLookupAuto
	}
}

func (s Settings) transport() (*http.Transport, error) {
	t := http.DefaultTransport.(*http.Transport).Clone()
	// Snapshots are transferred as they are stored.
	t.DisableCompression = true
	t.ResponseHeaderTimeout = stallTimeout
	t.MaxResponseHeaderBytes = maxHeader
	t.TLSClientConfig = &tls.Config{MinVersion: tls.VersionTLS12, InsecureSkipVerify: s.SkipSSLVerify}
	if len(s.EndpointCA) > 0 {
		t.TLSClientConfig.RootCAs = x509.NewCertPool()
		if !t.TLSClientConfig.RootCAs.AppendCertsFromPEM(s.EndpointCA) {
			return nil, errors.New("the CA of the S3 endpoint does not contain a certificate in PEM format")
		}
	}
	switch s.Proxy {
	case "":
	case "none":
		t.Proxy = nil
	default:
		// The parser's error is omitted, because the error quotes the password.
		proxy, err := url.Parse(s.Proxy)
		if err != nil || proxy.Scheme == "" || proxy.Host == "" {
			return nil, errors.New("the proxy for S3 is not a URL with scheme and host")
		}
		t.Proxy = http.ProxyURL(proxy)
	}
	return t, nil
}

func (b *Bucket) key(name string) string { return path.Join(b.folder, name) }

// List returns the objects whose names begin with prefix, in the order of their
// names. Objects in subfolders are omitted. The result is complete: beyond a limit,
// the error is ErrLimit.
func (b *Bucket) List(ctx context.Context, prefix string) ([]Object, error) {
	if strings.ContainsAny(prefix, `/\`) {
		return nil, invalidName("list", prefix)
	}
	ctx, cancel := context.WithTimeout(ctx, callTimeout)
	defer cancel()
	folder, _ := path.Split(b.key("file"))
	ctx = context.WithValue(ctx, budgetKey{}, &budget{isListing: true})
	found := b.client.ListObjectsIter(ctx, b.name, minio.ListObjectsOptions{Prefix: folder + prefix, MaxKeys: pageEntries})
	var out []Object
	var entries, names int
	for info := range found {
		entries++
		names += len(info.Key)
		if err := cmp.Or(info.Err, checkListing(entries, names, info.Key)); err != nil {
			return nil, b.failed("list", prefix, err)
		}
		if !strings.HasSuffix(info.Key, "/") {
			out = append(out, Object{Name: path.Base(info.Key), Size: info.Size, Modified: info.LastModified})
		}
	}
	// If the time is up between two pages, the client ends the listing without an error.
	if err := ctx.Err(); err != nil {
		return nil, b.failed("list", prefix, err)
	}
	return out, nil
}

// Stat returns one object with its metadata.
func (b *Bucket) Stat(ctx context.Context, name string) (Object, error) {
	if !inFolder(name) {
		return Object{}, invalidName("read", name)
	}
	ctx, cancel := context.WithTimeout(ctx, callTimeout)
	defer cancel()
	info, err := b.client.StatObject(ctx, b.name, b.key(name), minio.StatObjectOptions{})
	if err == nil {
		return object(name, info), nil
	}
	err = b.failed("read", name, err)
	if errors.Is(err, ErrNotFound) {
		// S3 does not say which of the two does not exist.
		if exists, failed := b.client.BucketExists(ctx, b.name); failed == nil && !exists {
			return Object{}, fmt.Errorf("failed to read %s: %w", b.url(name), ErrNoBucket)
		}
	}
	return Object{}, err
}

func object(name string, info minio.ObjectInfo) Object {
	out := Object{Name: name, Size: info.Size, Modified: info.LastModified}
	for key, value := range info.UserMetadata {
		if out.Metadata == nil {
			out.Metadata = map[string]string{}
		}
		out.Metadata[strings.ToLower(key)] = strings.Clone(value[:min(len(value), maxMetadata)])
	}
	return out
}

// Get writes the content of an object to w. After an error, w may contain a part
// of the content. Only w limits the size.
func (b *Bucket) Get(ctx context.Context, name string, w io.Writer) error {
	if !inFolder(name) {
		return invalidName("read", name)
	}
	ctx, moving := watch(ctx)
	defer moving.stop()
	download := &budget{}
	body, _, _, err := minio.Core{Client: b.client}.GetObject(context.WithValue(ctx, budgetKey{}, download), b.name, b.key(name), minio.GetObjectOptions{})
	if err != nil {
		return b.failed("read", name, moving.cause(err))
	}
	defer func() { _ = body.Close() }()
	download.isContent = true
	if _, err := io.Copy(w, io.TeeReader(body, moving)); err != nil {
		return b.failed("read", name, moving.cause(err))
	}
	return nil
}

// Delete deletes an object and the extra metadata that RKE2 stored with the
// object. An object that does not exist is not an error: Google Cloud Storage
// responds with 404 for such a key, where other services respond with 204.
func (b *Bucket) Delete(ctx context.Context, name string) error {
	if !isFileName(name) {
		return invalidName("delete", name)
	}
	ctx, cancel := context.WithTimeout(ctx, callTimeout)
	defer cancel()
	for _, key := range []string{b.key(path.Join(notesFolder, name)), b.key(name)} {
		err := b.client.RemoveObject(ctx, b.name, key, minio.RemoveObjectOptions{})
		if err != nil && !errors.Is(classify(err), ErrNotFound) {
			return b.failed("delete", name, err)
		}
	}
	return nil
}
