// Package await waits for objects of an API server, for the start of controllers, and for durations.
package await

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

	"k8s.io/apiextensions-apiserver/pkg/apihelpers"
	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/watch"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/manager"
)

// errWatchEnded means that the API server has ended a watch, which happens after a while.
var errWatchEnded = errors.New("the API server ended the watch")

// Object calls done for every existing and every changed object, until done returns true. The type of list selects the
// kind, and opts select the objects. The wait is limited only by ctx.
func Object[T client.Object](ctx context.Context, c client.WithWatch, list client.ObjectList, done func(T) bool, opts ...client.ListOption) error {
	for {
		err := watchUntil(ctx, c, list, done, opts)
		if !errors.Is(err, errWatchEnded) {
			return err
		}
	}
}

func watchUntil[T client.Object](ctx context.Context, c client.WithWatch, list client.ObjectList, done func(T) bool, opts []client.ListOption) error {
	// A watch without a resource version starts with the existing objects.
	watcher, err := c.Watch(ctx, list, opts...)
	if err != nil {
		return fmt.Errorf("failed to watch %T: %w", list, err)
	}
	defer watcher.Stop()
	for {
		select {
		case <-ctx.Done():
			return ctx.Err()
		case event, open := <-watcher.ResultChan():
			if !open {
				return errWatchEnded
			}
			if object, ok := event.Object.(T); ok && event.Type != watch.Deleted && done(object) {
				return nil
			}
		}
	}
}

// Kinds waits until the API server serves all kinds, and returns the kinds. names are the names of the definitions.
func Kinds(ctx context.Context, c client.WithWatch, names ...string) ([]schema.GroupKind, error) {
	served := map[string]schema.GroupKind{}
	err := Object(ctx, c, &apiextensionsv1.CustomResourceDefinitionList{}, func(crd *apiextensionsv1.CustomResourceDefinition) bool {
		if slices.Contains(names, crd.Name) && apihelpers.IsCRDConditionTrue(crd, apiextensionsv1.Established) {
			served[crd.Name] = schema.GroupKind{Group: crd.Spec.Group, Kind: crd.Spec.Names.Kind}
		}
		return len(served) == len(names)
	})
	if err != nil {
		return nil, fmt.Errorf("%d of %d kinds are served: %w", len(served), len(names), err)
	}
	return slices.Collect(maps.Values(served)), nil
}

// Manager starts a manager, and returns when its controllers have read all objects. The manager runs until ctx ends;
// timeout limits only the start.
func Manager(ctx context.Context, m manager.Manager, timeout time.Duration) error {
	ended := make(chan error, 1)
	go func() { ended <- m.Start(ctx) }()
	select {
	case <-m.Elected():
		return nil
	case err := <-ended:
		return fmt.Errorf("failed to start the controllers: %w", err)
	case <-time.After(timeout):
		return errors.New("failed to start the controllers: the management cluster does not return their objects")
	}
}

// Duration returns after a duration, or with the error of ctx if ctx ends earlier.
func Duration(ctx context.Context, d time.Duration) error {
	select {
	case <-ctx.Done():
		return ctx.Err()
	case <-time.After(d):
		return nil
	}
}
