package written_test

import (
	"context"
	"testing"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/drover-project/drover/internal/management/written"
)

// lateCache contains the next state of an object at each read. A nil state means that the object does not exist.
type lateCache struct {
	client.Reader
	states []*metav1.ObjectMeta
	reads  int
}

func (c *lateCache) Get(_ context.Context, key client.ObjectKey, obj client.Object, _ ...client.GetOption) error {
	state := c.states[min(c.reads, len(c.states)-1)]
	c.reads++
	if state == nil {
		return apierrors.NewNotFound(schema.GroupResource{Resource: "configmaps"}, key.Name)
	}
	state.DeepCopyInto(&obj.(*corev1.ConfigMap).ObjectMeta)
	return nil
}

func TestAwait(t *testing.T) {
	now := metav1.Now()
	at := func(version string) *metav1.ObjectMeta {
		return &metav1.ObjectMeta{ResourceVersion: version, CreationTimestamp: now}
	}
	deleting := at("8")
	deleting.DeletionTimestamp = &now
	finalized := deleting.DeepCopy()
	deleting.Finalizers = []string{"example.com/keep"}
	for name, c := range map[string]struct {
		written *metav1.ObjectMeta
		cached  []*metav1.ObjectMeta
		reads   int
	}{
		"the cache is as new":              {at("10"), []*metav1.ObjectMeta{at("10")}, 1},
		"the cache is newer":               {at("9"), []*metav1.ObjectMeta{at("10")}, 1},
		"the cache is older":               {at("10"), []*metav1.ObjectMeta{at("9"), at("9"), at("11")}, 3},
		"deleted by others after a change": {at("10"), []*metav1.ObjectMeta{at("9"), nil}, 2},
		"created, unknown to the cache":    {&metav1.ObjectMeta{ResourceVersion: "10"}, []*metav1.ObjectMeta{nil, nil, at("10")}, 3},
		"the deletion is not cached yet":   {deleting, []*metav1.ObjectMeta{at("8"), at("9"), deleting}, 3},
		"the last finalizer is removed":    {finalized, []*metav1.ObjectMeta{deleting, deleting, nil}, 3},
		"the deleted object is gone":       {deleting, []*metav1.ObjectMeta{at("8"), nil}, 2},
	} {
		t.Run(name, func(t *testing.T) {
			cache := &lateCache{states: c.cached}
			if err := written.Await(t.Context(), cache, &corev1.ConfigMap{ObjectMeta: *c.written}); err != nil {
				t.Fatal(err)
			}
			if cache.reads != c.reads {
				t.Errorf("the cache was read %d times, want %d", cache.reads, c.reads)
			}
		})
	}
}
