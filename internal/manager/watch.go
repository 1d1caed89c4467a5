package manager

import (
	"context"
	"encoding/json/jsontext"
	"encoding/json/v2"
	"fmt"
	"io"
	"net/http"
	"reflect"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/runtime/serializer"
	utiljson "k8s.io/apimachinery/pkg/util/json"
	utilnet "k8s.io/apimachinery/pkg/util/net"
	"k8s.io/apimachinery/pkg/watch"
	clientgoscheme "k8s.io/client-go/kubernetes/scheme"
	"k8s.io/client-go/rest"
	toolscache "k8s.io/client-go/tools/cache"
	"sigs.k8s.io/controller-runtime/pkg/cache"
	"sigs.k8s.io/controller-runtime/pkg/client/apiutil"
)

// resumeDelay is the time until the next watch after a connection was lost.
const resumeDelay = 2 * time.Second

// customWatches watches custom resources. client-go scans the JSON of each event seven times, which is a large part of
// the CPU time of a busy manager.
type customWatches struct {
	config  *rest.Config
	options cache.Options
}

// newInformer implements cache.Options.NewInformer. The watches have no selector, so ByObject must not name a custom
// resource.
func (w customWatches) newInformer(source toolscache.ListerWatcher, example runtime.Object, resync time.Duration,
	indexers toolscache.Indexers) toolscache.SharedIndexInformer {
	kind, err := apiutil.GVKForObject(example, w.options.Scheme)
	_, isMetadata := example.(*metav1.PartialObjectMetadata)
	hasProtobuf := isMetadata || clientgoscheme.Scheme.Recognizes(kind)
	if err == nil && !hasProtobuf {
		source = &toolscache.ListWatch{
			ListWithContextFunc: toolscache.ToListerWithContext(source).ListWithContext,
			WatchFuncWithContext: func(ctx context.Context, o metav1.ListOptions) (watch.Interface, error) {
				return w.watch(ctx, kind, example, o)
			},
		}
	}
	return toolscache.NewSharedIndexInformer(source, example, resync, indexers)
}

func (w customWatches) watch(ctx context.Context, kind schema.GroupVersionKind, example runtime.Object, o metav1.ListOptions) (watch.Interface, error) {
	mapping, err := w.options.Mapper.RESTMapping(kind.GroupKind(), kind.Version)
	if err != nil {
		return nil, err
	}
	c, err := apiutil.RESTClientForGVK(kind, true, false, w.config, serializer.NewCodecFactory(w.options.Scheme), w.options.HTTPClient)
	if err != nil {
		return nil, err
	}
	o.Watch = true
	o.AllowWatchBookmarks = true
	request := c.Get().Resource(mapping.Resource.Resource).SpecificallyVersionedParams(&o, metav1.ParameterCodec, metav1.SchemeGroupVersion)
	for namespace := range w.options.DefaultNamespaces { // there is at most one
		request.NamespaceIfScoped(namespace, mapping.Scope.Name() == meta.RESTScopeNameNamespace)
	}
	body, err := request.SetHeader("Accept", runtime.ContentTypeJSON).Stream(ctx)
	if utilnet.IsProbableEOF(err) || utilnet.IsTimeout(err) {
		// After an error, or an empty watch of less than a second, the informer would list all objects again.
		select {
		case <-time.After(resumeDelay):
			return watch.NewEmptyWatch(), nil
		case <-ctx.Done():
		}
	}
	if err != nil {
		return nil, err
	}
	failures := apierrors.NewClientErrorReporter(http.StatusInternalServerError, http.MethodGet, "ClientWatchDecoding")
	return watch.NewStreamWatcher(newEventDecoder(body, example), failures), nil
}

// asKubernetes accepts the JSON that Kubernetes accepts.
var asKubernetes = json.JoinOptions(jsontext.AllowInvalidUTF8(true), jsontext.AllowDuplicateNames(true))

// eventDecoder implements watch.Decoder with Go's newer JSON, which also shares equal strings between objects.
type eventDecoder struct {
	body    *errorKeeper
	events  *jsontext.Decoder
	example runtime.Object
	// event keeps its buffer.
	event struct {
		Type   watch.EventType `json:"type"`
		Object jsontext.Value  `json:"object"`
	}
}

func newEventDecoder(body io.ReadCloser, example runtime.Object) *eventDecoder {
	kept := &errorKeeper{ReadCloser: body}
	return &eventDecoder{body: kept, events: jsontext.NewDecoder(kept, asKubernetes), example: example}
}

// Decode implements watch.Decoder.
func (d *eventDecoder) Decode() (watch.EventType, runtime.Object, error) {
	d.event.Type = ""
	d.event.Object = d.event.Object[:0]
	if err := json.UnmarshalDecode(d.events, &d.event); err != nil {
		if d.body.err != nil {
			return "", nil, d.body.err
		}
		return "", nil, err
	}
	switch d.event.Type {
	case watch.Added, watch.Modified, watch.Deleted, watch.Bookmark:
		object, err := decodeObject(d.event.Object, d.example)
		return d.event.Type, object, err
	case watch.Error:
		object, err := decodeObject(d.event.Object, &metav1.Status{})
		return d.event.Type, object, err
	default:
		return "", nil, fmt.Errorf("an event has the unknown type %q", d.event.Type)
	}
}

// Close implements watch.Decoder.
func (d *eventDecoder) Close() { _ = d.body.Close() }

func decodeObject(text []byte, example runtime.Object) (runtime.Object, error) {
	if _, ok := example.(*unstructured.Unstructured); ok {
		object := &unstructured.Unstructured{}
		return object, utiljson.Unmarshal(text, &object.Object) // only this function tells integers from other numbers
	}
	object := reflect.New(reflect.TypeOf(example).Elem()).Interface().(runtime.Object) // the example need not be empty
	err := json.Unmarshal(text, object, asKubernetes)
	object.GetObjectKind().SetGroupVersionKind(schema.GroupVersionKind{}) // as client-go does
	return object, err
}

// errorKeeper keeps the error that has ended a stream. client-go recognises the usual ones only if they are not wrapped.
type errorKeeper struct {
	io.ReadCloser
	err error
}

// Read implements io.Reader.
func (k *errorKeeper) Read(p []byte) (int, error) {
	n, err := k.ReadCloser.Read(p)
	if n == 0 {
		k.err = err
	}
	return n, err
}
