//go:build linux || darwin

package file

import (
	"syscall"
	"time"
)

// processorTime returns the time that this process has used, zero if unknown.
func processorTime() time.Duration {
	var usage syscall.Rusage
	if syscall.Getrusage(syscall.RUSAGE_SELF, &usage) != nil {
		return 0
	}
	return time.Duration(usage.Utime.Nano() + usage.Stime.Nano())
}
