package teams

import (
	"context"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/lab/internal/scenario/harness"
	"github.com/drover-project/drover/lab/internal/scenario/harness/changes"
	"github.com/drover-project/drover/lab/internal/scenario/harness/restores"
	"github.com/drover-project/drover/lab/internal/scenario/timeline"
)

// busyTeam does its usual work.
type busyTeam struct {
	*team
	canary, production *harness.Cluster
}

// spec returns a cluster of the team with one server, in a wave.
func (t *team) spec(name string, order int) harness.Spec {
	return harness.Spec{
		Namespace: t.name, Name: name, Servers: 1, Version: harness.VersionOld, MaxSurge: 1, DrainSeconds: 60,
		Annotations: map[string]string{controlplanev1.RolloutOrderAnnotation: strconv.Itoa(order)},
	}
}

// specs change in place, so that the lab never has more than three servers.
func (b *busyTeam) specs() (canary, production harness.Spec) {
	canary, production = b.spec("canary", 0), b.spec("production", 100)
	canary.InPlace, production.InPlace = changes.Prefer, changes.Prefer
	production.Backups = new(b.r.Lab.S3())
	return canary, production
}

func (b *busyTeam) apply(ctx context.Context) {
	canary, production := b.specs()
	credentials := harness.InNamespace(b.name, restores.Credentials(*production.Backups))
	harness.Create(ctx, b.operator, slices.Concat(credentials, canary.Objects(), production.Objects())...)
}

func (b *busyTeam) awaitClusters(ctx context.Context) {
	canary, production := b.specs()
	b.canary, b.production = b.r.CreateFrom(ctx, canary, nil), b.r.CreateFrom(ctx, production, nil)
	for _, c := range []*harness.Cluster{b.canary, b.production} {
		harness.Patch(ctx, b.operator, c.PlaneAt(harness.ControlPlaneKind.Version), harness.Fields{
			"metadata": harness.Fields{"labels": harness.Fields{"product": "shop"}},
			"spec":     harness.Fields{"rollout": harness.Fields{"minHealthySeconds": 10}},
		})
		awaitSettled(ctx, c, harness.VersionOld)
	}
}

// verdictOf returns the verdict about the current spec, zero if there is none yet.
func verdictOf(plane *controlplanev1.RKE2ControlPlane) controlplanev1.Verdict {
	if plane.Status.ObservedGeneration != plane.Generation || plane.Status.Verdict == nil {
		return controlplanev1.Verdict{}
	}
	return *plane.Status.Verdict
}

// awaitSettled waits until a cluster needs nothing, and its server runs a version.
func awaitSettled(ctx context.Context, c *harness.Cluster, version string) {
	c.WaitNone(ctx, c.Spec.Name+" to settle", func(ctx context.Context) []string {
		if v := verdictOf(c.TypedPlane(ctx)); v.State != controlplanev1.VerdictSettled {
			return []string{fmt.Sprintf("%s: %s", v.State, v.Message)}
		}
		return changes.HostFaults(ctx, c, changes.HostState{Version: version})
	})
	c.WaitComplete(ctx, c.Spec.Servers, version)
}

// upgrade gives both clusters the version with one command, and records the order of their changes.
func (b *busyTeam) upgrade(ctx context.Context) {
	b.r.Note("%s upgrades both clusters to %s", b.name, harness.VersionNew)
	began := time.Now()
	b.operator.must(ctx, "kubectl drover upgrade -l product=shop --yes --no-wait --version "+harness.VersionNew)
	b.viewer.shell(ctx, "kubectl drover status -o wide || true; kubectl drover explain production")
	awaitSettled(ctx, b.canary, harness.VersionNew)
	awaitSettled(ctx, b.production, harness.VersionNew)
	b.r.Figure(timeline.Took(fmt.Sprintf("upgrade in two waves, with a soak time of %s", soakTime), time.Since(began)))

	var order []string
	for _, e := range b.r.Log.Events() {
		cluster, _, _ := strings.Cut(e.Machine, "-")
		if e.At.After(began) && (e.Begins(timeline.StepSwitch) || e.Begins(timeline.NoChange)) {
			order = append(order, cluster+" "+e.Object)
		}
	}
	want := []string{"canary Switch", "canary none", "production Switch", "production none"}
	b.r.Check(b.name, "production restarts after the change of the canary has ended", slices.Equal(order, want), "%s", strings.Join(order, ", "))
}

// restore takes production back to a snapshot.
func (b *busyTeam) restore(ctx context.Context) {
	c := b.production
	b.r.Note("%s takes a snapshot of production, and restores it", b.name)
	previous := harness.MachineNames(harness.Must(c.Servers(ctx)))
	harness.Require(restores.WriteMarker(ctx, c, "before"))
	began := time.Now()
	b.operator.must(ctx, "kubectl drover snapshot production --name backup")
	b.r.Figure(timeline.Took("snapshot beside the slow dry runs", time.Since(began)))
	harness.Require(restores.WriteMarker(ctx, c, "after"))

	began = time.Now()
	b.restorer.must(ctx, "kubectl drover restore production --snapshot backup --yes")
	b.r.Figure(timeline.Took("dry run and restore beside the slow dry runs", time.Since(began)))
	awaitSettled(ctx, c, harness.VersionNew)
	restores.CheckKept(ctx, c, "production")
	b.r.CheckNone("production", "no previous server is left", harness.Must(c.Remaining(ctx, previous)), "%v", previous)
	for _, c := range []*harness.Cluster{b.canary, c} {
		c.CheckMembers(ctx)
		c.CheckVoters(ctx)
	}
}

// checkViewer records that a user without Secrets is told what the manager knows: the cluster is healthy.
func (b *busyTeam) checkViewer(ctx context.Context) {
	var output string
	var code int
	// On a busy computer, the manager itself may miss an answer of etcd.
	b.production.WaitNone(ctx, "a steady status of production", func(look context.Context) []string {
		before := b.production.TypedPlane(look)
		output, code = b.viewer.shell(ctx, "kubectl drover explain production")
		if v := verdictOf(before); v.State != controlplanev1.VerdictSettled || b.production.TypedPlane(ctx).ResourceVersion != before.ResourceVersion {
			return []string{fmt.Sprintf("%s: %s", v.State, v.Message)}
		}
		return nil
	})
	b.r.Step("%s", output)
	first, _, _ := strings.Cut(output, "\n")
	b.r.Check(b.viewer.name, "explain gives the stored answer: settled", code == 0, "exit code %d: %s", code, first)
	b.r.Check(b.viewer.name, "explain calls nothing unreachable", !strings.Contains(output, "unreachable"), "%s", harness.FoundLine(output, "unreachable"))
	b.viewer.must(ctx, "kubectl drover status -o wide")
	for _, u := range b.users() {
		u.shell(ctx, "kubectl drover status -o json || true; kubectl drover explain canary -o json")
	}
}
