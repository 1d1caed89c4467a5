package sshhosts

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/drover-project/drover/lab/internal/machine/guest"
	"github.com/drover-project/drover/lab/internal/scenario/harness"
	"github.com/drover-project/drover/lab/internal/scenario/harness/guide"
	"github.com/drover-project/drover/lab/internal/scenario/harness/vip"
	"github.com/drover-project/drover/lab/internal/scenario/timeline"
)

// provider is the name that clusterctl has for k0smotron.
const provider = "k0sproject-k0smotron"

// downloaded is the template that the reader has fetched from the release.
const downloaded = "cluster-template-ssh.yaml"

// Guide is the scenario ssh-hosts.
var Guide = harness.Scenario{
	Name: "ssh-hosts",
	Purpose: "A shell runs every command of the guide for three hosts and SSH, with the real k0smotron, kube-vip, sshd and sudo. " +
		"The cluster gets a backup, an upgrade in place, a reinstalled server and a worker, and leaves clean hosts. Needs root.",
	Programs: map[string]string{
		"bash": "bash", "nsenter": "util-linux", "ip": "iproute2", "ssh": "openssh-client", "/usr/sbin/sshd": "openssh-server", "sudo": "sudo",
	},
	Image:               vip.KubeVIPImage,
	InfrastructureImage: "quay.io/k0sproject/k0smotron",
	// The provider's manager takes the spare node.
	Setup:  harness.Setup{Nodes: harness.ManagerNodes, Hosts: len(allHosts), S3: true},
	Plugin: true,
	Pages:  []string{"docs/ssh-hosts.md"},
	Play:   play,
}

func play(ctx context.Context, r *harness.Run) {
	if os.Geteuid() != 0 {
		harness.Require(errors.New("sshd and sudo need several users: run the scenario as root"))
	}
	management := r.NewInstallation(harness.Must(r.Lab.LocalManagementKubeconfig(ctx, "")))
	releases := harness.Must(management.Repository.WithInfrastructure(provider, r.Setup.Infrastructure))
	w := newWorkstation(ctx, r, releases)
	reader := w.openGuide(ctx, r)
	defer reader.Close()
	fillIn(ctx, r, reader, w)

	err := harness.Attempt(func() {
		r.Note("installing Cluster API and Drover")
		management.SetProviders(ctx, releases.Drover, "init", "--core=cluster-api")
		saveTrace := r.TraceInstalledManager(ctx)
		c := create(ctx, r, reader, w)
		backUp(ctx, c, reader)
		upgrade(ctx, c, reader)
		reinstall(ctx, c, reader)
		addWorker(ctx, c, reader)
		c.End(ctx, harness.VersionNew)
		c.CheckReplaced(1)
		remove(ctx, c, reader)
		saveTrace(ctx)
	})
	harness.Require(errors.Join(err, management.KeepLogs(ctx), keepHostLogs(ctx, r)))
	reader.CheckEnd(r)
}

// fillIn prepares the hosts, and replaces the examples of the page.
func fillIn(ctx context.Context, r *harness.Run, reader *guide.Reader, w workstation) {
	for i, name := range allHosts {
		reader.FillIn(fmt.Sprint("192.0.2.1", i+1), prepareHost(ctx, r, name, w.ownKey()+".pub"))
	}
	s3 := r.Lab.S3()
	for example, value := range map[string]string{
		"192.0.2.10": vip.Address, "eth0": guest.Interface,
		"s3.example.com": s3.Endpoint, "example-snapshots": s3.Bucket, "ACCESS_KEY": s3.AccessKey, "SECRET_KEY": s3.SecretKey,
	} {
		reader.FillIn(example, value)
	}
}

func create(ctx context.Context, r *harness.Run, reader *guide.Reader, w workstation) *harness.Cluster {
	reader.Paste(ctx, "clusterctl init")
	reader.Paste(ctx, "ssh-keygen")
	reader.Paste(ctx, "clusterctl generate cluster")
	ca := &corev1.Secret{ObjectMeta: metav1.ObjectMeta{Namespace: harness.Namespace, Name: "s3-ca"}, Data: map[string][]byte{"ca.pem": r.Lab.S3().CA}}
	harness.Create(ctx, r.Management, ca)
	editManifest(filepath.Join(w.clone, "demo.yaml"), ca.Name)
	reader.Paste(ctx, "kubectl apply")

	// Unlike the commands of the page, the scenario's waits go on while there is progress.
	c := r.CreateFrom(ctx, harness.Spec{Name: "demo", Servers: len(serverHosts), Version: harness.VersionOld}, nil)
	checkNodes(c, reader.Paste(ctx, "get nodes"), harness.VersionOld)
	checkOneHolder(ctx, c, "at the start")
	for _, name := range serverHosts {
		checkFiles(ctx, c, name)
	}
	c.WaitNodesSettled(ctx)
	c.CoverServers(ctx)
	c.StartClients(ctx)
	return c
}

