//go:build host

package host

import (
	"strings"
	"testing"

	bootstrapv1 "github.com/drover-project/drover/api/bootstrap/v1beta2"
	"github.com/drover-project/drover/internal/render"
)

const memberName = "cat /var/lib/rancher/rke2/server/db/etcd/name"

func TestFirstServer(t *testing.T) {
	m := newMachine(t, render.FirstServer)
	m.Write("/hold-start", nil, 0o644)
	m.seed(`
agentConfig:
  additionalUserData: {config: "users: [{name: alice}]"}
files:
- {path: /etc/app/password, owner: "alice:alice", permissions: "0640", contentFrom: {secret: {name: app, key: password}}}
- {path: /usr/local/bin/tool, owner: "alice:root", permissions: "4755", content: "#!/bin/sh"}
postRKE2Commands: [systemctl is-active rke2-server >/run/post]
`)
	m.Boot()
	m.awaitHold()
	m.want("systemctl is-active rke2-server", "activating")
	m.wantNo(render.SentinelPath, render.FailurePath, "/run/post")

	m.Run("rm /hold-start")
	m.awaitBoot()
	m.wantNode()
	m.want("cat /run/post", "active")
	m.wantSetting("server", "")
	m.wantSetting("token", secret+"-token")
	m.want(memberName, "node-a-"+memberEnd)
	m.want("find /var/lib/rancher/rke2/server/tls -name '*-ca.key' -printf '%m %u,'", strings.Repeat("600 root,", 4))
	m.want("stat -c '%a %U:%G' /etc/app/password /usr/local/bin/tool", "640 alice:alice\n4755 alice:root")
}

func TestJoiningServerWithCompressedData(t *testing.T) {
	m := newMachine(t, render.JoiningServer)
	m.bootstrap(`
gzipUserData: true
agentConfig: {nodeName: "{{ v1.local_hostname }}-x"}
`)
	m.wantNode()
	m.Run("gzip -t </var/lib/cloud/seed/nocloud/user-data")
	m.wantSetting("server", "https://"+OtherServer+":9345")
	m.wantSetting("node-name", "node-a-x")
	m.want(memberName, "node-a-x-"+memberEnd)

	m.Run("systemctl restart rke2-server")
	m.wantSetting("server", "https://"+LoadBalancer+":9345")
}

// Only the proxy knows the name of the mirror.
func TestWorkerBehindProxyWithFaults(t *testing.T) {
	m := newMachine(t, render.Worker)
	m.bootstrap(`
agentConfig:
  install: {scriptURL: "http://mirror.test/install.sh", artifactURL: "http://mirror.test"}
  proxy: {httpProxy: "` + Mirror + `", httpsProxy: "` + Mirror + `", noProxy: [192.0.2.0/24]}
  kubelet: {extraEnv: {SHARE: '50% of "$HOME"'}}
  nodeAnnotations: {example.org/rack: "it's 7"}
preRKE2Commands: ["true", "sh -c 'exit 3'", "touch /run/pre"]
`)
	const fault = "preRKE2Commands[1] failed (exit code 3)"
	m.wantNode(fault)
	m.Run("test -e /run/pre")
	m.want("cat /run/annotations", "example.org/rack=it's 7\n"+bootstrapv1.FaultsAnnotation+"="+fault)
	m.wantSetting("server", "https://"+LoadBalancer+":9345")
	m.wantSetting("agent-token", "")
	m.want("tr '\\0' '\\n' </proc/$(systemctl show rke2-agent -P MainPID)/environ | grep -E '_PROXY=|^SHARE=' | sort",
		"HTTPS_PROXY="+Mirror+"\nHTTP_PROXY="+Mirror+
			"\nNO_PROXY=192.0.2.0/24,localhost,127.0.0.0/8,::1,10.42.0.0/16,10.43.0.0/16,.svc,.cluster.local,"+LoadBalancer+
			"\nSHARE=50% of \"$HOME\"")
}

func TestFailedBootstrapRunsAgainByHand(t *testing.T) {
	m := newMachine(t, render.Worker)
	m.Write("/srv/mirror/install.sh", []byte("<html>Please log in</html>\n"), 0o644)
	m.Write("/root/install.sh", file(t, "install.sh"), 0o644)
	m.bootstrap(`{}`)
	m.wantFailure("download the RKE2 install script")

	m.Run("cp /root/install.sh /srv/mirror/")
	m.runScriptAgain()
	m.wantSuccess()
}

func TestHostIsIsolated(t *testing.T) {
	t.Parallel()
	h := New(t)
	h.Seed(metaData, nil)
	h.Boot()
	m := &machine{Host: h}
	m.awaitBoot()
	m.want("ls /sys/class/net", "lo")
	m.want("cloud-id", "nocloud")
	m.want("findmnt -no VFS-OPTIONS /proc/sys | cut -d, -f1", "ro")
	m.want("cd /proc/sys; stat -fc %T vm/overcommit_memory vm/panic_on_oom kernel/panic kernel/panic_on_oops | uniq", "tmpfs")
}
