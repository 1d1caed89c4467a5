//go:build host

package host

import (
	"bytes"
	"crypto/rand"
	"errors"
	"fmt"
	"io/fs"
	"net"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"golang.org/x/sys/unix"
)

// Disk is a loop device. RootDisk has what the host writes over the image, and any other disk is mounted at /mnt/NAME.
type Disk struct{ Name, FileSystem string }

// The name of the first disk, and the file systems.
const (
	RootDisk = "root"
	Ext4     = "ext4"
	XFS      = "xfs"
	// XFSWithoutReflinks needs space for each copy, as ext4 does, and keeps no blocks for root.
	XFSWithoutReflinks = "xfs -m reflink=0"
)

// diskSize is mostly a hole in the file. A new release asks for more than 1 GiB.
const diskSize = 3 << 30

// Journals names the disks whose journal the kernel commits right before a cut. On those, new files exist and are
// empty. The others also lose the names that no sync has written.
type Journals func(Disk) bool

// AllJournals is what a cut meets if etcd, or any other program that syncs, writes to each disk.
func AllJournals(Disk) bool { return true }

// Cut is what the disks of a host would hold after a power cut.
type Cut struct {
	// Name describes the instant.
	Name    string
	dir     string
	disks   []Disk
	control string
}

// Copy returns the same cut for another host.
func (c Cut) Copy() (copied Cut, err error) {
	copied = c
	if copied.dir, err = os.MkdirTemp(filepath.Dir(c.dir), "cut-"); err != nil {
		return copied, err
	}
	for _, disk := range c.disks {
		if _, err := copySparse(filepath.Join(c.dir, disk.Name), filepath.Join(copied.dir, disk.Name), nil); err != nil {
			return copied, err
		}
	}
	return copied, nil
}

// UseDisks replaces the disks of a host that has never booted. The first one is RootDisk.
func (h *Host) UseDisks(disks ...Disk) { h.disks = disks }

func (h *Host) formatDisks() {
	h.t.Helper()
	must(h.t, os.MkdirAll(filepath.Join(h.dir, "disks"), 0o700))
	for _, disk := range h.disks {
		path := filepath.Join(h.dir, "disks", disk.Name)
		if _, err := os.Stat(path); err == nil {
			continue
		}
		must(h.t, errors.Join(os.WriteFile(path, nil, 0o600), os.Truncate(path, diskSize)))
		mkfs := append(strings.Fields("mkfs."+disk.FileSystem), "-q", path)
		if out, err := exec.CommandContext(h.t.Context(), mkfs[0], mkfs[1:]...).CombinedOutput(); err != nil {
			h.t.Fatalf("failed to format a disk: %v\n%s", err, out)
		}
	}
}

// mountOf returns the top of a disk of a host that is on.
func (h *Host) mountOf(disk Disk) string {
	return fmt.Sprintf("/proc/%d/root%s/mounts/%s", h.nspawn.Pid, h.dir, disk.Name)
}

// Cut copies the disks without the page cache of their file systems. The host goes on.
func (h *Host) Cut(name string, commits Journals) (cut Cut, err error) {
	cut = Cut{Name: name, disks: h.disks}
	if cut.dir, err = os.MkdirTemp(h.dir, "cut-"); err != nil {
		return cut, err
	}
	if err := h.freeze("1"); err != nil {
		return cut, err
	}
	defer func() { err = errors.Join(err, h.freeze("0")) }()
	for deadline := time.Now().Add(patience); time.Now().Before(deadline); {
		cut.control = rand.Text()
		clean := true
		for _, disk := range h.disks {
			isClean, err := h.copyDisk(disk, cut, commits(disk))
			if err != nil {
				return cut, err
			}
			clean = clean && isClean
		}
		if clean {
			return cut, nil
		}
	}
	return cut, errors.New("the disks never come to rest")
}

// freeze stops or continues the processes of the host.
func (h *Host) freeze(state string) error {
	for _, cgroup := range h.cgroups {
		if err := os.WriteFile(filepath.Join(cgroup, "cgroup.freeze"), []byte(state), 0); err == nil {
			return nil
		}
	}
	return errors.New("a power cut needs version 2 of control groups, alone or beside version 1")
}

// copyDisk reports false if the kernel has written meanwhile, so that the copy is of no instant, or if a sync elsewhere on
// the computer has written the control file.
func (h *Host) copyDisk(disk Disk, cut Cut, commit bool) (isClean bool, err error) {
	top := h.mountOf(disk)
	control := filepath.Join(top, "control")
	if err := errors.Join(os.RemoveAll(control), os.WriteFile(control, []byte(cut.control), 0o600)); err != nil {
		return false, err
	}
	if commit {
		if err := writeSynced(filepath.Join(top, "commit"), []byte("commit"), 0o600); err != nil {
			return false, err
		}
	}
	before, err := writesTo(top)
	if err != nil || before == "" {
		return false, err
	}
	hasControl, err := copySparse(filepath.Join(h.dir, "disks", disk.Name), filepath.Join(cut.dir, disk.Name), []byte(cut.control))
	if err != nil {
		return false, err
	}
	after, err := writesTo(top)
	return after == before && !hasControl, err
}

