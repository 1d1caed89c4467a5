package bucket_test

import (
	"bytes"
	"fmt"
	"io"
	"math/rand/v2"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"sync"
	"testing"
	"time"

	. "github.com/onsi/gomega"

	"github.com/drover-project/drover/internal/snapshot/bucket"
	"github.com/drover-project/drover/test/support/buckettest"
)

// plain returns the bucket behind a handler that is served without TLS.
func plain(t *testing.T, settings bucket.Settings, handler http.HandlerFunc) *bucket.Bucket {
	server := httptest.NewServer(handler)
	t.Cleanup(server.Close)
	settings.Endpoint, settings.Insecure = server.Listener.Addr().String(), true
	b, err := bucket.New(settings)
	NewWithT(t).Expect(err).NotTo(HaveOccurred())
	return b
}

func TestUploadsAreVerifiedAndRepeated(t *testing.T) {
	for _, size := range []int{1000, 16<<20 + 1000} {
		t.Run(fmt.Sprint(size), func(t *testing.T) {
			g := NewWithT(t)
			content, path := make([]byte, size), filepath.Join(t.TempDir(), "file")
			_, _ = rand.NewChaCha8([32]byte{}).Read(content)
			g.Expect(os.WriteFile(path, content, 0o600)).To(Succeed())
			s, settings := buckettest.Start(t)
			secure, err := bucket.New(settings)
			g.Expect(err).NotTo(HaveOccurred())
			// Each request fails once, after its body was read.
			var seen sync.Map
			flaky := plain(t, settings, func(w http.ResponseWriter, r *http.Request) {
				if _, again := seen.LoadOrStore(r.Method+r.URL.String(), true); !again {
					_, _ = io.Copy(io.Discard, r.Body)
					s.Fail(1)
				}
				s.ServeHTTP(w, r)
			})
			for name, b := range map[string]*bucket.Bucket{"secure": secure, "flaky": flaky} {
				s.Damage(1)
				g.Expect(b.PutFile(t.Context(), "damaged-"+name, path, nil)).To(MatchError(ContainSubstring("Content-MD5")))
				metadata := map[string]string{bucket.TokenHash: "a"}
				g.Expect(b.PutFile(t.Context(), name, path, metadata)).To(Succeed())
				var read bytes.Buffer
				g.Expect(secure.Get(t.Context(), name, &read)).To(Succeed())
				g.Expect(bytes.Equal(read.Bytes(), content)).To(BeTrue())
				g.Expect(secure.Stat(t.Context(), name)).To(HaveField("Metadata", metadata))
			}
			g.Expect(s.Keys()).To(Equal([]string{"prod/flaky", "prod/secure"}))
		})
	}
}

func TestAReaderThatCannotSeekIsRepeated(t *testing.T) {
	g := NewWithT(t)
	s, settings := buckettest.Start(t)
	b, err := bucket.New(settings)
	g.Expect(err).NotTo(HaveOccurred())
	s.Fail(2)
	g.Expect(b.Put(t.Context(), "a", io.MultiReader(strings.NewReader("data")), 4, nil)).To(Succeed())
	s.Fail(3)
	g.Expect(b.Put(t.Context(), "b", strings.NewReader("data"), 4, nil)).To(MatchError(bucket.ErrUnreachable))
}

func TestALargeUploadKeepsNoPartInMemory(t *testing.T) {
	g := NewWithT(t)
	path := filepath.Join(t.TempDir(), "file")
	g.Expect(os.WriteFile(path, nil, 0o600)).To(Succeed())
	g.Expect(os.Truncate(path, 128<<20)).To(Succeed())
	s, settings := buckettest.Start(t)
	b := plain(t, settings, func(w http.ResponseWriter, r *http.Request) {
		if r.Method == http.MethodPut {
			_, _ = io.Copy(io.Discard, r.Body)
			return
		}
		s.ServeHTTP(w, r)
	})
	var before, after runtime.MemStats
	runtime.ReadMemStats(&before)
	g.Expect(b.PutFile(t.Context(), "large", path, nil)).To(Succeed())
	runtime.ReadMemStats(&after)
	g.Expect(after.TotalAlloc - before.TotalAlloc).To(BeNumerically("<", 8<<20))
}

func TestNamesStayInTheFolder(t *testing.T) {
	g := NewWithT(t)
	s, settings := buckettest.Start(t)
	b, err := bucket.New(settings)
	g.Expect(err).NotTo(HaveOccurred())
	keys, modified := []string{"other/x", "prod", "prod/sub/x", "prod/x"}, time.Date(2026, 1, 2, 3, 4, 5, 0, time.UTC)
	for _, key := range keys {
		s.Store(key, []byte(key), modified)
	}
	outside := []string{"../other/x", "sub/../../other/x", "/x", ".", "..", "", "./x", "x/", "sub//x", `..\x`}
	for _, name := range outside {
		_, err := b.Stat(t.Context(), name)
		g.Expect(err).To(MatchError(bucket.ErrInvalidName), name)
		g.Expect(b.Get(t.Context(), name, io.Discard)).To(MatchError(bucket.ErrInvalidName), name)
	}
	for _, name := range append(outside, "sub/x") {
		g.Expect(b.Put(t.Context(), name, strings.NewReader("a"), 1, nil)).To(MatchError(bucket.ErrInvalidName), name)
		g.Expect(b.Delete(t.Context(), name)).To(MatchError(bucket.ErrInvalidName), name)
	}
	_, err = b.List(t.Context(), "../other/")
	g.Expect(err).To(MatchError(bucket.ErrInvalidName))
	g.Expect(s.Keys()).To(Equal(keys))

	var read bytes.Buffer
	g.Expect(b.Get(t.Context(), "sub/x", &read)).To(Succeed())
	g.Expect(read.String()).To(Equal("prod/sub/x"))
	g.Expect(b.Stat(t.Context(), "sub/x")).To(HaveField("Modified", BeTemporally("==", modified)))
	g.Expect(b.List(t.Context(), "")).To(ConsistOf(HaveField("Modified", BeTemporally("==", modified))))
}

// The keys are those of RKE2, which joins folder and name.
func TestSpellingsOfTheFolder(t *testing.T) {
	for folder, key := range map[string]string{"": "x", ".": "x", "./": "x", "/": "/x", "a/": "a/x", "/a": "/a/x", "./a//b": "a/b/x"} {
		g := NewWithT(t)
		s, settings := buckettest.Start(t)
		settings.Folder = folder
		b, err := bucket.New(settings)
		g.Expect(err).NotTo(HaveOccurred())
		g.Expect(b.Put(t.Context(), "x", strings.NewReader("data"), 4, nil)).To(Succeed())
		g.Expect(s.Keys()).To(ConsistOf(key), folder)
		g.Expect(b.List(t.Context(), "")).To(ConsistOf(HaveField("Name", "x")), folder)
	}
}
