package scenario

import (
	"context"
	"fmt"
	"net"
	"os/exec"
	"slices"
	"strings"

	"k8s.io/client-go/rest"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/drover-project/drover/lab/internal/host"
	"github.com/drover-project/drover/lab/internal/host/control"
	"github.com/drover-project/drover/lab/internal/infra"
	"github.com/drover-project/drover/lab/internal/management"
	"github.com/drover-project/drover/lab/internal/scenario/repository"
)

// Scenario is one scripted run.
type Scenario struct {
	Name string
	// Purpose is one sentence, shown by `lab scenario list`.
	Purpose string
	// Short is true if `make test` runs the scenario. These are the shortest scenarios for each kind of event.
	Short bool
	// Programs are the programs of the computer that the scenario needs, with their packages in Debian.
	Programs map[string]string
	// Image is an image whose program the user must bring with --image, empty for none.
	Image string
	// setup configures the laboratory. The zero value is the usual configuration.
	setup Setup
	// components is the release that clusterctl installs first, nil for none.
	components *repository.Components
	// minorUpgrade is true if the scenario needs published releases of two minor versions.
	minorUpgrade bool
	// lacks is why the scenario can't be played. The scenario then fails without a laboratory.
	lacks error
	// withoutModel leaves out the comparison of the decision trace with the model.
	withoutModel bool
	// play runs the steps. A step that fails ends the run.
	play func(ctx context.Context, r *Run)
}

// Setup configures the laboratory of a scenario.
type Setup struct {
	// Provider is the folder of the provider under test, "" for Drover.
	Provider string
	// ProviderLater leaves the processes of the provider under test, its admission and its conversion out, until
	// StartProvider is called. Its kinds are there.
	ProviderLater bool
	// Nodes is the number of nodes of the management cluster. If positive, neither Cluster API nor the provider under
	// test is installed. The infrastructure provider starts when its kinds and the kinds of Cluster API exist.
	Nodes int
	// Images are further images that the nodes can run.
	Images host.Images
	// Releases is a folder with published releases of RKE2, which machines run; "" for the laboratory's own RKE2.
	Releases string
	// S3 starts an S3 service beside the first management cluster.
	S3 bool
	// InPlaceHooks lets Cluster API update workers through the runtime extension of the provider under test.
	InPlaceHooks bool
}

// All returns the scenarios in the order of their runs. The longest scenarios come early, so that others run at the
// same time.
func All() []Scenario {
	return []Scenario{
		rotateKeys, rotateToken, rotateCertificates,
		foundingBug, takeover, moveCluster, selfHosted, selfHostedSingle, clusterClassUpgrade,
		badChangeSurgeZero, badChangeReverted,
		inPlaceThree, inPlacePowerLoss, inPlaceManagerKilled, inPlaceWorkers, inPlaceBadFlag, inPlaceSingle,
		rotateKeysSingle, rotateSecretbox, rotateCertificatesSingle, rotateTokenSingle, rotateTokenAdopted,
		fleetHalts, maintenanceWindow, moveInRollout,
		kubeVIP, kubeVIPInPlace, kubeVIPStatic, addressStays,
		steady, deleteCluster, serverReboots, managerKilled, etcdBroken, allDeleted, surgeZero, scale313, managerUpgraded,
		foundingBugControl, clockSkew, specErrorAndFailedServer,
		slowDisk, hostKilledDraining, nodeDeletedRunning, nodeDeletedLeaving, endpointBlackhole, hostKilledRemoved, unhealthyReplaced,
		pausedMidRemoval, externalDatastore, hostUnreported, legacyEtcd, fixedNames, singleServerReplace, installRelease, ignitionBoot,
		restoreBesideGit, restoreRollsBack, restoreSameHost, scheduledSnapshots,
		restoreAfterQuorumLoss, restoreKilledHalfway, restoreIntoNewManagement, restoreWrongToken, resetByHand, snapshotBeforeUpgrade,
		behindHAProxy,
		inPlaceFailed, upgradedByAnotherTool,
		onlyServerDeleted, onlyServerUnhealthy, voterWithoutNode,
	}
}

// listed returns All, and the scenarios that run only on published releases.
func listed() []Scenario { return slices.Concat(All(), onlyOnReleases) }

// Find returns the scenarios with these names.
func Find(names ...string) ([]Scenario, error) {
	all := listed()
	var out []Scenario
	for _, name := range names {
		i := slices.IndexFunc(all, func(s Scenario) bool { return s.Name == name })
		if i < 0 {
			var known []string
			for _, s := range all {
				known = append(known, s.Name)
			}
			return nil, fmt.Errorf("no scenario is called %q; there are: %s", name, strings.Join(known, ", "))
		}
		out = append(out, all[i])
	}
	return out, nil
}

// Lab is a running laboratory, as far as scenarios need one.
type Lab interface {
	// Management is the client configuration of the management cluster.
	Management() *rest.Config
	// DialContext opens a connection to an address inside the laboratory.
	DialContext(ctx context.Context, network, address string) (net.Conn, error)
	// Inside returns a command of the computer that runs in the network of the laboratory.
	Inside(ctx context.Context, program string, args ...string) (*exec.Cmd, error)
	// Exec runs a command inside a machine and returns its combined output and exit code.
	Exec(ctx context.Context, machine string, argv ...string) (output string, exitCode int, err error)
	// WriteFile writes a file inside a machine.
	WriteFile(ctx context.Context, machine, path string, content []byte) error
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
	// configured. Call StartProvider in a laboratory with ProviderLater, or after StopProvider.
	StartProvider(ctx context.Context, request control.StartRequest) error
	// RestartCore restarts Cluster API's manager in a management cluster without nodes.
	RestartCore(ctx context.Context) error
	// AddManagement starts one more management cluster, on which everything runs that runs on the first one, and returns
	// its client configuration. The machines and load balancers of the laboratory are common to all.
	AddManagement(ctx context.Context, name string) (*rest.Config, error)
	// LocalManagementKubeconfig writes a kubeconfig of a management cluster, "" for the first, that programs outside of
	// the laboratory can use until ctx ends.
	LocalManagementKubeconfig(ctx context.Context, name string) (path string, err error)
	// LocalWorkloadKubeconfig does the same for a cluster whose objects are in the named management cluster.
	LocalWorkloadKubeconfig(ctx context.Context, management string, cluster client.ObjectKey) (path string, err error)
	// PrepareManagement prepares a workload cluster for `clusterctl init`.
	PrepareManagement(ctx context.Context, cluster client.ObjectKey) error
	// S3 is the access to the S3 service of a laboratory whose Setup has S3.
	S3() management.S3
	// PID is the root of the laboratory's process tree.
	PID() int
	// Down ends everything.
	Down(ctx context.Context) error
}

// StartFunc starts a laboratory in a run folder. Progress is reported to say.
type StartFunc func(ctx context.Context, dir string, setup Setup, say func(string)) (Lab, error)