// writesTo returns the counters of the writes to the device of a file, or "" while a request is under way.
func writesTo(path string) (string, error) {
	var file unix.Stat_t
	if err := unix.Stat(path, &file); err != nil {
		return "", err
	}
	// The fields are in the kernel's Documentation/block/stat.rst.
	text, err := os.ReadFile(fmt.Sprintf("/sys/dev/block/%d:%d/stat", unix.Major(file.Dev), unix.Minor(file.Dev)))
	fields := strings.Fields(string(text))
	if err != nil || fields[8] != "0" {
		return "", err
	}
	return fields[4] + " " + fields[6], nil
}

// copySparse also reports whether a block of the file begins with a text.
func copySparse(from, to string, text []byte) (found bool, err error) {
	source, err := os.Open(from)
	if err != nil {
		return false, err
	}
	defer func() { _ = source.Close() }()
	target, err := os.Create(to)
	if err != nil {
		return false, err
	}
	defer func() { err = errors.Join(err, target.Truncate(diskSize), target.Close()) }()
	block, zeros := make([]byte, 1<<16), make([]byte, 1<<16)
	for offset := int64(0); ; offset += int64(len(block)) {
		if offset, err = source.Seek(offset, unix.SEEK_DATA); errors.Is(err, unix.ENXIO) {
			return found, nil
		}
		size, readErr := source.ReadAt(block, offset)
		if err != nil || size == 0 {
			return false, errors.Join(err, readErr)
		}
		if bytes.Equal(block[:size], zeros[:size]) {
			continue
		}
		for at := 0; at < size; at += 512 {
			found = found || bytes.HasPrefix(block[at:size], text)
		}
		if _, err := target.WriteAt(block[:size], offset); err != nil {
			return false, err
		}
	}
}

func writeSynced(path string, content []byte, mode fs.FileMode) error {
	file, err := os.OpenFile(path, os.O_WRONLY|os.O_CREATE|os.O_TRUNC, mode)
	if err != nil {
		return err
	}
	_, err = file.Write(content)
	return errors.Join(err, file.Sync(), file.Close())
}

// take gives a host that is off the disks of a cut.
func (h *Host) take(cut Cut) {
	h.t.Helper()
	disks := filepath.Join(h.dir, "disks")
	must(h.t, errors.Join(os.RemoveAll(disks), os.Rename(cut.dir, disks)))
	h.disks, h.control = cut.disks, cut.control
}

// After returns another host, which is off and has the disks of a cut. A cut serves one host.
func After(t *testing.T, cut Cut) *Host {
	t.Helper()
	h := newWithoutFiles(t)
	h.take(cut)
	return h
}

// checkLoss proves that the power cut before this boot has lost something on each disk.
func (h *Host) checkLoss() {
	h.t.Helper()
	for _, disk := range h.disks {
		content, _ := os.ReadFile(filepath.Join(h.mountOf(disk), "control")) // the name may be lost too
		if h.control != "" && string(content) == h.control {
			h.t.Fatalf("the power cut has lost nothing on the disk %s", disk.Name)
		}
	}
	h.control = ""
}

// Instant is a moment at which a program of the host waits for the test: before each sync, and after RKE2 has written.
type Instant struct {
	// Phase is that of the task, and "*" without one.
	Phase, What string
}

// AtEachInstant calls a function for one instant after the other, until stop is called.
func (h *Host) AtEachInstant(do func(Instant) error) (stop func()) {
	h.t.Helper()
	listener, err := new(net.ListenConfig).Listen(h.t.Context(), "unix", filepath.Join(h.dir, "instants/socket"))
	must(h.t, err)
	turn := make(chan struct{}, 1)
	server := &http.Server{ReadHeaderTimeout: patience, Handler: http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		var what bytes.Buffer
		_, err := what.ReadFrom(r.Body)
		turn <- struct{}{}
		defer func() { <-turn }()
		if err := errors.Join(err, do(Instant{Phase: r.URL.Path[1:], What: strings.TrimSpace(what.String())})); err != nil {
			h.t.Errorf("at the instant %q: %v", what.String(), err)
		}
	})}
	go func() { _ = server.Serve(listener) }() // ends with the shutdown
	return func() { must(h.t, server.Shutdown(h.t.Context())) }
}
