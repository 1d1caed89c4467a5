package site

import (
	"context"
	"path"
	"slices"
	"strings"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	"sigs.k8s.io/controller-runtime/pkg/client"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/lab/internal/scenario/harness"
	"github.com/drover-project/drover/lab/internal/scenario/harness/changes"
	"github.com/drover-project/drover/lab/internal/scenario/harness/restores"
	"github.com/drover-project/drover/lab/internal/scenario/probe"
	"github.com/drover-project/drover/lab/internal/scenario/timeline"
)

// RestoreLocal is the scenario restore-local.
var RestoreLocal = harness.Scenario{
	Name: "restore-local",
	Purpose: "The only server has no bucket. Its snapshots are listed, and a damaged one is refused. A restore that does not become " +
		"healthy goes back to the present data. Restores succeed while Drover is killed after each step, and with a power loss.",
	Setup:     harness.Setup{PowerLosses: true},
	Plugin:    true,
	OneServer: true,
	Play:      playRestoreLocal,
}

// snapshots is not RKE2's default, which minor-rolls-back uses.
const snapshots = "/var/lib/rancher/backup/"

type localRestore struct {
	*changes.InPlace
	server *clusterv1.Machine
	file   string
	asked  time.Time
	lost   restores.Losses
}

func playRestoreLocal(ctx context.Context, r *harness.Run) {
	c := &localRestore{}
	spec := harness.Spec{
		Name: "local", Version: harness.VersionOld, MaxSurge: 1,
		BackupConfig: harness.Fields{"scheduleCron": "* * * * *", "retention": "30", "directory": path.Clean(snapshots)},
	}
	if harness.Published { // only these releases run etcd in a container of its own
		spec.Profile = "etcd"
	}
	c.InPlace, c.server = startSingle(ctx, r, spec)
	c.Clients.Unexpected = func(w probe.Write) bool { return c.lost.Contain(w.At) }
	pods := c.RunWorkerPods(ctx)
	harness.Require(restores.WriteMarker(ctx, c.Cluster, "before"))
	c.asked = time.Now()
	c.file = restores.TakeSnapshot(ctx, c.Cluster, "first", r.WaitFor)
	harness.Require(restores.WriteMarker(ctx, c.Cluster, "after"))
	c.checkDryRuns(ctx)
	c.goBack(ctx)

	c.WithKills(ctx, "restore", func() { c.complete(ctx, c.confirm(ctx, "killed")) })
	c.CheckWorkerPods(ctx, pods)
	c.checkListed(ctx)

	harness.Require(restores.WriteMarker(ctx, c.Cluster, "after"))
	order := c.confirm(ctx, "power")
	loopOnHost(ctx, c.InPlace, c.server, "ls -d "+keptData)
	powerOff(ctx, c.InPlace, c.server)
	powerOn(ctx, c.InPlace, c.server)
	c.complete(ctx, order)
	left := onHost(ctx, c.InPlace, c.server, "ls "+snapshots+" /var/lib/rancher/rke2/server/db")
	r.Check("host", "keeps the snapshot, and no copy", strings.Contains(left, c.file) && !strings.Contains(left, "drover-kept"), "%s", harness.OneLine(left))
	c.End(ctx, "Restores without a bucket")
}

func (c *localRestore) checkDryRuns(ctx context.Context) {
	const damaged = "damaged-host-1700000000"
	onHost(ctx, c.InPlace, c.server, "head -c -4096 "+snapshots+c.file+" >"+snapshots+damaged)
	plugin := c.Run.Plugin(ctx, c.server.Spec.InfrastructureRef.Name)
	output, code := plugin("restore local --verify-only --file " + damaged + " -n " + harness.Namespace)
	c.Run.Check("dry run", "refuses a damaged file", code != 0 && strings.Contains(output, "the dry run has failed"), "%s", harness.OneLine(output))
	output, code = plugin("restore local --verify-only --snapshot first -n " + harness.Namespace)
	c.Run.Check("dry run", "passes, and deletes no Machine", code == 0 && strings.Contains(output, "no Machine"), "%s", harness.OneLine(output))
}

