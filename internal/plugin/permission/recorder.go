// Package permission records the requests that an API server refused because of
// a missing permission.
package permission

import (
	"cmp"
	"errors"
	"maps"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"sync"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/sets"
	"k8s.io/apiserver/pkg/endpoints/request"
	"k8s.io/client-go/rest"
	"k8s.io/streaming/pkg/httpstream"

	"github.com/drover-project/drover/internal/plugin/explain"
)

// Clusters, as in explain.Denied.
const (
	Management = "management"
	Workload   = "workload"
)

// Recorder records refused requests. The zero value is ready for use, and safe
// for concurrent use.
type Recorder struct {
	mu     sync.Mutex
	denied map[key]map[string]bool
}

type key struct{ cluster, verb, group, resource, namespace string }

// Watch records the refused requests of a configuration.
func (r *Recorder) Watch(cluster string, config *rest.Config) {
	prefix := ""
	if u, err := url.Parse(config.Host); err == nil {
		prefix = strings.TrimSuffix(u.Path, "/")
	}
	config.Wrap(func(next http.RoundTripper) http.RoundTripper {
		return &transport{Recorder: r, cluster: cluster, prefix: prefix, next: next}
	})
}

// Denied returns the refused requests, sorted. Requests that differ only in the
// name of the object are merged.
func (r *Recorder) Denied() []explain.Denied {
	r.mu.Lock()
	defer r.mu.Unlock()
	out := make([]explain.Denied, 0, len(r.denied))
	for k, names := range r.denied {
		d := explain.Denied{Cluster: k.cluster, Verb: k.verb, Group: k.group, Resource: k.resource, Namespace: k.namespace}
		for name := range names {
			if name != "" {
				d.Names = append(d.Names, name)
			}
		}
		slices.Sort(d.Names)
		out = append(out, d)
	}
	slices.SortFunc(out, func(a, b explain.Denied) int {
		return cmp.Or(cmp.Compare(a.Cluster, b.Cluster), cmp.Compare(a.Namespace, b.Namespace), cmp.Compare(a.Group, b.Group),
			cmp.Compare(a.Resource, b.Resource), cmp.Compare(a.Verb, b.Verb))
	})
	return out
}

// Clear removes all records.
func (r *Recorder) Clear() {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.denied = nil
}

// Forget removes the records of a resource.
func (r *Recorder) Forget(resource string) {
	r.mu.Lock()
	defer r.mu.Unlock()
	maps.DeleteFunc(r.denied, func(k key, _ map[string]bool) bool { return k.resource == resource })
}

type transport struct {
	*Recorder
	cluster, prefix string
	next            http.RoundTripper
}

// RoundTrip implements http.RoundTripper.
func (t *transport) RoundTrip(req *http.Request) (*http.Response, error) {
	resp, err := t.next.RoundTrip(req)
	// A dry run asks admission, which refuses with the same status.
	forbidden := err == nil && resp.StatusCode == http.StatusForbidden && !req.URL.Query().Has("dryRun")
	if forbidden || refusedUpgrade(err) {
		t.note(req)
	}
	return resp, err
}

// WrappedRoundTripper returns the next transport, for client-go.
func (t *transport) WrappedRoundTripper() http.RoundTripper { return t.next }

// refusedUpgrade reports whether a stream, such as a port-forward, was refused.
func refusedUpgrade(err error) bool {
	var upgrade *httpstream.UpgradeFailureError
	return errors.As(err, &upgrade) && apierrors.ReasonForError(upgrade.Cause) == metav1.StatusReasonForbidden
}

var paths = request.RequestInfoFactory{APIPrefixes: sets.NewString("api", "apis"), GrouplessAPIPrefixes: sets.NewString("api")}

func (t *transport) note(req *http.Request) {
	plain := req.Clone(req.Context())
	plain.URL.Path = strings.TrimPrefix(plain.URL.Path, t.prefix)
	info, err := paths.NewRequestInfo(plain)
	if err != nil || !info.IsResourceRequest {
		return
	}
	resource, verbs := info.Resource, []string{info.Verb}
	if info.Subresource != "" {
		resource += "/" + info.Subresource
	}
	if info.Subresource == "portforward" {
		// A WebSocket is opened with GET. API servers since 1.35 also require create.
		verbs = append(verbs, "create")
	}
	name := info.Name
	if info.Resource == "nodes" || info.Namespace == "" {
		name = "" // names of Nodes come and go with their servers
	}
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.denied == nil {
		t.denied = map[key]map[string]bool{}
	}
	for _, verb := range verbs {
		k := key{cluster: t.cluster, verb: verb, group: info.APIGroup, resource: resource, namespace: info.Namespace}
		if t.denied[k] == nil {
			t.denied[k] = map[string]bool{}
		}
		t.denied[k][name] = true
	}
}
