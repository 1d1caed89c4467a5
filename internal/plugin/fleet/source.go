package fleet

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"net/http"
	"slices"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/runtime/serializer"
	"k8s.io/apimachinery/pkg/util/validation"
	"k8s.io/apimachinery/pkg/watch"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/tools/pager"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/management/scope"
	"github.com/drover-project/drover/internal/plugin/readonly"
)

// Filter chooses clusters. An empty field chooses all clusters.
type Filter struct {
	Namespace string
	// Name is the name of a Cluster or of its control plane.
	Name string
	// Selector is a label selector for the labels of a Cluster and of its control plane together. If both objects
	// have a label, the value of the Cluster counts.
	Selector string
}

// Source reads control planes and Clusters from a management cluster. Without a selector, a Source also works for a
// user who may not read Clusters.
type Source struct {
	filter   Filter
	selector labels.Selector
	kinds    []kind
	host     string
	// timeout is the deadline of one page of a list.
	timeout time.Duration
}

// kind is the access to one kind of objects.
type kind struct {
	resource schema.GroupVersionResource
	list     func(context.Context, metav1.ListOptions) (runtime.Object, error)
	watch    func(context.Context, metav1.ListOptions) (watch.Interface, error)
	// isOptional is true if a missing permission is no error.
	isOptional bool
}

// doesWithout reports whether a Source goes on without the objects after a failed request.
func (k kind) doesWithout(err error) bool { return k.isOptional && apierrors.IsForbidden(err) }

// objects contains the objects of one kind by namespace/name. The map is nil if the user may not read the kind.
type objects map[string]metav1.Object

func keyOf(o metav1.Object) string { return o.GetNamespace() + "/" + o.GetName() }

// defaultTimeout applies if the configuration has no timeout.
const defaultTimeout = 30 * time.Second

// NewSource returns a Source. Nothing is read yet. A Source knows its resources, and needs no discovery.
func NewSource(config *rest.Config, filter Filter) (*Source, error) {
	selector, err := labels.Parse(filter.Selector)
	if err != nil {
		return nil, fmt.Errorf("invalid label selector %q: %w", filter.Selector, err)
	}
	if problems := validation.IsDNS1123Label(filter.Namespace); filter.Namespace != "" && len(problems) > 0 {
		return nil, fmt.Errorf("invalid namespace %q: %s", filter.Namespace, problems[0])
	}
	s := &Source{filter: filter, selector: selector, host: config.Host, timeout: defaultTimeout}
	if config.Timeout > 0 {
		s.timeout = config.Timeout
	}
	config = rest.CopyConfig(config)
	// The timeout of a client would also end each watch. Requests follow each other, and need no rate limit.
	config.Timeout = 0
	config.QPS = -1
	client, err := rest.HTTPClientFor(config)
	if err != nil {
		return nil, fmt.Errorf("failed to make a client of the management cluster: %w", err)
	}
	planes, planesErr := access(config, client, filter.Namespace, controlplanev1.GroupVersion.WithResource("rke2controlplanes"), &controlplanev1.RKE2ControlPlaneList{})
	clusters, clustersErr := access(config, client, filter.Namespace, clusterv1.GroupVersion.WithResource("clusters"), &clusterv1.ClusterList{})
	if err := errors.Join(planesErr, clustersErr); err != nil {
		return nil, fmt.Errorf("failed to make a client of the management cluster: %w", err)
	}
	clusters.isOptional = selector.Empty()
	s.kinds = []kind{planes, clusters}
	return s, nil
}

func access(config *rest.Config, client *http.Client, namespace string, resource schema.GroupVersionResource, empty runtime.Object) (kind, error) {
	scheme := runtime.NewScheme()
	if err := errors.Join(controlplanev1.AddToScheme(scheme), clusterv1.AddToScheme(scheme)); err != nil {
		return kind{}, err
	}
	config = rest.CopyConfig(config)
	config.APIPath = "/apis"
	config.GroupVersion = new(resource.GroupVersion())
	config.NegotiatedSerializer = serializer.NewCodecFactory(scheme).WithoutConversion()
	c, err := rest.RESTClientForConfigAndClient(config, client)
	get := func(o metav1.ListOptions) *rest.Request {
		return c.Get().NamespaceIfScoped(namespace, namespace != "").Resource(resource.Resource).
			SpecificallyVersionedParams(&o, metav1.ParameterCodec, metav1.SchemeGroupVersion)
	}
	return kind{
		resource: resource,
		list: func(ctx context.Context, o metav1.ListOptions) (runtime.Object, error) {
			list := empty.DeepCopyObject()
			return list, get(o).Do(ctx).Into(list)
		},
		watch: func(ctx context.Context, o metav1.ListOptions) (watch.Interface, error) {
			o.Watch = true
			return get(o).Watch(ctx)
		},
	}, err
}

