package management

import (
	"context"
	"encoding/base64"
	"net"
	"os"
	"path/filepath"
	"strconv"
)

// S3Program is the binary of the S3 service, in the directory of the lab's binaries.
const S3Program = "versitygw"

const s3Port = 7070

// S3 is the access to the S3 service.
type S3 struct {
	// Endpoint is the host and port, which are reached from everywhere in the lab.
	Endpoint string
	// Bucket is the name of the only bucket.
	Bucket               string
	AccessKey, SecretKey string
	// CA verifies the certificate of the endpoint (PEM).
	CA []byte
}

// S3At returns the access to the S3 service beside the management cluster with that address and CA.
func S3At(address string, ca []byte) S3 {
	return S3{
		Endpoint: net.JoinHostPort(address, strconv.Itoa(s3Port)), Bucket: "snapshots",
		AccessKey: "lab", SecretKey: "lab-secret-key", CA: ca,
	}
}

// Flags returns the flags with which rke2 uses the service.
func (s S3) Flags() []string {
	return []string{
		"--etcd-s3", "--etcd-s3-endpoint=" + s.Endpoint, "--etcd-s3-bucket=" + s.Bucket,
		"--etcd-s3-access-key=" + s.AccessKey, "--etcd-s3-secret-key=" + s.SecretKey,
		"--etcd-s3-endpoint-ca=" + base64.StdEncoding.EncodeToString(s.CA),
	}
}

// StartS3 starts an S3 service with one bucket beside the management cluster, and returns once the service answers. Machines
// reach it at the address of the management cluster. The service ends with ctx; the bucket is a directory of the run directory.
func (p *Plane) StartS3(ctx context.Context) error {
	service := S3At(p.address(), nil)
	data, notes := p.dir("s3-data"), p.dir("s3-metadata")
	for _, dir := range []string{filepath.Join(data, service.Bucket), notes} {
		if err := os.MkdirAll(dir, 0o755); err != nil {
			return err
		}
	}
	serving, err := p.servingPair("s3")
	if err != nil {
		return err
	}
	certs := p.dir("s3-certificate")
	if err := serving.write(certs); err != nil {
		return err
	}
	program := p.newProgram("s3", nil, filepath.Join(p.config.Bin, S3Program),
		"--access="+service.AccessKey, "--secret="+service.SecretKey, "--port="+service.Endpoint, "--health=/health",
		"--cert="+filepath.Join(certs, "tls.crt"), "--key="+filepath.Join(certs, "tls.key"),
		// Not every file system has extended attributes, in which the service keeps metadata otherwise.
		"posix", "--sidecar="+notes, data)
	go program.keep(ctx)
	ready, cancel := context.WithTimeout(ctx, stepTimeout)
	defer cancel()
	return program.waitReady(ready, p.answers("https://"+service.Endpoint+"/health"))
}
