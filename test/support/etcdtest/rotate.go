package etcdtest

import (
	"crypto/ecdsa"
	"crypto/tls"
	"crypto/x509"
	"os"
	"path/filepath"

	"github.com/onsi/gomega"

	"github.com/drover-project/drover/internal/workload/etcd"
)

// RenewServing creates a new serving certificate of the same CA. Members use the certificate after their next
// start.
func (c *Cluster) RenewServing() {
	c.t.Helper()
	pair, err := tls.X509KeyPair(c.CA.Certificate, c.CA.Key)
	if err != nil {
		c.t.Fatal(err)
	}
	ca, err := x509.ParseCertificate(pair.Certificate[0])
	if err != nil {
		c.t.Fatal(err)
	}
	makeServing(c.t, c.dir, ca, pair.PrivateKey.(*ecdsa.PrivateKey))
}

// RotateCA creates a new CA and serving certificate. Members use both after their next start.
func (c *Cluster) RotateCA() {
	c.t.Helper()
	c.CA = NewCA(c.t, c.dir)
}

// Restart kills a member, and starts the member again with its data.
func (c *Cluster) Restart(m *Member) {
	c.t.Helper()
	c.Kill(m)
	c.start(m, c.initialCluster(), "existing")
}

// RestartFrom ends a member without warning and starts it on the database of a
// snapshot of the same member, followed by what the member wrote after the
// snapshot.
func (c *Cluster) RestartFrom(m *Member, snapshot string) {
	c.t.Helper()
	c.Kill(m)
	data, err := os.ReadFile(snapshot)
	if err != nil {
		c.t.Fatal(err)
	}
	const checksum = 32
	write(c.t, filepath.Join(c.dir, m.Name, "member", "snap"), "db", data[:len(data)-checksum])
	c.start(m, c.initialCluster(), "existing")
	access := c.Access(etcd.NewPool(nil))
	gomega.NewWithT(c.t).Eventually(func() (uint64, error) {
		m.mustRun()
		status, err := access.Status(c.t.Context(), m.Node())
		return status.Leader, err
	}, "30s", "50ms").ShouldNot(gomega.BeZero())
}
