package teams

import (
	"context"
	"crypto/tls"
	"io"
	"log"
	"net"
	"net/http"
	"path"
	"strconv"
	"strings"
	"sync/atomic"
	"time"

	"k8s.io/client-go/util/cert"

	"github.com/drover-project/drover/lab/internal/await"
	"github.com/drover-project/drover/lab/internal/scenario/harness"
)

// mock is an HTTPS server inside the lab.
type mock struct {
	address *net.TCPAddr
	ca      []byte
	// requests counts all requests, held those that the mock has kept open, and open those that it keeps open now.
	requests, held, open atomic.Int32
}

// startMock serves until ctx ends.
func startMock(ctx context.Context, r *harness.Run, handle func(*mock, http.ResponseWriter, *http.Request)) *mock {
	listener := harness.Must(r.Lab.Listen(ctx))
	m := &mock{address: listener.Addr().(*net.TCPAddr)}
	chain, key, err := cert.GenerateSelfSignedCertKey(m.address.IP.String(), nil, nil)
	harness.Require(err)
	m.ca = chain
	server := &http.Server{
		TLSConfig:         &tls.Config{Certificates: []tls.Certificate{harness.Must(tls.X509KeyPair(chain, key))}, MinVersion: tls.VersionTLS12},
		ReadHeaderTimeout: harness.Patience,
		ErrorLog:          log.New(io.Discard, "", 0),
		Handler: http.HandlerFunc(func(w http.ResponseWriter, request *http.Request) {
			m.requests.Add(1)
			handle(m, w, request)
		}),
	}
	context.AfterFunc(ctx, func() { _ = server.Close() })
	go func() { _ = server.ServeTLS(listener, "", "") }()
	return m
}

// hold counts a request as open until the result is called.
func (m *mock) hold() (release func()) {
	m.held.Add(1)
	m.open.Add(1)
	return func() { m.open.Add(-1) }
}

// discovery is what a client reads before it asks for objects, by path.
var discovery = map[string]string{
	"/":     `{}`,
	"/api":  `{"kind": "APIVersions", "versions": ["v1"]}`,
	"/apis": `{"kind": "APIGroupList", "apiVersion": "v1", "groups": []}`,
	"/api/v1": `{"kind": "APIResourceList", "groupVersion": "v1", "resources": [
		{"name": "namespaces", "kind": "Namespace"}, {"name": "nodes", "kind": "Node"},
		{"name": "pods", "kind": "Pod", "namespaced": true}, {"name": "secrets", "kind": "Secret", "namespaced": true}]}`,
}

// hangingAPI is an API server that passes a health probe, and never answers a list. It counts Drover's lists of Nodes.
func hangingAPI(m *mock, w http.ResponseWriter, request *http.Request) {
	if answer, found := discovery[request.URL.Path]; found {
		w.Header().Set("Content-Type", "application/json")
		_, _ = io.WriteString(w, answer)
		return
	}
	// Before a manager uses a connection, it looks for its own pod. A hang at that point would spare its controllers.
	if path.Base(path.Dir(request.URL.Path)) == "pods" {
		http.NotFound(w, request)
		return
	}
	if strings.Contains(request.UserAgent(), "drover") && path.Base(request.URL.Path) == "nodes" {
		defer m.hold()()
	}
	<-request.Context().Done()
}

// slowFile is the only snapshot in the slow bucket.
const slowFile = "etcd-snapshot-remote-1765950000.zip"

// slowBucket is an S3 service behind a thin line. A download never stands still, and takes longer than any scenario.
func slowBucket(m *mock, w http.ResponseWriter, request *http.Request) {
	const size, bytesPerSecond = 200 << 20, 16 << 10
	if path.Base(request.URL.Path) != slowFile {
		_, _ = io.WriteString(w, "<ListBucketResult></ListBucketResult>")
		return
	}
	w.Header().Set("Etag", `"0"`)
	w.Header().Set("Last-Modified", "Wed, 17 Dec 2025 05:40:00 GMT")
	w.Header().Set("Content-Length", strconv.Itoa(size))
	if request.Method != http.MethodGet {
		return
	}
	defer m.hold()()
	chunk := make([]byte, bytesPerSecond)
	copy(chunk, "PK\x03\x04") // how a zip file begins
	for await.Duration(request.Context(), time.Second) == nil {
		// After a failed write, the context of the request ends.
		_, _ = w.Write(chunk)
		_ = http.NewResponseController(w).Flush()
	}
}
