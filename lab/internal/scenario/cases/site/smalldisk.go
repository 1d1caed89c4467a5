package site

import (
	"context"
	"fmt"
	"regexp"
	"strconv"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/drover-project/drover/lab/internal/scenario/harness"
	"github.com/drover-project/drover/lab/internal/scenario/harness/changes"
	"github.com/drover-project/drover/lab/internal/scenario/timeline"
)

// RollbackOnSmallDisk is the scenario rollback-small-disk.
var RollbackOnSmallDisk = harness.Scenario{
	Name: "rollback-small-disk",
	Purpose: "etcd of the only server has a small disk of its own, which blocks a minor upgrade before anything changes. With just " +
		"the free space that Drover asks for, the upgrade fails, and the host goes back to its release and its data.",
	MinorUpgrade: true,
	OneServer:    true,
	Play:         playRollbackOnSmallDisk,
}

const (
	// ballast is the number of large ConfigMaps. With them, a copy of the data that Drover does not count fills the disk.
	ballast = 120
	// tooLittle is enough free space for etcd's next log file, but not for a rollback (MiB).
	tooLittle = 160
)

var askedSpace = regexp.MustCompile(`less than (\d+) MiB of free space`)

func playRollbackOnSmallDisk(ctx context.Context, r *harness.Run) {
	// A tmpfs needs no root, and can get any size while etcd runs.
	mount := "mkdir -p " + database + " && mount -t tmpfs -o size=2g,mode=0700 etcd " + database
	// A scheduled snapshot would take the space that the scenario leaves.
	c := startRollback(ctx, r, harness.Spec{Name: "small", Commands: []any{mount}, BackupConfig: harness.Fields{"disableAutomaticSnapshots": true}})
	c.addBallast(ctx)
	r.Note("leaving %d MiB free on the disk of etcd, and later what Drover asks for", tooLittle)
	c.leaveFree(ctx, tooLittle)
	files := "cd " + database + " && find . -maxdepth 2 -type f ! -path './etcd/*' -o -maxdepth 1 -name 'drover-*'"
	before, began := onHost(ctx, c.InPlace, c.server, files), time.Now()
	hasStopped := func() bool { return timeline.Count(r.Log.Events(), began, changes.Stops) > 0 }

	c.askBadUpgrade(ctx)
	c.WaitNone(ctx, "a wait that names the free space", func(ctx context.Context) []string {
		if c.askedSpace(ctx) == 0 && !hasStopped() {
			return []string{harness.Text(c.TypedPlane(ctx).Status.Waits)}
		}
		return nil
	})
	after := onHost(ctx, c.InPlace, c.server, files)
	r.Check("server", "is not touched with too little space", !hasStopped() && after == before, "RKE2 has stopped: %t, files: %q", hasStopped(), after)
	r.CheckNone("server", "has the previous release", changes.HostFaults(ctx, c.Cluster, changes.HostState{Version: c.From}), "%s", c.From)

	given := 0
	c.WaitNone(ctx, "the upgrade to begin", func(ctx context.Context) []string {
		if hasStopped() {
			return nil
		}
		// etcd can grow until Drover's next attempt.
		if asked := c.askedSpace(ctx); asked > 0 {
			c.leaveFree(ctx, asked)
			given = asked
		}
		return []string{fmt.Sprintf("%d MiB are free", given)}
	})
	c.followRollback(ctx, fmt.Sprintf("with %d MiB of free space", given), began, func() {})
	c.checkBallast(ctx)
	c.End(ctx, "A rollback on a small disk")
}

// askedSpace returns the free space that a wait asks for (MiB), 0 for none.
func (c *rollback) askedSpace(ctx context.Context) int {
	found := askedSpace.FindStringSubmatch(harness.Text(c.TypedPlane(ctx).Status.Waits))
	if found == nil {
		return 0
	}
	return harness.Must(strconv.Atoi(found[1]))
}

// leaveFree resizes the disk of etcd. One more MiB is for rounding.
func (c *rollback) leaveFree(ctx context.Context, mib int) {
	onHost(ctx, c.InPlace, c.server, fmt.Sprintf("mount -o remount,size=$(($(df -m --output=used %[1]s | tail -n 1) + %[2]d))m %[1]s", database, mib+1))
}

var ballastLabel = map[string]string{"ballast": "true"}

func (c *rollback) addBallast(ctx context.Context) {
	c.Run.Note("writing %d large ConfigMaps", ballast)
	for i := range ballast {
		harness.Create(ctx, c.Workload, &corev1.ConfigMap{
			ObjectMeta: metav1.ObjectMeta{Namespace: metav1.NamespacePublic, Name: fmt.Sprint("ballast-", i), Labels: ballastLabel},
			Data:       map[string]string{"data": strings.Repeat("x", 900<<10)},
		})
	}
}

func (c *rollback) checkBallast(ctx context.Context) {
	list := &metav1.PartialObjectMetadataList{TypeMeta: metav1.TypeMeta{APIVersion: "v1", Kind: "ConfigMapList"}}
	harness.Require(c.Workload.List(ctx, list, client.MatchingLabels(ballastLabel)))
	c.Run.Check("data", "are complete", len(list.Items) == ballast, "%d of %d large ConfigMaps", len(list.Items), ballast)
}
