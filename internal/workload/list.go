package workload

import (
	"context"
	"reflect"
	"slices"

	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

const (
	// PageSize is the number of objects in one reply.
	PageSize = 250
	// mostPages ends a list without an end. That is 150,000 objects: the pods of the largest cluster that Kubernetes supports.
	mostPages = 600
)

// item is a pointer to an object of Kubernetes itself.
type item[T any] interface {
	*T
	runtime.Object
	Marshal() ([]byte, error)
}

// List reads a list that grows with the cluster, in pages that each have their own deadline. keep selects objects, and
// removes from them what the caller does not need. Only the result stays in the account of the context. empty is a list
// of T without items.
func List[T any, P item[T]](ctx context.Context, c client.Reader, empty client.ObjectList, keep func(P) bool, options ...client.ListOption) ([]T, error) {
	var out []T
	next := ""
	for range mostPages {
		page := empty.DeepCopyObject().(client.ObjectList)
		kept, err := listPage(ctx, c, page, keep, append(slices.Clone(options), client.Limit(PageSize), client.Continue(next)))
		if err == nil {
			err = chargeKept[T, P](ctx, kept)
		}
		if err != nil {
			return nil, err
		}
		out = append(out, kept...)
		next = page.GetContinue()
		if next == "" {
			return out, nil
		}
	}
	return nil, Refuse("Drover refuses a list of the workload cluster with more than %d objects", mostPages*PageSize)
}

func listPage[T any, P item[T]](ctx context.Context, c client.Reader, page client.ObjectList, keep func(P) bool, options []client.ListOption) (kept []T, err error) {
	ctx, cancel := ForCalls(ctx, 1)
	defer cancel()
	ctx, done := withPart(ctx)
	defer done()
	if err := c.List(ctx, page, options...); err != nil {
		return nil, err
	}
	err = meta.EachListItem(page, func(o runtime.Object) error {
		if object := o.(P); keep(object) {
			kept = append(kept, *object)
		}
		return nil
	})
	return kept, err
}

func chargeKept[T any, P item[T]](ctx context.Context, kept []T) error {
	a := accountOf(ctx)
	if a == nil {
		return nil
	}
	t := reflect.TypeFor[T]()
	var size int64
	for i := range kept {
		message, err := P(&kept[i]).Marshal()
		if err != nil {
			return err
		}
		size += int64(t.Size()) + int64(len(message)) + layouts().byType[t].sizeOf(message)
	}
	return replies.charge(a, size)
}
