package machine

import (
	"os"
	"testing"

	. "github.com/onsi/gomega"

	"github.com/drover-project/drover/lab/internal/machine/guest"
)

// countingData counts its runs on the disk.
const countingData = "#cloud-config\nruncmd: ['echo ran >> /root/runs']\n"

func reprovision(t *testing.T, m *Manager, name, userData string, disk Disk) Info {
	t.Helper()
	self := must(os.Executable())
	_, err := m.Reprovision(testContext(t), Spec{
		Name: name, Cluster: "c2", Role: Worker, BootstrapData: []byte(userData), LabBinary: self, KubeBinary: self,
	}, disk)
	NewWithT(t).Expect(err).NotTo(HaveOccurred())
	return await(t, m, name, func(i Info) bool { return i.Boot.State != guest.BootPending })
}

func awaitServer(t *testing.T, m *Manager, name string) {
	t.Helper()
	NewWithT(t).Eventually(func() string { return shell(t, m, name, "systemctl is-active rke2-server") }, deadline).Should(Equal("active"))
}

func TestReprovisionOnAKeptDisk(t *testing.T) {
	g, m := NewWithT(t), newManager(t)
	before := boot(t, m, "m1", userData)
	after := reprovision(t, m, "m1", countingData, KeepDisk)
	g.Expect(after.IP).To(Equal(before.IP))
	g.Expect(after.ProviderID).To(Equal(before.ProviderID))
	g.Expect(after.Cluster).To(Equal("c2"))
	g.Expect(after.Bootstrap.State).To(Equal(guest.BootPending), "the previous sentinel does not count")
	awaitServer(t, m, "m1")
	g.Expect(echo(dial(t, after), "hello")).To(Succeed())

	g.Expect(m.Kill("m1")).To(Succeed())
	g.Expect(m.BootAgain("m1")).To(Succeed())
	await(t, m, "m1", func(i Info) bool { return i.State == Running })
	awaitServer(t, m, "m1")
	expect(t, m, "m1", [][2]string{{"cat /root/runs", "ran"}, {"cat /etc/rancher/rke2/config.yaml", "token: secret"}})
}

func TestReprovisionOnAWipedDisk(t *testing.T) {
	g, m := NewWithT(t), newManager(t)
	before := boot(t, m, "m1", userData)
	g.Expect(reprovision(t, m, "m1", countingData, WipeDisk).IP).To(Equal(before.IP))
	expect(t, m, "m1", [][2]string{
		{"cat /root/runs", "ran"}, {"test -e /etc/rancher/rke2 || echo gone", "gone"}, {"systemctl is-active rke2-server", "inactive"},
	})
	_, err := m.Reprovision(testContext(t), Spec{Name: "m2", LabBinary: "/lab"}, WipeDisk)
	g.Expect(err).To(MatchError(ErrNotFound))
}

func TestScriptsThatStopAndRemoveRKE2(t *testing.T) {
	m := newManager(t)
	boot(t, m, "m1", userData)
	const data, dropin = "/var/lib/rancher/rke2", "/etc/systemd/system/rke2-server.service.d"
	shell(t, m, "m1", "mkdir -p "+dropin+" /etc/rancher/node "+data+"/agent/pod-manifests && cd "+data+"/agent/pod-manifests && touch etcd.yaml own.yaml")
	expect(t, m, "m1", [][2]string{
		{"rke2-killall.sh; systemctl is-active rke2-server; systemctl is-enabled rke2-server", "inactive\nenabled"},
		{"ls " + data + "/agent/pod-manifests", "own.yaml"},
		{"systemctl start rke2-server && rke2-uninstall.sh >/dev/null && systemctl is-active rke2-server", "inactive"},
		{"ls -d /etc/rancher /var/lib/rancher /var/lib/kubelet /usr/local/bin/rke2* 2>/dev/null", ""},
		{"find /etc/systemd/system /usr/local/lib/systemd -name 'rke2*'", dropin},
		{"ls /run/cluster-api", "bootstrap-success.complete"},
	})
}

func TestKillallFindsShimsOnlyByTheirResolvedPath(t *testing.T) {
	m := newManager(t)
	boot(t, m, "m1", userData)
	// With the brackets, grep does not find itself.
	const pods = `grep -lszx '5432[1]' /proc/[0-9]*/cmdline | wc -l`
	shell(t, m, "m1", `mkdir -p /var/disk/data/v1/bin && ln -s /var/disk /var/link && cd /var/disk/data/v1/bin &&
		printf '#!/bin/sh\nsleep 54321\nexit\n' >containerd-shim-runc-v2 && chmod +x containerd-shim-runc-v2 &&
		{ setsid "$PWD/containerd-shim-runc-v2" >/dev/null 2>&1 & }`)
	count := func() string { return shell(t, m, "m1", pods) }
	g := NewWithT(t)
	g.Eventually(count, deadline).Should(Equal("1"))
	shell(t, m, "m1", "RKE2_DATA_DIR=/var/link rke2-killall.sh")
	g.Expect(count()).To(Equal("1"))
	shell(t, m, "m1", "RKE2_DATA_DIR=/var/disk rke2-killall.sh")
	g.Eventually(count, deadline).Should(Equal("0"))
}
