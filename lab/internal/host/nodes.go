package host

import (
	"context"
	"fmt"
	"path/filepath"
	"time"

	"k8s.io/apimachinery/pkg/util/wait"
	"k8s.io/client-go/rest"

	"github.com/drover-project/drover/lab/internal/infra/balancer"
	"github.com/drover-project/drover/lab/internal/machine"
	"github.com/drover-project/drover/lab/internal/machine/kubenode"
	"github.com/drover-project/drover/lab/internal/machine/sandbox"
	"github.com/drover-project/drover/lab/internal/management"
	"github.com/drover-project/drover/lab/internal/management/certmanager"
)

// nodeTimeout limits the boot of one node.
const nodeTimeout = time.Minute

// infrastructureKinds are the kinds that the infrastructure provider requires.
var infrastructureKinds = []string{
	"clusters.cluster.x-k8s.io", "machines.cluster.x-k8s.io",
	"labclusters.infrastructure.cluster.x-k8s.io", "labmachines.infrastructure.cluster.x-k8s.io",
}

// startBare starts a management cluster with nodes that run pods, without Cluster API, so that users can install
// Cluster API. The infrastructure provider, whose controllers run in this process, starts when its kinds and the kinds
// of Cluster API exist.
func (h *host) startBare(ctx context.Context) error {
	h.step("management cluster (etcd, kube-apiserver, scheduler, controllers)")
	plane, err := management.Start(ctx, management.Config{
		Folder: h.Folder, Site: h.lab.machines.Home(), Bin: h.bin, Pods: true, OnlyRoot: sandbox.InUserNamespace(),
	})
	if err != nil {
		return err
	}
	h.step(fmt.Sprintf("nodes (kubelets): %d", h.Nodes))
	if err := h.serveAPIToPods(ctx); err != nil {
		return err
	}
	for i := range h.Nodes {
		if err := h.bootNode(ctx, plane, fmt.Sprintf("node-%d", i+1)); err != nil {
			return err
		}
	}
	if err := plane.AwaitNodes(ctx, h.Nodes); err != nil {
		return err
	}
	for i := range h.EmptyHosts {
		if err := h.bootEmptyHost(ctx, EmptyHost(i+1)); err != nil {
			return err
		}
	}
	if err := h.startS3(ctx, plane); err != nil {
		return err
	}
	h.step("fake cert-manager")
	if err := h.serveProviders(ctx, plane, plane.REST()); err != nil {
		return err
	}
	h.lab.ready.Store(true)
	return nil
}

// serveProviders starts for a cluster what clusterctl can't install there: the stand-in for cert-manager, with the
// CA of signer, and the controllers of the infrastructure provider.
func (h *host) serveProviders(ctx context.Context, signer *management.Plane, cluster *rest.Config) error {
	if err := certmanager.Start(ctx, cluster, signer.CA(), signer.ServingCertificate, h.log); err != nil {
		return err
	}
	go h.startInfrastructureLater(ctx, cluster)
	return nil
}

// serveAPIToPods serves the API at the cluster address of the Service kubernetes, which is the only address that pods
// know.
func (h *host) serveAPIToPods(ctx context.Context) error {
	b, err := h.startAPIService(ctx, management.ServiceAddress)
	if err != nil {
		return err
	}
	b.SetBackends([]balancer.Backend{{Name: "kube-apiserver", IP: h.lab.machines.Home().Address()}})
	return nil
}

// bootNode boots a machine that becomes a Node of the management cluster.
func (h *host) bootNode(ctx context.Context, plane *management.Plane, name string) error {
	ctx, cancel := context.WithTimeout(ctx, nodeTimeout)
	defer cancel()
	kubeconfig, err := plane.NodeKubeconfig(name)
	if err != nil {
		return err
	}
	programs, images, err := h.imagesOfNodes()
	if err != nil {
		return err
	}
	userData, err := kubenode.UserData(kubenode.Identity{Kubeconfig: kubeconfig, ClientCA: plane.CA(), Images: images})
	if err != nil {
		return err
	}
	_, err = h.lab.machines.Boot(ctx, machine.Spec{
		Name: name, Role: machine.Worker, BootstrapData: userData, ProviderID: "lab:///management/" + name,
		LabBinary: filepath.Join(h.bin, "lab"), KubeBinary: filepath.Join(h.bin, "kube"), Programs: programs,
	})
	return err
}

// EmptyHost returns the name of the nth machine of Arguments.EmptyHosts. The first has the number 1.
func EmptyHost(n int) string { return fmt.Sprintf("host-%d", n) }

// bootEmptyHost boots a machine without user data and without a provider ID, like a host that a user has installed.
func (h *host) bootEmptyHost(ctx context.Context, name string) error {
	ctx, cancel := context.WithTimeout(ctx, nodeTimeout)
	defer cancel()
	programs, _, err := h.imagesOfNodes()
	if err != nil {
		return err
	}
	_, err = h.lab.machines.Boot(ctx, machine.Spec{
		Name: name, Role: machine.Worker,
		LabBinary: filepath.Join(h.bin, "lab"), KubeBinary: filepath.Join(h.bin, "kube"), Programs: programs,
	})
	return err
}

// startInfrastructureLater starts the infrastructure provider when the required kinds exist.
func (h *host) startInfrastructureLater(ctx context.Context, cluster *rest.Config) {
	// On a busy computer, the load balancer of a workload cluster closes connections. The only error is the end of ctx.
	_ = wait.PollUntilContextCancel(ctx, time.Second, true, func(ctx context.Context) (bool, error) {
		err := management.AwaitKinds(ctx, cluster, infrastructureKinds...)
		if err == nil {
			h.log.Info("the kinds of the infrastructure provider are there: it starts")
			err = startWithin(ctx, ctx, func(ctx context.Context) error { return h.lab.cloud.StartProvider(ctx, cluster) })
		}
		if err != nil && ctx.Err() == nil {
			h.log.Error(err, "the infrastructure provider does not start")
		}
		return err == nil, nil
	})
}
