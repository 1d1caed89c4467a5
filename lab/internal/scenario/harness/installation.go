package harness

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/client-go/kubernetes"

	"github.com/drover-project/drover/lab/internal/scenario/repository"
	"github.com/drover-project/drover/lab/internal/scenario/timeline"
)

// managerVerbosity is a flag of Drover's managers that is not at its default, to be found again in their processes.
const managerVerbosity = "2"

// ManagerNodes is the number of nodes: one for each of the three managers, and one for the replacement of any
// manager. A node runs only one pod.
const ManagerNodes = 4

// install installs Cluster API, the infrastructure provider and a release with clusterctl.
func (r *Run) install(ctx context.Context, components *repository.Components) {
	i := r.NewInstallation(Must(r.Lab.LocalManagementKubeconfig(ctx, "")))
	Require(i.Repository.Add(components))
	r.Installed = &InstalledRelease{Installation: i, Version: components.Version}
	r.Note("clusterctl init: Cluster API %s, and the release as %s", i.Repository.Core, components.Version)
	i.SetProviders(ctx, components.Version, "init", "--core=cluster-api", "--infrastructure="+repository.Infrastructure)
}

// InstalledRelease is the user's release in the management cluster.
type InstalledRelease struct {
	*Installation
	Version string
}

// SetProviders runs a command of clusterctl for a version of both providers, and waits until their webhooks answer.
func (i *Installation) SetProviders(ctx context.Context, version string, command ...string) {
	release := repository.RKE2 + ":" + version
	i.Clusterctl(ctx, append(command, "--bootstrap="+release, "--control-plane="+release,
		"--wait-providers", fmt.Sprintf("--wait-provider-timeout=%d", Patience/2/time.Second))...)
	i.Run.WaitWebhooks(ctx)
}

// Installation is a management cluster that clusterctl works on.
type Installation struct {
	Run        *Run
	Repository repository.Repository
	Kubeconfig string
}

// NewInstallation writes a repository for clusterctl to the run directory. Nothing is installed yet.
func (r *Run) NewInstallation(kubeconfig string) *Installation {
	return &Installation{Run: r, Repository: Must(repository.Lay(filepath.Join(r.Dir, "repository"))), Kubeconfig: kubeconfig}
}

// Clusterctl runs clusterctl on the management cluster and returns the output.
func (i *Installation) Clusterctl(ctx context.Context, args ...string) (output string) {
	config := i.Repository.Config()
	// What a user sets in the configuration file or in the environment, the manifests' variables take.
	config["CLUSTER_TOPOLOGY"], config["CAPRKE2_DEBUG_LEVEL"] = "true", managerVerbosity
	return i.Run.Clusterctl(ctx, config, append(args, "--kubeconfig="+i.Kubeconfig)...)
}

// Initialise is `clusterctl init`, which waits until the managers are available.
func (i *Installation) Initialise(ctx context.Context) {
	i.Run.Note("clusterctl init: Cluster API %s, rke2 %s", i.Repository.Core, i.Repository.Drover)
	began := time.Now()
	output := i.Clusterctl(ctx, "init", "--core=cluster-api",
		"--bootstrap="+repository.RKE2, "--control-plane="+repository.RKE2, "--infrastructure="+repository.Infrastructure,
		"--wait-providers", "--wait-provider-timeout=300")
	i.Run.Figure(timeline.Took("clusterctl init --wait-providers", time.Since(began)))
	for _, provider := range []string{"cluster-api", "bootstrap-rke2", "control-plane-rke2", "infrastructure-lab"} {
		i.Run.Check("clusterctl init", "installs "+provider, ContainsLine(output, "Installing provider", provider), "%s", FoundLine(output, provider))
	}
	i.Run.Check("clusterctl init", "succeeds", strings.Contains(output, "initialized successfully"), "%s", FoundLine(output, "initialized"))
}

// ManagerDeployment is a Deployment that clusterctl has installed.
type ManagerDeployment struct {
	Namespace, Name string
	// Drover is true for the managers of the release.
	Drover bool
	// Argument is an argument that the manifest sets from a variable, with the value of this scenario.
	Argument string
}

// ManagerDeployments are the managers of Cluster API and of both providers.
var ManagerDeployments = []ManagerDeployment{
	{Namespace: "capi-system", Name: "capi-controller-manager", Argument: "ClusterTopology=true"},
	{Namespace: "rke2-bootstrap-system", Name: "rke2-bootstrap-controller-manager", Drover: true, Argument: "--v=" + managerVerbosity},
	{Namespace: "rke2-control-plane-system", Name: "rke2-control-plane-controller-manager", Drover: true, Argument: "--v=" + managerVerbosity},
}

// KeepLogs puts the managers' logs beside the others of the lab.
func (i *Installation) KeepLogs(ctx context.Context) error {
	return i.EachPod(ctx, func(pod *corev1.Pod, log string) error {
		return os.WriteFile(filepath.Join(i.Run.Dir, "logs", pod.Name+".log"), []byte(log), 0o644)
	})
}

// EachPod calls do with every manager's pod and its log. Pods of deleted Deployments are ignored.
func (i *Installation) EachPod(ctx context.Context, do func(pod *corev1.Pod, log string) error) error {
	api, err := kubernetes.NewForConfig(i.Run.Lab.Management())
	if err != nil {
		return fmt.Errorf("client of the management cluster: %w", err)
	}
	pods := &corev1.PodList{}
	if err := i.Run.Management.List(ctx, pods); err != nil {
		return fmt.Errorf("list pods: %w", err)
	}
	for _, pod := range pods.Items {
		if pod.DeletionTimestamp != nil {
			continue
		}
		stream, err := api.CoreV1().Pods(pod.Namespace).GetLogs(pod.Name, &corev1.PodLogOptions{}).Stream(ctx)
		if apierrors.IsNotFound(err) {
			continue
		}
		if err != nil {
			return fmt.Errorf("log of %s: %w", pod.Name, err)
		}
		log, err := io.ReadAll(stream)
		if err := errors.Join(err, stream.Close()); err != nil {
			return fmt.Errorf("log of %s: %w", pod.Name, err)
		}
		if err := do(&pod, string(log)); err != nil {
			return err
		}
	}
	return nil
}

// CheckLogs records whether the API server has refused a manager something, and whether a manager has crashed.
func (i *Installation) CheckLogs(ctx context.Context) {
	Require(i.EachPod(ctx, func(pod *corev1.Pod, log string) error {
		var refused []string
		for line := range strings.Lines(log) {
			if strings.Contains(line, "forbidden") {
				refused = append(refused, Shorten(strings.TrimSpace(line)))
			}
		}
		first := ""
		if len(refused) > 0 {
			first = ", the first: " + refused[0]
		}
		i.Run.Check(pod.Namespace, "its rights suffice", len(refused) == 0, "%d refusals in the log%s", len(refused), first)
		crash := crashOf(pod)
		i.Run.Check(pod.Namespace, "never crashed", crash == "", "%s", cmp.Or(crash, "no crash"))
		return nil
	}))
}

// crashOf returns how a manager ended by itself, empty if none did. The kubelet ends one that does not answer its probes in
// time, as happens on a busy computer: the exit code is 0 or that of a signal.
func crashOf(pod *corev1.Pod) string {
	for _, c := range pod.Status.ContainerStatuses {
		if last := c.LastTerminationState.Terminated; last != nil && !slices.Contains([]int32{0, 128 + 9, 128 + 15}, last.ExitCode) {
			return fmt.Sprintf("%s ended with exit code %d", c.Name, last.ExitCode)
		}
	}
	return ""
}
