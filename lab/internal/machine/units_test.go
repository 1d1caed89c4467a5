package machine

import (
	"testing"

	. "github.com/onsi/gomega"
)

// unit returns a script that writes a unit file.
func unit(name, content string) string {
	return "cat >/etc/systemd/system/" + name + ".service <<'END'\n" + content + "\n[Install]\nWantedBy=multi-user.target\nEND\n"
}

func eventually(t *testing.T, m *Manager, name, script, want string) {
	t.Helper()
	NewWithT(t).Eventually(func() string { return shell(t, m, name, script) }, deadline, "50ms").Should(Equal(want), script)
}

func TestUnitsOfUsers(t *testing.T) {
	m := newManager(t)
	boot(t, m, "m1", userData)
	shell(t, m, "m1", unit("daemon", "[Service]\nEnvironmentFile=-/missing\nEnvironmentFile=/etc/%N.env\nExecStartPost=/bin/touch /run/post\n"+
		`ExecStart=/bin/sh -c "tail -f /dev/null & printenv WORD; wait"`)+"echo WORD=up >/etc/daemon.env\n"+
		unit("flaky", "[Service]\nRestart=on-failure\nRestartSec=10ms\n"+`ExecStart=/bin/sh -c "echo try; test -e /run/mended"`)+
		unit("slow", "[Unit]\nBefore=next.service\n[Service]\nType=oneshot\nExecStart=/bin/sleep infinity")+
		unit("next", "[Service]\nType=oneshot\nRemainAfterExit=yes\nExecStart=/bin/true"))

	expect(t, m, "m1", [][2]string{{"systemctl start daemon flaky; systemctl is-active daemon; ls /run/post", "active\n/run/post"}})
	eventually(t, m, "m1", "journalctl -u daemon -n 5", "up")
	expect(t, m, "m1", [][2]string{{"systemctl stop daemon; systemctl is-active daemon", "inactive"}})
	eventually(t, m, "m1", "pgrep -c tail", "0")
	eventually(t, m, "m1", "systemctl is-active flaky; journalctl -u flaky | wc -l", "failed\n5")

	shell(t, m, "m1", "systemctl start --no-block slow")
	eventually(t, m, "m1", "systemctl is-active slow", "activating")
	expect(t, m, "m1", [][2]string{
		{"timeout 0.5 systemctl start next; echo $?; systemctl is-active next", "124\ninactive"},
		{"systemctl stop slow; systemctl is-active slow", "inactive"},
	})
	// The job has outlived its client.
	eventually(t, m, "m1", "systemctl is-active next", "active")
}

func TestEnabledUnitsStartInOrderAfterAPowerLoss(t *testing.T) {
	g := NewWithT(t)
	m := newManager(t)
	boot(t, m, "m1", userData)
	note := func(name string) string {
		return "[Service]\nType=oneshot\nExecStart=/bin/sh -c \"sleep 0.2; echo " + name + " $(systemctl is-active rke2-server) >>/run/order\""
	}
	bootID := shell(t, m, "m1", unit("a-late", "[Unit]\nAfter=rke2-server.service\n"+note("late"))+
		unit("z-early", "[Unit]\nBefore=rke2-server.service\n"+note("early"))+unit("disabled", note("disabled"))+
		"systemctl enable a-late z-early; cat /run/lab/boot-id")
	g.Expect(m.Kill("m1")).To(Succeed())
	await(t, m, "m1", func(i Info) bool { return i.State == Terminated })
	g.Expect(m.BootAgain("m1")).To(Succeed())
	await(t, m, "m1", func(i Info) bool { return i.State == Running })
	eventually(t, m, "m1", "cat /run/order 2>/dev/null", "early inactive\nlate active")
	g.Expect(shell(t, m, "m1", "cat /run/lab/boot-id")).NotTo(BeElementOf("", bootID))
}

func TestDropinsOfRKE2RunAroundEachStart(t *testing.T) {
	m := newManager(t)
	boot(t, m, "m1", userData)
	const notes = "echo $(cat /run/hooks)"
	shell(t, m, "m1", `systemctl stop rke2-server; mkdir -p /etc/systemd/system/rke2-server.service.d
cat >/etc/systemd/system/rke2-server.service.d/hooks.conf <<'END'
[Service]
ExecStartPre=-/bin/sh -c "echo pre $(pgrep -cx rke2) >>/run/hooks; exit 1"
ExecStartPost=/bin/sh -c "echo post $(systemctl is-active rke2-server) >>/run/hooks"
END
echo LAB_RESTART_DELAY=10ms >/etc/default/rke2-server`)
	expect(t, m, "m1", [][2]string{{"systemctl start rke2-server; " + notes, "pre 0 post activating"}})
	shell(t, m, "m1", "kill -KILL $(pgrep -x rke2)")
	eventually(t, m, "m1", notes, "pre 0 post activating pre 0 post activating")
}

func TestAReleaseIsDownloadedAndSwappedIn(t *testing.T) {
	m := newManager(t)
	boot(t, m, "m1", `#cloud-config
runcmd:
- curl -sfL https://get.rke2.io | INSTALL_RKE2_TAR_PREFIX=/opt/rke2 INSTALL_RKE2_VERSION=v1.36.3+rke2r1 sh -
- systemctl start rke2-server
`)
	const releases = "https://github.com/rancher/rke2/releases/download/"
	const running = `tr '\0' '\n' </proc/$(pgrep -x rke2)/environ | grep ^LAB_RKE2_RELEASE`
	expect(t, m, "m1", [][2]string{
		{"lab-artifacts v1.36.3+rke2r2 local; for f in $(ls local); do curl -fsSLO " + releases + "v1.36.3%2Brke2r2/$f && cmp $f local/$f; done; " +
			"sha256sum -c sha256sum-*.txt | grep -c OK", "2"},
		{"curl -fsL " + releases + "v1.36.9%2Brke2r1/$(ls sha256sum-*); echo $?", "22"},
		{"tar -xzf rke2.linux-*.tar.gz; bin/rke2 --version; /opt/rke2/bin/rke2 --version", "rke2 version v1.36.3+rke2r2\nrke2 version v1.36.3+rke2r1"},
		{running, "LAB_RKE2_RELEASE=v1.36.3+rke2r1"},
		// A pod enters the machine like this, with the PATH of its image.
		{"mv bin/rke2 /opt/rke2/bin/; PATH=/usr/local/sbin:/usr/bin:/bin unshare -m nsenter -t 1 -m systemctl restart rke2-server; " + running,
			"LAB_RKE2_RELEASE=v1.36.3+rke2r2"},
	})
}
