package manager

import (
	"context"
	"fmt"
	"slices"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/fields"
	"k8s.io/client-go/rest"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/drover-project/drover/internal/management/scope"
)

// ofCluster is the name of the indexes that contain the Machines and the Secrets of each cluster.
const ofCluster = "cluster"

// indexByCluster creates the indexes. An index starts the informer of its kind.
func (o Options) indexByCluster(ctx context.Context, indexer client.FieldIndexer) error {
	kinds := []client.Object{&clusterv1.Machine{}, &clusterv1.MachinePool{}}
	if o.Bootstrap {
		kinds = append(kinds, &metav1.PartialObjectMetadata{TypeMeta: metav1.TypeMeta{APIVersion: "v1", Kind: "Secret"}})
	}
	if o.ControlPlane {
		kinds = append(kinds, &corev1.Secret{}, &clusterv1.MachineDeployment{})
	}
	for _, kind := range kinds {
		if err := indexer.IndexField(ctx, kind, ofCluster, clusterOf); err != nil {
			return err
		}
	}
	return nil
}

func clusterOf(o client.Object) []string { return []string{o.GetLabels()[clusterv1.ClusterNameLabel]} }

// confirmingClient is a cached client that reads some objects from the API server
// if the cache does not contain them completely: Secrets, because the cache selects
// them by label and contains no bootstrap data, and infrastructure machines, because
// their absence is evidence that a host was deleted.
type confirmingClient struct {
	client.Client
	live client.Reader
}

// newClient implements client.NewClientFunc.
func newClient(config *rest.Config, options client.Options) (client.Client, error) {
	cached, err := client.New(config, options)
	if err != nil {
		return nil, fmt.Errorf("failed to create the client: %w", err)
	}
	options.Cache = nil
	live, err := client.New(config, options)
	if err != nil {
		return nil, fmt.Errorf("failed to create the client: %w", err)
	}
	return confirmingClient{Client: cached, live: live}, nil
}

// Get implements client.Reader.
func (c confirmingClient) Get(ctx context.Context, key client.ObjectKey, obj client.Object, opts ...client.GetOption) error {
	err := c.Client.Get(ctx, key, obj, opts...)
	confirm := apierrors.IsNotFound(err) && !slices.Contains(opts, scope.Unconfirmed)
	switch o := obj.(type) {
	case *corev1.Secret:
		confirm = confirm || (err == nil && lacksBootstrapData(o))
	case *metav1.PartialObjectMetadata, *unstructured.Unstructured:
	default:
		confirm = false
	}
	if confirm {
		return c.live.Get(ctx, key, obj, opts...)
	}
	return err
}

// List implements client.Reader. The Machines and Secrets of a cluster are read from an index,
// because the cache would otherwise compare the labels of all such objects in the namespace.
func (c confirmingClient) List(ctx context.Context, list client.ObjectList, opts ...client.ListOption) error {
	if hasIndex(list) {
		o := (&client.ListOptions{}).ApplyOptions(opts)
		if o.LabelSelector != nil && o.FieldSelector == nil {
			if cluster, exact := o.LabelSelector.RequiresExactMatch(clusterv1.ClusterNameLabel); exact {
				o.FieldSelector = fields.OneTermEqualSelector(ofCluster, cluster)
			}
		}
		opts = []client.ListOption{o}
	}
	return c.Client.List(ctx, list, opts...)
}

func hasIndex(list client.ObjectList) bool {
	switch l := list.(type) {
	case *clusterv1.MachineList, *corev1.SecretList, *clusterv1.MachineDeploymentList, *clusterv1.MachinePoolList:
		return true
	case *metav1.PartialObjectMetadataList:
		return l.Kind == "SecretList"
	default:
		return false
	}
}
