package network

import (
	"context"
	"fmt"

	appsv1 "k8s.io/api/apps/v1"
	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/drover-project/drover/lab/internal/machine/paths"
	"github.com/drover-project/drover/lab/internal/scenario/harness"
)

// Names in RKE2's charts.
const (
	flannelChart, flannelSet = "rke2-flannel", "kube-flannel-ds"
	dnsChart, dnsDeployment  = "rke2-coredns", "rke2-coredns-rke2-coredns"
	// jobLabel has the name of the chart, on the Jobs of RKE2's Helm controller and on their pods.
	jobLabel = "helmcharts.helm.cattle.io/chart"
)

// asFromRegistry are commands that give a host the images of releases. The lab has no registry.
func asFromRegistry(versions ...string) []any {
	const images = "/var/lib/rancher/rke2/agent/images"
	commands := []any{"mkdir -p " + images}
	for _, version := range versions {
		commands = append(commands, fmt.Sprintf(`for f in %s/%s/rke2-images*.tar.*; do ln -s "$f" "%s/lab-%[2]s-${f##*/}"; done`, paths.ReleaseDir, version, images))
	}
	return commands
}

// cluster has three servers and a worker, with a Service on the servers and its client on the worker.
type cluster struct {
	*harness.Cluster
	traffic *traffic
	// generations are those of the charts' workloads before the upgrade.
	generations [2]int64
}

func start(ctx context.Context, r *harness.Run, s harness.Spec) *cluster {
	s.Servers, s.Workers, s.MaxSurge, s.Version = 3, 1, 1, harness.VersionOld
	s.PodNetwork, s.WorkerCommands = true, asFromRegistry(harness.VersionNew)
	c := &cluster{Cluster: r.Create(ctx, s)}
	c.WaitNodesSettled(ctx)
	c.waitCharts(ctx)
	c.generations = c.chartGenerations(ctx)
	c.traffic = startTraffic(ctx, c.Cluster)
	c.StartClients(ctx)
	return c
}

func inSystem[T client.Object](ctx context.Context, c *cluster, name string, object T) T {
	harness.Require(c.Workload.Get(ctx, client.ObjectKey{Namespace: metav1.NamespaceSystem, Name: name}, object))
	return object
}

func (c *cluster) systemPods(ctx context.Context, selector client.ListOption) []corev1.Pod {
	pods := &corev1.PodList{}
	harness.Require(c.Workload.List(ctx, pods, client.InNamespace(metav1.NamespaceSystem), selector))
	return pods.Items
}

// waitCharts waits until both charts are installed and rolled out.
func (c *cluster) waitCharts(ctx context.Context) {
	c.WaitNone(ctx, "the charts", func(ctx context.Context) (rest []string) {
		for _, chart := range []string{flannelChart, dnsChart} {
			if inSystem(ctx, c, "helm-install-"+chart, &batchv1.Job{}).Status.Succeeded == 0 {
				rest = append(rest, "the Job of "+chart+" has not completed")
			}
		}
		set := inSystem(ctx, c, flannelSet, &appsv1.DaemonSet{})
		if done := min(set.Status.UpdatedNumberScheduled, set.Status.NumberAvailable); int(done) != c.Spec.Servers+c.Spec.Workers {
			rest = append(rest, fmt.Sprintf("flannel has %d pods", done))
		}
		// The chart's autoscaler gives several Nodes two pods.
		dns := inSystem(ctx, c, dnsDeployment, &appsv1.Deployment{})
		if done := min(dns.Status.UpdatedReplicas, dns.Status.AvailableReplicas); done < 2 || done != dns.Status.Replicas {
			rest = append(rest, fmt.Sprintf("CoreDNS has %d of %d pods", done, dns.Status.Replicas))
		}
		return rest
	})
}

func (c *cluster) chartGenerations(ctx context.Context) [2]int64 {
	return [2]int64{inSystem(ctx, c, flannelSet, &appsv1.DaemonSet{}).Generation, inSystem(ctx, c, dnsDeployment, &appsv1.Deployment{}).Generation}
}

// end records that the charts have changed, and what the client saw.
func (c *cluster) end(ctx context.Context) {
	c.waitCharts(ctx)
	now := c.chartGenerations(ctx)
	c.Run.Check("charts", "flannel and CoreDNS were upgraded", now[0] > c.generations[0] && now[1] > c.generations[1], "generations %v, then %v", c.generations, now)
	c.traffic.finish(ctx)
}
