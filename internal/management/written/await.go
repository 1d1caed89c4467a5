// Package written makes a cache catch up with writes.
package written

import (
	"context"
	"fmt"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/util/resourceversion"
	"k8s.io/apimachinery/pkg/util/wait"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// timeout is the timeout for the cache to receive a write. Usually this takes a few
// milliseconds.
const timeout = 10 * time.Second

// Await waits until a cache contains an object that was written, so that the next reconcile is based on it. The object
// contains the result of the write. An object that was just created has no creation timestamp, and an object that was
// just deleted has a deletion timestamp.
func Await(ctx context.Context, cache client.Reader, object client.Object) error {
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	key, created := client.ObjectKeyFromObject(object), object.GetCreationTimestamp()
	cached := object.DeepCopyObject().(client.Object)
	interval := wait.Backoff{Duration: 2 * time.Millisecond, Factor: 1.5, Steps: 10}.DelayFunc() // 2 to 77 ms
	err := interval.Until(ctx, true, true, func(ctx context.Context) (bool, error) {
		// Only metadata are read, so the cache does not have to copy the object.
		err := cache.Get(ctx, key, cached, client.UnsafeDisableDeepCopy)
		if apierrors.IsNotFound(err) {
			return !created.IsZero(), nil
		}
		if err != nil {
			return false, err
		}
		if !object.GetDeletionTimestamp().IsZero() && cached.GetDeletionTimestamp().IsZero() {
			return false, nil
		}
		order, err := resourceversion.CompareResourceVersion(cached.GetResourceVersion(), object.GetResourceVersion())
		// The removal of the last finalizer deletes an object, and returns the version before.
		isGone := !object.GetDeletionTimestamp().IsZero() && len(object.GetFinalizers()) == 0
		return order > 0 || (order == 0 && !isGone), err
	})
	if err != nil {
		return fmt.Errorf("failed to wait for the cache to contain %s: %w", key, err)
	}
	return nil
}
