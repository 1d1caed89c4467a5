package quickstart

import (
	"context"
	"errors"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/drover-project/drover/lab/internal/scenario/harness"
)

// Page is the scenario quickstart.
var Page = harness.Scenario{
	Name: "quickstart",
	Purpose: "A shell runs every command of the quickstart, from an empty management cluster to an upgraded server. The upgrade " +
		"gets the checks of single-server-replace.",
	Short:    true,
	Programs: map[string]string{"bash": "bash", "nsenter": "util-linux"},
	Start:    start,
	Plugin:   true,
	Pages:    []string{"docs/quickstart.md"},
	Play:     play,
}

func play(ctx context.Context, r *harness.Run) {
	reader := r.Lab.(*reader)
	err := harness.Attempt(func() { useLab(ctx, r, reader) })
	// The last block deletes the logs.
	logs := os.CopyFS(filepath.Join(r.Dir, "logs", "lab"), os.DirFS(reader.Folder().Logs()))
	harness.Require(errors.Join(err, logs, (&harness.Installation{Run: r}).KeepLogs(ctx)))

	reader.Paste(ctx, "bin/lab down")
	var files []string
	for _, entry := range harness.Must(os.ReadDir(reader.clone)) {
		files = append(files, entry.Name())
	}
	r.Check("clone", "no file of the quickstart is left", slices.Equal(files, []string{"bin"}), "%v", files)
	reader.CheckEnd(r)
}

func useLab(ctx context.Context, r *harness.Run, reader *reader) {
	reader.Paste(ctx, "bin/lab shell")
	reader.Paste(ctx, "clusterctl init")
	saveTrace := r.TraceInstalledManager(ctx)

	s := harness.Spec{Name: "demo", Servers: 1, Version: harness.VersionOld, DrainSeconds: 60}
	reader.Paste(ctx, "apply -f -")
	reader.Paste(ctx, "get nodes").CheckSample(r)
	c := r.CreateFrom(ctx, s, nil)
	// Other scenarios keep the workstation busy, so the deletion of the Node needs more time than the default.
	c.PatchPlane(ctx, harness.Fields{"machineTemplate": harness.Fields{"spec": harness.Fields{"deletion": s.Deletion()}}})

	c.ReplaceOnlyServer(ctx, "The quickstart", func(ctx context.Context) { upgrade(ctx, c, reader) })
	c.CheckReplaced(1)
	r.Check("etcd", "the members' own counters were read", c.Removals.Members() > 0, "%d members", c.Removals.Members())

	reader.Paste(ctx, "delete cluster")
	c.CheckDeleted(ctx, "by the quickstart")
	c.WaitNone(ctx, "the templates to be deleted", func(ctx context.Context) []string {
		return slices.Sorted(maps.Keys(harness.Must(harness.ObjectsOf(ctx, r.Management, s.Name, harness.GraphKinds))))
	})
	saveTrace(ctx)
}

func upgrade(ctx context.Context, c *harness.Cluster, reader *reader) {
	r := c.Run
	reader.Paste(ctx, "kubectl drover upgrade").CheckSample(r)
	nodes := reader.Paste(ctx, "get nodes")
	nodes.CheckSample(r)
	onlyNew := strings.Contains(nodes.Output, harness.VersionNew) && !strings.Contains(nodes.Output, harness.VersionOld)
	r.Check("Node", "has the new version", onlyNew, "%s", harness.FoundLine(nodes.Output, harness.VersionNew))
	c.WaitComplete(ctx, c.Spec.Servers, harness.VersionNew)
}
