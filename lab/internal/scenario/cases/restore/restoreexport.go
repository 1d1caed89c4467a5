package restore

import (
	"context"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"time"

	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/lab/internal/beside"
	"github.com/drover-project/drover/lab/internal/host/control"
	"github.com/drover-project/drover/lab/internal/scenario/harness"
	"github.com/drover-project/drover/lab/internal/scenario/harness/restores"
	"github.com/drover-project/drover/lab/internal/scenario/timeline"
)

// IntoNewManagement is the scenario restore-into-new-management-cluster.
var IntoNewManagement = harness.Scenario{
	Name: "restore-into-new-management-cluster",
	Purpose: "All servers and the management cluster are lost. With the commands of the guide to disaster recovery, the exported file " +
		"and a snapshot bring the cluster back in a new management cluster. Old kubeconfigs still work.",
	Setup:  harness.Setup{S3: true},
	Plugin: true,
	Play:   playRestoreIntoNewManagement,
}

// playRestoreIntoNewManagement runs the commands of docs/operate/restore.md#disaster-recovery. Nothing else writes to the new
// management cluster.
func playRestoreIntoNewManagement(ctx context.Context, r *harness.Run) {
	c, file := createWithSnapshot(ctx, r, "burned")
	name, exported := c.Spec.Name, filepath.Join(r.Dir, "exported.yaml")
	kubectl(ctx, r, "", "drover", "export", name, "-n", harness.Namespace, "--output-file", exported)
	mode := harness.Must(os.Stat(exported)).Mode()
	r.Check("exported file", "only its owner can read it", mode == 0o600, "%s", mode)
	burnDown(ctx, r, c)

	began := time.Now()
	kubectl(ctx, r, harness.SecondPlane, "create", "-f", exported)
	checkWaitsForRestore(ctx, c)
	// The probes of the scenario follow the restore in place of the command.
	kubectl(ctx, r, harness.SecondPlane, "drover", "restore", name, "-n", harness.Namespace, "--file", file, "--name", "back", "--yes", "--wait=false")
	order := &restores.Restore{Run: r, Object: harness.Object(harness.RestoreKind, "back", nil), Wait: r.WaitFor}
	old := c.Workload
	c = r.CreateFrom(ctx, c.Spec, nil)
	order.ExpectEnd(ctx, "Completed")
	r.Figure(timeline.Took("from an empty management cluster to a complete cluster", time.Since(began)))
	restores.CheckKept(ctx, c, "data")
	c.Workload = old
	restores.CheckKept(ctx, c, "a kubeconfig from before")
	c.WaitNodesGone(ctx)
	c.CheckMembers(ctx)
}

// checkWaitsForRestore records that the exported objects alone start no server.
func checkWaitsForRestore(ctx context.Context, c *harness.Cluster) {
	refuses := func(w controlplanev1.Wait) bool { return w.Rule == "never_reinitialize_cluster" }
	var machines []clusterv1.Machine
	c.WaitNone(ctx, "the control plane to ask for a restore", func(ctx context.Context) []string {
		waits := c.TypedPlane(ctx).Status.Waits
		machines = harness.Must(c.ListMachines(ctx))
		if len(machines) > 0 || slices.ContainsFunc(waits, refuses) {
			return nil
		}
		return []string{"it waits for " + harness.Text(waits)}
	})
	c.Run.Check("control plane", "starts no empty cluster", len(machines) == 0, "Machines: %v", harness.MachineNames(machines))
}

// burnDown destroys all hosts, and goes on with another management cluster.
func burnDown(ctx context.Context, r *harness.Run, c *harness.Cluster) {
	target := r.AddManagement(ctx)
	r.Note("all hosts and the manager of the first management cluster are destroyed")
	c.Stop()
	harness.Require(r.Lab.StopProvider(ctx), "end the manager")
	// The load balancer outlives the site, as a DNS name would, and its previous owner does nothing any more.
	c.Annotate(ctx, c.Spec.InfraCluster(), clusterv1.PausedAnnotation, "scenario")
	for _, m := range harness.Must(c.Servers(ctx)) {
		c.Disturb(ctx, &m, control.Kill)
	}
	r.Management = target
}

// kubectl runs the real kubectl, with the plugin, against a management cluster: "" for the first. The output is
// reported as progress, and a failure ends the run.
func kubectl(ctx context.Context, r *harness.Run, management string, args ...string) {
	r.Note("kubectl %s", strings.Join(args, " "))
	ctx, cancel := context.WithTimeout(ctx, harness.Patience)
	defer cancel()
	cmd := exec.CommandContext(ctx, harness.Must(beside.Program("kube")), append([]string{"kubectl"}, args...)...)
	plugins := filepath.Dir(r.PluginFile())
	cmd.Env = append(cmd.Environ(), "KUBECONFIG="+harness.Must(r.Lab.LocalManagementKubeconfig(ctx, management)),
		"PATH="+plugins+string(os.PathListSeparator)+os.Getenv("PATH"), "KUBECTL_KUBERC=false", "KUBECACHEDIR="+filepath.Join(r.Dir, "kubectl-cache"))
	words, end := r.Speaker("kubectl")
	cmd.Stdout, cmd.Stderr = words, words
	err := cmd.Run()
	end()
	harness.Require(err, "kubectl", strings.Join(args, " "))
}
