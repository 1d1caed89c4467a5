package site

import (
	"context"
	"regexp"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/drover-project/drover/lab/internal/host/control"
	"github.com/drover-project/drover/lab/internal/scenario/harness"
	"github.com/drover-project/drover/lab/internal/scenario/harness/changes"
	"github.com/drover-project/drover/lab/internal/scenario/harness/restores"
	"github.com/drover-project/drover/lab/internal/scenario/probe"
	"github.com/drover-project/drover/lab/internal/scenario/timeline"
)

// MinorRollsBack is the scenario minor-rolls-back.
var MinorRollsBack = harness.Scenario{
	Name: "minor-rolls-back",
	Purpose: "A minor upgrade of the only server fails twice, and the host goes back to its release and its snapshot: without a " +
		"manager, and with power losses before and during the reset. The status names the lost writes, the worker works, and the spec is set back.",
	Setup:        harness.Setup{PowerLosses: true},
	MinorUpgrade: true,
	OneServer:    true,
	Play:         playMinorRollsBack,
}

// earlyCompaction makes a new cluster like one that is older than ten minutes.
var earlyCompaction = harness.Fields{"path": "/etc/rancher/rke2/config.yaml.d/compact.yaml", "content": "kube-apiserver-arg+:\n- etcd-compaction-interval=5s\n"}

var lostSince = regexp.MustCompile(`All writes since (\S+) are lost`)

type rollback struct {
	*changes.InPlace
	harness.Upgrade
	server *clusterv1.Machine
	lost   restores.Losses
}

// startRollback creates a single server with restoreOnFailure, and writes the marker that must survive.
func startRollback(ctx context.Context, r *harness.Run, s harness.Spec) *rollback {
	c := &rollback{Upgrade: harness.Upgrade{From: harness.VersionOld, To: harness.VersionMinor}}
	if harness.Published {
		c.Upgrade = harness.MinorUpgrade
	}
	s.Version, s.InPlace, s.Files = c.From, changes.RequireInPlace, []any{earlyCompaction}
	c.InPlace, c.server = startSingle(ctx, r, s)
	c.Clients.Unexpected = func(w probe.Write) bool { return c.lost.Contain(w.At) }
	c.PatchPlane(ctx, harness.Fields{"rollout": harness.Fields{"inPlace": harness.Fields{"restoreOnFailure": true}}})
	c.ProvidePublished(ctx, c.To)
	harness.Require(restores.WriteMarker(ctx, c.Cluster, "before"))
	return c
}

func playMinorRollsBack(ctx context.Context, r *harness.Run) {
	c := startRollback(ctx, r, harness.Spec{Name: "back"})
	pods := c.RunWorkerPods(ctx)

	c.fail(ctx, "without a manager", func() {
		harness.Require(r.Lab.StopProvider(ctx), "stop the manager")
		loopOnHost(ctx, c.InPlace, c.server, "grep -q Reverted /var/lib/rancher/drover/*/*/switch.result")
		harness.Require(r.Lab.StartProvider(ctx, control.StartRequest{}), "start the manager")
	})
	c.CheckWorkerPods(ctx, pods)
	c.fail(ctx, "with power losses", func() {
		loopOnHost(ctx, c.InPlace, c.server, "test $(ls -d "+keptData+" | wc -l) = 2")
		powerOff(ctx, c.InPlace, c.server)
		powerOn(ctx, c.InPlace, c.server)
		c.WaitOnHost(ctx, c.server, "the boot", "true")
		// The reset has written the data and the keys by then, and has not ended.
		loopOnHost(ctx, c.InPlace, c.server, "test -e "+database+"/reset-flag")
		powerOff(ctx, c.InPlace, c.server)
		powerOn(ctx, c.InPlace, c.server)
	})

	state := changes.HostState{Version: c.To}
	c.Ask(ctx, state)
	c.Reach(ctx, state)
	left := onHost(ctx, c.InPlace, c.server, "ls "+database)
	r.Check("host", "keeps no data of the failures after a good upgrade", !strings.Contains(left, "drover-"), "%s", harness.OneLine(left))
	c.CheckNothingLeft(ctx)
	c.End(ctx, "A minor upgrade rolls itself back")
}

func (c *rollback) fail(ctx context.Context, how string, disturb func()) {
	began := time.Now()
	c.askBadUpgrade(ctx)
	c.followRollback(ctx, how, began, disturb)
}

// askBadUpgrade upgrades with a scheduler that crashes, so that the new release takes writes.
func (c *rollback) askBadUpgrade(ctx context.Context) {
	c.Run.Note("setting version %s with a bad flag", c.To)
	c.Members.AllowReset(true)
	spec := harness.HealthTimeout(c.healthSeconds())
	spec["version"] = c.To
	harness.Mistakes["scheduler"].AddTo(spec)
	c.PatchPlane(ctx, spec)
	c.Run.Log.Append(timeline.Event{Kind: timeline.SpecChanged})
}

// followRollback records that the host goes back to its release and its data. Then it sets the spec back.
func (c *rollback) followRollback(ctx context.Context, how string, began time.Time, disturb func()) {
	r, old := c.Run, changes.HostState{Version: c.From}
	c.WaitNone(ctx, "a write under the new release", func(ctx context.Context) []string {
		node := &corev1.Node{}
		harness.Require(c.Workload.Get(ctx, client.ObjectKey{Name: c.server.Status.NodeRef.Name}, node))
		if node.Status.NodeInfo.KubeletVersion != c.To {
			return []string{"the kubelet has the previous release"}
		}
		harness.Require(client.IgnoreAlreadyExists(restores.WriteMarker(ctx, c.Cluster, "after")))
		return nil
	})
	disturb()
	message := c.WaitForOperator(ctx, "restored the previous release").Message
	r.Figure(timeline.Took("rollback "+how, time.Since(began)))
	since, err := time.Parse(time.RFC3339, append(lostSince.FindStringSubmatch(message), "", "")[1])
	r.Check("status", "says which writes are lost", err == nil && since.After(began.Add(-time.Second)), "%s", harness.Shorten(message))
	c.lost.Add(since)
	c.WaitHost(ctx, old)
	restores.CheckKept(ctx, c.Cluster, "data "+how)

	r.Note("setting the spec back")
	spec := harness.HealthTimeout(nil)
	spec["version"] = c.From
	spec["serverConfig"] = harness.Fields{"kubeScheduler": nil}
	c.PatchPlane(ctx, spec)
	r.Log.Append(timeline.Event{Kind: timeline.SpecChanged})
	c.Reach(ctx, old)
	c.EndReset(ctx)
	c.CheckNothingLeft(ctx)
}

// healthSeconds is long enough for a first start of the new release.
func (c *rollback) healthSeconds() int {
	if harness.Published {
		return 4 * changes.ShortHealthSeconds
	}
	return 2 * changes.ShortHealthSeconds
}

// hasMarker reports whether the data contain a marker.
func hasMarker(ctx context.Context, c *changes.InPlace, name string) (has bool) {
	c.WaitNone(ctx, "an answer about "+name, func(ctx context.Context) []string {
		err := c.Workload.Get(ctx, client.ObjectKeyFromObject(restores.Marker(name)), restores.Marker(name))
		has = err == nil
		if !has && !apierrors.IsNotFound(err) {
			return []string{err.Error()}
		}
		return nil
	})
	return has
}
