// Package machine starts, kills and disturbs machines: sets of namespaces with a disk directory and an address on a common
// bridge, which behave like small virtual machines. The package must run inside a sandbox (package sandbox), so that
// machines, links and mounts end with the sandbox.
package machine

import (
	"fmt"
	"net/netip"

	"github.com/drover-project/drover/lab/internal/machine/guest"
)

// Role is the role of a machine. All machines are equal, but load balancers use only servers.
type Role string

// The roles of a machine.
const (
	ControlPlane Role = "control-plane"
	Worker       Role = "worker"
)

// Format selects the program that processes the bootstrap data.
type Format string

// The formats of bootstrap data, as in the Cluster API contract. An empty format means CloudConfig.
const (
	CloudConfig Format = "cloud-config"
	Ignition    Format = "ignition"
)

// Validate refuses unknown formats.
func (f Format) Validate() error {
	switch f {
	case "", CloudConfig, Ignition:
		return nil
	}
	return fmt.Errorf("lab machines do not understand the format %q, only %s and %s", f, CloudConfig, Ignition)
}

// Spec describes a new machine.
type Spec struct {
	// Name is the name of the machine: a DNS label, unique in the lab.
	Name string
	// Hostname is the host name inside the machine. Empty means Name.
	Hostname string
	Cluster  string
	Role     Role
	// BootstrapData is the user data. Without data, the machine only boots.
	BootstrapData []byte
	Format        Format
	// ProviderID is what the kubelet registers with, unless its configuration has a provider ID. If both are empty, the
	// Node has none until a controller sets one.
	ProviderID    string
	FailureDomain string
	// MetaData is the content of the config drive and of ds.meta_data in cloud-init, nil for the lab's own values.
	MetaData map[string]string
	// Release is the RKE2 release in the machine's image, empty for none.
	Release string
	// IPFamily is the IP family of the default route: guest.IPv4, guest.IPv6 or guest.DualStack. Empty means IPv4.
	IPFamily string
	// LabBinary and KubeBinary are absolute paths of the machine's binaries. Without KubeBinary, the machine has
	// no Kubernetes.
	LabBinary  string
	KubeBinary string
	// Programs are absolute paths of further binaries, by their name in the machine's paths.ProgramDir.
	Programs map[string]string
}

// State is the state of a machine.
type State string

// The states of a machine. The first state is Starting, followed by Running and Terminated. A machine that fails to
// start is Failed.
const (
	Starting   State = "Starting"
	Running    State = "Running"
	Terminated State = "Terminated"
	Failed     State = "Failed"
)

// Info describes a machine.
type Info struct {
	Name     string
	Hostname string
	// Owner is the LabMachine that has a host of a pool. Only the infrastructure provider knows and sets the owner.
	Owner         string
	Cluster       string
	Role          Role
	IP            netip.Addr
	ProviderID    string
	FailureDomain string
	State         State
	// Reason is the reason why the machine is Terminated or Failed.
	Reason string
	// Frozen machines run no instruction, but their addresses still answer ARP.
	Frozen bool
	// Cut machines are disconnected from the network.
	Cut bool
	// LosesUnsynced is true if the disk loses what was not synced when the machine is killed.
	LosesUnsynced bool
	// PowerLoss is what such a disk has lost, until the next boot.
	PowerLoss PowerLoss
	// Boot is the result of the user data.
	Boot guest.BootResult
	// Bootstrap is the result that the bootstrap script reported.
	Bootstrap guest.BootstrapResult
}
