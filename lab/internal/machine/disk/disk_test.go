package disk

import (
	"os"
	"testing"
	"time"

	. "github.com/onsi/gomega"

	"github.com/drover-project/drover/test/support/need"
)

func newDisk(t *testing.T) *Disk {
	t.Helper()
	g, dir := NewWithT(t), t.TempDir()
	need.Capability(t, Check(dir) == nil, "root, loop devices and mke2fs")
	d, err := New(dir)
	g.Expect(err).NotTo(HaveOccurred())
	t.Cleanup(d.Remove)
	g.Expect(d.On()).To(Succeed())
	g.Expect(os.ReadDir(dir)).To(BeEmpty(), "a kill must leave no image")
	return d
}

func TestAPowerLossKeepsOldFiles(t *testing.T) {
	g, d := NewWithT(t), newDisk(t)
	defer func(age time.Duration) { writebackAge = age }(writebackAge)
	writebackAge = -time.Minute
	g.Expect(os.WriteFile(d.Root()+"old", []byte("data"), 0o600)).To(Succeed())
	g.Expect(d.CutPower(func() {})).To(BeEmpty())
	g.Expect(d.On()).To(Succeed())
	g.Expect(os.ReadFile(d.Root() + "old")).To(BeEquivalentTo("data"))
}

func TestAControlFileThatWasSyncedProvesNothing(t *testing.T) {
	g, d := NewWithT(t), newDisk(t)
	g.Expect(os.WriteFile(d.Root()+controlFile, []byte("data"), 0o600)).To(Succeed())
	g.Expect(syncFile(d.Root() + controlFile)).To(Succeed())
	g.Expect(d.hasLostControl()).To(BeFalse())
	g.Expect(d.CutPower(func() {})).To(BeEmpty())
}
