package harness

import (
	"context"
	"fmt"
	"net"
	"os/exec"
	"strings"

	"k8s.io/client-go/rest"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/drover-project/drover/lab/internal/host"
	"github.com/drover-project/drover/lab/internal/host/control"
	"github.com/drover-project/drover/lab/internal/infra"
	"github.com/drover-project/drover/lab/internal/machine"
	"github.com/drover-project/drover/lab/internal/management"
	"github.com/drover-project/drover/lab/internal/scenario/repository"
)

// Scenario is one scripted run.
type Scenario struct {
	Name string
	// Purpose says what happens, for `lab scenario list` and docs/reference/scenarios.md.
	Purpose string
	// Short is true if `make test-all` runs the scenario. These are the shortest scenarios for each kind of event.
	Short bool
	// Large is true if the clusters have four or more servers, besides replacements, or if a second lab can starve their
	// programs. `make qualify` leaves room for that.
	Large bool
	// OneServer is true if the only cluster has one server. `make qualify` lets such a scenario with RKE2 itself share the computer.
	OneServer bool
	// Plugin is true if the steps run the plugin, and Pages are the files in docs that they read, from the root of the
	// checkout. `make qualify` gives the scenario no others, and repeats it after a change of these.
	Plugin bool
	Pages  []string
	// Programs are the programs of the computer that the scenario needs, with their packages in Debian.
	Programs map[string]string
	// Helm is true if the scenario needs helm, of which Debian has no package.
	Helm bool
	// Image is an image whose program the user must bring with --image, empty for none.
	Image string
	// InfrastructureImage is the image of an infrastructure provider, empty for none. The user must bring its program
	// with --image, and its release with --infrastructure.
	InfrastructureImage string
	// Setup configures the lab. The zero value is the usual configuration.
	Setup Setup
	// Start starts the lab, if the start is part of what the scenario tests. Most scenarios leave it nil.
	Start StartFunc
	// Components is the release that clusterctl installs first, nil for none.
	Components *repository.Components
	// MinorUpgrade is true if the scenario needs published releases of two minor versions.
	MinorUpgrade bool
	// PodNetwork is true if the scenario needs the images of flannel, in published releases of two Kubernetes versions.
	PodNetwork bool
	// Lacks is why the scenario can't be played. The scenario then fails without a lab.
	Lacks error
	// WithoutModel leaves out the comparison of the decision trace with the model.
	WithoutModel bool
	// Play runs the steps. A step that fails ends the run.
	Play func(ctx context.Context, r *Run)
}

// Setup configures the lab of a scenario.
type Setup struct {
	// Provider is the directory of the provider under test, "" for Drover.
	Provider string
	// ProviderLater leaves the processes of the provider under test, its admission and its conversion out, until
	// StartProvider is called. Its kinds are there.
	ProviderLater bool
	// Nodes is the number of nodes of the management cluster. If positive, neither Cluster API nor the provider under
	// test is installed. The infrastructure provider starts when its kinds and the kinds of Cluster API exist.
	Nodes int
	// Images are further images that the nodes can run.
	Images host.Images
	// Hosts is the number of empty machines, which no provider has made. Only a lab with Nodes has them.
	Hosts int
	// Infrastructure is the directory with the user's release of an infrastructure provider, "" for none.
	Infrastructure string
	// Releases is a directory with published releases of RKE2, which machines run; "" for the lab's own RKE2.
	Releases string
	// S3 starts an S3 service beside the first management cluster.
	S3 bool
	// Metal3 starts Metal3's provider, and the lab's bare-metal operator.
	Metal3 bool
	// InPlaceHooks lets Cluster API update workers through the runtime extension of the provider under test.
	InPlaceHooks bool
	// PowerLosses is for scenarios that boot a killed host again. With root, its disk loses what was not synced.
	PowerLosses bool
}

