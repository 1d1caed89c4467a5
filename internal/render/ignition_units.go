package render

import (
	"fmt"
	"strings"
	"unicode"

	"github.com/coreos/ignition/v2/config/v3_6/types"
	"k8s.io/utils/ptr"

	bootstrapv1 "github.com/drover-project/drover/api/bootstrap/v1beta2"
)

const (
	// unitName is the unit that runs the script. Units and drop-ins of users can depend on the name, which is the name
	// of the existing RKE2 provider.
	unitName = "rke2-install.service"
	unitDir  = "/etc/systemd/system"

	// BootstrappedPath exists on machines with Ignition after a successful bootstrap. In contrast to SentinelPath, the
	// file is permanent. Without the file, every boot runs the script again. cloud-init records this itself.
	BootstrappedPath = "/etc/cluster-api/bootstrap-success.complete"
)

// bootstrapUnitText is the unit that runs the script. The unit starts a shell with the script as argument, because
// systemd can't execute files in /etc if SELinux is enforced. The shell is bash, because CAPRKE2 runs the commands of
// users with bash on machines that use Ignition. The output also goes to the console, as with cloud-init. Background
// processes of user commands continue to run, as with cloud-init.
const bootstrapUnitText = `[Unit]
Description=Make this machine an RKE2 node
Wants=network-online.target dbus.service
After=network-online.target dbus.service
ConditionPathExists=!` + BootstrappedPath + `

[Service]
Type=oneshot
RemainAfterExit=yes
ExecStart=/bin/bash ` + ScriptPath + `
TimeoutStartSec=infinity
KillMode=process
StandardOutput=journal+console
StandardError=journal+console

[Install]
WantedBy=multi-user.target
`

func bootstrapUnit() types.Unit {
	return types.Unit{Name: unitName, Enabled: ptr.To(true), Contents: ptr.To(bootstrapUnitText)}
}

// successFiles returns the files that record a successful start. BootstrappedPath comes before the sentinel and before
// postRKE2Commands, because such a command may restart the machine.
func successFiles(agent *bootstrapv1.RKE2AgentConfig) []string {
	if agent.Format == bootstrapv1.Ignition {
		return []string{BootstrappedPath, SentinelPath}
	}
	return []string{SentinelPath}
}

const (
	chronyUnit    = "chronyd.service"
	chronyPath    = "/etc/chrony.conf"
	timesyncdPath = "/etc/systemd/timesyncd.conf.d/50-servers.conf"
)

// clockFiles returns the configuration of chrony and of systemd-timesyncd, which is used without chrony. Without NTP
// servers, both use their defaults.
func clockFiles(in *Input, ntp *bootstrapv1.NTP) []file {
	if len(ntp.Servers) == 0 {
		return nil
	}
	var chrony strings.Builder
	for i, server := range ntp.Servers {
		if server == "" || strings.ContainsFunc(server, unicode.IsSpace) {
			in.refuse(fmt.Sprintf("agentConfig.ntp.servers[%d]", i), "%q is not a host name or IP address", server)
		}
		fmt.Fprintf(&chrony, "server %s iburst\n", server)
	}
	// A large clock offset is corrected immediately after the start, because certificates may otherwise be invalid.
	chrony.WriteString("driftfile /var/lib/chrony/drift\nmakestep 1.0 3\nrtcsync\n")
	timesyncd := "[Time]\nNTP=" + strings.Join(ntp.Servers, " ") + "\n"
	return []file{
		{path: chronyPath, mode: modePublic, content: []byte(chrony.String())},
		{path: timesyncdPath, mode: modePublic, content: []byte(timesyncd)},
	}
}
