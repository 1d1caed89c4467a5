// Package buckettest provides an S3 service for tests.
package buckettest

import (
	"encoding/pem"
	"encoding/xml"
	"io"
	"maps"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/drover-project/drover/internal/backup/bucket"
)

// Secret is the secret key of the service.
const Secret = "hunter2"

// Service is as much of S3 as the client uses. The laboratory has a real one.
type Service struct {
	mu      sync.Mutex
	objects map[string]stored
	down    bool
}

// SetDown makes the service respond that it is not available.
func (s *Service) SetDown(down bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.down = down
}

// Keys returns the keys of all objects, sorted.
func (s *Service) Keys() []string {
	s.mu.Lock()
	defer s.mu.Unlock()
	return slices.Sorted(maps.Keys(s.objects))
}

type stored struct {
	content  []byte
	metadata http.Header
}

type listing struct {
	XMLName        xml.Name `xml:"ListBucketResult"`
	Contents       []entry
	CommonPrefixes []prefix
}

type entry struct {
	Key  string
	Size int
}

type prefix struct{ Prefix string }

// ServeHTTP implements http.Handler.
func (s *Service) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.down {
		w.WriteHeader(http.StatusServiceUnavailable)
		return
	}
	if !strings.Contains(r.Header.Get("Authorization"), "Credential=lab/") {
		w.WriteHeader(http.StatusForbidden)
		return
	}
	key, ok := strings.CutPrefix(r.URL.Path, "/snapshots/")
	if !ok {
		w.WriteHeader(http.StatusNotFound)
		return
	}
	object, exists := s.objects[key]
	switch {
	case key == "" && r.Method == http.MethodGet:
		_ = xml.NewEncoder(w).Encode(s.list(r.URL.Query().Get("prefix")))
	case key == "":
	case r.Method == http.MethodPut:
		content, _ := io.ReadAll(r.Body)
		s.objects[key] = stored{content: content, metadata: r.Header}
		w.Header().Set("Etag", `"0"`)
	case r.Method == http.MethodDelete:
		delete(s.objects, key)
		w.WriteHeader(http.StatusNoContent)
	case !exists:
		w.WriteHeader(http.StatusNotFound)
	default:
		for name, values := range object.metadata {
			if strings.HasPrefix(name, "X-Amz-Meta-") {
				w.Header()[name] = values
			}
		}
		w.Header().Set("Last-Modified", "Wed, 23 Dec 2026 08:00:00 GMT")
		w.Header().Set("Etag", `"0"`)
		_, _ = w.Write(object.content)
	}
}

func (s *Service) list(begin string) listing {
	var out listing
	for _, key := range slices.Sorted(maps.Keys(s.objects)) {
		rest, ok := strings.CutPrefix(key, begin)
		if folder, _, isFolder := strings.Cut(rest, "/"); ok && isFolder {
			out.CommonPrefixes = append(out.CommonPrefixes, prefix{begin + folder + "/"})
		} else if ok {
			out.Contents = append(out.Contents, entry{key, len(s.objects[key].content)})
		}
	}
	return out
}

// Start returns a service with the empty bucket "snapshots", and the settings for its
// folder "prod".
func Start(t *testing.T) (*Service, bucket.Settings) {
	t.Helper()
	s := &Service{objects: map[string]stored{}}
	server := httptest.NewTLSServer(s)
	t.Cleanup(server.Close)
	return s, bucket.Settings{
		Endpoint: server.Listener.Addr().String(), Bucket: "snapshots", Folder: "prod", AccessKey: "lab", SecretKey: Secret,
		EndpointCA: pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: server.Certificate().Raw}),
	}
}
