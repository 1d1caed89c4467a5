package endpoint

import (
	"context"
	"fmt"
	"net/netip"
	"os"
	"path/filepath"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/client-go/tools/clientcmd"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	"sigs.k8s.io/cluster-api/util/conditions"
	"sigs.k8s.io/controller-runtime/pkg/client"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/lab/internal/beside"
	"github.com/drover-project/drover/lab/internal/scenario/harness"
	"github.com/drover-project/drover/lab/internal/scenario/timeline"
)

// Moved is the scenario endpoint-moved.
var Moved = harness.Scenario{
	Name: "endpoint-moved",
	Purpose: "The Cluster gets a new endpoint twice: in place before the new load balancer runs, and by a replacement after the " +
		"previous one has stopped. The kubeconfig changes only when the new one works.",
	Programs: BehindHAProxy.Programs,
	Pages:    []string{"docs/operate/load-balancers.md"},
	Play:     playMoved,
}

func playMoved(ctx context.Context, r *harness.Run) {
	example := codeBlock(harness.Must(os.ReadFile(filepath.Join(harness.Must(beside.Dir()), balancersPage))), "haproxy")
	c := r.Create(ctx, harness.Spec{Name: "moved", Servers: 1, Version: harness.VersionOld, MaxSurge: 1, DrainSeconds: 60, InPlace: "Prefer"})
	c.WaitNodesSettled(ctx)
	cluster := &clusterv1.Cluster{}
	harness.Require(r.Management.Get(ctx, c.Spec.Key(), cluster))
	first := cluster.Spec.ControlPlaneEndpoint.Host
	second, third := spareAddress(first, 201), spareAddress(first, 202)
	before := harness.Must(c.MachineIdentities(ctx))

	setEndpoint(ctx, c, second)
	c.PatchPlane(ctx, harness.Fields{"serverConfig": harness.Fields{"tlsSan": []any{"later.example"}}})
	waitCertified(ctx, c, first, second, "later.example")
	c.WaitNone(ctx, "the status to name the new endpoint", func(ctx context.Context) []string {
		message := conditions.GetMessage(c.TypedPlane(ctx), controlplanev1.UpkeepSucceededCondition)
		return unless(strings.Contains(message, second), "UpkeepSucceeded says "+message)
	})
	route := kubeconfigRoute(ctx, c)
	r.Check("kubeconfig", "stays while the new endpoint leads nowhere", route == urlOf(first), "%s", route)
	stop := startHAProxy(ctx, r, second, example)
	func() {
		defer stop()
		waitKubeconfig(ctx, c, urlOf(second))
		c.WaitComplete(ctx, 1, harness.VersionOld)
		c.CheckMachines(ctx, "the endpoint has changed in place", before)
	}()

	defer startHAProxy(ctx, r, third, example)()
	c.PatchPlane(ctx, harness.Fields{"rollout": harness.Fields{"inPlace": harness.Fields{"mode": "Never"}}})
	// Existing connections still use the first endpoint.
	c.LoseEndpoint(ctx, func() {
		setEndpoint(ctx, c, third)
		waitKubeconfig(ctx, c, urlOf(third)+" as kubernetes.default.svc")
		waitKubeconfig(ctx, c, urlOf(third))
	})
	c.WaitComplete(ctx, 1, harness.VersionOld)
	waitCertified(ctx, c, first, second, third, "later.example")

	setEndpoint(ctx, c, first)
	c.PatchPlane(ctx, harness.Fields{"registrationMethod": "address", "registrationAddress": spareAddress(first, 203)})
	waitKubeconfig(ctx, c, urlOf(first))
	c.WaitNone(ctx, "the control plane to be settled", func(ctx context.Context) []string { return unsettled(ctx, c) })
	made := timeline.ServersCreated(r.Log.Events())
	r.Check("control plane", "neither the first endpoint nor a registration address replaces a server", made == 2, "%d servers were ever created", made)
}

// spareAddress returns an address beside that of a load balancer.
func spareAddress(balancer string, last byte) string {
	octets := netip.MustParseAddr(balancer).As4()
	octets[3] = last
	return netip.AddrFrom4(octets).String()
}

func urlOf(host string) string { return "https://" + host + ":6443" }

func unless(ok bool, fault string) []string {
	if ok {
		return nil
	}
	return []string{fault}
}

func unsettled(ctx context.Context, c *harness.Cluster) []string {
	plane := c.TypedPlane(ctx)
	v := plane.Status.Verdict
	return unless(v != nil && v.State == controlplanev1.VerdictSettled && plane.Status.ObservedGeneration == plane.Generation, fmt.Sprintf("%+v", v))
}

func setEndpoint(ctx context.Context, c *harness.Cluster, host string) {
	c.Run.Note("setting the endpoint to %s", host)
	harness.Patch(ctx, c.Run.Management, c.Spec.ClusterObject(), harness.Fields{"spec": harness.Fields{"controlPlaneEndpoint": harness.Fields{"host": host}}})
}

// kubeconfigRoute returns the URL in the kubeconfig, and the name that replaces its host in the verification.
func kubeconfigRoute(ctx context.Context, c *harness.Cluster) string {
	secret := &corev1.Secret{}
	harness.Require(c.Run.Management.Get(ctx, client.ObjectKey{Namespace: harness.Namespace, Name: c.Spec.Name + "-kubeconfig"}, secret))
	config := harness.Must(clientcmd.RESTConfigFromKubeConfig(secret.Data["value"]))
	return strings.TrimSuffix(config.Host+" as "+config.ServerName, " as ")
}

func waitKubeconfig(ctx context.Context, c *harness.Cluster, want string) {
	c.WaitNone(ctx, "the kubeconfig to lead to "+want, func(ctx context.Context) []string {
		route := kubeconfigRoute(ctx, c)
		return unless(route == want, "it leads to "+route)
	})
}

// waitCertified waits until a client accepts the API server under each name.
func waitCertified(ctx context.Context, c *harness.Cluster, names ...string) {
	c.WaitNone(ctx, "the certificate to contain "+strings.Join(names, ", "), func(ctx context.Context) []string {
		for _, name := range names {
			config := *c.Config
			config.ServerName = name
			api := harness.Must(client.New(&config, client.Options{Scheme: harness.Scheme}))
			harness.Require(api.Get(ctx, client.ObjectKey{Name: "kube-system"}, &corev1.Namespace{}))
		}
		return nil
	})
}
