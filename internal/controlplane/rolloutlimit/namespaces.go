package rolloutlimit

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"sync"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/watch"
	"k8s.io/client-go/metadata"
	"k8s.io/client-go/tools/cache"
)

var errNotRead = errors.New("a Namespace has not been read yet")

// Namespaces knows the fleet of each Namespace. It does not use the manager's cache: a kind that may not be listed would
// keep all controllers from starting, and so stop repairs.
type Namespaces struct {
	label    string
	informer cache.SharedIndexInformer

	mu sync.Mutex
	// err is why the informer may be behind.
	err error
}

// NewNamespaces returns Namespaces that are grouped by a label. Nothing is read before Start.
func NewNamespaces(c metadata.Interface, label string) *Namespaces {
	n, all := &Namespaces{label: label}, c.Resource(corev1.SchemeGroupVersion.WithResource("namespaces"))
	n.informer = cache.NewSharedIndexInformer(&cache.ListWatch{
		ListWithContextFunc: func(ctx context.Context, o metav1.ListOptions) (runtime.Object, error) {
			ctx, cancel := context.WithTimeout(ctx, patience)
			defer cancel()
			list, err := all.List(ctx, o)
			if err != nil {
				n.setError(err)
			}
			return list, err
		},
		WatchFuncWithContext: func(ctx context.Context, o metav1.ListOptions) (watch.Interface, error) {
			w, err := all.Watch(ctx, o)
			n.setError(err)
			return w, err
		},
	}, &metav1.PartialObjectMetadata{}, 0, nil)
	return n
}

// setError keeps the first of several errors, so that the waits that quote it do not change with each try.
func (n *Namespaces) setError(err error) {
	n.mu.Lock()
	defer n.mu.Unlock()
	if err == nil || n.err == nil {
		n.err = err
	}
}

// Start watches the Namespaces until the context ends.
func (n *Namespaces) Start(ctx context.Context) error {
	n.informer.RunWithContext(ctx)
	return nil
}

// FleetOf returns the name of the fleet of a Namespace. An empty value of the label counts as no label.
func (n *Namespaces) FleetOf(namespace string) (string, error) {
	n.mu.Lock()
	err := n.err
	n.mu.Unlock()
	if err != nil {
		return "", fmt.Errorf("failed to read Namespaces: %w", err)
	}
	item, _, err := n.informer.GetStore().GetByKey(namespace)
	object, exists := item.(*metav1.PartialObjectMetadata)
	if !exists || !n.informer.HasSynced() {
		return "", cmp.Or(err, errNotRead)
	}
	return cmp.Or(object.Labels[n.label], FleetOfItsOwn(namespace)), nil
}
