package scenario

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/drover-project/drover/lab/internal/management/manifest"
	"github.com/drover-project/drover/lab/internal/scenario/repository"
	"github.com/drover-project/drover/lab/internal/scenario/timeline"
)

const (
	// managerNodes is the number of nodes: one for each of the three managers, and one for the replacement of any
	// manager. A node runs only one pod.
	managerNodes = 4
	// nextRelease is the version of the upgrade, which contains the same manager.
	nextRelease = "v1.0.99"
)

var installRelease = Scenario{
	Name: "install",
	Purpose: "clusterctl installs a release from a local repository. The managers run as pods with the permissions of the " +
		"manifests, create a cluster from the release's template, and are upgraded.",
	Short: true,
	setup: Setup{Nodes: managerNodes},
	play:  playInstall,
}

func playInstall(ctx context.Context, r *Run) {
	i := r.newInstallation(must(r.Lab.LocalManagementKubeconfig(ctx, "")))
	err := attempt(func() { i.play(ctx) })
	require(errors.Join(err, i.keepLogs(ctx)))
}

func (i *installation) play(ctx context.Context) {
	i.initialise(ctx)
	i.judgeManagers(ctx, i.repository.Drover)
	c := i.createCluster(ctx)
	i.judgeRequests(ctx, c)
	i.judgeLogs(ctx)
	i.upgrade(ctx, c)
	c.deleteAll(ctx, "under the upgraded managers")
	i.judgeLogs(ctx)
	i.remove(ctx)
}

// installation is a management cluster that clusterctl works on.
type installation struct {
	r          *Run
	repository repository.Repository
	kubeconfig string
}

func (r *Run) newInstallation(kubeconfig string) *installation {
	return &installation{r: r, repository: must(repository.Lay(filepath.Join(r.dir, "repository"))), kubeconfig: kubeconfig}
}

// clusterctl runs clusterctl on the management cluster and returns the output.
func (i *installation) clusterctl(ctx context.Context, args ...string) (output string) {
	config := i.repository.Config()
	// What a user sets in the configuration file or in the environment, the manifests' variables take.
	config["CLUSTER_TOPOLOGY"], config["CAPRKE2_DEBUG_LEVEL"] = "true", managerVerbosity
	return i.r.clusterctl(ctx, config, append(args, "--kubeconfig="+i.kubeconfig)...)
}

// managerVerbosity is a flag of Drover's managers that is not at its default, to be found again in their processes.
const managerVerbosity = "2"

// initialise is `clusterctl init`, which waits until the managers are available.
func (i *installation) initialise(ctx context.Context) {
	i.r.Note("clusterctl init: Cluster API %s, rke2 %s", i.repository.Core, i.repository.Drover)
	began := time.Now()
	output := i.clusterctl(ctx, "init", "--core=cluster-api",
		"--bootstrap="+repository.RKE2, "--control-plane="+repository.RKE2, "--infrastructure="+repository.Infrastructure,
		"--wait-providers", "--wait-provider-timeout=300")
	i.r.Figure(timeline.Took("clusterctl init --wait-providers", time.Since(began)))
	for _, provider := range []string{"cluster-api", "bootstrap-rke2", "control-plane-rke2", "infrastructure-lab"} {
		i.r.Check("clusterctl init", "installs "+provider, containsLine(output, "Installing provider", provider), "%s", foundLine(output, provider))
	}
	i.r.Check("clusterctl init", "succeeds", strings.Contains(output, "initialized successfully"), "%s", foundLine(output, "initialized"))
}

// containsLine reports whether one line of text contains all words.
func containsLine(text string, words ...string) bool {
	return slices.ContainsFunc(strings.Split(text, "\n"), func(line string) bool { return containsAll(line, words) })
}

func containsAll(text string, words []string) bool {
	return !slices.ContainsFunc(words, func(word string) bool { return !strings.Contains(text, word) })
}

// foundLine returns the first line of text that contains the word, for a finding.
func foundLine(text, word string) string {
	for line := range strings.Lines(text) {
		if strings.Contains(line, word) {
			return shorten(strings.TrimSpace(line))
		}
	}
	return "no line names " + word
}

// createCluster makes a cluster from the release's own template, as a user would.
func (i *installation) createCluster(ctx context.Context) *Cluster {
	s := Spec{Name: "installed", ControlPlane: "installed-servers", Servers: 1, Workers: 1, Version: versionOld}
	file := filepath.Join(i.r.dir, "cluster.yaml")
	i.clusterctl(ctx, "generate", "cluster", s.Name,
		"--from="+i.repository.Asset("cluster-template-lab.yaml"), "--write-to="+file, "--target-namespace="+namespace, "--kubernetes-version="+s.Version,
		fmt.Sprintf("--control-plane-machine-count=%d", s.Servers), fmt.Sprintf("--worker-machine-count=%d", s.Workers))
	parsed, err := manifest.Load([]string{file}, nil)
	require(err, "the template of the release")
	var objects []client.Object
	for _, o := range parsed {
		objects = append(objects, o.Unstructured)
	}
	began := time.Now()
	c := i.r.createFrom(ctx, s, objects)
	i.r.Check("cluster "+s.Name, "made from the release's template, complete", true, "%d objects, %d server and %d worker after %s",
		len(objects), s.Servers, s.Workers, time.Since(began).Round(time.Second))
	c.CheckMembers(ctx)
	return c
}