// goBack makes RKE2 fail as long as the host keeps other data.
func (c *localRestore) goBack(ctx context.Context) {
	const dropIn = "/etc/systemd/system/rke2-server.service.d/scenario.conf"
	onHost(ctx, c.InPlace, c.server, "mkdir -p $(dirname "+dropIn+") && printf '%s\\n' '[Service]' 'ExecStartPre=/bin/sh -c \"! ls -d "+keptData+"\"' >"+dropIn+" && systemctl daemon-reload")
	c.PatchPlane(ctx, harness.HealthTimeout(2*changes.ShortHealthSeconds))
	c.confirm(ctx, "unhealthy").ExpectEnd(ctx, "Refused")
	c.PatchPlane(ctx, harness.HealthTimeout(nil))
	c.WaitComplete(ctx, 1, c.Spec.Version)
	c.waitForNoRecord(ctx)
	c.Run.Check("data", "are the present ones after a restore that has failed", hasMarker(ctx, c.InPlace, "after"), "ConfigMap after")
	onHost(ctx, c.InPlace, c.server, "rm "+dropIn+" && systemctl daemon-reload")
}

func (c *localRestore) waitForNoRecord(ctx context.Context) {
	c.WaitNone(ctx, "the record of the restart to go", func(ctx context.Context) []string {
		return strings.Fields(harness.Must(c.Servers(ctx))[0].Annotations[controlplanev1.ChangeAnnotation])
	})
}

func (c *localRestore) confirm(ctx context.Context, name string) *restores.Restore {
	var order *restores.Restore
	// The webhooks are away while the manager restarts.
	c.WaitNone(ctx, "the request", func(ctx context.Context) []string {
		order = restores.Create(ctx, c.Run, c.Spec, name, restores.FileSource(c.file))
		return nil
	})
	order.WaitFor(ctx, "SnapshotVerified", metav1.ConditionTrue)
	c.Members.AllowReset(true)
	c.Run.Log.Append(timeline.Event{Kind: timeline.SpecChanged}) // another request
	c.WaitNone(ctx, "the confirmation", func(ctx context.Context) []string {
		order.AcceptLoss(ctx)
		return nil
	})
	return order
}

func (c *localRestore) complete(ctx context.Context, order *restores.Restore) {
	began := time.Now()
	order.ExpectEnd(ctx, "Completed")
	c.lost.Add(c.asked)
	c.EndReset(ctx)
	c.Run.Figure(timeline.Took("restore "+order.Object.GetName(), time.Since(began)))
	restores.CheckKept(ctx, c.Cluster, "data after restore "+order.Object.GetName())
	c.CheckNothingLeft(ctx)
}

// checkListed records that a scheduled snapshot has an object, and that status warns of the disk.
func (c *localRestore) checkListed(ctx context.Context) {
	c.WaitNone(ctx, "an RKE2Snapshot of a scheduled snapshot", func(ctx context.Context) []string {
		list := &controlplanev1.RKE2SnapshotList{}
		harness.Require(c.Run.Management.List(ctx, list, client.InNamespace(harness.Namespace), client.HasLabels{controlplanev1.ScheduledSnapshotLabel}))
		if !slices.ContainsFunc(list.Items, func(s controlplanev1.RKE2Snapshot) bool {
			return s.Status.OnHost && strings.Contains(s.Status.File, "etcd-snapshot")
		}) {
			return []string{"none is listed"}
		}
		return nil
	})
	output, _ := c.Run.Plugin(ctx, c.server.Spec.InfrastructureRef.Name)("status -n " + harness.Namespace)
	c.Run.Check("status", "says that the backup dies with the disk", strings.Contains(harness.OneLine(output), "dies with the disk"), "%s", harness.OneLine(output))
}
