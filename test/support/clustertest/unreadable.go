package clustertest

import (
	"context"
	"errors"
	"reflect"

	"k8s.io/apimachinery/pkg/runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"
)

// ErrUnreadable is the error of a read that Unreadable lets fail.
var ErrUnreadable = errors.New("the read has timed out")

// Unreadable returns a client that fails to read one Go type, such as that of &corev1.Node{} or &corev1.PodList{}.
func Unreadable(c client.WithWatch, like runtime.Object) client.WithWatch {
	return interceptor.NewClient(c, interceptor.Funcs{
		Get: func(ctx context.Context, c client.WithWatch, key client.ObjectKey, obj client.Object, opts ...client.GetOption) error {
			if reflect.TypeOf(obj) == reflect.TypeOf(like) {
				return ErrUnreadable
			}
			return c.Get(ctx, key, obj, opts...)
		},
		List: func(ctx context.Context, c client.WithWatch, list client.ObjectList, opts ...client.ListOption) error {
			if reflect.TypeOf(list) == reflect.TypeOf(like) {
				return ErrUnreadable
			}
			return c.List(ctx, list, opts...)
		},
	})
}
