//go:build linux || darwin

package file

import (
	"syscall"
	"time"
)

// availableBytes returns the free space of a folder's volume, if the space is known.
func availableBytes(dir string) (int64, bool) {
	var volume syscall.Statfs_t
	if syscall.Statfs(dir, &volume) != nil || volume.Blocks == 0 {
		return 0, false
	}
	return int64(volume.Bavail * uint64(volume.Bsize)), true
}

// processorTime returns the time that this process has used, zero if unknown.
func processorTime() time.Duration {
	var usage syscall.Rusage
	if syscall.Getrusage(syscall.RUSAGE_SELF, &usage) != nil {
		return 0
	}
	return time.Duration(usage.Utime.Nano() + usage.Stime.Nano())
}