// checkNodes records that a step has listed each server as ready, with a version.
func checkNodes(c *harness.Cluster, step guide.Step, version string) {
	for _, name := range serverHosts {
		line := harness.FoundLine(step.Output, name)
		words := strings.Fields(line)
		c.Run.Check(step.Location, "shows "+name+" ready at "+version, slices.Contains(words, "Ready") && slices.Contains(words, version), "%s", line)
	}
}

func backUp(ctx context.Context, c *harness.Cluster, reader *guide.Reader) {
	c.Run.Note("taking a backup")
	reader.Paste(ctx, "kubectl drover snapshot")
	c.CheckTold(ctx, harness.ControlPlaneKind.GroupVersion().WithKind("RKE2Snapshot"), "before-upgrade", "Available", "True")
}

func upgrade(ctx context.Context, c *harness.Cluster, reader *guide.Reader) {
	c.Run.Note("upgrading in place")
	began := time.Now()
	reader.Paste(ctx, "kubectl drover upgrade")
	c.WaitComplete(ctx, c.Spec.Servers, harness.VersionNew)
	checkNodes(c, reader.Paste(ctx, "get nodes"), harness.VersionNew)
	c.Run.Figure(timeline.Took("upgrade in place", time.Since(began)))
	created := timeline.ServersCreated(c.Run.Log.Events())
	c.Run.Check("control plane", "the upgrade replaces no Machine", created == c.Spec.Servers, "%d servers were ever created", created)
	checkOneHolder(ctx, c, "after the upgrade")
}

func reinstall(ctx context.Context, c *harness.Cluster, reader *guide.Reader) {
	r, name := c.Run, serverHosts[1]
	r.Note("reinstalling %s", name)
	oldMachine, oldNode := serverOn(ctx, c, name)
	const oldData = "/var/lib/rancher/rke2/server/db/of-the-previous-machine"
	harness.Must(r.Script(ctx, name, "touch "+oldData))
	r.Log.Append(timeline.Event{Kind: timeline.DeletionAsked, Machine: oldMachine.Name})
	reader.Paste(ctx, "kubectl delete machine")
	c.WaitComplete(ctx, c.Spec.Servers, harness.VersionNew)

	machine, node := serverOn(ctx, c, name)
	r.Check(name, "has a new Machine", machine.UID != oldMachine.UID, "%s after %s", machine.Name, oldMachine.Name)
	r.Check(name, "has a new Node that takes pods", node.UID != oldNode.UID && !node.Spec.Unschedulable,
		"%s after %s, cordoned %t", node.UID, oldNode.UID, node.Spec.Unschedulable)
	_, err := r.Script(ctx, name, "test ! -e "+oldData)
	r.Check(name, "has none of the previous data", err == nil, "%v", err)
	checkFiles(ctx, c, name)
	checkOneHolder(ctx, c, "after the reinstallation")
}

// serverOn returns the Machine and the Node of a host.
func serverOn(ctx context.Context, c *harness.Cluster, name string) (*clusterv1.Machine, *corev1.Node) {
	servers, node := harness.Must(c.Servers(ctx)), &corev1.Node{}
	i := slices.IndexFunc(servers, func(m clusterv1.Machine) bool { return m.Status.NodeRef.Name == name })
	if i < 0 {
		harness.Require(fmt.Errorf("no server has the Node %s", name))
	}
	harness.Require(c.Workload.Get(ctx, client.ObjectKey{Name: name}, node))
	return &servers[i], node
}

func addWorker(ctx context.Context, c *harness.Cluster, reader *guide.Reader) {
	c.Run.Note("adding a worker")
	reader.Paste(ctx, "patch machinedeployment")
	c.Spec.Workers = 1
	c.WaitComplete(ctx, c.Spec.Servers, harness.VersionNew)
	workers := c.Workers(ctx)
	onItsHost := len(workers) == 1 && workers[0].Status.NodeRef.Name == workerHost
	c.Run.Check(workerHost, "is the only worker", onItsHost, "%v", harness.MachineNames(workers))
}

func remove(ctx context.Context, c *harness.Cluster, reader *guide.Reader) {
	c.Run.Note("deleting the cluster")
	reader.Paste(ctx, "kubectl delete cluster")
	c.Stop()
	c.Run.CheckNone("cluster demo", "no Machine is left", harness.MachineNames(harness.Must(c.ListMachines(ctx))), "after the page's commands")
	checkClean(ctx, c.Run)
}
