// Package paths contains paths inside a machine that several programs use. All paths are in the machine's own /run,
// /var, /usr/local, /etc or /opt, so the files do not exist on the computer that runs the lab.
package paths

const (
	// RunDir contains the lab's own files in a machine.
	RunDir = "/run/lab"
	// AppletDir is the first directory in PATH, with links to LabBinary named systemctl, curl and so on.
	AppletDir = RunDir + "/bin"
	// LabBinary is the lab's binary, mounted read-only.
	LabBinary = RunDir + "/sbin/lab"
	// KubeBinary is the program with etcd, the Kubernetes components and kubectl, mounted read-only.
	KubeBinary = RunDir + "/sbin/kube"
	// RKE2Program is a link to KubeBinary. The file bin/rke2 of the lab's releases starts this binary.
	RKE2Program = RunDir + "/sbin/rke2"
	// KubeletProgram is a link to KubeBinary, which gives the process the name kubelet.
	KubeletProgram = RunDir + "/sbin/kubelet"
	// BootIDFile contains a text that differs at each boot.
	BootIDFile = RunDir + "/boot-id"
	// ProgramDir contains further binaries of the machine, mounted read-only.
	ProgramDir = RunDir + "/programs"
	// ReleaseDir holds published releases of RKE2, mounted read-only. Most machines have none.
	ReleaseDir = RunDir + "/rke2"
	// InstanceFile is the instance metadata, a JSON object of type guest.Instance.
	InstanceFile = RunDir + "/instance.json"
	// InitSocket is the unix socket of the machine's service manager.
	InitSocket = RunDir + "/init.sock"
	// BootResultFile contains the result of the user data (guest.BootResult). Like cloud-init, the machine processes
	// user data only at the first boot.
	BootResultFile = "/var/lib/cloud/boot-result.json"
	// PreviousInstanceFile exists on a disk that was kept when the machine got new user data.
	PreviousInstanceFile = "/var/lib/cloud/data/previous-instance-id"

	// UserDataFile contains the bootstrap data, at the same path as with cloud-init.
	UserDataFile = "/var/lib/cloud/instance/user-data.txt"
	// IgnitionFile contains bootstrap data for Ignition. A real machine gets this data from its platform, not from a
	// file.
	IgnitionFile = "/var/lib/ignition/config.ign"
	// CloudInitLog contains the output of the user data's commands, and of the units that Ignition created.
	CloudInitLog = "/var/log/cloud-init-output.log"

	// ImageReleaseFile contains the RKE2 release of the machine's image. Most images contain no release.
	ImageReleaseFile = "/opt/rke2-artifacts/version"
	// UnitDir contains the systemd units and .env files of an RKE2 archive.
	UnitDir = "/usr/local/lib/systemd/system"

	// LocalUnitDir contains the systemd units of user data.
	LocalUnitDir = "/etc/systemd/system"
	// PresetFile is Ignition's list of enabled units.
	PresetFile = "/etc/systemd/system-preset/20-ignition.preset"

	// BootstrapSentinel exists after a successful bootstrap. Cluster API's contract defines the name.
	BootstrapSentinel = BootstrapDir + "/bootstrap-success.complete"
	// BootstrapFailure contains the reason of a failed bootstrap, on machines with Drover's bootstrap data.
	BootstrapFailure = BootstrapDir + "/bootstrap-failure"
	// BootstrapDir contains both files.
	BootstrapDir = "/run/cluster-api"

	// SearchPath is the PATH of every process of a machine.
	SearchPath = AppletDir + ":/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin"
)
