//go:build !linux && !darwin

package file

import "time"

var processStart = time.Now()

// availableBytes reports that the free space is unknown.
func availableBytes(string) (int64, bool) { return 0, false }

// processorTime returns the age of this process as an estimate.
func processorTime() time.Duration { return time.Since(processStart) }
