package manager

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"testing/iotest"
	"testing/synctest"
	"time"

	. "github.com/onsi/gomega"
	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	metafuzzer "k8s.io/apimachinery/pkg/apis/meta/fuzzer"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/runtime/serializer"
	"k8s.io/apimachinery/pkg/watch"
	"k8s.io/client-go/rest"
	toolscache "k8s.io/client-go/tools/cache"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	"sigs.k8s.io/controller-runtime/pkg/cache"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/apiutil"
	"sigs.k8s.io/randfill"

	bootstrapv1 "github.com/drover-project/drover/api/bootstrap/v1beta2"
	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
)

var machineKind = clusterv1.GroupVersion.WithKind("Machine")

// watchers opens a watch with Drover's decoder, and one with client-go's.
type watchers struct {
	own, clientGo func() (watch.Interface, error)
}

func watchersOf(t testing.TB, kind schema.GroupVersionKind, example runtime.Object, status int, reply string) watchers {
	g := NewWithT(t)
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set("Content-Type", runtime.ContentTypeJSON)
		w.WriteHeader(status)
		_, _ = io.WriteString(w, reply)
	}))
	t.Cleanup(server.Close)
	scheme, err := Scheme()
	g.Expect(err).NotTo(HaveOccurred())
	config, mapper := &rest.Config{Host: server.URL}, meta.NewDefaultRESTMapper(nil)
	mapper.Add(kind, meta.RESTScopeNamespace)
	_, isUnstructured := example.(*unstructured.Unstructured)
	reference, err := apiutil.RESTClientForGVK(kind, false, isUnstructured, config, serializer.NewCodecFactory(scheme), server.Client())
	g.Expect(err).NotTo(HaveOccurred())
	own := customWatches{config: config, options: cache.Options{Scheme: scheme, Mapper: mapper, HTTPClient: server.Client()}}
	return watchers{
		own:      func() (watch.Interface, error) { return own.watch(t.Context(), kind, example, metav1.ListOptions{}) },
		clientGo: func() (watch.Interface, error) { return reference.Get().Watch(t.Context()) },
	}
}

func eventsOf(t testing.TB, open func() (watch.Interface, error)) (all []watch.Event) {
	w, err := open()
	NewWithT(t).Expect(err).NotTo(HaveOccurred())
	for event := range w.ResultChan() {
		all = append(all, event)
	}
	return all
}

// randomEvents returns a stream of objects in which every field can have a value.
func randomEvents(t testing.TB, kind schema.GroupVersionKind, empty runtime.Object, n int) string {
	filler := randfill.NewWithSeed(1).Funcs(metafuzzer.Funcs(serializer.NewCodecFactory(runtime.NewScheme()))...).Funcs(
		func(value *apiextensionsv1.JSON, _ randfill.Continue) { value.Raw = []byte(`["a",{"b":1.5}]`) },
		func(value *metav1.FieldsV1, _ randfill.Continue) { value.SetRawBytes([]byte(`{"f:spec":{}}`)) },
	)
	filler.NilChance(0.2).NumElements(0, 1).MaxDepth(14) // a ClusterClass has recursive types
	var stream strings.Builder
	for range n {
		object := empty.DeepCopyObject()
		filler.Fill(object)
		object.GetObjectKind().SetGroupVersionKind(kind)
		NewWithT(t).Expect(json.NewEncoder(&stream).Encode(map[string]any{"type": watch.Modified, "object": object})).To(Succeed())
	}
	return stream.String()
}

func TestEventsOfAllKindsAreThoseOfClientGo(t *testing.T) {
	g := NewWithT(t)
	scheme, err := Scheme()
	g.Expect(err).NotTo(HaveOccurred())
	kinds := 0
	for _, group := range []schema.GroupVersion{clusterv1.GroupVersion, bootstrapv1.GroupVersion, controlplanev1.GroupVersion} {
		for name := range scheme.KnownTypes(group) {
			kind := group.WithKind(name)
			empty, _ := scheme.New(kind)
			if _, isObject := empty.(client.Object); !isObject {
				continue
			}
			kinds++
			stream := randomEvents(t, kind, empty, 30)
			for _, example := range []runtime.Object{empty, &unstructured.Unstructured{}} {
				w := watchersOf(t, kind, example, http.StatusOK, stream)
				want := eventsOf(t, w.clientGo)
				g.Expect(want).To(And(HaveLen(30), HaveEach(HaveField("Type", watch.Modified))), name)
				g.Expect(eventsOf(t, w.own)).To(Equal(want), name)
			}
		}
	}
	g.Expect(kinds).To(BeNumerically(">", 10))
}

