package infra

import (
	"bytes"
	"context"
	"fmt"
	"maps"
	"net"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/tools/cache"
	"k8s.io/client-go/tools/clientcmd"

	"github.com/drover-project/drover/lab/internal/infra/balancer"
	"github.com/drover-project/drover/lab/internal/machine"
)

const (
	apiPort     = 6443
	dialTimeout = 10 * time.Second
)

// excluded contains the machines whose Nodes have the label that excludes them from external load balancers, by
// provider ID and by address.
type excluded map[string]bool

func (e excluded) has(info machine.Info) bool { return e[info.ProviderID] || e[info.IP.String()] }

// nodeWatch watches the excluded Nodes of one cluster like a cloud controller.
type nodeWatch struct {
	kubeconfig []byte
	end        chan struct{}
	nodes      cache.Store
	complete   func() bool
	// before applies until the first list of Nodes is complete.
	before excluded
}

func startNodeWatch(kubeconfig []byte, endpoint *balancer.Balancer, before excluded, changed func()) (*nodeWatch, error) {
	config, err := clientcmd.RESTConfigFromKubeConfig(kubeconfig)
	if err != nil {
		return nil, fmt.Errorf("read kubeconfig: %w", err)
	}
	config.Dial = func(ctx context.Context, network, address string) (net.Conn, error) {
		return (&net.Dialer{Timeout: dialTimeout}).DialContext(ctx, network, route(address, endpoint.Status()))
	}
	client, err := kubernetes.NewForConfig(config)
	if err != nil {
		return nil, fmt.Errorf("use kubeconfig: %w", err)
	}
	nodes, informer := cache.NewInformerWithOptions(cache.InformerOptions{
		ObjectType: &corev1.Node{},
		// A Node that loses the label counts as deleted.
		ListerWatcher: cache.NewFilteredListWatchFromClient(client.CoreV1().RESTClient(), "nodes", "", func(o *metav1.ListOptions) {
			o.LabelSelector = corev1.LabelNodeExcludeBalancers
		}),
		Handler: cache.ResourceEventHandlerFuncs{
			AddFunc: func(any) { changed() }, UpdateFunc: func(any, any) { changed() }, DeleteFunc: func(any) { changed() },
		},
	})
	w := &nodeWatch{kubeconfig: kubeconfig, end: make(chan struct{}), nodes: nodes, complete: informer.HasSynced, before: before}
	go informer.Run(w.end)
	go func() {
		if cache.WaitForCacheSync(w.end, informer.HasSynced) {
			changed()
		}
	}()
	return w, nil
}

// route returns the endpoint, or a server if all healthy servers are excluded. A cloud controller runs in the cluster, so
// it learns without the load balancer that a restore has removed a label.
func route(endpoint string, backends []balancer.Status) string {
	address := endpoint
	for _, b := range backends {
		switch {
		case !b.Healthy || b.Address.Port() != apiPort:
		case b.Excluded:
			address = b.Address.String()
		default:
			return endpoint
		}
	}
	return address
}

func (w *nodeWatch) stop() { close(w.end) }

func (w *nodeWatch) uses(kubeconfig []byte) bool { return bytes.Equal(w.kubeconfig, kubeconfig) }

func (w *nodeWatch) excluded() excluded {
	out := excluded{}
	if !w.complete() {
		maps.Copy(out, w.before)
	}
	for _, object := range w.nodes.List() {
		node := object.(*corev1.Node)
		if node.Spec.ProviderID != "" {
			out[node.Spec.ProviderID] = true
		}
		for _, address := range node.Status.Addresses {
			if address.Type == corev1.NodeInternalIP {
				out[address.Address] = true
			}
		}
	}
	return out
}
