package metal3

import (
	"context"
	"fmt"
	"maps"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	corev1 "k8s.io/api/core/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/drover-project/drover/lab/internal/baremetal"
	"github.com/drover-project/drover/lab/internal/machine/guest"
	"github.com/drover-project/drover/lab/internal/management/manifest"
	"github.com/drover-project/drover/lab/internal/scenario/clusterctl"
	"github.com/drover-project/drover/lab/internal/scenario/harness"
	"github.com/drover-project/drover/lab/internal/scenario/repository"
)

const template = "cluster-template-metal3.yaml"

// create does what a user does: it installs Drover's roles, registers hosts, and applies what clusterctl makes of the
// template with the variables. There are spare hosts for servers only.
func create(ctx context.Context, r *harness.Run, s harness.Spec, spare int, variables clusterctl.Config) *harness.Cluster {
	release := harness.Must(repository.Lay(filepath.Join(r.Dir, "repository")))
	config := release.Config()
	installRoles(ctx, r, config)
	registerHosts(ctx, r, map[string]int{"servers": s.Servers + spare, "workers": s.Workers})

	maps.Copy(config, variables)
	// The operator fetches no image.
	config["IMAGE_URL"], config["IMAGE_CHECKSUM"] = "http://images.invalid/host.raw", "http://images.invalid/host.raw.sha256sum"
	config["CONTROL_PLANE_ENDPOINT_IP"], config["VIP_NETWORK_INTERFACE"] = baremetal.Endpoint.String(), guest.Interface
	var objects []client.Object
	for _, o := range generate(ctx, r, config, "cluster", s.Name, "--from="+release.Asset(template),
		"--kubeconfig="+harness.Must(r.Lab.LocalManagementKubeconfig(ctx, "")), "--target-namespace="+harness.Namespace,
		"--kubernetes-version="+s.Version, "--control-plane-machine-count="+strconv.Itoa(s.Servers), "--worker-machine-count="+strconv.Itoa(s.Workers),
	) {
		objects = append(objects, o.Unstructured)
	}
	c := r.CreateFrom(ctx, s, objects)
	c.WaitNodesSettled(ctx)
	checkIdentities(ctx, c)
	c.CoverServers(ctx)
	c.StartClients(ctx)
	return c
}

// generate returns the objects that `clusterctl generate` writes.
func generate(ctx context.Context, r *harness.Run, config clusterctl.Config, kind string, args ...string) []manifest.Object {
	file := filepath.Join(r.Dir, kind+".yaml")
	r.Clusterctl(ctx, config, slices.Concat([]string{"generate", kind, "--write-to=" + file}, args)...)
	return harness.Must(manifest.Load([]string{file}, nil))
}

// installRoles applies the cluster-wide roles and bindings of Drover's release, as clusterctl has processed them.
func installRoles(ctx context.Context, r *harness.Run, config clusterctl.Config) {
	roles := slices.DeleteFunc(generate(ctx, r, config, "provider", "--control-plane="+repository.RKE2), func(o manifest.Object) bool {
		return o.GroupVersionKind().Group != rbacv1.GroupName || o.GetNamespace() != ""
	})
	harness.Require(manifest.Apply(ctx, r.Management, roles))
}

// registerHosts creates a number of BareMetalHosts for each pool, and waits for their inspection.
func registerHosts(ctx context.Context, r *harness.Run, pools map[string]int) {
	r.Note("registering BareMetalHosts: servers %d, workers %d", pools["servers"], pools["workers"])
	for pool, count := range pools {
		for n := 1; n <= count; n++ {
			name := fmt.Sprintf("rack-%s-%d", pool, n)
			credentials := &corev1.Secret{
				ObjectMeta: metav1.ObjectMeta{Namespace: harness.Namespace, Name: name + "-bmc"},
				StringData: map[string]string{"username": "lab", "password": "lab"},
			}
			host := harness.Object(baremetal.HostKind, name, harness.Fields{
				"online": false, "bmc": harness.Fields{"address": "redfish://" + name + ".invalid", "credentialsName": credentials.Name},
			})
			host.SetLabels(map[string]string{"host-pool": pool})
			harness.Create(ctx, r.Management, credentials, host)
		}
	}
	harness.Require(waitFree(ctx, r))
}

func hostList() *unstructured.UnstructuredList {
	list := &unstructured.UnstructuredList{}
	list.SetGroupVersionKind(baremetal.HostKind.GroupVersion().WithKind(baremetal.HostKind.Kind + "List"))
	return list
}

func listHosts(ctx context.Context, r *harness.Run) (hosts []*baremetal.Host) {
	list := hostList()
	harness.Require(r.Management.List(ctx, list, client.InNamespace(harness.Namespace)))
	for i := range list.Items {
		hosts = append(hosts, harness.Must(baremetal.HostOf(&list.Items[i])))
	}
	return hosts
}

// waitFree waits until every host is available, is off, and belongs to no Machine.
func waitFree(ctx context.Context, r *harness.Run) error {
	return r.WaitFor(ctx, "available hosts", func(ctx context.Context) (bool, string, error) {
		var busy []string
		err := harness.Attempt(func() {
			for _, host := range listHosts(ctx, r) {
				if host.State() != baremetal.Available || host.Status.PoweredOn || host.Spec.ConsumerRef != nil {
					busy = append(busy, fmt.Sprintf("%s is %q", host.Name, host.State()))
				}
			}
		})
		return len(busy) == 0, strings.Join(busy, ", "), err
	})
}

// hostsInUse returns the name of the Metal3Machine of each host that has one.
func hostsInUse(ctx context.Context, r *harness.Run) map[string]string {
	consumers := map[string]string{}
	for _, host := range listHosts(ctx, r) {
		if consumer := host.Spec.ConsumerRef; consumer != nil {
			consumers[host.Name] = consumer.Name
		}
	}
	return consumers
}

// checkIdentities records that the template has given each Node the name of its Machine, and Metal3's provider ID.
func checkIdentities(ctx context.Context, c *harness.Cluster) {
	providerIDs := map[string]string{}
	for host, consumer := range hostsInUse(ctx, c.Run) {
		providerIDs[consumer] = fmt.Sprintf("metal3://%s/%s/%s", harness.Namespace, host, consumer)
	}
	var faults []string
	machines := harness.Must(c.ListMachines(ctx))
	for _, m := range machines {
		node := &corev1.Node{}
		harness.Require(c.Workload.Get(ctx, client.ObjectKey{Name: m.Status.NodeRef.Name}, node))
		if node.Name != m.Name || node.Spec.ProviderID != providerIDs[m.Spec.InfrastructureRef.Name] {
			faults = append(faults, fmt.Sprintf("Machine %s has Node %s with %s", m.Name, node.Name, node.Spec.ProviderID))
		}
	}
	c.Run.CheckNone("Nodes", "have their Machine's name, and their host's provider ID", faults, "%d Nodes", len(machines))
}

// deleteCluster deletes the cluster, and records that Metal3 has all hosts back.
func deleteCluster(ctx context.Context, c *harness.Cluster) {
	c.DeleteAll(ctx, "with Metal3")
	err := waitFree(ctx, c.Run)
	c.Run.Check("hosts", "all are available and off", err == nil, "%v", err)
}