// Lab is a running lab, as far as scenarios need one.
type Lab interface {
	// Management is the client configuration of the management cluster.
	Management() *rest.Config
	// DialContext opens a connection to an address inside the lab.
	DialContext(ctx context.Context, network, address string) (net.Conn, error)
	// Listen returns a listener at a free port inside the lab, for a mock that runs in this process.
	Listen(ctx context.Context) (net.Listener, error)
	// Inside returns a command of the computer that runs in the network of the lab.
	Inside(ctx context.Context, program string, args ...string) (*exec.Cmd, error)
	// Exec runs a command inside a machine and returns its combined output and exit code.
	Exec(ctx context.Context, machine string, argv ...string) (output string, exitCode int, err error)
	// WriteFile writes a file inside a machine.
	WriteFile(ctx context.Context, machine, path string, content []byte) error
	// Machines describes the machines that exist.
	Machines(ctx context.Context) ([]machine.Info, error)
	// MachineNames lists the machines that exist.
	MachineNames(ctx context.Context) ([]string, error)
	// Disturb kills, freezes or cuts off a machine, or ends that.
	Disturb(ctx context.Context, machine string, fault control.Fault) error
	// Balancers lists all load balancers with their backends.
	Balancers(ctx context.Context) ([]infra.Balancer, error)
	// DisturbBalancer makes the load balancer of a Cluster silent, or ends that.
	DisturbBalancer(ctx context.Context, cluster client.ObjectKey, fault control.Fault) error
	// StopProvider ends the processes of the provider under test, with SIGKILL.
	StopProvider(ctx context.Context) error
	// StartProvider starts the provider under test, and returns when the provider is ready and its webhooks are
	// configured. Call StartProvider in a lab with ProviderLater, or after StopProvider.
	StartProvider(ctx context.Context, request control.StartRequest) error
	// RestartCore restarts Cluster API's manager in a management cluster without nodes.
	RestartCore(ctx context.Context) error
	// AddManagement starts one more management cluster, on which everything runs that runs on the first one, and returns
	// its client configuration. The machines and load balancers of the lab are common to all.
	AddManagement(ctx context.Context, name string) (*rest.Config, error)
	// LocalManagementKubeconfig writes a kubeconfig of a management cluster, "" for the first, that programs outside of
	// the lab can use until ctx ends.
	LocalManagementKubeconfig(ctx context.Context, name string) (path string, err error)
	// LocalWorkloadKubeconfig does the same for a cluster whose objects are in the named management cluster.
	LocalWorkloadKubeconfig(ctx context.Context, management string, cluster client.ObjectKey) (path string, err error)
	// PrepareManagement prepares a workload cluster for `clusterctl init`.
	PrepareManagement(ctx context.Context, cluster client.ObjectKey) error
	// S3 is the access to the S3 service of a lab whose Setup has S3.
	S3() management.S3
	// PID is the root of the lab's process tree.
	PID() int
	// Down ends everything.
	Down(ctx context.Context) error
}

// StartFunc starts a lab in a run directory. Progress is reported to say.
type StartFunc func(ctx context.Context, dir string, setup Setup, say func(string)) (Lab, error)

// Images returns the images whose programs the user must bring.
func (s Scenario) Images() []string {
	return strings.Fields(s.Image + " " + s.InfrastructureImage)
}

// Missing returns what the user must add before the scenario can run, nil for nothing.
func (s Scenario) Missing(brought *UserRelease) error {
	var flags []string
	for _, image := range s.Images() {
		if !brought.Images.Has(image) {
			flags = append(flags, "--image "+image+"=BINARY")
		}
	}
	if s.InfrastructureImage != "" && brought.Infrastructure == "" {
		flags = append(flags, "--"+InfrastructureFlag+" DIR")
	}
	if len(flags) == 0 {
		return nil
	}
	return fmt.Errorf("scenario %s needs files that the lab does not build; add %s", s.Name, strings.Join(flags, " "))
}
