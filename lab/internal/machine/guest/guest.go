// Package guest runs inside a machine of the lab: the first process, a small service manager that behaves like
// systemd for RKE2 and user data, and the commands that user data calls (systemctl, curl, …).
package guest

import (
	"fmt"
	"net/netip"
	"os"
	"os/exec"
	"strings"
	"syscall"

	"github.com/itchyny/gojq/cli"

	"github.com/drover-project/drover/lab/internal/machine/address"
	"github.com/drover-project/drover/lab/internal/machine/apiproxy"
	"github.com/drover-project/drover/lab/internal/machine/cgroup"
	"github.com/drover-project/drover/lab/internal/machine/cloudinit"
	"github.com/drover-project/drover/lab/internal/machine/ignition"
	"github.com/drover-project/drover/lab/internal/machine/web"
)

const (
	// InitApplet is the first process of a machine. InitApplet reads a Config from standard input, and writes a stream of
	// Report to standard output (JSON).
	InitApplet     = "machine-init"
	servicesApplet = "machine-services"
	cloudInit      = "cloud-init"
	ignitionApplet = "ignition"

	// NodeService is the applet and the service of a node of the management cluster.
	NodeService = "kubenode"
	// Interface is the machine's only network device beside lo.
	Interface = "eth0"
)

// Applets are the commands of this package by name. The first argument or the name of the binary selects the
// command. Each command returns its exit code.
var Applets = map[string]func(args []string) int{
	InitApplet:       initMain,
	servicesApplet:   servicesMain,
	cloudInit:        cloudinit.Main,
	ignitionApplet:   ignition.Main,
	"systemctl":      systemctlMain,
	"journalctl":     journalctlMain,
	"curl":           curlMain,
	"wget":           wgetMain,
	"swapoff":        doneMain,
	"modprobe":       doneMain,
	"hostnamectl":    doneMain,
	"mount":          mountMain,
	"sudo":           sudoMain,
	artifactsCommand: artifactsMain,
	apiproxy.Applet:  apiproxy.Main,
	web.Applet:       web.Main,
	address.Applet:   func(args []string) int { return address.Main(Interface, args) },
	"jq":             func([]string) int { return cli.Run() },
}

// commands are the applets in the PATH of a machine.
var commands = []string{
	"systemctl", "journalctl", "curl", "wget", "swapoff", "modprobe", "hostnamectl", "mount", "jq", "sudo", cloudInit, artifactsCommand,
	apiproxy.Applet, address.Applet,
}

// doneMain replaces commands that would change the computer, and services that a machine does not have. doneMain does
// nothing and succeeds.
func doneMain([]string) int { return 0 }

// sudoMain runs a command. All users of a machine are root.
func sudoMain(args []string) int {
	for len(args) > 0 && strings.HasPrefix(args[0], "-") {
		args = args[1:]
	}
	if len(args) == 0 {
		return 0 // there are no credentials to look after
	}
	program, err := exec.LookPath(args[0])
	if err == nil {
		err = syscall.Exec(program, args, os.Environ())
	}
	fmt.Fprintf(os.Stderr, "sudo: %s: %v\n", args[0], err)
	return exitFailure
}

// Instance is the metadata of a machine, as from a cloud (paths.InstanceFile).
type Instance struct {
	Name          string     `json:"name"`
	Hostname      string     `json:"hostname"`
	Cluster       string     `json:"cluster"`
	IP            netip.Addr `json:"ip"`
	ProviderID    string     `json:"providerID"`
	FailureDomain string     `json:"failureDomain"`
	// MetaData is the content of the config drive, nil for the lab's own values.
	MetaData map[string]string `json:"metaData,omitempty"`
}

// IP families of a machine's default route.
const (
	IPv4      = "IPv4"
	IPv6      = "IPv6"
	DualStack = "DualStack"
)

// Config is the configuration that the machine manager sends to a machine's first process.
type Config struct {
	Instance Instance `json:"instance"`
	// Release is the RKE2 release in the machine's image, empty for none.
	Release string `json:"release,omitempty"`
	// Releases is the directory, outside of the machine, with published releases of RKE2; empty when the machine runs the
	// lab's RKE2.
	Releases string `json:"releases,omitempty"`
	// ControlGroups are the machine's own, if it runs a published release.
	ControlGroups []cgroup.Group `json:"controlGroups,omitempty"`
	// Disk is the directory outside of the machine with the machine's data.
	Disk string `json:"disk"`
	// OnDevice is true if the data, except for the logs, are in a file system whose mount is the file descriptor 3.
	OnDevice bool `json:"onDevice,omitempty"`
	// Hidden is the run directory of the lab, which is empty in the machine.
	Hidden string `json:"hidden"`
	// LabBinary and KubeBinary are binaries outside of the machine. If KubeBinary is empty, the machine has no
	// Kubernetes.
	LabBinary  string `json:"labBinary"`
	KubeBinary string `json:"kubeBinary,omitempty"`
	// Programs are further binaries outside of the machine, by their name in paths.ProgramDir.
	Programs map[string]string `json:"programs,omitempty"`
}

// BootState is the state of a machine's user data.
type BootState string

// The states of user data. The last state is Succeeded or Failed.
const (
	BootPending   BootState = "Pending"
	BootSucceeded BootState = "Succeeded"
	BootFailed    BootState = "Failed"
)

// BootResult is the result of the user data (paths.BootResultFile).
type BootResult struct {
	State BootState `json:"state"`
	// Message describes the failure.
	Message string `json:"message,omitempty"`
}

// BootstrapResult is the result that the bootstrap script reported in paths.BootstrapDir. Without a report, the state
// is BootPending. The message is the content of paths.BootstrapFailure, shortened if necessary.
type BootstrapResult = BootResult

// Report is a message from a machine's first processes to the machine manager.
type Report struct {
	// Ready is true once the service manager responds.
	Ready bool `json:"ready,omitempty"`
	// Failure is the reason why the machine can't start.
	Failure string `json:"failure,omitempty"`
	// Boot is set once the user data was processed.
	Boot *BootResult `json:"boot,omitempty"`
	// Bootstrap is set after each change of the bootstrap script's result.
	Bootstrap *BootstrapResult `json:"bootstrap,omitempty"`
	// Reboot asks the machine manager to end the machine, and to boot it again.
	Reboot bool `json:"reboot,omitempty"`
}
