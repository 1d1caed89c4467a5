package adoption

import (
	"context"
	"fmt"
	"time"

	"k8s.io/apimachinery/pkg/util/version"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	"sigs.k8s.io/cluster-api/util/conditions"

	"github.com/drover-project/drover/lab/internal/host/control"
	"github.com/drover-project/drover/lab/internal/scenario/harness"
)

const (
	// restTime is how long nothing may be replaced or rewritten after the start of the provider under test.
	restTime = 10 * time.Minute
	// podRestTime is the same time for managers in pods. Their manifests set no short period, so more time shows no more.
	podRestTime = 2 * time.Minute
	// resyncPeriod is the time between two reconciles of all objects during restTime.
	resyncPeriod = 30 * time.Second
)

// Takeover is the scenario takeover.
var Takeover = harness.Scenario{
	Name: "takeover",
	Purpose: "Drover adopts two clusters with user data, one of a ClusterClass, while clients write. Cluster API restarts, and for ten " +
		"minutes nothing is replaced or rewritten. An upgrade follows. Without --components, a fake CAPRKE2 0.25 creates the " +
		"clusters.",
	Setup: harness.Setup{ProviderLater: true},
	Large: true,
	Play:  playTakeover,
}

func playTakeover(ctx context.Context, r *harness.Run) {
	s := harness.Spec{Name: "taken", Servers: 3, Workers: 1, Version: harness.VersionOld, MaxSurge: 1, DrainSeconds: 300, Users: harness.TemplateUsers}
	seed := seedImitation
	if r.Installed != nil {
		seed = seedRelease
	}
	c, bystander, migrate := seed(ctx, r, s)
	c.RunPods(ctx, harness.StopSeconds)
	c.StartClients(ctx)
	harness.Require(r.WaitFor(ctx, "the Cluster to be available", c.Available))
	untouched := harness.Must(r.Replaceable(ctx, bystander))
	watch := watchTakeover(ctx, c, bystander)
	watch.start(ctx, migrate)
	r.RestartCore(ctx)
	c.ApplyAgain(ctx)
	watch.rest(ctx)
	watch.judge(ctx)
	r.CheckNothingReplaced(ctx, "by the migration", untouched, bystander)
	c.SafeUpgrade(ctx, "An adopted cluster, idle and upgraded")
	watch.judgeUpgrade(ctx)
	if r.Installed != nil {
		goBack(ctx, r, c, bystander)
	}
}

// seedRelease lets the user's release create the clusters. migrate replaces the release by Drover.
func seedRelease(ctx context.Context, r *harness.Run, s harness.Spec) (c, bystander *harness.Cluster, migrate func()) {
	i, drover := r.Installed, r.Installed.Repository.Drover
	if !harness.Must(version.ParseSemantic(i.Version)).LessThan(harness.Must(version.ParseSemantic(drover))) {
		harness.Require(fmt.Errorf("clusterctl upgrades only to later versions: the release is %s, and Drover is %s", i.Version, drover))
	}
	bystander = r.CreateBystander(ctx, harness.BystanderSpec())
	c = r.Create(ctx, s)
	bystander.WaitBystander(ctx)
	return c, bystander, func() {
		harness.Require(i.KeepLogs(ctx))
		r.Note("clusterctl upgrade apply: from the release to Drover %s", drover)
		i.SetProviders(ctx, drover, "upgrade", "apply")
	}
}

// goBack replaces Drover by the user's release, which must accept the servers that Drover created and those it did not.
func goBack(ctx context.Context, r *harness.Run, c, bystander *harness.Cluster) {
	i := r.Installed
	before := harness.Must(r.Replaceable(ctx, c, bystander))
	harness.Require(i.KeepLogs(ctx))
	r.Note("clusterctl delete and init: from Drover back to the release")
	i.Clusterctl(ctx, "delete", "--bootstrap=rke2", "--control-plane=rke2")
	i.SetProviders(ctx, i.Version, "init")
	r.RestartCore(ctx)
	r.CheckNothingReplaced(ctx, "after the way back", before, c, bystander)
}

// seedImitation creates the clusters the way CAPRKE2 does. migrate starts the provider under test.
func seedImitation(ctx context.Context, r *harness.Run, s harness.Spec) (c, bystander *harness.Cluster, migrate func()) {
	s, second := harness.AsCAPRKE2(s), harness.AsCAPRKE2(harness.BystanderSpec())
	r.Imitate(ctx, func(ctx context.Context) {
		bystander = r.CreateBystander(ctx, second)
		c = r.Create(ctx, s)
		bystander.WaitBystander(ctx)
	}, s, second)
	restorePatch(ctx, bystander)
	return c, bystander, func() {
		r.Note("starting the provider under test, with a look at everything every %s", resyncPeriod)
		harness.Require(r.Lab.StartProvider(ctx, control.StartRequest{Args: []string{"--sync-period=" + resyncPeriod.String()}}),
			"start the provider under test")
		bystander.Annotate(ctx, harness.Object(harness.ClusterKind, bystander.Spec.Name, nil), clusterv1.PausedAnnotation, nil)
	}
}

// restorePatch gives the patch of the ClusterClass the user's text, because CAPRKE2 changes only the results of patches.
// The Cluster is paused: no admission runs until the provider under test starts.
func restorePatch(ctx context.Context, c *harness.Cluster) {
	c.Annotate(ctx, harness.Object(harness.ClusterKind, c.Spec.Name, nil), clusterv1.PausedAnnotation, "")
	harness.Require(c.Run.WaitFor(ctx, "the pause of Cluster "+c.Spec.Name, func(ctx context.Context) (bool, string, error) {
		cluster := &clusterv1.Cluster{}
		err := c.Run.Management.Get(ctx, c.Spec.Key(), cluster)
		reason := conditions.GetReason(cluster, clusterv1.ClusterTopologyReconciledCondition)
		return reason == clusterv1.ClusterTopologyReconcilePausedReason, reason, err
	}))
	harness.Patch(ctx, c.Run.Management, harness.Object(harness.ClusterClassKind, c.Spec.Name, nil),
		harness.Fields{"spec": harness.Fields{"patches": harness.BystanderSpec().ClassPatches()}})
}
