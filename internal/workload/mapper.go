package workload

import (
	"fmt"
	"strings"
	"sync"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/client-go/discovery"
	clientgoscheme "k8s.io/client-go/kubernetes/scheme"
	"k8s.io/client-go/rest"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// NewClient returns a client without a cache. NewClient sends no request.
func NewClient(config *rest.Config) (client.Client, error) {
	requests, err := rest.HTTPClientFor(config)
	if err != nil {
		return nil, err
	}
	server, err := discovery.NewDiscoveryClientForConfigAndClient(config, requests)
	if err != nil {
		return nil, err
	}
	return client.New(config, client.Options{Scheme: clientgoscheme.Scheme, HTTPClient: requests, Mapper: &mapper{server: server}})
}

// usualKinds are read in every cluster.
var usualKinds = map[schema.GroupVersionKind]resource{
	corev1.SchemeGroupVersion.WithKind("Namespace"): {"namespaces", false},
	corev1.SchemeGroupVersion.WithKind("Node"):      {"nodes", false},
	corev1.SchemeGroupVersion.WithKind("Pod"):       {"pods", true},
}

type resource struct {
	name       string
	namespaced bool
}

// longestName is the limit of Kubernetes for the name of an object or a resource.
const longestName = 253

// mapper remembers only the kinds that Drover has asked for. The mapper of controller-runtime keeps the whole discovery,
// whose size the cluster decides.
type mapper struct {
	// A client calls only RESTMapping. The other methods find nothing.
	meta.MultiRESTMapper
	server discovery.ServerResourcesInterface
	known  sync.Map
}

// RESTMapping implements meta.RESTMapper for exactly one version.
func (m *mapper) RESTMapping(kind schema.GroupKind, versions ...string) (*meta.RESTMapping, error) {
	if len(versions) != 1 {
		return nil, fmt.Errorf("kind %s needs one version", kind)
	}
	full := kind.WithVersion(versions[0])
	r, err := m.resourceOf(full)
	if err != nil {
		return nil, err
	}
	mapping := &meta.RESTMapping{Resource: full.GroupVersion().WithResource(r.name), GroupVersionKind: full, Scope: meta.RESTScopeRoot}
	if r.namespaced {
		mapping.Scope = meta.RESTScopeNamespace
	}
	return mapping, nil
}

func (m *mapper) resourceOf(kind schema.GroupVersionKind) (resource, error) {
	if r, found := usualKinds[kind]; found {
		return r, nil
	}
	if r, found := m.known.Load(kind); found {
		return r.(resource), nil
	}
	noMatch := &meta.NoKindMatchError{GroupKind: kind.GroupKind(), SearchedVersions: []string{kind.Version}}
	served, err := m.server.ServerResourcesForGroupVersion(kind.GroupVersion().String())
	if apierrors.IsNotFound(err) {
		return resource{}, noMatch
	}
	if err != nil {
		return resource{}, fmt.Errorf("failed to look for kind %s: %w", kind.Kind, err)
	}
	for _, s := range served.APIResources {
		isResource := !strings.Contains(s.Name, "/") && len(s.Name) <= longestName
		if isResource && strings.EqualFold(s.Kind, kind.Kind) {
			r := resource{s.Name, s.Namespaced}
			m.known.Store(kind, r)
			return r, nil
		}
	}
	return resource{}, noMatch
}
