package observe_test

import (
	"context"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"net"
	"net/http"
	"net/http/httptest"
	"testing"

	. "github.com/onsi/gomega"
	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/drover-project/drover/internal/controlplane/observe"
	"github.com/drover-project/drover/internal/management/secrets"
	"github.com/drover-project/drover/internal/plan"
	"github.com/drover-project/drover/internal/workload/supervisor"
	"github.com/drover-project/drover/test/support/clustertest"
)

// supervisorWith starts a supervisor that accepts only one token.
func supervisorWith(t *testing.T, w *clustertest.World, token string) supervisor.Route {
	g := NewWithT(t)
	pair, err := secrets.LookupCA(t.Context(), w.Management, w.Scope().ClusterKey(), secrets.ServerCA)
	g.Expect(err).NotTo(HaveOccurred())
	ca, err := tls.X509KeyPair(pair.Cert, pair.Key)
	g.Expect(err).NotTo(HaveOccurred())
	leaf := &x509.Certificate{DNSNames: []string{"kubernetes.default.svc"}, NotBefore: ca.Leaf.NotBefore, NotAfter: ca.Leaf.NotAfter}
	der, err := x509.CreateCertificate(rand.Reader, leaf, ca.Leaf, ca.Leaf.PublicKey, ca.PrivateKey)
	g.Expect(err).NotTo(HaveOccurred())
	server := httptest.NewUnstartedServer(http.HandlerFunc(func(out http.ResponseWriter, req *http.Request) {
		if _, password, _ := req.BasicAuth(); password != token {
			out.WriteHeader(http.StatusUnauthorized)
		}
	}))
	server.TLS = &tls.Config{Certificates: []tls.Certificate{{Certificate: [][]byte{der}, PrivateKey: ca.PrivateKey}}}
	server.StartTLS()
	t.Cleanup(server.Close)
	return func(ctx context.Context) (net.Conn, error) {
		return (&net.Dialer{}).DialContext(ctx, "tcp", server.Listener.Addr().String())
	}
}

func TestABackupIsOlderThanAnUpgradeOrARotation(t *testing.T) {
	const later = "v1.99.1+rke2r1"
	for name, tc := range map[string]struct{ runs, token, want string }{
		"nothing":    {clustertest.Version, "token", ""},
		"an upgrade": {later, "token", "Node n1 runs version " + later + ", and spec.version is " + clustertest.Version},
		"a rotation": {clustertest.Version, "rotated", "the servers refuse the token of Secret c-token"},
	} {
		t.Run(name, func(t *testing.T) {
			g := NewWithT(t)
			w := clustertest.New(t, 3)
			for i := range 3 {
				w.AddServer(i)
			}
			cp := w.Scope().ControlPlane
			cp.Status.FromBackup = true
			g.Expect(w.Management.Status().Update(t.Context(), cp)).To(Succeed())
			for name, runs := range map[string]string{"n0": clustertest.Version, "n1": tc.runs, "n2": clustertest.Version} {
				node := &corev1.Node{}
				g.Expect(w.Workload.Get(t.Context(), client.ObjectKey{Name: name}, node)).To(Succeed())
				node.Status.NodeInfo.KubeletVersion = runs
				g.Expect(w.Workload.Status().Update(t.Context(), node)).To(Succeed())
			}
			connector, route := w.Connector(), supervisorWith(t, w, tc.token)
			connector.SupervisorRoutes = func(string) []supervisor.Route { return []supervisor.Route{route} }
			o := observe.New(observe.Options{Client: w.Management, Live: w.Management, Connector: connector, Dial: (&network{}).dial})

			d := plan.Decide(look(t, w, o))
			if tc.want == "" {
				g.Expect(d.Waits).To(BeEmpty())
				return
			}
			g.Expect(d.Waits).To(ConsistOf(HaveField("Message", HaveSuffix(tc.want))), "rule %s", d.Rule)
		})
	}
}