func TestUnusualStreamsAreReadAsByClientGo(t *testing.T) {
	event := func(kind watch.EventType, fields string) string {
		return fmt.Sprintf(`{"type":%q,"object":{"apiVersion":%q,"kind":"Machine",%s}}`+"\n", kind, clusterv1.GroupVersion, fields)
	}
	added := event(watch.Added, `"metadata":{"name":"a"}`)
	for name, stream := range map[string]string{
		"no event":          "",
		"a bookmark":        event(watch.Bookmark, `"metadata":{"annotations":{"k8s.io/initial-events-end":"true"},"resourceVersion":"7"}`),
		"a deletion":        added + event(watch.Deleted, `"metadata":{"name":"b"}`),
		"newer fields":      event(watch.Added, `"spec":{"unknown":{"a":[1]},"version":"v1"}`),
		"other letter case": event(watch.Added, `"spec":{"Version":"v1","provider_ID":"a"}`),
		"null":              event(watch.Added, `"metadata":{"creationTimestamp":null,"labels":null},"spec":null,"status":{"conditions":[]}`),
		"a field twice":     event(watch.Added, `"spec":{"version":"v1","version":"v2"}`),
		"invalid UTF-8":     event(watch.Added, "\"spec\":{\"version\":\"\xff\\ud800\"}"),
		"a large object":    event(watch.Added, `"spec":{"version":"`+strings.Repeat("a", 3<<20)+`"}`) + added,
		"a cut in an event": added + added[:40],
		"an expired watch":  added + `{"type":"ERROR","object":{"kind":"Status","apiVersion":"v1","status":"Failure","reason":"Expired","code":410}}`,
	} {
		w := watchersOf(t, machineKind, &clusterv1.Machine{}, http.StatusOK, stream)
		NewWithT(t).Expect(eventsOf(t, w.own)).To(Equal(eventsOf(t, w.clientGo)), name)
	}
	for name, stream := range map[string]string{
		"no JSON":         added + "<html>",
		"an unknown type": added + event("MOVED", `"spec":{}`),
		"no type":         added + `{"object":{}}`,
		"no object":       added + `{"type":"ADDED"}`,
		"a wrong value":   added + event(watch.Added, `"spec":{"version":1}`),
	} {
		w := watchersOf(t, machineKind, &clusterv1.Machine{}, http.StatusOK, stream)
		for _, open := range []func() (watch.Interface, error){w.own, w.clientGo} {
			NewWithT(t).Expect(eventsOf(t, open)).To(HaveExactElements(HaveField("Type", watch.Added), HaveField("Type", watch.Error)), name)
		}
	}
}

// An informer decides by the status whether it lists again, or without a watch.
func TestARefusedWatchHasItsStatus(t *testing.T) {
	w := watchersOf(t, machineKind, &clusterv1.Machine{}, http.StatusGone, `{"kind":"Status","apiVersion":"v1","status":"Failure","reason":"Expired","code":410}`)
	_, err := w.own()
	NewWithT(t).Expect(err).To(MatchError(apierrors.IsResourceExpired, "expired"))
}

// client-go resumes a watch after a lost connection, and lists all objects after other errors.
func TestTheErrorOfAConnectionIsNotWrapped(t *testing.T) {
	lost := errors.New("lost")
	for _, before := range []string{"", `{"type":"AD`} {
		_, _, err := newEventDecoder(io.NopCloser(io.MultiReader(strings.NewReader(before), iotest.ErrReader(lost))), &clusterv1.Machine{}).Decode()
		NewWithT(t).Expect(err).To(BeIdenticalTo(lost))
	}
}

func TestALostConnectionNeedsNoList(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		g := NewWithT(t)
		scheme, err := Scheme()
		g.Expect(err).NotTo(HaveOccurred())
		mapper, server := meta.NewDefaultRESTMapper(nil), &resetting{}
		mapper.Add(machineKind, meta.RESTScopeNamespace)
		w := customWatches{config: &rest.Config{Host: "http://test"}, options: cache.Options{Scheme: scheme, Mapper: mapper, HTTPClient: &http.Client{Transport: server}}}
		ctx, stop := context.WithTimeout(t.Context(), time.Minute)
		defer stop()
		w.newInformer(&toolscache.ListWatch{}, &clusterv1.Machine{}, 0, nil).RunWithContext(ctx)
		g.Expect(server.lists).To(Equal(1))
		g.Expect(server.resumptions).To(BeNumerically(">", 1))
	})
}

// resetting is an API server that sends its list as events, and resets each other connection.
type resetting struct{ lists, resumptions int }

func (s *resetting) RoundTrip(r *http.Request) (*http.Response, error) {
	if !r.URL.Query().Has("sendInitialEvents") {
		s.resumptions++
		return nil, io.EOF
	}
	s.lists++
	const end = `{"type":"BOOKMARK","object":{"metadata":{"annotations":{"k8s.io/initial-events-end":"true"},"resourceVersion":"7"}}}`
	return &http.Response{StatusCode: http.StatusOK, Body: io.NopCloser(strings.NewReader(end + end))}, nil
}

func BenchmarkEvents(b *testing.B) {
	w := watchersOf(b, machineKind, &clusterv1.Machine{}, http.StatusOK, randomEvents(b, machineKind, &clusterv1.Machine{}, 1000))
	for name, open := range map[string]func() (watch.Interface, error){"drover": w.own, "client-go": w.clientGo} {
		b.Run(name, func(b *testing.B) {
			for b.Loop() {
				eventsOf(b, open)
			}
		})
	}
}
