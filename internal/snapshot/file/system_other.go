//go:build !linux && !darwin

package file

import "time"

var processStart = time.Now()

// processorTime returns the age of this process as an estimate.
func processorTime() time.Duration { return time.Since(processStart) }
