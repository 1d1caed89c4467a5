package install

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"time"

	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/drover-project/drover/lab/internal/management/manifest"
	"github.com/drover-project/drover/lab/internal/scenario/harness"
)

// nextRelease is the version of the upgrade, which contains the same manager.
const nextRelease = "v1.0.99"

// Release is the scenario install.
var Release = harness.Scenario{
	Name: "install",
	Purpose: "clusterctl installs a release. The managers run as pods with only the permissions of the manifests, create a cluster " +
		"from the release's template, and answer the dry run of a restore. Then clusterctl upgrades and deletes the providers.",
	Short: true,
	Setup: harness.Setup{Nodes: harness.ManagerNodes},
	Play:  playInstall,
}

func playInstall(ctx context.Context, r *harness.Run) {
	i := r.NewInstallation(harness.Must(r.Lab.LocalManagementKubeconfig(ctx, "")))
	err := harness.Attempt(func() { play(ctx, i) })
	harness.Require(errors.Join(err, i.KeepLogs(ctx)))
}

func play(ctx context.Context, i *harness.Installation) {
	i.Initialise(ctx)
	judgeManagers(ctx, i, i.Repository.Drover)
	c := createCluster(ctx, i)
	judgeRequests(ctx, i, c)
	i.CheckLogs(ctx)
	upgrade(ctx, i, c)
	c.DeleteAll(ctx, "under the upgraded managers")
	i.CheckLogs(ctx)
	remove(ctx, i)
}

// createCluster makes a cluster from the release's own template, as a user would.
func createCluster(ctx context.Context, i *harness.Installation) *harness.Cluster {
	s := harness.Spec{Name: "installed", ControlPlane: "installed", Servers: 1, Workers: 1, Version: harness.VersionOld}
	file := filepath.Join(i.Run.Dir, "cluster.yaml")
	i.Clusterctl(ctx, "generate", "cluster", s.Name,
		"--from="+i.Repository.Asset("cluster-template-lab.yaml"), "--write-to="+file,
		"--target-namespace="+harness.Namespace, "--kubernetes-version="+s.Version,
		fmt.Sprintf("--control-plane-machine-count=%d", s.Servers), fmt.Sprintf("--worker-machine-count=%d", s.Workers))
	parsed, err := manifest.Load([]string{file}, nil)
	harness.Require(err, "the template of the release")
	var objects []client.Object
	for _, o := range parsed {
		objects = append(objects, o.Unstructured)
	}
	began := time.Now()
	c := i.Run.CreateFrom(ctx, s, objects)
	i.Run.Check("cluster "+s.Name, "made from the release's template, complete", true, "%d objects, %d server and %d worker after %s",
		len(objects), s.Servers, s.Workers, time.Since(began).Round(time.Second))
	c.CheckMembers(ctx)
	return c
}
