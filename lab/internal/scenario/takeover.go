package scenario

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	"k8s.io/apimachinery/pkg/util/version"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	"sigs.k8s.io/cluster-api/util/conditions"

	"github.com/drover-project/drover/lab/internal/host/control"
	"github.com/drover-project/drover/lab/internal/scenario/formerprovider"
)

const (
	// restTime is how long nothing may be replaced or rewritten after the start of the provider under test.
	restTime = 10 * time.Minute
	// podRestTime is the same time for managers in pods. Their manifests set no short period, so more time shows no more.
	podRestTime = 2 * time.Minute
	// resyncPeriod is the time between two reconciles of all objects during restTime.
	resyncPeriod = 30 * time.Second
)

var takeover = Scenario{
	Name: "takeover",
	Purpose: "Drover adopts two clusters of CAPRKE2, one of a ClusterClass, while clients write. Cluster API restarts, and " +
		"nothing is replaced or rewritten. An upgrade follows.",
	setup: Setup{ProviderLater: true},
	play:  playTakeover,
}

func playTakeover(ctx context.Context, r *Run) {
	s := Spec{Name: "taken", Servers: 3, Workers: 1, Version: versionOld, MaxSurge: 1, DrainSeconds: 300, Users: templateUsers}
	seed := r.seedImitation
	if r.installed != nil {
		seed = r.seedRelease
	}
	c, bystander, migrate := seed(ctx, s)
	c.runPods(ctx, stopSeconds)
	c.startClients(ctx)
	require(r.WaitFor(ctx, "the Cluster to be available", c.available))
	untouched := must(r.replaceable(ctx, bystander))
	watch := c.watchTakeover(ctx, bystander)
	watch.start(ctx, migrate)
	r.restartCore(ctx)
	c.applyAgain(ctx)
	watch.rest(ctx)
	watch.judge(ctx)
	r.checkNothingReplaced(ctx, "by the migration", untouched, bystander)
	c.safeUpgrade(ctx, "An adopted cluster, at rest and upgraded")
	watch.judgeUpgrade(ctx)
	if r.installed != nil {
		r.goBack(ctx, c, bystander)
	}
}

// seedRelease lets the user's release create the clusters. migrate replaces the release by Drover.
func (r *Run) seedRelease(ctx context.Context, s Spec) (c, bystander *Cluster, migrate func()) {
	i, drover := r.installed, r.installed.repository.Drover
	if !must(version.ParseSemantic(i.version)).LessThan(must(version.ParseSemantic(drover))) {
		require(fmt.Errorf("clusterctl upgrades only to later versions: the release is %s, and Drover is %s", i.version, drover))
	}
	bystander = r.createBystander(ctx, bystanderSpec())
	c = r.Create(ctx, s)
	bystander.waitBystander(ctx)
	return c, bystander, func() {
		require(i.keepLogs(ctx))
		r.Note("clusterctl upgrade apply: from the release to Drover %s", drover)
		i.setProviders(ctx, drover, "upgrade", "apply")
	}
}

// goBack replaces Drover by the user's release, which must accept the servers that Drover created and those it did not.
func (r *Run) goBack(ctx context.Context, c, bystander *Cluster) {
	i := r.installed
	before := must(r.replaceable(ctx, c, bystander))
	require(i.keepLogs(ctx))
	r.Note("clusterctl delete and init: from Drover back to the release")
	i.clusterctl(ctx, "delete", "--bootstrap=rke2", "--control-plane=rke2")
	i.setProviders(ctx, i.version, "init")
	r.restartCore(ctx)
	r.checkNothingReplaced(ctx, "after the way back", before, c, bystander)
}

// imitate plays CAPRKE2 for the clusters with these specs while the steps create them. The first error ends all work.
func (r *Run) imitate(ctx context.Context, steps func(context.Context), specs ...Spec) {
	// Without an error, the probes that the steps start run as long as ctx.
	ctx, abort := context.WithCancelCause(ctx)
	abortOn := func(err error) error {
		if err != nil {
			abort(err)
		}
		return err
	}
	faults := make([]error, len(specs))
	var builders sync.WaitGroup
	for i, s := range specs {
		builders.Go(func() {
			provider := formerprovider.Provider{Client: r.Management, Dial: r.Lab.DialContext, Cluster: s.key(), Say: r.say}
			faults[i] = abortOn(provider.Build(ctx))
		})
	}
	err := abortOn(attempt(func() { steps(ctx) }))
	builders.Wait()
	require(errors.Join(append(faults, err)...), "create clusters as CAPRKE2 does")
	r.Note("CAPRKE2 has finished, and stops")
}

// seed creates a cluster the way CAPRKE2 does, and returns when all servers and workers are ready.
func (r *Run) seed(ctx context.Context, s Spec) (c *Cluster) {
	s = asCAPRKE2(s)
	r.imitate(ctx, func(ctx context.Context) { c = r.Create(ctx, s) }, s)
	return c
}

// seedImitation creates the clusters the way CAPRKE2 does. migrate starts the provider under test.
func (r *Run) seedImitation(ctx context.Context, s Spec) (c, bystander *Cluster, migrate func()) {
	s, second := asCAPRKE2(s), asCAPRKE2(bystanderSpec())
	r.imitate(ctx, func(ctx context.Context) {
		bystander = r.createBystander(ctx, second)
		c = r.Create(ctx, s)
		bystander.waitBystander(ctx)
	}, s, second)
	bystander.restorePatch(ctx)
	return c, bystander, func() {
		r.Note("starting the provider under test, with a look at everything every %s", resyncPeriod)
		require(r.Lab.StartProvider(ctx, control.StartRequest{Args: []string{"--sync-period=" + resyncPeriod.String()}}), "start the provider under test")
		bystander.annotate(ctx, object(clusterKind, bystander.Spec.Name, nil), clusterv1.PausedAnnotation, nil)
	}
}

// asCAPRKE2 returns a spec as the admission of CAPRKE2 stores it: with a format, and a line break before each list.
func asCAPRKE2(s Spec) Spec {
	s.APICheck, s.Format = true, "cloud-config"
	if s.Users != "" {
		s.Users = "\n" + s.Users
	}
	if s.PatchedUsers != "" {
		s.PatchedUsers = "\n" + s.PatchedUsers
	}
	return s
}

// restorePatch gives the patch of the ClusterClass the user's text, because CAPRKE2 changes only the results of patches.
// The Cluster is paused: no admission runs until the provider under test starts.
func (c *Cluster) restorePatch(ctx context.Context) {
	c.annotate(ctx, object(clusterKind, c.Spec.Name, nil), clusterv1.PausedAnnotation, "")
	require(c.r.WaitFor(ctx, "the pause of Cluster "+c.Spec.Name, func(ctx context.Context) (bool, string, error) {
		cluster := &clusterv1.Cluster{}
		err := c.r.Management.Get(ctx, c.Spec.key(), cluster)
		reason := conditions.GetReason(cluster, clusterv1.ClusterTopologyReconciledCondition)
		return reason == clusterv1.ClusterTopologyReconcilePausedReason, reason, err
	}))
	patch(ctx, c.r.Management, object(clusterClassKind, c.Spec.Name, nil), fields{"spec": fields{"patches": bystanderSpec().classPatches()}})
}
