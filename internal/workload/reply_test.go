package workload

import (
	"bytes"
	"compress/gzip"
	"context"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"reflect"
	goruntime "runtime"
	"strconv"
	"strings"
	"testing"
	"time"

	. "github.com/onsi/gomega"
	"google.golang.org/protobuf/encoding/protowire"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	quantity "k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	clientgoscheme "k8s.io/client-go/kubernetes/scheme"
	"k8s.io/client-go/rest"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/drover-project/drover/test/support/need"
)

// limitedCluster returns a cluster as a manager has it, and a context without a deadline that a test could reach.
func limitedCluster(t *testing.T, serve http.HandlerFunc) (*Cluster, context.Context) {
	server := httptest.NewServer(serve)
	t.Cleanup(server.Close)
	config := &rest.Config{Host: server.URL, QPS: -1}
	Kubeconfigs{}.prepare(config, t.Name())
	c, err := NewClient(config)
	NewWithT(t).Expect(err).NotTo(HaveOccurred())
	ctx, done := WithAccount(WithTimeouts(t.Context(), Timeouts{Dial: time.Hour, Call: time.Hour}), t.Name())
	t.Cleanup(done)
	return &Cluster{client: c, config: config}, ctx
}

func fixed(format string, body []byte) http.HandlerFunc {
	return func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set("Content-Type", format)
		_, _ = w.Write(body)
	}
}

func endless(w io.Writer) {
	for chunk := bytes.Repeat([]byte(" "), 1<<16); ; {
		if _, err := w.Write(chunk); err != nil {
			return
		}
	}
}

func encode(t *testing.T, format string, object runtime.Object) []byte {
	info, _ := runtime.SerializerInfoForMediaType(clientgoscheme.Codecs.SupportedMediaTypes(), format)
	data, err := runtime.Encode(clientgoscheme.Codecs.WithoutConversion().EncoderForVersion(info.Serializer, corev1.SchemeGroupVersion), object)
	NewWithT(t).Expect(err).NotTo(HaveOccurred())
	return data
}

func enveloped(kind string, message []byte) []byte {
	data, _ := (&runtime.Unknown{TypeMeta: runtime.TypeMeta{APIVersion: "v1", Kind: kind}, Raw: message}).Marshal()
	return append(bytes.Clone(protobufPrefix), data...)
}

func inField(number protowire.Number, value []byte) []byte {
	return protowire.AppendBytes(protowire.AppendTag(nil, number, protowire.BytesType), value)
}

// busyNode has what the kubelet reports at most, and the labels of a tool that discovers features: about 20 KB.
func busyNode(i int) corev1.Node {
	node := corev1.Node{ObjectMeta: metav1.ObjectMeta{Name: fmt.Sprint("worker-", i), Labels: map[string]string{}, Annotations: map[string]string{"args": strings.Repeat("a", 1500)}}}
	node.ManagedFields = []metav1.ManagedFieldsEntry{{Manager: "kubelet", FieldsV1: metav1.NewFieldsV1(`{"f:status":{"f:` + strings.Repeat("x", 5000) + `":{}}}`)}}
	node.Status.Conditions = make([]corev1.NodeCondition, 6)
	node.Status.Capacity = corev1.ResourceList{"cpu": quantity.MustParse("64"), "memory": quantity.MustParse("256Gi"), "pods": quantity.MustParse("110")}
	node.Status.Allocatable = node.Status.Capacity
	for n := range 50 {
		node.Labels[fmt.Sprint("feature.node.kubernetes.io/cpu-", n)] = "true"
		node.Status.Images = append(node.Status.Images, corev1.ContainerImage{Names: []string{strings.Repeat("d", 130), strings.Repeat("t", 70)}})
	}
	return node
}

