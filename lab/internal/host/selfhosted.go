package host

import (
	"context"
	"errors"
	"fmt"

	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/tools/clientcmd"
	"sigs.k8s.io/cluster-api/util/secret"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/drover-project/drover/lab/internal/management"
)

// PrepareManagement implements control.Lab.
func (l *lab) PrepareManagement(wait context.Context, cluster types.NamespacedName) error {
	if !l.ready.Load() || l.prepare == nil {
		return errors.New("the lab is still starting, or was started with an empty management cluster")
	}
	if err := l.prepare(wait, cluster); err != nil {
		return fmt.Errorf("failed to prepare Cluster %s as a management cluster: %w", cluster, err)
	}
	return nil
}

// prepareManagement gives a workload cluster of plane what the pods of providers need, until ctx ends.
func (h *host) prepareManagement(ctx context.Context, plane *management.Plane, cluster types.NamespacedName) error {
	c, err := client.New(plane.REST(), client.Options{})
	if err != nil {
		return err
	}
	kubeconfig, err := secret.Get(ctx, c, cluster, secret.Kubeconfig)
	if err != nil {
		return err
	}
	config, err := clientcmd.RESTConfigFromKubeConfig(kubeconfig.Data[secret.KubeconfigDataName])
	if err != nil {
		return err
	}
	config.QPS = -1
	if err := h.followAPIService(ctx, config); err != nil {
		return err
	}
	return h.serveProviders(ctx, plane, config)
}
