package observe_test

import (
	"io"
	"net"
	"os"
	"strings"
	"testing"

	. "github.com/onsi/gomega"
	corev1 "k8s.io/api/core/v1"
	clientgoscheme "k8s.io/client-go/kubernetes/scheme"
	"k8s.io/client-go/rest"
	clientcmdapi "k8s.io/client-go/tools/clientcmd/api"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/drover-project/drover/internal/management/secrets"
	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/workload"
	"github.com/drover-project/drover/test/support/apiserver"
	"github.com/drover-project/drover/test/support/clustertest"
	"github.com/drover-project/drover/test/support/loopback"
)

// serveAt forwards port 6443 of a host to an API server, whose certificate does not contain the host.
func serveAt(t *testing.T, host string, server *rest.Config) {
	listener, err := (&net.ListenConfig{}).Listen(t.Context(), "tcp", net.JoinHostPort(host, "6443"))
	NewWithT(t).Expect(err).NotTo(HaveOccurred())
	t.Cleanup(func() { _ = listener.Close() })
	go func() {
		for {
			in, err := listener.Accept()
			if err != nil {
				return
			}
			if out, err := (&net.Dialer{}).DialContext(t.Context(), "tcp", strings.Trim(strings.TrimPrefix(server.Host, "https:"), "/")); err == nil {
				go func() { _, _ = io.Copy(in, out); _ = in.Close() }()
				go func() { _, _ = io.Copy(out, in); _ = out.Close() }()
			}
		}
	}()
}

// A load balancer drops the only server when its Machine is deleted.
func TestDeletedServerIsReadWithoutTheEndpoint(t *testing.T) {
	g, ctx := NewWithT(t), t.Context()
	server := apiserver.Start(t, apiserver.Options{})
	direct, err := server.Client(clientgoscheme.Scheme)
	g.Expect(err).NotTo(HaveOccurred())
	w := clustertest.New(t, 1)
	w.Create(direct, clustertest.Node("n0"))
	m, host := w.AddServer(0), loopback.Address().Addr().String()
	m.Status.Addresses[0].Address = host
	g.Expect(w.Management.Status().Update(ctx, m)).To(Succeed())
	secret := &corev1.Secret{}
	g.Expect(w.Management.Get(ctx, client.ObjectKey{Namespace: clustertest.Namespace, Name: secrets.Names("c").Kubeconfig}, secret)).To(Succeed())
	secret.Data[secrets.ValueKey], err = os.ReadFile(apiserver.Kubeconfig(t, server.Config, &clientcmdapi.AuthInfo{ClientCertificateData: server.Config.CertData, ClientKeyData: server.Config.KeyData}))
	g.Expect(err).NotTo(HaveOccurred())
	g.Expect(w.Management.Update(ctx, secret)).To(Succeed())
	o := observer(w, &network{})
	o.Connector.Kubeconfigs = &workload.Kubeconfigs{Secrets: w.Management}
	observed := func() model.Observation {
		s := w.Scope()
		s.ControlPlane.Status.Initialization.ControlPlaneInitialized = ptr.To(true)
		observed, err := o.Observe(ctx, s)
		g.Expect(err).NotTo(HaveOccurred())
		return observed
	}
	via := func() string {
		session, err := o.Connector.Open(ctx, w.Scope())
		g.Expect(err).NotTo(HaveOccurred())
		return session.Workload.Via()
	}

	w.Connected = false
	g.Expect(observed().Cluster.EndpointOutage).To(BeNil(), "no server leaves")
	g.Expect(w.Management.Delete(ctx, m)).To(Succeed())
	g.Expect(observed().Cluster.EndpointOutage).To(And(HaveField("Through", ""), HaveField("Problem", ContainSubstring(host+":6443 of Machine m0"))))

	serveAt(t, host, server.Config)
	g.Eventually(observed).Should(And(HaveField("Cluster.EndpointOutage.Through", "m0"), HaveField("Etcd.Members.Value", HaveLen(1))))
	g.Expect(via()).To(Equal("m0"), "actions take the same route")

	w.Connected = true
	g.Expect(observed().Cluster.EndpointOutage).To(BeNil())
	g.Expect(via()).To(BeEmpty())
}