func TestRepliesThatNeedTooMuchMemoryAreRefused(t *testing.T) {
	need.Time(t)
	const many = 300_000
	empty := inField(2, nil)
	for name, serve := range map[string]http.HandlerFunc{
		"without an end": func(w http.ResponseWriter, _ *http.Request) {
			w.Header().Set("Content-Type", runtime.ContentTypeJSON)
			endless(w)
		},
		"compressed": func(w http.ResponseWriter, _ *http.Request) {
			w.Header().Set("Content-Type", runtime.ContentTypeJSON)
			w.Header().Set("Content-Encoding", "gzip")
			endless(gzip.NewWriter(w))
		},
		"empty objects":         fixed(runtime.ContentTypeJSON, []byte(`{"kind":"NodeList","apiVersion":"v1","items":[{}`+strings.Repeat(",{}", many)+`]}`)),
		"behind an escaped key": fixed(runtime.ContentTypeJSON, []byte(`{"kind":"NodeList","apiVersion":"v1","it\u0065ms":[{}`+strings.Repeat(",{}", many)+`]}`)),
		"empty messages":        fixed(runtime.ContentTypeProtobuf, enveloped("NodeList", bytes.Repeat(empty, many))),
		"without a kind":        fixed(runtime.ContentTypeProtobuf, enveloped("", bytes.Repeat(empty, many))),
		"containers of one pod": fixed(runtime.ContentTypeProtobuf, enveloped("Pod", inField(2, bytes.Repeat(empty, many)))),
		"after a redirect": func(w http.ResponseWriter, r *http.Request) {
			if !r.URL.Query().Has("watch") {
				http.Redirect(w, r, "/other?watch=true", http.StatusFound)
				return
			}
			fixed(runtime.ContentTypeProtobuf, enveloped("NodeList", bytes.Repeat(empty, many)))(w, r)
		},
		"another protocol": func(w http.ResponseWriter, _ *http.Request) {
			w.Header().Set("Connection", "Upgrade")
			w.Header().Set("Upgrade", "other")
			w.WriteHeader(http.StatusSwitchingProtocols)
		},
		"YAML, which has aliases": fixed(runtime.ContentTypeYAML, []byte(`{kind: NodeList, apiVersion: v1}`)),
	} {
		t.Run(name, func(t *testing.T) {
			c, ctx := limitedCluster(t, serve)
			_, err := c.Nodes(ctx, EtcdRoleLabel, nil)
			NewWithT(t).Expect(RefusalOf(err)).To(HavePrefix("Drover refuses a reply of the workload cluster that"), "%v", err)
			NewWithT(t).Expect(accountOf(ctx).used).To(BeZero(), "the memory of a refused reply is free")
		})
	}
}

func TestTheEstimateIsCloseToTheMemoryOfObjects(t *testing.T) {
	list := &corev1.NodeList{}
	for i := range 200 {
		list.Items = append(list.Items, busyNode(i))
	}
	for _, test := range []struct {
		format string
		into   runtime.Object
	}{{runtime.ContentTypeProtobuf, &corev1.NodeList{}}, {runtime.ContentTypeJSON, &corev1.NodeList{}}, {runtime.ContentTypeJSON, &unstructured.Unstructured{}}} {
		data := encode(t, test.format, list)
		_, isTyped := test.into.(*corev1.NodeList)
		estimate := int64(len(data)) + decodedSize(data, isTyped)
		heap := func() int64 {
			var stats goruntime.MemStats
			goruntime.GC()
			goruntime.GC() // pools keep their content for one collection
			goruntime.ReadMemStats(&stats)
			return int64(stats.HeapAlloc)
		}
		before := heap()
		NewWithT(t).Expect(runtime.DecodeInto(clientgoscheme.Codecs.UniversalDeserializer(), data, test.into)).To(Succeed())
		used := heap() - before
		NewWithT(t).Expect(float64(estimate)/float64(used)).To(And(BeNumerically(">", 0.7), BeNumerically("<", 2)), "%s into %T", test.format, test.into)
		goruntime.KeepAlive([]any{data, test.into})
	}
	for kind := range layouts().byType {
		if size := kind.Size(); size > largestObject {
			t.Errorf("%s has %d bytes", kind, size)
		}
	}
	NewWithT(t).Expect(layouts().byType).To(HaveKey(reflect.TypeFor[metav1.PartialObjectMetadata]()))
}

func TestTheLargestClusterIsRead(t *testing.T) {
	need.Time(t)
	const nodes = 5000
	c, ctx := limitedCluster(t, func(w http.ResponseWriter, r *http.Request) {
		first, _ := strconv.Atoi(r.URL.Query().Get("continue"))
		limit, _ := strconv.Atoi(r.URL.Query().Get("limit"))
		page := &corev1.NodeList{}
		for i := first; i < nodes && (limit == 0 || i < first+limit); i++ {
			page.Items = append(page.Items, busyNode(i))
		}
		if next := first + len(page.Items); next < nodes {
			page.Continue = strconv.Itoa(next)
		}
		fixed(runtime.ContentTypeProtobuf, encode(t, runtime.ContentTypeProtobuf, page))(w, r)
	})
	workers, err := c.Workers(ctx)
	NewWithT(t).Expect(err).NotTo(HaveOccurred())
	NewWithT(t).Expect(len(workers)).To(Equal(nodes))
}

