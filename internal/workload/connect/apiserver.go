package connect

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"fmt"
	"net"
	"slices"
	"time"

	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"

	"github.com/drover-project/drover/internal/management/scope"
	"github.com/drover-project/drover/internal/management/secrets"
	"github.com/drover-project/drover/internal/workload"
	"github.com/drover-project/drover/internal/workload/supervisor"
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

// ServesAPI reports whether the API server on a node responds, through a port-forward or at one of the addresses. The
// other addresses of its Machine prove nothing, because a provider may list a virtual IP that another server holds.
// No other server of an etcd cluster responds at a previous address: one that has moved there starts no API server, and
// etcd refuses a new member with the peer URL of another.
func (c *Connector) ServesAPI(ctx context.Context, s *scope.Scope, node string, addresses []clusterv1.MachineAddress) bool {
	ca, err := secrets.LookupCA(ctx, c.Secrets, s.ClusterKey(), secrets.ServerCA)
	if err != nil {
		return false
	}
	host := &clusterv1.Machine{}
	host.Status.NodeRef.Name, host.Status.Addresses = node, addresses
	return slices.ContainsFunc(c.hostRoutes(s, host, apiServerPort), func(route supervisor.Route) bool {
		ctx, cancel := context.WithTimeout(ctx, workload.TimeoutsOf(ctx).Dial)
		defer cancel()
		conn, err := route(ctx)
		if err != nil {
			return false
		}
		defer func() { _ = conn.Close() }()
		_, err = servingExpiry(ctx, conn, ca.Cert)
		return err == nil
	})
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
