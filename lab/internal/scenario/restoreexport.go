package scenario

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
	"github.com/drover-project/drover/lab/internal/scenario/timeline"
)

var restoreIntoNewManagement = Scenario{
	Name: "restore-into-new-management-cluster",
	Purpose: "A site burns down, with the servers and the management cluster: a new management cluster, the exported file and a " +
		"snapshot in a bucket bring the cluster back, and old kubeconfigs still work.",
	setup: Setup{S3: true},
	play:  playRestoreIntoNewManagement,
}

// playRestoreIntoNewManagement runs the commands of docs/operate/disaster-recovery.md. Nothing else writes to the new
// management cluster.
func playRestoreIntoNewManagement(ctx context.Context, r *Run) {
	c, file := r.createWithSnapshot(ctx, "burned")
	name, exported := c.Spec.Name, filepath.Join(r.dir, "exported.yaml")
	r.kubectl(ctx, "", "drover", "export", name, "-n", namespace, "--output-file", exported)
	mode := must(os.Stat(exported)).Mode()
	r.Check("exported file", "only its owner can read it", mode == 0o600, "%s", mode)
	r.burnDown(ctx, c)

	began := time.Now()
	r.kubectl(ctx, secondPlane, "create", "-f", exported)
	c.checkWaitsForRestore(ctx)
	// The probes of the scenario follow the restore in place of the command.
	r.kubectl(ctx, secondPlane, "drover", "restore", name, "-n", namespace, "--file", file, "--name", "back", "--yes", "--wait=false")
	order := &restore{r: r, object: object(restoreKind, "back", nil), wait: r.WaitFor}
	old := c.Workload
	c = r.createFrom(ctx, c.Spec, nil)
	order.expectEnd(ctx, "Completed")
	r.Figure(timeline.Took("from an empty management cluster to a complete cluster", time.Since(began)))
	c.checkKept(ctx, "data")
	c.Workload = old
	c.checkKept(ctx, "a kubeconfig from before")
	c.WaitNodesGone(ctx)
	c.CheckMembers(ctx)
}

// checkWaitsForRestore records that the exported objects alone start no server.
func (c *Cluster) checkWaitsForRestore(ctx context.Context) {
	refuses := func(w controlplanev1.Wait) bool { return w.Rule == "never_reinitialize_cluster" }
	var machines []clusterv1.Machine
	c.waitNone(ctx, "the control plane to ask for a restore", func(ctx context.Context) []string {
		waits := c.typedPlane(ctx).Status.Waits
		if machines = must(c.machines(ctx)); len(machines) > 0 || slices.ContainsFunc(waits, refuses) {
			return nil
		}
		return []string{"it waits for " + text(waits)}
	})
	c.r.Check("control plane", "starts no empty cluster", len(machines) == 0, "Machines: %v", machineNames(machines))
}

// burnDown destroys all hosts, and goes on with another management cluster.
func (r *Run) burnDown(ctx context.Context, c *Cluster) {
	target := r.addManagement(ctx)
	r.Note("all hosts and the manager of the first management cluster are destroyed")
	c.stop()
	require(r.Lab.StopProvider(ctx), "end the manager")
	// The load balancer outlives the site, as a DNS name would, and its former owner does nothing any more.
	c.annotate(ctx, c.Spec.infraCluster(), clusterv1.PausedAnnotation, "scenario")
	for _, m := range must(c.servers(ctx)) {
		c.disturb(ctx, &m, control.Kill)
	}
	r.Management = target
}

// kubectl runs the real kubectl, with the plugin, against a management cluster: "" for the first. The output is
// reported as progress, and a failure ends the run.
func (r *Run) kubectl(ctx context.Context, management string, args ...string) {
	r.Note("kubectl %s", strings.Join(args, " "))
	ctx, cancel := context.WithTimeout(ctx, patience)
	defer cancel()
	cmd := exec.CommandContext(ctx, must(beside.Program("kube")), append([]string{"kubectl"}, args...)...)
	plugins := filepath.Dir(must(beside.Program("kubectl-drover")))
	cmd.Env = append(cmd.Environ(), "KUBECONFIG="+must(r.Lab.LocalManagementKubeconfig(ctx, management)),
		"PATH="+plugins+string(os.PathListSeparator)+os.Getenv("PATH"), "KUBECTL_KUBERC=false", "KUBECACHEDIR="+filepath.Join(r.dir, "kubectl-cache"))
	words, end := r.speaker("kubectl")
	cmd.Stdout, cmd.Stderr = words, words
	err := cmd.Run()
	end()
	require(err, "kubectl", strings.Join(args, " "))
}