func TestThePodsOfManyNodesDoNotAddUp(t *testing.T) {
	pod := corev1.Pod{ObjectMeta: metav1.ObjectMeta{Namespace: "a", Name: "agent", Annotations: map[string]string{"a": strings.Repeat("x", 1<<20)}}}
	pod.Spec.HostNetwork, pod.Status.Phase = true, corev1.PodRunning
	c, ctx := limitedCluster(t, fixed(runtime.ContentTypeProtobuf, encode(t, runtime.ContentTypeProtobuf, &corev1.PodList{Items: []corev1.Pod{pod, {}}})))
	g := NewWithT(t)
	for range 10 {
		g.Expect(c.HostNetworkPods(ctx, "worker")).To(ConsistOf(client.ObjectKeyFromObject(&pod)))
	}
	g.Expect(accountOf(ctx).used).To(BeNumerically("<", 1<<20))
}

func TestAListWithoutAnEndIsRefused(t *testing.T) {
	need.Time(t)
	for want, items := range map[string][]corev1.Node{
		"with more than 150000 objects": nil,
		"MiB at the same time":          {{ObjectMeta: metav1.ObjectMeta{Name: strings.Repeat("n", 1<<20)}}},
	} {
		t.Run(want, func(t *testing.T) {
			page := &corev1.NodeList{ListMeta: metav1.ListMeta{Continue: "more"}, Items: items}
			c, ctx := limitedCluster(t, fixed(runtime.ContentTypeProtobuf, encode(t, runtime.ContentTypeProtobuf, page)))
			_, err := c.Workers(ctx)
			NewWithT(t).Expect(RefusalOf(err)).To(HaveSuffix(want), "%v", err)
		})
	}
}

func TestTooManyServersAreRefused(t *testing.T) {
	list := &corev1.NodeList{}
	for i := range MostServers + 1 {
		list.Items = append(list.Items, corev1.Node{ObjectMeta: metav1.ObjectMeta{Name: strconv.Itoa(i), Labels: map[string]string{EtcdRoleLabel: "true"}}})
	}
	c, ctx := limitedCluster(t, fixed(runtime.ContentTypeProtobuf, encode(t, runtime.ContentTypeProtobuf, list)))
	_, err := c.Nodes(ctx, EtcdRoleLabel, nil)
	NewWithT(t).Expect(RefusalOf(err)).To(ContainSubstring("more than 100 Nodes"))
}

func TestTheTextOfAnErrorIsShort(t *testing.T) {
	c, ctx := limitedCluster(t, func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set("Content-Type", runtime.ContentTypeJSON)
		w.WriteHeader(http.StatusForbidden)
		_, _ = io.WriteString(w, `{"kind":"Status","apiVersion":"v1","status":"Failure","message":"`+strings.Repeat("x", 1<<20)+`"}`)
	})
	_, err := c.Node(ctx, "a")
	NewWithT(t).Expect(len(err.Error())).To(BeNumerically("<", longestError))
}

func TestAWatchEndsBeforeItUsesMuchMemory(t *testing.T) {
	for name, event := range map[string]string{
		"texts":   `{"metadata":{"name":"` + strings.Repeat("n", 100_000) + `"}`,
		"objects": `{"spec":{"containers":[{}` + strings.Repeat(",{}", 100_000) + `]}`,
	} {
		c, ctx := limitedCluster(t, func(w http.ResponseWriter, _ *http.Request) {
			w.Header().Set("Content-Type", runtime.ContentTypeJSON)
			for range 100 {
				_, _ = io.WriteString(w, `{"type":"ADDED","object":`+event+`,"kind":"Pod","apiVersion":"v1"}}`)
			}
		})
		c.config.GroupVersion, c.config.NegotiatedSerializer = &corev1.SchemeGroupVersion, WatchSerializer()
		core, err := rest.RESTClientFor(c.config)
		NewWithT(t).Expect(err).NotTo(HaveOccurred())
		events, err := core.Get().Resource("pods").Param("watch", "true").Watch(ctx)
		NewWithT(t).Expect(err).NotTo(HaveOccurred())
		var last runtime.Object
		for e := range events.ResultChan() {
			last = e.Object
		}
		status, _ := last.(*metav1.Status)
		NewWithT(t).Expect(status).To(HaveField("Message", ContainSubstring("renews a watch after 2 MiB")), name)
	}
}

