package monitor

import (
	"context"
	"fmt"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	corev1client "k8s.io/client-go/kubernetes/typed/core/v1"
	"k8s.io/client-go/rest"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/drover-project/drover/internal/workload"
)

// probeTimeout is the time for a probe on an open connection.
const probeTimeout = 5 * time.Second

// longestTurn is how long an attempt to connect counts for the limit.
const longestTurn = 2 * time.Second

// connection is an API server that has responded to a kubeconfig.
type connection struct {
	config *rest.Config
	client client.Client
	probes rest.Interface
	// close ends the watch. client-go closes the TCP connection when it is idle.
	close context.CancelFunc
}

// connect tries the kubeconfig in the Secret. A connection that exists stays, unless the attempt succeeds or Drover
// refuses the kubeconfig.
func (m *Monitor) connect(ctx context.Context, cluster client.ObjectKey) {
	log := ctrl.LoggerFrom(ctx)
	m.update(cluster, func(c *contact) { c.newKubeconfig = false })
	opened, err := m.open(ctx, cluster)
	if err != nil {
		log.Error(err, "Failed to connect to the workload cluster")
	} else {
		log.Info("Connected to the workload cluster")
		var lasting context.Context
		lasting, opened.close = context.WithCancel(ctrl.LoggerInto(context.Background(), ctrl.Log.WithValues("Cluster", cluster)))
		go watchPods(lasting, opened.config, func() { m.Changed(lasting, cluster) })
	}
	m.update(cluster, func(c *contact) {
		c.refusal = workload.RefusalOf(err)
		if err == nil || c.refusal != "" || c.connection == nil {
			c.replace(opened)
			c.record(err)
		}
	})
}

// open returns a connection through the control-plane endpoint. A cluster that manages itself is reached at its internal
// address, which needs no load balancer.
func (m *Monitor) open(ctx context.Context, cluster client.ObjectKey) (*connection, error) {
	config, err := m.Kubeconfigs.GetRESTConfig(ctx, cluster)
	if err != nil {
		return nil, err
	}
	c, err := dial(ctx, config)
	if err != nil || m.Pod == nil {
		return c, err
	}
	pod := &corev1.Pod{}
	if err := c.client.Get(ctx, client.ObjectKey{Namespace: m.Pod.Namespace, Name: m.Pod.Name}, pod); client.IgnoreNotFound(err) != nil {
		return nil, fmt.Errorf("failed to find out whether the cluster manages itself: %w", err)
	}
	if pod.UID != m.Pod.UID {
		return c, nil
	}
	// The credentials remain those of the kubeconfig.
	config = rest.CopyConfig(config)
	config.Host = m.Management.Host
	config.CAData = m.Management.CAData
	config.CAFile = m.Management.CAFile
	return dial(ctx, config)
}

func dial(ctx context.Context, config *rest.Config) (*connection, error) {
	objects, err := workload.NewClient(config)
	if err != nil {
		return nil, err
	}
	core, err := corev1client.NewForConfig(config)
	if err != nil {
		return nil, err
	}
	c := &connection{config: config, client: reconnecting{objects, workload.HangTime}, probes: core.RESTClient()}
	if err := c.ask(ctx, workload.TimeoutsOf(ctx).Total()); err != nil {
		return nil, err
	}
	return c, nil
}

// ask sends a probe. The request needs valid credentials, but not etcd.
func (c *connection) ask(ctx context.Context, timeout time.Duration) error {
	_, err := c.probes.Get().AbsPath("/").SetHeader("Accept", "application/json").Timeout(timeout).DoRaw(ctx)
	return err
}

func (m *Monitor) probe(ctx context.Context, cluster client.ObjectKey, through *connection) {
	err := through.ask(ctx, probeTimeout)
	showProbe(cluster, err)
	// The credentials have probably been renewed.
	isRejected := apierrors.IsUnauthorized(err)
	now := m.update(cluster, func(c *contact) {
		c.record(err)
		c.newKubeconfig = c.newKubeconfig || isRejected
		if isRejected || c.Failures >= closedAfter {
			c.replace(nil)
		}
	})
	if now.connection == nil {
		ctrl.LoggerFrom(ctx).Info("Disconnected from the workload cluster", "err", err)
	}
}

// reconnecting is a client that reconnects after a list that hung. Each observation lists the Nodes. Other requests also
// hang if a kubelet or a webhook does not respond.
type reconnecting struct {
	client.Client
	limit time.Duration
}

// List implements client.Reader.
func (c reconnecting) List(ctx context.Context, list client.ObjectList, opts ...client.ListOption) (err error) {
	workload.CloseIfHung(ctx, c.limit, func(ctx context.Context) bool {
		err = c.Client.List(ctx, list, opts...)
		return err != nil && workload.RefusalOf(err) == ""
	})
	return err
}
