package release

import (
	"crypto/tls"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"os"
	"path/filepath"
	"runtime"
	"testing"

	. "github.com/onsi/gomega"
	"k8s.io/client-go/util/cert"

	"github.com/drover-project/drover/test/support/registry"
)

const downloads = "/drover-project/drover/releases/download"

// hub plays GitHub on loopback: the files of releases, a public registry, and the list of tags in Go's module proxy.
type hub struct {
	// registry is an address, and web is the URL that replaces https://github.com.
	registry, web string
	// folder has a directory dist for each published version, named as the version.
	folder string
	// forClusterctl are the variables that lead clusterctl here. It knows a release only by the host github.com.
	forClusterctl string
}

func startHub(t *testing.T) *hub {
	t.Helper()
	h := &hub{folder: t.TempDir()}
	serve := func(handler http.Handler) *httptest.Server {
		server := httptest.NewServer(handler)
		t.Cleanup(server.Close)
		return server
	}
	private := &url.URL{Scheme: "http", Host: registry.Start(t).Host}
	h.registry = serve(&httputil.ReverseProxy{Rewrite: func(r *httputil.ProxyRequest) {
		r.SetURL(private)
		r.Out.SetBasicAuth(registry.User, registry.Password)
	}}).Listener.Addr().String()

	routes := http.NewServeMux()
	routes.HandleFunc(downloads+"/{version}/{file}", func(w http.ResponseWriter, r *http.Request) {
		http.ServeFile(w, r, filepath.Join(h.files(r.PathValue("version")), r.PathValue("file")))
	})
	routes.HandleFunc("/github.com/drover-project/drover/@v/list", func(w http.ResponseWriter, _ *http.Request) {
		versions, _ := os.ReadDir(h.folder)
		for _, version := range versions {
			_, _ = fmt.Fprintln(w, version.Name())
		}
	})
	h.web = serve(routes).URL
	github, ca := startAsGitHub(t, routes)
	h.forClusterctl = fmt.Sprintf("HTTPS_PROXY=%s NO_PROXY= no_proxy= SSL_CERT_FILE=%q GOPROXY=%s", serve(tunnel(t, github)).URL, ca, h.web)
	return h
}

// startAsGitHub serves with a certificate for github.com, and returns the address and the file of the CA.
func startAsGitHub(t *testing.T, handler http.Handler) (address, ca string) {
	t.Helper()
	g := NewWithT(t)
	chain, key, err := cert.GenerateSelfSignedCertKey("github.com", nil, nil)
	g.Expect(err).NotTo(HaveOccurred())
	pair, err := tls.X509KeyPair(chain, key)
	g.Expect(err).NotTo(HaveOccurred())
	server := httptest.NewUnstartedServer(handler)
	server.TLS = &tls.Config{Certificates: []tls.Certificate{pair}}
	server.StartTLS()
	t.Cleanup(server.Close)
	ca = filepath.Join(t.TempDir(), "ca.pem")
	save(t, ca, string(chain))
	return server.Listener.Addr().String(), ca
}

// tunnel is a proxy that connects github.com to an address, and refuses all other hosts.
func tunnel(t *testing.T, address string) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		if r.Host != "github.com:443" {
			t.Errorf("clusterctl has asked for %s", r.Host)
			w.WriteHeader(http.StatusForbidden)
			return
		}
		target, err := net.Dial("tcp", address)
		if err != nil {
			http.Error(w, err.Error(), http.StatusBadGateway)
			return
		}
		join(w, target)
	}
}

// join answers a request CONNECT, and copies in both directions until the caller leaves. It closes target.
func join(w http.ResponseWriter, target net.Conn) {
	defer target.Close() //nolint:errcheck // the connection has ended
	caller, _, err := http.NewResponseController(w).Hijack()
	if err != nil {
		http.Error(w, err.Error(), http.StatusBadGateway)
		return
	}
	_, _ = io.WriteString(caller, "HTTP/1.1 200 OK\r\n\r\n")
	go func() {
		_, _ = io.Copy(caller, target)
		_ = caller.Close()
	}()
	_, _ = io.Copy(target, caller)
}

// files returns the directory with the files of a release.
func (h *hub) files(version string) string { return filepath.Join(h.folder, version, "release") }

// image returns the published image of a version.
func (h *hub) image(version string) string { return h.registry + "/drover-project/drover:" + version }

// publish runs make targets of the release workflow. The target manifests is enough for a test that needs no plugin.
func (h *hub) publish(t *testing.T, version string, targets ...string) {
	t.Helper()
	settings := []string{
		"VERSION=" + version, "IMAGE=" + h.image(version), "DIST=" + filepath.Dir(h.files(version)),
		"INSECURE_REGISTRY=true", "DOCKER_CONFIG=" + t.TempDir(), "HELM_CONFIG_HOME=" + t.TempDir(),
		// One platform, with the flags of the build cache.
		"PLATFORMS=linux/" + runtime.GOARCH, "RELEASE_FLAGS=",
	}
	NewWithT(t).Expect(command(t.Context(), root, "make", append(settings, targets...)...)).To(Succeed())
}
