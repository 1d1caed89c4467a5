package machine

import (
	"bytes"
	"errors"
	"io"
	"net"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	. "github.com/onsi/gomega"

	"github.com/drover-project/drover/lab/internal/machine/guest"
)

func TestFreezeAndCut(t *testing.T) {
	g := NewWithT(t)
	m := newManager(t)
	conn := dial(t, boot(t, m, "m1", userData))
	g.Expect(echo(conn, "before")).To(Succeed())
	for _, test := range []struct {
		name       string
		begin, end func(string) error
		shows      func(Info) bool
	}{
		{"frozen", m.Freeze, m.Thaw, func(i Info) bool { return i.Frozen }},
		{"cut", m.Cut, m.Heal, func(i Info) bool { return i.Cut }},
	} {
		g.Expect(test.begin("m1")).To(Succeed())
		info, _ := m.Get("m1")
		g.Expect(test.shows(info)).To(BeTrue(), test.name)
		g.Expect(echo(conn, test.name)).To(MatchError(os.ErrDeadlineExceeded), "a machine that is %s answered", test.name)
		g.Expect(test.end("m1")).To(Succeed())
		// The answer to what was said meanwhile comes now.
		_ = conn.SetDeadline(time.Now().Add(deadline))
		g.Expect(comesBack(conn, test.name)).To(Succeed())
	}
}

func TestKillIsSilentAndLeavesNothing(t *testing.T) {
	g := NewWithT(t)
	m := newManager(t)
	info := boot(t, m, "m1", userData)
	conn := dial(t, info)
	g.Expect(echo(conn, "before")).To(Succeed())
	namespace, err := os.Readlink(pidNamespace(m.machines["m1"].process.Pid))
	g.Expect(err).NotTo(HaveOccurred())
	g.Expect(m.Kill("m1")).To(Succeed())
	if info, _ := m.Get("m1"); info.State != Terminated || info.Reason != "killed" {
		t.Errorf("after the kill: %+v", info)
	}
	if left, err := members(namespace); err != nil || len(left) > 0 {
		t.Errorf("processes left: %v %v", left, err)
	}
	if err := echo(conn, "after"); err == nil || errors.Is(err, io.EOF) || strings.Contains(err.Error(), "reset") {
		t.Errorf("a dead machine must be silent, but: %v", err)
	}
	if _, err := net.InterfaceByName(cable(info.IP)); err == nil {
		t.Error("its cable is still there")
	}
	mounts, err := os.ReadFile("/proc/self/mountinfo")
	g.Expect(err).NotTo(HaveOccurred())
	if bytes.Contains(mounts, []byte(m.runDir)) {
		t.Error("a mount of the machine shows outside of it")
	}
	if _, err := m.Exec(testContext(t), "m1", []string{"true"}, nil); !errors.Is(err, ErrNotRunning) {
		t.Errorf("exec in a dead machine: %v", err)
	}
	keptLogs := filepath.Join(m.runDir, "logs/machines/m1-until-*/cloud-init-output.log")
	ofOtherTests := len(must(filepath.Glob(keptLogs)))
	g.Expect(m.Remove("m1")).To(Succeed())
	if _, err := os.Stat(filepath.Join(m.runDir, "machines/m1")); !os.IsNotExist(err) {
		t.Errorf("its disk is still there: %v", err)
	}
	g.Expect(filepath.Glob(keptLogs)).To(HaveLen(ofOtherTests + 1))
	if again := boot(t, m, "m1", ""); again.IP == info.IP {
		t.Errorf("the address %s was given out again", info.IP)
	}
}

func TestBootAgainKeepsDiskAndAddress(t *testing.T) {
	g := NewWithT(t)
	m := newManager(t)
	before := boot(t, m, "m1", userData)
	if err := m.BootAgain("m1"); err == nil {
		t.Error("a running machine was switched on")
	}
	shell(t, m, "m1", "echo kept >/etc/mine; echo gone >/run/mine")
	g.Expect(m.Kill("m1")).To(Succeed())
	g.Expect(m.BootAgain("m1")).To(Succeed())
	after := await(t, m, "m1", func(i Info) bool { return i.State == Running })
	if after.IP != before.IP || after.Boot.State != guest.BootSucceeded {
		t.Errorf("before %+v, after %+v", before, after)
	}
	if got := shell(t, m, "m1", "cat /etc/mine; cat /run/mine 2>/dev/null || echo empty"); got != "kept\nempty" {
		t.Errorf("its files: %q", got)
	}
	// The service was enabled, and is started without the user data.
	if got := shell(t, m, "m1", "systemctl start rke2-server && systemctl is-active rke2-server; grep -c 'stub started' /var/log/rke2-server.log"); got != "active\n2" {
		t.Errorf("its service: %q", got)
	}
	if err := echo(dial(t, after), "again"); err != nil {
		t.Error(err)
	}
}
