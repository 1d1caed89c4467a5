package operation

import (
	"context"
	"encoding/json"
	"fmt"
	"reflect"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/types"
	capiconditions "sigs.k8s.io/cluster-api/util/conditions"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/drover-project/drover/internal/input/shorten"
)

// longestMessage is the maximum length of a condition's message in bytes. Messages quote
// the errors of other programs, and the API server refuses very long ones.
const longestMessage = 4096

// Shorten returns a text that fits into the message of a condition.
func Shorten(text string) string { return shorten.To(longestMessage, text) }

// Report sets conditions and lets change, which may be nil, set the rest of the status. It
// writes the status only if it changes, and updates object. An object that no longer exists
// is no error. An object that was created again under the same name is an error.
func Report[T Object](ctx context.Context, c client.Client, object T, change func(T), conditions ...metav1.Condition) error {
	updated := clone(object)
	if change != nil {
		change(updated)
	}
	for _, condition := range conditions {
		condition.Message = Shorten(condition.Message)
		condition.ObservedGeneration = object.GetGeneration()
		capiconditions.Set(updated, condition)
	}
	patch, err := statusPatch(object, updated)
	if err != nil || patch == nil {
		return err
	}
	stored := clone(updated)
	if err := c.Status().Patch(ctx, stored, client.RawPatch(types.JSONPatchType, patch)); err != nil {
		return client.IgnoreNotFound(fmt.Errorf("failed to update the status: %w", err))
	}
	// The caller's work is for the spec that it has read. A newer spec causes another reconcile.
	if stored.GetGeneration() == object.GetGeneration() {
		updated = stored
	}
	reflect.ValueOf(object).Elem().Set(reflect.ValueOf(updated).Elem())
	return nil
}

// statusPatch returns nil if the stored status would not change. A merge patch of the status
// can't require a UID: the API server ignores its metadata.
func statusPatch(before, after client.Object) ([]byte, error) {
	var status [2]any
	for i, object := range []client.Object{before, after} {
		fields, err := runtime.DefaultUnstructuredConverter.ToUnstructured(object)
		if err != nil {
			return nil, fmt.Errorf("failed to encode the status: %w", err)
		}
		status[i] = fields["status"]
	}
	if reflect.DeepEqual(status[0], status[1]) {
		return nil, nil
	}
	return json.Marshal([]map[string]any{
		{"op": "test", "path": "/metadata/uid", "value": before.GetUID()},
		{"op": "add", "path": "/status", "value": status[1]},
	})
}
