package bucket_test

import (
	"context"
	"fmt"
	"io"
	"net/http"
	"strings"
	"sync/atomic"
	"testing"

	. "github.com/onsi/gomega"

	"github.com/drover-project/drover/internal/snapshot/bucket"
	"github.com/drover-project/drover/test/support/buckettest"
	"github.com/drover-project/drover/test/support/need"
)

// endless replies with a status and a body that has no end.
func endless(status int) http.HandlerFunc {
	return func(w http.ResponseWriter, _ *http.Request) {
		w.WriteHeader(status)
		for data := "<a>"; ; data = strings.Repeat("x", 1<<16) {
			if _, err := io.WriteString(w, data); err != nil {
				return
			}
		}
	}
}

// pages replies with pages of equal entries, without end if last is zero.
func pages(entry string, entries int, last int32) http.HandlerFunc {
	var sent atomic.Int32
	return func(w http.ResponseWriter, _ *http.Request) {
		_, _ = fmt.Fprintf(w, "<ListBucketResult><IsTruncated>%t</IsTruncated><NextContinuationToken>t</NextContinuationToken>%s</ListBucketResult>",
			sent.Add(1) != last, strings.Repeat(entry, entries))
	}
}

func entry(length int) string {
	return "<Contents><Key>" + strings.Repeat("k", length) + "</Key></Contents>"
}

func TestLimitsOfListings(t *testing.T) {
	need.Time(t)
	_, settings := buckettest.Start(t)
	for cause, handler := range map[string]http.HandlerFunc{
		"more than 2048 KiB":      endless(http.StatusOK),
		"more than 256 KiB":       endless(http.StatusNotFound),
		"more than 500 pages":     pages("", 0, 0),
		"more than 50000 entries": pages(entry(1), 1000, 0),
		"50000 entries":           pages("<CommonPrefixes><Prefix>a/</Prefix></CommonPrefixes>", 1000, 0),
		"more than 8 MiB":         pages(entry(1024), 1000, 0),
		"more than 1024 bytes":    pages(entry(1025), 1, 1),
		"far more than":           pages("<Contents/>", 100_000, 1),
	} {
		g := NewWithT(t)
		found, err := plain(t, settings, handler).List(t.Context(), "")
		g.Expect(err).To(And(MatchError(bucket.ErrLimit), MatchError(ContainSubstring(cause))))
		g.Expect(found).To(BeEmpty())
	}
	NewWithT(t).Expect(plain(t, settings, pages(entry(100), 1000, 50)).List(t.Context(), "")).To(HaveLen(50_000))
}

// A reply beyond the limit does not prove that a file is missing.
func TestLimitsOfOtherReplies(t *testing.T) {
	g := NewWithT(t)
	_, settings := buckettest.Start(t)
	b := plain(t, settings, endless(http.StatusNotFound))
	g.Expect(b.Get(t.Context(), "a", io.Discard)).To(MatchError(bucket.ErrLimit))
	g.Expect(b.Delete(t.Context(), "a")).To(MatchError(bucket.ErrLimit))
	g.Expect(b.Put(t.Context(), "a", strings.NewReader("a"), 1, nil)).To(MatchError(bucket.ErrLimit))

	t.Log("the client reads a download with invalid headers to its end")
	g.Expect(plain(t, settings, endless(http.StatusOK)).Get(t.Context(), "a", io.Discard)).To(MatchError(ContainSubstring("Last-Modified")))

	b = plain(t, settings, func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set("X-Amz-Meta-A", strings.Repeat("a", 1<<17))
	})
	g.Expect(b.Stat(t.Context(), "a")).Error().To(MatchError(ContainSubstring("headers exceeded")))
}

func TestCanceledUploadLeavesNoParts(t *testing.T) {
	g := NewWithT(t)
	s, settings := buckettest.Start(t)
	ctx, cancel := context.WithCancel(t.Context())
	var aborted atomic.Bool
	b := plain(t, settings, func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Query().Get("partNumber") == "2" {
			cancel()
		}
		aborted.CompareAndSwap(false, r.Method == http.MethodDelete && r.URL.Query().Has("uploadId"))
		s.ServeHTTP(w, r)
	})
	const size = 17 << 20
	g.Expect(b.Put(ctx, "a", strings.NewReader(strings.Repeat("a", size)), size, nil)).To(MatchError(context.Canceled))
	g.Expect(aborted.Load()).To(BeTrue())
	g.Expect(s.Keys()).To(BeEmpty())
}

func TestSwitchOfProtocolsEndsTheRequest(t *testing.T) {
	_, settings := buckettest.Start(t)
	silent := plain(t, settings, func(w http.ResponseWriter, _ *http.Request) {
		conn, _, err := http.NewResponseController(w).Hijack()
		if err != nil {
			t.Error(err)
			return
		}
		defer func() { _ = conn.Close() }()
		_, _ = io.WriteString(conn, "HTTP/1.1 101 Switching Protocols\r\nConnection: Upgrade\r\nUpgrade: other\r\n\r\n")
		_, _ = io.Copy(io.Discard, conn)
	})
	_, err := silent.List(t.Context(), "")
	NewWithT(t).Expect(err).To(HaveOccurred())
}

func TestACanceledListingIsNotComplete(t *testing.T) {
	_, settings := buckettest.Start(t)
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	_, err := plain(t, settings, pages(entry(1), 1, 2)).List(ctx, "")
	NewWithT(t).Expect(err).To(HaveOccurred())
}