func TestOneNamespaceCannotUseUpTheBudget(t *testing.T) {
	g := NewWithT(t)
	const share = 64 << 20
	g.Expect([]int64{shareOf(128 << 20), shareOf(384 << 20), shareOf(1536 << 20), shareOf(1 << 60)}).To(Equal([]int64{share, share, 256 << 20, 512 << 20}))
	b := &budget{share: func() int64 { return share }}
	first, second, other, third := &account{namespace: "a"}, &account{namespace: "a"}, &account{namespace: "b"}, &account{namespace: "c"}
	g.Expect(b.charge(first, allowance+share)).To(Succeed())
	g.Expect(b.charge(second, allowance)).To(Succeed(), "a usual observation in the same namespace")
	g.Expect(b.charge(second, 1)).To(MatchError(ContainSubstring("in this namespace need more than 64 MiB")))
	g.Expect(b.charge(other, allowance+share/4)).To(Succeed())
	g.Expect(b.charge(third, allowance)).To(Succeed(), "a usual observation when the budget is used up")
	g.Expect(b.charge(third, 1)).To(MatchError(ContainSubstring("no memory left")))
	for _, a := range []*account{first, second, other, third} {
		b.close(a)
	}
	g.Expect(b.charge(first, share)).To(Succeed(), "a reply that arrives after the end")
	g.Expect(b.total).To(BeZero())
	g.Expect(b.byNamespace).To(BeEmpty())
}

func TestPagesShareOneAllowance(t *testing.T) {
	g := NewWithT(t)
	ctx, done := WithAccount(t.Context(), t.Name())
	defer done()
	drawn := func() int64 {
		replies.mu.Lock()
		defer replies.mu.Unlock()
		return replies.byNamespace[t.Name()]
	}
	first, endFirst := withPart(ctx)
	second, endSecond := withPart(ctx)
	g.Expect(replies.charge(accountOf(first), allowance)).To(Succeed())
	g.Expect(replies.charge(accountOf(second), allowance)).To(Succeed())
	g.Expect(drawn()).To(BeEquivalentTo(allowance))
	endFirst()
	g.Expect(drawn()).To(BeZero())
	endSecond()
	g.Expect(accountOf(ctx).used).To(BeZero())
}

func TestOnlyTheKindsInUseAreDiscovered(t *testing.T) {
	g := NewWithT(t)
	var paths []string
	c, ctx := limitedCluster(t, func(w http.ResponseWriter, r *http.Request) {
		paths = append(paths, r.URL.Path)
		body, found := map[string]string{
			"/apis/apps/v1":                          `{"kind":"APIResourceList","resources":[{"name":"deployments/status","kind":"Deployment"},{"name":"deployments","namespaced":true,"kind":"Deployment"}]}`,
			"/apis/apps/v1/namespaces/a/deployments": `{"kind":"DeploymentList","apiVersion":"apps/v1","items":[]}`,
		}[r.URL.Path]
		if !found {
			http.NotFound(w, r)
			return
		}
		fixed(runtime.ContentTypeJSON, []byte(body))(w, r)
	})
	list := func(version, kind string) error {
		objects := &unstructured.UnstructuredList{Object: map[string]any{"apiVersion": version, "kind": kind + "List"}}
		return c.Client().List(ctx, objects, client.InNamespace("a"))
	}
	g.Expect(list("apps/v1", "Deployment")).To(Succeed())
	g.Expect(list("apps/v1", "Deployment")).To(Succeed())
	g.Expect(c.Node(ctx, "a")).To(BeNil())
	g.Expect(paths).To(Equal([]string{"/apis/apps/v1", "/apis/apps/v1/namespaces/a/deployments", "/apis/apps/v1/namespaces/a/deployments", "/api/v1/nodes/a"}))
	g.Expect(list("apps/v1", "Deploymnet")).To(MatchError(meta.IsNoMatchError, "no match"))
	g.Expect(list("helm.cattle.io/v1", "HelmChart")).To(MatchError(meta.IsNoMatchError, "no match"))
}

func TestHeadersHaveALimit(t *testing.T) {
	for _, isHTTP2 := range []bool{false, true} {
		server := httptest.NewUnstartedServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			w.Header().Set("Padding", strings.Repeat("x", 2*longestHeader))
			fixed(runtime.ContentTypeJSON, []byte(`{"kind":"Node","apiVersion":"v1"}`))(w, r)
		}))
		server.EnableHTTP2 = isHTTP2
		server.StartTLS()
		defer server.Close()
		config := &rest.Config{Host: server.URL, TLSClientConfig: rest.TLSClientConfig{Insecure: true}}
		Kubeconfigs{}.prepare(config, t.Name())
		objects, err := NewClient(config)
		NewWithT(t).Expect(err).NotTo(HaveOccurred())
		NewWithT(t).Expect(objects.Get(t.Context(), client.ObjectKey{Name: "a"}, &corev1.Node{})).NotTo(Succeed(), "HTTP/2: %t", isHTTP2)
		_, err = (&Cluster{config: config}).DialPod(t.Context(), SystemNamespace, "etcd-a", 2379)
		NewWithT(t).Expect(RefusalOf(err)).To(Equal("Drover refuses a handshake of more than 128 KiB"), "%v", err)
	}
}
