package previousprovider

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/wait"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/tools/clientcmd"
	"k8s.io/utils/ptr"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	"sigs.k8s.io/cluster-api/util"
	"sigs.k8s.io/controller-runtime/pkg/client"

	bootstrapv1 "github.com/drover-project/drover/api/bootstrap/v1beta2"
)

const (
	// pollInterval is the time between two checks of a condition.
	pollInterval = 500 * time.Millisecond
	// callTimeout limits a single request, because the cluster may still be starting.
	callTimeout = 5 * time.Second
)

// await polls until ready returns true. An error of ready means "not yet"; if ctx ends first, the returned error contains
// the last error of ready.
func await(ctx context.Context, what string, ready func(context.Context) (bool, error)) error {
	var last error
	err := wait.PollUntilContextCancel(ctx, pollInterval, true, func(ctx context.Context) (bool, error) {
		ctx, cancel := context.WithTimeout(ctx, callTimeout)
		defer cancel()
		var ok bool
		ok, last = ready(ctx)
		return ok && last == nil, nil
	})
	if err != nil {
		return fmt.Errorf("failed to wait for %s: %w", what, errors.Join(err, last))
	}
	return nil
}

// awaitObject updates an object until ready returns true.
func (b *builder) awaitObject(ctx context.Context, what string, o client.Object, ready func() bool) error {
	return await(ctx, what, func(ctx context.Context) (bool, error) {
		err := b.Client.Get(ctx, client.ObjectKeyFromObject(o), o)
		return err == nil && ready(), err
	})
}

// awaitFirstServer waits for the Secret by which CAPRKE2 recognizes that RKE2 has initialized the cluster.
func (b *builder) awaitFirstServer(ctx context.Context) error {
	config, err := clientcmd.RESTConfigFromKubeConfig(b.kubeconfig)
	if err != nil {
		return fmt.Errorf("failed to read the new kubeconfig: %w", err)
	}
	config.Dial = b.Dial
	kube, err := kubernetes.NewForConfig(config)
	if err != nil {
		return fmt.Errorf("failed to use the new kubeconfig: %w", err)
	}
	return await(ctx, "the first server", func(ctx context.Context) (bool, error) {
		_, err := kube.CoreV1().Secrets(metav1.NamespaceSystem).Get(ctx, "rke2-serving", metav1.GetOptions{})
		return true, err
	})
}

// awaitOwner updates config, and returns the Machine that owns config.
func (b *builder) awaitOwner(ctx context.Context, config *bootstrapv1.RKE2Config) (*clusterv1.Machine, error) {
	var machine *clusterv1.Machine
	err := await(ctx, "the Machine of RKE2Config "+config.Name, func(ctx context.Context) (bool, error) {
		err := b.Client.Get(ctx, client.ObjectKeyFromObject(config), config)
		if err == nil {
			machine, err = util.GetOwnerMachine(ctx, b.Client, config.ObjectMeta)
		}
		return machine != nil, err
	})
	return machine, err
}

// awaitWorkerConfigs returns the RKE2Configs of all workers that the MachineDeployments of the cluster request.
func (b *builder) awaitWorkerConfigs(ctx context.Context) ([]bootstrapv1.RKE2Config, error) {
	ofCluster := []client.ListOption{client.InNamespace(b.Cluster.Namespace), client.MatchingLabels{clusterv1.ClusterNameLabel: b.Cluster.Name}}
	deployments := &clusterv1.MachineDeploymentList{}
	if err := b.Client.List(ctx, deployments, ofCluster...); err != nil {
		return nil, fmt.Errorf("failed to list MachineDeployments: %w", err)
	}
	desired := 0
	for _, d := range deployments.Items {
		desired += int(ptr.Deref(d.Spec.Replicas, 1))
	}
	configs := &bootstrapv1.RKE2ConfigList{}
	err := await(ctx, fmt.Sprintf("the RKE2Configs of %d workers", desired), func(ctx context.Context) (bool, error) {
		err := b.Client.List(ctx, configs, ofCluster...)
		configs.Items = slices.DeleteFunc(configs.Items, func(config bootstrapv1.RKE2Config) bool {
			_, server := config.Labels[clusterv1.MachineControlPlaneLabel]
			return server
		})
		return len(configs.Items) == desired, err
	})
	return configs.Items, err
}
