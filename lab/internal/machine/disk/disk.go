// Package disk provides disks that lose what was not synced when the power fails: ext4 on a loop device. The image has no
// name, and the mounts belong to no directory. So the kernel removes everything when the processes end, also after SIGKILL.
package disk

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"strconv"

	"golang.org/x/sys/unix"
)

// size has room for the images of several published releases. Only written blocks take space on the computer.
const size = 32 << 30

// Disk is the disk of one machine. The methods are not safe for concurrent use.
type Disk struct {
	image *os.File
	// device and root are set while the disk is on.
	device, root *os.File
}

// Check returns why this process can't have such disks, or nil.
func Check(dir string) error {
	if _, err := os.Stat(loopControl); err != nil {
		return err
	}
	d, err := New(dir)
	if err != nil {
		return err
	}
	defer d.Remove()
	return d.On()
}

// New creates an empty disk, whose image takes space in the file system of dir.
func New(dir string) (*Disk, error) {
	image, err := os.CreateTemp(dir, "disk-")
	if err != nil {
		return nil, fmt.Errorf("failed to create a disk: %w", err)
	}
	d := &Disk{image: image}
	if err = errors.Join(os.Remove(image.Name()), image.Truncate(size)); err == nil {
		err = d.format()
	}
	if err != nil {
		d.Remove()
		return nil, fmt.Errorf("failed to create a disk: %w", err)
	}
	return d, nil
}

func (d *Disk) format() error {
	cmd := exec.CommandContext(context.Background(), "mke2fs", "-q", "-F", "-t", "ext4", "-J", "size=64", "-E", "lazy_itable_init,lazy_journal_init", "/proc/self/fd/3")
	cmd.ExtraFiles = []*os.File{d.image}
	if output, err := cmd.CombinedOutput(); err != nil {
		return fmt.Errorf("%w %s", err, output)
	}
	return nil
}

// On mounts the file system at Root. After a power loss, the kernel replays the journal.
func (d *Disk) On() (err error) {
	if d.device, err = attach(d.image); err != nil {
		return fmt.Errorf("failed to attach a loop device: %w", err)
	}
	if d.root, err = d.Mount(); err != nil {
		d.Off()
	}
	return err
}

// Root returns the path of the file system in this process, while the disk is on.
func (d *Disk) Root() string { return pathOf(d.root) + "/" }

func pathOf(file *os.File) string { return "/proc/self/fd/" + strconv.Itoa(int(file.Fd())) }

// Mount returns a further mount of a disk that is on, for move_mount(2).
func (d *Disk) Mount() (*os.File, error) {
	config, err := unix.Fsopen("ext4", unix.FSOPEN_CLOEXEC)
	if err != nil {
		return nil, fmt.Errorf("failed to mount ext4: %w", err)
	}
	defer func() { _ = unix.Close(config) }()
	err = errors.Join(
		unix.FsconfigSetString(config, "source", d.device.Name()),
		// The computer keeps its power, so a sync need not go further than the image.
		unix.FsconfigSetFlag(config, "nobarrier"),
		unix.FsconfigSetFlag(config, "noinit_itable"),
		unix.FsconfigCreate(config),
	)
	if err != nil {
		return nil, fmt.Errorf("failed to mount %s: %w", d.device.Name(), err)
	}
	mount, err := unix.Fsmount(config, unix.FSMOUNT_CLOEXEC, 0)
	if err != nil {
		return nil, fmt.Errorf("failed to mount %s: %w", d.device.Name(), err)
	}
	return os.NewFile(uintptr(mount), d.device.Name()), nil
}

// Off releases the file system. The kernel writes everything back when the last mount has ended.
func (d *Disk) Off() {
	_, _ = d.root.Close(), d.device.Close()
	d.root, d.device = nil, nil
}

// Remove frees the space of the disk.
func (d *Disk) Remove() {
	d.Off()
	_ = d.image.Close()
}
