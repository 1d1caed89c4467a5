package compat

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	"sigs.k8s.io/cluster-api/util/conditions"
	"sigs.k8s.io/controller-runtime/pkg/client"

	labv1 "github.com/drover-project/drover/lab/api/v1beta2"
	"github.com/drover-project/drover/lab/internal/machine/guest"
)

const (
	// bootsAtOnce is the number of servers that boot at the same time. Each server runs a datastore, an API server and
	// a kubelet.
	bootsAtOnce = 2
	// bootTimeout limits the boot of a server, which takes about half a minute.
	bootTimeout = 10 * time.Minute
	// faultsFile is the file in which the bootstrap script reports failed commands.
	faultsFile = "/run/cluster-api/bootstrap-faults"
)

// boot boots the first server of each control plane in a machine of the lab, with the server's bootstrap data.
func (c *check) boot(ctx context.Context) error {
	// Machines of a paused Cluster do not boot.
	if err := c.pause(ctx, false); err != nil {
		return err
	}
	controlPlanes, err := c.list(ctx, controlPlaneKind)
	if err != nil {
		return err
	}
	for i := range controlPlanes {
		if _, outside, _ := unstructured.NestedMap(controlPlanes[i].Object, "spec", "serverConfig", "externalDatastoreSecret"); outside {
			c.row.note("not booted: its datastore is somewhere else")
			return nil
		}
	}
	servers, err := c.machinesWith(ctx, clusterv1.MachineControlPlaneLabel)
	if err != nil {
		return err
	}
	for i := range servers {
		if err := c.bootOne(ctx, &servers[i]); err != nil {
			return err
		}
	}
	return nil
}

func (c *check) bootOne(ctx context.Context, server *clusterv1.Machine) error {
	c.boots <- struct{}{}
	defer func() { <-c.boots }()
	// The lab boots the LabMachine of any Machine.
	booted := &labv1.LabMachine{
		ObjectMeta: metav1.ObjectMeta{
			Name: server.Name, Namespace: server.Namespace,
			Labels:          map[string]string{clusterv1.ClusterNameLabel: server.Spec.ClusterName},
			OwnerReferences: []metav1.OwnerReference{*metav1.NewControllerRef(server, clusterv1.GroupVersion.WithKind("Machine"))},
		},
		Spec: labv1.LabMachineSpec{Release: server.Spec.Version, IPFamily: c.ipFamily()},
	}
	if err := c.client.Create(ctx, booted); err != nil {
		return fmt.Errorf("boot %s: %w", server.Name, err)
	}
	refused := ""
	err := waitFor(ctx, server.Name+" to boot", bootTimeout, func(ctx context.Context) (string, error) {
		if err := c.client.Get(ctx, client.ObjectKeyFromObject(booted), booted); err != nil {
			return "", err
		}
		said := conditions.Get(booted, labv1.BootstrapExecSucceededCondition)
		switch {
		case booted.Status.InstanceState == labv1.InstanceFailed:
			refused = conditions.GetMessage(booted, labv1.InstanceRunningCondition)
		case said == nil || said.Status == metav1.ConditionUnknown:
			return "its bootstrap runs", nil
		case said.Status == metav1.ConditionFalse:
			refused = said.Message
		}
		return "", nil
	})
	switch {
	case err != nil:
		c.row.fault("%v", err)
	case refused != "":
		c.row.fault("%s does not boot: %s", server.Name, shortened(oneLine(refused), quoted))
	default:
		c.row.booted++
		if conditions.IsFalse(booted, labv1.UserDataSucceededCondition) {
			c.row.note("boots, and reports: %s", shortened(oneLine(conditions.GetMessage(booted, labv1.UserDataSucceededCondition)), quoted))
		}
		c.noteFaults(ctx, server.Name)
	}
	return c.remove(ctx, booted) // releases memory
}

// ipFamily returns the IP family of the sample's pods and services.
func (c *check) ipFamily() string {
	var networks strings.Builder
	for _, o := range slices.Concat(c.sample.objects, c.sample.added) {
		visit(o.Object["spec"], "", func(_ string, m map[string]any) {
			blocks, _ := m["cidrBlocks"].([]any)
			fmt.Fprintln(&networks, blocks...)
		})
	}
	switch hasIPv4, hasIPv6 := strings.Contains(networks.String(), "."), strings.Contains(networks.String(), ":"); {
	case hasIPv4 && hasIPv6:
		return guest.DualStack
	case hasIPv6:
		return guest.IPv6
	default:
		return guest.IPv4
	}
}

// noteFaults adds a note for each failed command of the sample.
func (c *check) noteFaults(ctx context.Context, machine string) {
	said, code, err := c.lab.Exec(ctx, machine, "cat", faultsFile)
	if err != nil || code != 0 {
		return // there is no such file when nothing failed
	}
	for line := range strings.Lines(said) {
		c.row.note("boots, and reports: %s", strings.TrimSpace(line))
	}
}
