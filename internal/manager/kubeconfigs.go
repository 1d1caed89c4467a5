package manager

import (
	"context"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/drover-project/drover/internal/workload"
)

// checkedKubeconfigs gives the ClusterCache only the kubeconfigs that Drover accepts.
type checkedKubeconfigs struct{ client.Reader }

// Get implements client.Reader.
func (c checkedKubeconfigs) Get(ctx context.Context, key client.ObjectKey, obj client.Object, opts ...client.GetOption) error {
	if err := c.Reader.Get(ctx, key, obj, opts...); err != nil {
		return err
	}
	if secret, ok := obj.(*corev1.Secret); ok {
		_, err := workload.ConfigIn(secret)
		return err
	}
	return nil
}
