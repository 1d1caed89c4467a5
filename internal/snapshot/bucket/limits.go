package bucket

import (
	"bytes"
	"fmt"
	"io"
	"net/http"
)

// The limits for the replies of an S3 service. docs/reference/backups.md states them.
const (
	// maxHeader and maxReply are the bytes of the headers and of the body, except for listings and the content of files.
	maxHeader, maxReply = 64 << 10, 256 << 10
	// maxMetadata is the number of bytes that are kept of a value in the metadata. A name of a Node has at most 253.
	maxMetadata = 256
	// pageEntries is the number of entries that a page of a listing should have, and maxPage its limit in bytes.
	pageEntries, maxPage = 1000, 2 << 20
	// maxPages, maxEntries and maxNames limit a whole listing. maxNames is in bytes.
	maxPages, maxEntries, maxNames = 500, 50_000, 8 << 20
	// maxKey is S3's limit for a key in bytes.
	maxKey = 1024
)

const crowded = "delete old files, or give each cluster a folder of its own"

// checkListing returns an error if a listing is too long after a key.
func checkListing(entries, names int, key string) error {
	switch {
	case entries > maxEntries:
		return fmt.Errorf("%w: the folder has more than %d entries: %s", ErrLimit, maxEntries, crowded)
	case names > maxNames:
		return fmt.Errorf("%w: the names in the folder have more than %d MiB: %s", ErrLimit, maxNames>>20, crowded)
	case len(key) > maxKey:
		return fmt.Errorf("%w: a name has more than %d bytes", ErrLimit, maxKey)
	default:
		return nil
	}
}

type budgetKey struct{}

// budget is in the context of a call whose replies have other limits than maxReply.
type budget struct {
	isListing bool
	pages     int
	// isContent lifts the limit, once the client has accepted a reply as the content of a file.
	isContent bool
}

// limited limits the bodies of replies, all of which the S3 client reads to their end.
type limited struct{ http.RoundTripper }

// RoundTrip implements http.RoundTripper. An exceeded limit is an error of the body, because the client would repeat
// the request after an error of the transport.
func (l limited) RoundTrip(request *http.Request) (*http.Response, error) {
	reply, err := l.RoundTripper.RoundTrip(request)
	if err != nil {
		return nil, err
	}
	if reply.StatusCode == http.StatusSwitchingProtocols {
		// The body is now the connection, on which no deadline ends a read.
		_ = reply.Body.Close()
		reply.Body = http.NoBody
	}
	b, ok := request.Context().Value(budgetKey{}).(*budget)
	if !ok {
		b = &budget{}
	}
	content := &body{Reader: reply.Body, Closer: reply.Body, budget: b, limit: maxReply}
	if b.isListing && reply.StatusCode == http.StatusOK {
		content.limit = maxPage
		content.checkPage()
	}
	reply.Body = content
	return reply, nil
}

// body fails at its limit.
type body struct {
	io.Reader
	io.Closer
	budget      *budget
	read, limit int
	err         error
}

// Read implements io.Reader.
func (b *body) Read(p []byte) (int, error) {
	if b.err != nil {
		return 0, b.err
	}
	n, err := b.Reader.Read(p)
	if b.budget.isContent {
		return n, err
	}
	b.read += n
	if b.read > b.limit {
		b.err = fmt.Errorf("%w: the reply has more than %d KiB", ErrLimit, b.limit>>10)
		return 0, b.err
	}
	return n, err
}

// checkPage reads a page before the client does, which would need fifty times the size of a page of empty entries.
func (b *body) checkPage() {
	page, err := io.ReadAll(b)
	b.budget.pages++
	switch {
	case err != nil:
		b.err = err
	case b.budget.pages > maxPages:
		b.err = fmt.Errorf("%w: the listing has more than %d pages", ErrLimit, maxPages)
	case bytes.Count(page, []byte("Contents")) > 12*pageEntries: // two for an entry, and some services send 5,000
		b.err = fmt.Errorf("%w: a page of the listing has far more than the requested %d entries", ErrLimit, pageEntries)
	}
	b.Reader, b.read = bytes.NewReader(page), 0
}
