//go:build host

package host

import (
	"testing"

	"github.com/drover-project/drover/internal/render"
)

func TestCommandsAreOneScript(t *testing.T) {
	m := newMachine(t, render.FirstServer)
	m.bootstrap(`
preRKE2Commands:
- if [ -e /no/such/disk ]
- then
- echo formatted >>/run/seen
- else
- echo kept >>/run/seen
- fi
- for disk in a b
- do
- echo $disk >>/run/seen
- done
- '{% set ip = ds.meta_data.local_ipv4 %}echo {{ ip }} >>/run/seen'
- echo {{ ip }} {{ v1.local_hostname.split('-')[0] }} >>/run/seen
`)
	m.wantNode()
	m.want("xargs </run/seen", "kept a b 192.0.2.7 192.0.2.7 node")
}

func TestCommandsEditSettings(t *testing.T) {
	m := newMachine(t, render.FirstServer)
	m.bootstrap(`
files:
- {path: /etc/rancher/rke2/config.yaml.d/50.yaml, content: 'debug: true'}
preRKE2Commands:
- sed -i '/^tls-san:/a\  - node.example.org' /etc/rancher/rke2/config.yaml
- 'echo "node-name: edited" >>/etc/rancher/rke2/config.yaml'
- 'echo "node-ip: {{ ds.meta_data.local_ipv4 }}" >>/etc/rancher/rke2/config.yaml.d/50.yaml'
`)
	m.wantNode()
	m.wantSetting("tls-san", []string{"node.example.org", LoadBalancer})
	m.wantSetting("debug", true)
	m.wantSetting("node-ip", "192.0.2.7")
	m.want(memberName, "edited-"+memberEnd)
}

// Debian's /bin/sh has no pipefail. On SUSE and Red Hat, /bin/sh is bash.
func TestShellStateOfCommands(t *testing.T) {
	for shell, options := range map[string]string{"dash": "-eu", "bash": "-euo pipefail"} {
		t.Run(shell, func(t *testing.T) {
			m := newMachine(t, render.JoiningServer)
			m.Link("/usr/bin/sh", shell)
			m.bootstrap(`
agentConfig: {cisProfile: cis}
preRKE2Commands:
- set ` + options + `
- mkdir /root/gone && cd /root/gone && rmdir /root/gone
- umask 000
- IFS=,
- export FOR_INSTALLER='a b'
postRKE2Commands: [touch /run/post]
`)
			m.wantNode()
			m.Run("test -e /run/post")
			m.want(memberName, "node-a-"+memberEnd)
			m.want("grep FOR_INSTALLER /run/installer.env", "FOR_INSTALLER=a b")
			m.want("find /etc/rancher /etc/sysctl.d /etc/systemd /usr/local /var/lib/rancher "+render.StateDir+" ! -type l -perm -o+w", "")
		})
	}
}
