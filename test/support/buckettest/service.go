// Package buckettest provides an S3 service for tests.
package buckettest

import (
	"encoding/pem"
	"encoding/xml"
	"maps"
	"net/http"
	"net/http/httptest"
	"slices"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/drover-project/drover/internal/snapshot/bucket"
)

// Secret is the secret key of the service.
const Secret = "hunter2"

// Service is as much of S3 as the client uses. The lab has a real one. Like
// Google Cloud Storage, Service responds with 404 to the deletion of a missing key.
type Service struct {
	mu      sync.Mutex
	objects map[string]stored
	uploads map[string]*upload
	started int
	down    bool
	keeping bool
	// failing and damaging are numbers of requests to come.
	failing, damaging int

	interceptor atomic.Pointer[func(http.ResponseWriter, *http.Request) bool]
}

// Intercept lets a function see each request first. The service handles those for which the function returns false.
func (s *Service) Intercept(handled func(http.ResponseWriter, *http.Request) bool) {
	s.interceptor.Store(&handled)
}

// SetDown makes the service respond that it is not available.
func (s *Service) SetDown(down bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.down = down
}

// KeepObjects makes the service respond to each deletion with 404 and delete nothing,
// as a gateway does that has no route for deletions.
func (s *Service) KeepObjects() {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.keeping = true
}

// Fail makes the service respond to the next n requests that it is not available.
func (s *Service) Fail(n int) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.failing = n
}

// Damage changes one bit in each of the next n uploaded objects or parts, before the
// service compares the checksum.
func (s *Service) Damage(n int) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.damaging = n
}

// Store adds an object under any key of the bucket, as another client does.
func (s *Service) Store(key string, content []byte, modified time.Time) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.objects[key] = stored{content: content, modified: modified}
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
	modified time.Time
}

type listing struct {
	XMLName        xml.Name `xml:"ListBucketResult"`
	Contents       []entry
	CommonPrefixes []prefix
}

type entry struct {
	Key          string
	Size         int
	LastModified time.Time
}

type prefix struct{ Prefix string }

// ServeHTTP implements http.Handler.
func (s *Service) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	if handled := s.interceptor.Load(); handled != nil && (*handled)(w, r) {
		return
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.down || s.failing > 0 {
		s.failing = max(s.failing-1, 0)
		w.WriteHeader(http.StatusServiceUnavailable)
		return
	}
	if !strings.Contains(r.Header.Get("Authorization"), "Credential=lab/") {
		w.WriteHeader(http.StatusForbidden)
		return
	}
	key, ok := strings.CutPrefix(r.URL.Path, "/snapshots/")
	if !ok {
		notFound(w, "NoSuchBucket")
		return
	}
	w.Header().Set("Etag", `"0"`)
	object, exists := s.objects[key]
	switch query := r.URL.Query(); {
	case key == "" && r.Method == http.MethodGet:
		_ = xml.NewEncoder(w).Encode(s.list(query.Get("prefix")))
	case key == "":
	case query.Has("uploads") || query.Has("uploadId"):
		s.multipart(w, r, key)
	case r.Method == http.MethodPut:
		if content, ok := s.receive(w, r); ok {
			s.objects[key] = stored{content: content, metadata: r.Header, modified: time.Now()}
		}
	case !exists, r.Method == http.MethodDelete && s.keeping:
		notFound(w, "NoSuchKey")
	case r.Method == http.MethodDelete:
		delete(s.objects, key)
		w.WriteHeader(http.StatusNoContent)
	default:
		for name, values := range object.metadata {
			if strings.HasPrefix(name, "X-Amz-Meta-") {
				w.Header()[name] = values
			}
		}
		w.Header().Set("Last-Modified", object.modified.UTC().Format(http.TimeFormat))
		w.Header().Set("Content-Length", strconv.Itoa(len(object.content)))
		_, _ = w.Write(object.content)
	}
}

func notFound(w http.ResponseWriter, code string) {
	w.WriteHeader(http.StatusNotFound)
	_ = xml.NewEncoder(w).Encode(struct {
		XMLName xml.Name `xml:"Error"`
		Code    string
	}{Code: code})
}

func (s *Service) list(begin string) listing {
	var out listing
	for _, key := range slices.Sorted(maps.Keys(s.objects)) {
		rest, ok := strings.CutPrefix(key, begin)
		if folder, _, isFolder := strings.Cut(rest, "/"); ok && isFolder {
			out.CommonPrefixes = append(out.CommonPrefixes, prefix{begin + folder + "/"})
		} else if ok {
			object := s.objects[key]
			out.Contents = append(out.Contents, entry{key, len(object.content), object.modified.UTC().Truncate(time.Second)})
		}
	}
	return out
}

// Start returns a service with the empty bucket "snapshots", and the settings for its
// folder "prod".
func Start(t *testing.T) (*Service, bucket.Settings) {
	t.Helper()
	s := &Service{objects: map[string]stored{}, uploads: map[string]*upload{}}
	server := httptest.NewTLSServer(s)
	t.Cleanup(server.Close)
	return s, bucket.Settings{
		Endpoint: server.Listener.Addr().String(), Bucket: "snapshots", Folder: "prod", AccessKey: "lab", SecretKey: Secret,
		EndpointCA: pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: server.Certificate().Raw}),
	}
}
