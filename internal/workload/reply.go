package workload

import (
	"io"
	"net/http"
	"strings"
	"sync"
	"time"

	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	utilnet "k8s.io/apimachinery/pkg/util/net"
	clientgoscheme "k8s.io/client-go/kubernetes/scheme"
)

const (
	// longestError is the part of an error's body that is read. The text becomes part of conditions and events.
	longestError = 16 << 10
	// longestHeader limits the headers of a reply.
	longestHeader = 128 << 10
)

var (
	errLargeReply = Refuse("Drover refuses a reply of the workload cluster that needs more than %d MiB", largestReply>>20)
	errLongWatch  = Refuse("Drover renews a watch after %d MiB", allowance>>20)
)

// withLimits adds the limits for the clusters of a namespace to a transport of client-go.
func withLimits(next http.RoundTripper, namespace string) http.RoundTripper {
	if _, isSocket := next.(*handshake); isSocket {
		return next // the handshake and the readers of the socket have their own limits
	}
	if next == http.DefaultTransport {
		next = ownDefaultTransport()
	}
	limitHeaders(next)
	return limitedReplies{next, namespace}
}

// ownDefaultTransport serves kubeconfigs without settings for TLS.
var ownDefaultTransport = sync.OnceValue(func() http.RoundTripper { return http.DefaultTransport.(*http.Transport).Clone() })

// headerLimits guards the first and only write of a transport's limit, which precedes its first request.
var headerLimits sync.Mutex

// limitHeaders sets the limit for which client-go has no option. Go's default is 10 MiB for each request that runs.
func limitHeaders(transport http.RoundTripper) {
	switch t := transport.(type) {
	case utilnet.RoundTripperWrapper:
		limitHeaders(t.WrappedRoundTripper())
	case *http.Transport:
		headerLimits.Lock()
		defer headerLimits.Unlock()
		if t.MaxResponseHeaderBytes == 0 {
			t.MaxResponseHeaderBytes = longestHeader
		}
	}
}

// limitedReplies reads each reply before the client does, and refuses what the manager has no memory for.
type limitedReplies struct {
	next      http.RoundTripper
	namespace string
}

// RoundTrip implements http.RoundTripper.
func (t limitedReplies) RoundTrip(request *http.Request) (*http.Response, error) {
	response, err := t.next.RoundTrip(request)
	if err != nil {
		return nil, err
	}
	// client-go would decode other formats, although it has not asked for them. After a switch, no deadline ends a read.
	format := strings.ToLower(response.Header.Get("Content-Type"))
	if strings.Contains(format, "yaml") || strings.Contains(format, "cbor") || response.StatusCode == http.StatusSwitchingProtocols {
		_ = response.Body.Close()
		return nil, Refusal("Drover refuses a reply of the workload cluster that is neither JSON nor Protocol Buffers")
	}
	isWatch := request.URL.Query().Get("watch") == "true" && request.Response == nil // after a redirect, the server has chosen the URL
	if isWatch && response.StatusCode == http.StatusOK {
		response.Body = limitedWatch{counted{response.Body, upTo(allowance, errLongWatch)}, response.Body}
		return response, nil
	}
	body, err := t.read(request, response)
	_ = response.Body.Close()
	if err != nil {
		return nil, err
	}
	response.Body = io.NopCloser(&readOnce{body})
	return response, nil
}

// WrappedRoundTripper lets client-go find the transport.
func (t limitedReplies) WrappedRoundTripper() http.RoundTripper { return t.next }

func (t limitedReplies) read(request *http.Request, response *http.Response) ([]byte, error) {
	switch {
	case response.StatusCode >= http.StatusMultipleChoices:
		return io.ReadAll(io.LimitReader(response.Body, longestError))
	case request.Method == http.MethodGet && strings.HasSuffix(request.URL.Path, "/"):
		// Of a probe, only the status counts. A hundred of them run at the same time.
		_, err := io.Copy(io.Discard, io.LimitReader(response.Body, allowance))
		return nil, err
	}
	a := accountOf(request.Context())
	if a == nil {
		// The caller does not say when it is done with the objects.
		a = &account{namespace: t.namespace}
		defer time.AfterFunc(CallTimeout, func() { replies.close(a) })
	}
	var charged int64
	withinReply := upTo(largestReply, errLargeReply)
	charge := func(n int64) error {
		if err := withinReply(n); err != nil {
			return err
		}
		if err := replies.charge(a, n); err != nil {
			return err
		}
		charged += n
		return nil
	}
	body, err := io.ReadAll(counted{response.Body, charge})
	if err == nil && !strings.HasPrefix(response.Header.Get("Content-Type"), "text/") {
		isTyped := strings.Contains(request.Header.Get("Accept"), runtime.ContentTypeProtobuf)
		err = charge(decodedSize(body, isTyped))
	}
	if err != nil {
		_ = replies.charge(a, -charged) // only more memory can be refused
		return nil, err
	}
	return body, nil
}

// upTo returns a function that adds up its arguments, and fails with tooMuch beyond a limit.
func upTo(limit int64, tooMuch error) func(int64) error {
	return func(n int64) error {
		limit -= n
		if limit < 0 {
			return tooMuch
		}
		return nil
	}
}

// counted is a Reader that fails as soon as count does.
type counted struct {
	from  io.Reader
	count func(bytes int64) error
}

// Read implements io.Reader.
func (c counted) Read(b []byte) (int, error) {
	n, err := c.from.Read(b)
	if refusal := c.count(int64(n)); refusal != nil {
		return 0, refusal
	}
	return n, err
}

// readOnce frees its data at the end, so that only the client's copy is in memory while the client decodes.
type readOnce struct{ rest []byte }

// Read implements io.Reader.
func (r *readOnce) Read(b []byte) (int, error) {
	n := copy(b, r.rest)
	r.rest = r.rest[n:]
	if len(r.rest) == 0 {
		r.rest = nil
		return n, io.EOF
	}
	return n, nil
}

type limitedWatch struct {
	io.Reader
	io.Closer
}

// WatchSerializer returns the serializer for a client that watches. The transport limits the bytes of a watch, and this
// serializer the objects.
func WatchSerializer() runtime.NegotiatedSerializer {
	return watchSerializer{clientgoscheme.Codecs.WithoutConversion()}
}

type watchSerializer struct{ runtime.NegotiatedSerializer }

// DecoderToVersion implements runtime.NegotiatedSerializer. Each request gets a decoder of its own.
func (s watchSerializer) DecoderToVersion(decoder runtime.Decoder, version runtime.GroupVersioner) runtime.Decoder {
	return countedDecoder{s.NegotiatedSerializer.DecoderToVersion(decoder, version), upTo(allowance, errLongWatch)}
}

type countedDecoder struct {
	runtime.Decoder
	count func(bytes int64) error
}

// Decode implements runtime.Decoder.
func (d countedDecoder) Decode(data []byte, defaults *schema.GroupVersionKind, into runtime.Object) (runtime.Object, *schema.GroupVersionKind, error) {
	if err := d.count(int64(len(data)) + decodedSize(data, true)); err != nil {
		return nil, nil, err
	}
	return d.Decoder.Decode(data, defaults, into)
}
