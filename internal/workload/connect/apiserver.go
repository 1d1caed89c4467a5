package connect

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"fmt"
	"net"
	"time"

	"github.com/drover-project/drover/internal/management/scope"
	"github.com/drover-project/drover/internal/management/secrets"
	"github.com/drover-project/drover/internal/workload"
)

// apiServerPort is the port of the API server, which is fixed in RKE2.
const apiServerPort = 6443

// APIServerExpiry returns when the serving certificate of the API server on a
// node expires. The request goes to the API server on this node, through the
// endpoint of the workload cluster. The error wraps workload.ErrNotConnected if
// there is no connection.
func (c *Connector) APIServerExpiry(ctx context.Context, s *scope.Scope, node string) (time.Time, error) {
	ctx, cancel := context.WithTimeout(ctx, workload.TimeoutsOf(ctx).Dial)
	defer cancel()
	ca, err := secrets.LookupCA(ctx, c.Secrets, s.ClusterKey(), secrets.ServerCA)
	if err != nil {
		return time.Time{}, err
	}
	w, err := c.Clusters.Connect(ctx, s.ClusterKey())
	if err != nil {
		return time.Time{}, err
	}
	conn, err := w.DialPod(ctx, workload.SystemNamespace, "kube-apiserver-"+node, apiServerPort)
	if err != nil {
		return time.Time{}, err
	}
	defer func() { _ = conn.Close() }()
	expiry, err := servingExpiry(ctx, conn, ca.Cert)
	if err != nil {
		return time.Time{}, fmt.Errorf("failed to read the certificate of the API server on node %s: %w", node, err)
	}
	return expiry, nil
}

// servingExpiry performs a TLS handshake and returns the expiry of the
// certificate. The CA must have signed the certificate, but the
// certificate may have expired. No data are sent, so the name in the certificate
// does not matter.
func servingExpiry(ctx context.Context, conn net.Conn, ca []byte) (time.Time, error) {
	return checkedExpiry(ctx, conn, ca, func(*x509.Certificate) error { return nil })
}

// checkedExpiry is servingExpiry with a further check of the certificate.
func checkedExpiry(ctx context.Context, conn net.Conn, ca []byte, check func(*x509.Certificate) error) (time.Time, error) {
	roots, err := secrets.Pool(ca)
	if err != nil {
		return time.Time{}, err
	}
	var expiry time.Time
	client := tls.Client(conn, &tls.Config{
		MinVersion: tls.VersionTLS12,
		// Go would reject an expired certificate. VerifyConnection performs all other
		// checks.
		InsecureSkipVerify: true, //nolint:gosec // verified below, at a time at which it was valid
		VerifyConnection: func(state tls.ConnectionState) error {
			leaf := state.PeerCertificates[0]
			others := x509.NewCertPool()
			for _, c := range state.PeerCertificates[1:] {
				others.AddCert(c)
			}
			at := time.Now()
			if at.After(leaf.NotAfter) {
				at = leaf.NotAfter
			}
			expiry = leaf.NotAfter
			if _, err := leaf.Verify(x509.VerifyOptions{Roots: roots, Intermediates: others, CurrentTime: at}); err != nil {
				return err
			}
			return check(leaf)
		},
	})
	if err := client.HandshakeContext(ctx); err != nil {
		return time.Time{}, err
	}
	return expiry, nil
}
