//go:build release

package artifacts

import (
	"encoding/pem"
	"net"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"path/filepath"
	"testing"

	. "github.com/onsi/gomega"

	"github.com/drover-project/drover/test/support/registry"
)

func TestPush(t *testing.T) {
	g, r, server := NewWithT(t), clone(t), registry.Start(t)
	image := server.Host + "/team/drover"
	login := "docker login " + server.Host
	r.refuses(t, login, "push", "IMAGE="+image, cached, thisHost)
	out := r.with("DOCKER_CONFIG="+registry.Login(t, server.Host, "mistyped")).refuses(t, login, "push", "IMAGE="+image, cached, thisHost)
	g.Expect(out).NotTo(ContainSubstring("mistyped"))

	out = r.with("DOCKER_CONFIG="+server.DockerConfig).make(t, "push", "IMAGE="+image, cached, thisHost)
	g.Expect(out).To(And(ContainSubstring(image+":"+version+"@sha256:"), Not(ContainSubstring(registry.Password))))
	g.Expect(output(t, server.Pull(t, image+":"+version), "version")).
		To(HavePrefix("Drover %s (commit %s", version, output(t, "git", "rev-parse", "HEAD")))
}

// front returns a proxy for the registry that is not started yet.
func front(t *testing.T, server *registry.Registry) *httptest.Server {
	proxy := httptest.NewUnstartedServer(httputil.NewSingleHostReverseProxy(&url.URL{Scheme: "http", Host: server.Host}))
	t.Cleanup(proxy.Close)
	return proxy
}

func TestPushWithOwnCertificateAuthority(t *testing.T) {
	server := registry.Start(t)
	proxy := front(t, server)
	proxy.StartTLS()
	host, ca := proxy.Listener.Addr().String(), filepath.Join(t.TempDir(), "ca.pem")
	write(t, ca, string(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: proxy.Certificate().Raw})))
	r := smallTree(t).with("DOCKER_CONFIG="+registry.Login(t, host, registry.Password), "IMAGE="+host+"/drover:mine", cached, thisHost)

	r.refuses(t, "set SSL_CERT_FILE", "push")
	r.make(t, "push", "SSL_CERT_FILE="+ca)
	NewWithT(t).Expect(output(t, server.Pull(t, server.Host+"/drover:mine"))).To(Equal("first"))
}

func TestPushWithPlainHTTP(t *testing.T) {
	g, server := NewWithT(t), registry.Start(t)
	proxy := front(t, server)
	// Of all addresses of loopback, only 127.0.0.1 gets plain HTTP without the setting.
	listener, err := net.Listen("tcp", "127.0.0.2:0")
	g.Expect(err).NotTo(HaveOccurred())
	g.Expect(proxy.Listener.Close()).To(Succeed())
	proxy.Listener = listener
	proxy.Start()
	host := listener.Addr().String()
	r := smallTree(t).with("DOCKER_CONFIG="+registry.Login(t, host, registry.Password), "IMAGE="+host+"/drover", cached, thisHost, "NO_PROXY=127.0.0.2")

	r.refuses(t, "set INSECURE_REGISTRY=true", "push")
	r.make(t, "push", "INSECURE_REGISTRY=true")
	g.Expect(output(t, server.Pull(t, server.Host+"/drover:"+version))).To(Equal("first"))
}
