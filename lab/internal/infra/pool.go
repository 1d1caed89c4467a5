package infra

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/tools/clientcmd"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	"sigs.k8s.io/cluster-api/util/conditions"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	labv1 "github.com/drover-project/drover/lab/api/v1beta2"
	"github.com/drover-project/drover/lab/internal/machine"
)

const (
	// cleanupTimeout limits rke2-uninstall.sh, which may wait 90 s for the end of RKE2.
	cleanupTimeout = 3 * time.Minute
	// nodeTimeout limits one search for a Node, and nodeRetry is the time between two searches.
	nodeTimeout = 10 * time.Second
	nodeRetry   = 2 * time.Second
)

func poolProviderID(hostname string) string { return "lab:///pool/" + hostname }

// providerID returns the provider ID of a machine. Only a host of a pool may not know its own.
func providerID(info machine.Info) string { return cmp.Or(info.ProviderID, poolProviderID(info.Name)) }

// Machines returns all machines of the lab. A host of a pool has its owner, and a free host has no cluster.
func (c *Cloud) Machines() []machine.Info {
	infos := c.config.Machines.List()
	for i, info := range infos {
		if _, pooled := c.registry.host(info.Name); !pooled {
			continue
		}
		owner, _ := c.registry.ownerOfMachine(info.Name)
		infos[i].Owner, infos[i].Cluster = owner.key.Name, owner.cluster.Name
	}
	return infos
}

// MachineOf returns the name of the host that a LabMachine has from a pool. Other names are returned unchanged.
func (c *Cloud) MachineOf(name string) string {
	if owner, ok := c.registry.ownerOf(name); ok {
		return owner.machine()
	}
	return name
}

// startHost boots the reserved host of a pool, once for each LabMachine.
func (r *machineReconciler) startHost(ctx context.Context, object *labv1.LabMachine, spec machine.Spec) error {
	if known, _ := r.registry.ownerOf(object.Name); known.pooled {
		return nil
	}
	spec.Name, spec.ProviderID = spec.Hostname, poolProviderID(spec.Hostname)
	if object.Spec.Pool.KubeletWithoutProviderID {
		spec.ProviderID = ""
	}
	var info machine.Info
	var err error
	if disk, used := r.registry.host(spec.Name); used {
		info, err = r.config.Machines.Reprovision(ctx, spec, disk)
	} else {
		info, err = r.config.Machines.Boot(ctx, spec)
	}
	// A host that has failed to boot is listed, and its state is reported.
	if errors.Is(err, machine.ErrExists) || info.Name == "" {
		return err
	}
	r.registry.setPooled(object.Name)
	r.refreshBalancers()
	return nil
}

// cleanHost prepares a host for its next LabMachine.
func (r *machineReconciler) cleanHost(ctx context.Context, hostname string, pool *labv1.HostPool) error {
	switch {
	case pool == nil: // removed from the spec
	case pool.Cleanup == labv1.CleanupWipe:
		r.registry.setWiped(hostname)
		return r.config.Machines.Kill(hostname)
	case pool.Cleanup == labv1.CleanupUninstall:
		// Like k0smotron (internal/controller/infrastructure/remote_machine_controller.go), the lab only logs a failure.
		if err := r.uninstall(ctx, hostname); err != nil {
			ctrl.LoggerFrom(ctx).Error(err, "the host returns to the pool without a cleanup", "host", hostname)
		}
	}
	return nil
}

func (r *machineReconciler) uninstall(ctx context.Context, hostname string) error {
	if info, _ := r.config.Machines.Get(hostname); info.Cut || info.Frozen {
		return errors.New("the host is unreachable")
	}
	ctx, cancel := context.WithTimeout(ctx, cleanupTimeout)
	defer cancel()
	result, err := r.config.Machines.Exec(ctx, hostname, []string{"rke2-uninstall.sh"}, nil)
	if err == nil && result.ExitCode != 0 {
		err = fmt.Errorf("rke2-uninstall.sh has ended with exit code %d: %s", result.ExitCode, result.Stderr)
	}
	return err
}

// identifyNode gives the provider ID to a Node whose kubelet has none. Cluster API never does, and only compares the IDs.
func (r *machineReconciler) identifyNode(ctx context.Context, object *labv1.LabMachine, owner *clusterv1.Machine) reconcile.Result {
	info, found := r.machineOf(object)
	hasNode := conditions.IsTrue(owner, clusterv1.MachineNodeReadyCondition)
	if !found || info.ProviderID != "" || hasNode {
		return reconcile.Result{}
	}
	ctx, cancel := context.WithTimeout(ctx, nodeTimeout)
	defer cancel()
	if err := r.setProviderID(ctx, owner, info); err != nil {
		ctrl.LoggerFrom(ctx).V(1).Info("the Node has no provider ID yet", "cause", err.Error())
	}
	return reconcile.Result{RequeueAfter: nodeRetry}
}

// setProviderID finds the Node by its address, like k0smotron (internal/controller/bootstrap/providerid_controller.go).
// Nothing is written if any Node has the provider ID, or if the Node has another one.
func (r *machineReconciler) setProviderID(ctx context.Context, owner *clusterv1.Machine, info machine.Info) error {
	secret := &corev1.Secret{}
	if err := r.client.Get(ctx, types.NamespacedName{Namespace: owner.Namespace, Name: owner.Spec.ClusterName + "-kubeconfig"}, secret); err != nil {
		return err
	}
	config, err := clientcmd.RESTConfigFromKubeConfig(secret.Data["value"])
	if err != nil {
		return fmt.Errorf("read kubeconfig: %w", err)
	}
	workload, err := kubernetes.NewForConfig(config)
	if err != nil {
		return fmt.Errorf("use kubeconfig: %w", err)
	}
	nodes, err := workload.CoreV1().Nodes().List(ctx, metav1.ListOptions{})
	if err != nil || slices.ContainsFunc(nodes.Items, func(n corev1.Node) bool { return n.Spec.ProviderID == providerID(info) }) {
		return err
	}
	onHost := func(a corev1.NodeAddress) bool { return a.Address == info.IP.String() }
	for _, node := range nodes.Items {
		if node.Spec.ProviderID == "" && slices.ContainsFunc(node.Status.Addresses, onHost) {
			node.Spec.ProviderID = providerID(info)
			_, err := workload.CoreV1().Nodes().Update(ctx, &node, metav1.UpdateOptions{})
			return err
		}
	}
	return nil
}
