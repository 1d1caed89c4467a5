package render

import (
	"cmp"
	"path"

	bootstrapv1 "github.com/drover-project/drover/api/bootstrap/v1beta2"
)

// Files that the script creates on a machine. A reboot deletes the files.
const (
	// StateDir is the directory of the files below.
	StateDir = "/run/cluster-api"
	// SentinelPath exists if RKE2 is installed and its service has started. The Cluster API contract defines the name.
	SentinelPath = StateDir + "/bootstrap-success.complete"
	// FailurePath exists if the bootstrap failed. The file contains the failed step, the exit code and the last lines
	// of output. Only root can read the file.
	FailurePath = StateDir + "/bootstrap-failure"
	// FaultsPath exists if a setting of the user failed, such as a command of preRKE2Commands, and the bootstrap
	// continued. The file has one line for each failure.
	FaultsPath = StateDir + "/bootstrap-faults"
	// LogPath contains the complete output of the steps. Only root can read the file.
	LogPath = StateDir + "/bootstrap.log"
)

// StagingDir contains files of the bootstrap data at their own paths, until the script has found that the host is free.
// Infrastructure providers write files before the script runs, and would overwrite those of another Machine.
const StagingDir = bootstrapDir + "/files"

// CleanupPath is the script that the cleanup commands of a host with SSH run.
const CleanupPath = bootstrapDir + "/cleanup.sh"

const (
	// bootstrapDir is outside of RKE2's directories, so that rke2-uninstall.sh leaves the files of a refused bootstrap.
	bootstrapDir = "/etc/rancher/rke2-bootstrap"

	configDir = "/etc/rancher/rke2"
	// ScriptPath is the script that turns the machine into a node. Users can run the script again after a failure.
	ScriptPath = configDir + "/bootstrap.sh"

	configPath              = configDir + "/config.yaml"
	registriesPath          = configDir + "/registries.yaml"
	registriesTLSDir        = configDir + "/tls"
	auditPolicyPath         = configDir + "/audit-policy.yaml"
	cloudProviderConfigPath = configDir + "/cloud-provider-config"
	credentialConfigPath    = configDir + "/credential-config.yaml"
	resolvConfPath          = configDir + "/resolv.conf"
	s3CAPath                = configDir + "/etcd-s3-ca.crt"
	datastoreCAPath         = configDir + "/datastore-ca.crt"
	datastoreCertPath       = configDir + "/datastore-cert.crt"
	datastoreKeyPath        = configDir + "/datastore-key.crt"

	defaultDataDir = "/var/lib/rancher/rke2"
)

// dataPath returns a path in the directory of RKE2's state.
func (in *Input) dataPath(elem ...string) string {
	dir := cmp.Or(in.Config.AgentConfig.DataDir, defaultDataDir)
	return path.Join(append([]string{dir}, elem...)...)
}

// DataDir returns the directory of RKE2's state on the host of a server, empty if only the host knows the directory.
func DataDir(config bootstrapv1.RKE2ConfigSpec) string {
	read := Effective(Input{Role: FirstServer, Config: config})
	dir := read.Value("data-dir")
	mayBeInUnreadFile := dir.Text == "" && len(read.Unread) > 0
	if dir.Expression || dir.Doubtful || mayBeInUnreadFile {
		return ""
	}
	return path.Clean(cmp.Or(dir.Text, defaultDataDir))
}

// proxyDropIn sorts before the drop-in with the kubelet's environment, whose variables take precedence.
const (
	proxyDropIn   = "40-proxy"
	kubeletDropIn = "50-kubelet-environment"
)

// dropInPath returns the path of a systemd drop-in of the RKE2 service.
func (in *Input) dropInPath(name string) string {
	return dropInDir(in.Role) + "/" + name + ".conf"
}

func dropInDir(role Role) string { return unitDir + "/rke2-" + role.service() + ".service.d" }