// List returns the clusters, sorted with Compare.
func (s *Source) List(ctx context.Context) ([]Cluster, error) {
	all, _, err := s.listAll(ctx)
	if err != nil {
		return nil, err
	}
	return s.clusters(all), nil
}

// listAll returns the objects and the resourceVersion of each kind.
func (s *Source) listAll(ctx context.Context) (all []objects, versions []string, err error) {
	for _, k := range s.kinds {
		found, version, err := s.list(ctx, k)
		if err != nil && !k.doesWithout(err) {
			return nil, nil, s.explain("list", k, err)
		}
		all = append(all, found)
		versions = append(versions, version)
	}
	return all, versions, nil
}

func (s *Source) list(ctx context.Context, k kind) (objects, string, error) {
	list, _, err := pager.New(func(ctx context.Context, o metav1.ListOptions) (runtime.Object, error) {
		ctx, cancel := context.WithTimeout(ctx, s.timeout)
		defer cancel()
		return k.list(ctx, o)
	}).List(ctx, metav1.ListOptions{})
	if err != nil {
		return nil, "", err
	}
	found := objects{}
	err = meta.EachListItem(list, func(item runtime.Object) error {
		o, err := meta.Accessor(item)
		if err == nil {
			found[keyOf(o)] = o
		}
		return err
	})
	version, versionErr := meta.NewAccessor().ResourceVersion(list)
	return found, version, errors.Join(err, versionErr)
}

// clusters returns the rows that the Filter chooses. The elements of all belong to s.kinds.
func (s *Source) clusters(all []objects) []Cluster {
	out, now, named := []Cluster{}, time.Now(), map[string]bool{}
	for _, o := range all[1] {
		if cluster, ok := o.(*clusterv1.Cluster); ok {
			key, isOurs := scope.ControlPlaneOf(cluster)
			named[key.String()] = named[key.String()] || isOurs
		}
	}
	for _, o := range all[0] {
		cp, ok := o.(*controlplanev1.RKE2ControlPlane)
		if !ok {
			continue
		}
		name := clusterName(cp)
		if s.filter.Name != "" && s.filter.Name != name && s.filter.Name != cp.Name {
			continue
		}
		owner, _ := all[1][cp.Namespace+"/"+name].(*clusterv1.Cluster)
		if !s.selector.Empty() {
			both := labels.Set{}
			maps.Copy(both, cp.Labels)
			if owner != nil {
				maps.Copy(both, owner.Labels)
			}
			if !s.selector.Matches(both) {
				continue
			}
		}
		c := Describe(owner, cp, now)
		c.KeysUnchecked = all[1] == nil
		// A control plane without a Cluster has no slot. Only the manager knows whether it still waits for a missing owner.
		mayHaveCluster := c.KeysUnchecked || (owner == nil && scope.OwnerName(cp) != "")
		c.HasSlot = c.HasSlot && (named[keyOf(cp)] || mayHaveCluster)
		out = append(out, c)
	}
	slices.SortFunc(out, Compare)
	return out
}

// explain returns the error of a request with what the user can do.
func (s *Source) explain(verb string, k kind, err error) error {
	var status apierrors.APIStatus
	var advice string
	switch r := k.resource; {
	case apierrors.IsForbidden(err):
		advice = fmt.Sprintf("\nsufficient RBAC rule: {apiGroups: [%s], resources: [%s], verbs: [list, watch]}", r.Group, r.Resource)
		if s.filter.Namespace == "" {
			advice += "\nif you may read only some namespaces, use --namespace instead of --all-namespaces"
		}
	case apierrors.IsUnauthorized(err):
		advice = "\nlog in again, or check the credentials in the kubeconfig"
	case apierrors.IsNotFound(err):
		advice = "\n" + readonly.NotServed(s.host, r.GroupVersion())
	case !errors.As(err, &status) && !errors.Is(err, context.Canceled):
		advice = fmt.Sprintf("\ncheck that the API server %s is reachable", s.host)
	}
	return fmt.Errorf("failed to %s %s: %w%s", verb, k.resource.GroupResource(), err, advice)
}
