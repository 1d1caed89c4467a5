package disk

import (
	"errors"
	"fmt"
	"os"
	"time"

	"golang.org/x/sys/unix"
)

const (
	loopControl = "/dev/loop-control"
	// releaseTimeout limits the time in which the kernel writes back and releases the previous loop device of an image.
	releaseTimeout = 5 * time.Minute
	releasePause   = 10 * time.Millisecond
)

// attach returns a loop device for an image. The kernel detaches the device when its last user has ended.
func attach(image *os.File) (*os.File, error) {
	backing, err := openAlone(image)
	if err != nil {
		return nil, err
	}
	defer func() { _ = backing.Close() }()
	control, err := os.OpenFile(loopControl, os.O_RDWR, 0)
	if err != nil {
		return nil, err
	}
	defer func() { _ = control.Close() }()
	config := unix.LoopConfig{Fd: uint32(backing.Fd()), Info: unix.LoopInfo64{Flags: unix.LO_FLAGS_AUTOCLEAR}}
	for {
		number, err := unix.IoctlRetInt(int(control.Fd()), unix.LOOP_CTL_GET_FREE)
		if err != nil {
			return nil, err
		}
		device, err := os.OpenFile(fmt.Sprint("/dev/loop", number), os.O_RDWR, 0)
		if err != nil {
			return nil, err
		}
		if err = unix.IoctlLoopConfigure(int(device.Fd()), &config); err == nil {
			return device, nil
		}
		_ = device.Close()
		// With EBUSY, another process has taken the device first.
		if !errors.Is(err, unix.EBUSY) {
			return nil, err
		}
	}
}

// openAlone opens an image with a lock, which a loop device then keeps. Two devices for one image would damage the file
// system, and the kernel ends mounts with a delay.
func openAlone(image *os.File) (*os.File, error) {
	file, err := os.OpenFile(pathOf(image), os.O_RDWR, 0)
	if err != nil {
		return nil, err
	}
	for end := time.Now().Add(releaseTimeout); ; time.Sleep(releasePause) {
		err := unix.Flock(int(file.Fd()), unix.LOCK_EX|unix.LOCK_NB)
		if err == nil {
			return file, nil
		}
		if !errors.Is(err, unix.EWOULDBLOCK) || time.Now().After(end) {
			_ = file.Close()
			return nil, fmt.Errorf("the disk is still in use: %w", err)
		}
	}
}
