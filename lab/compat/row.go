package compat

import (
	"fmt"
	"time"
)

// row is the result for one file.
type row struct {
	file string
	// accepted is the number of objects that were accepted without a change.
	accepted, objects int
	// rendered is the number of control planes whose first server has bootstrap data, booted the number of these
	// servers that started.
	controlPlanes, rendered, booted int
	// machines is the number of desired Machines, replaced the number of further Machines that were created.
	machines, replaced int
	took               time.Duration
	// notes inform the reader. faults make the run fail.
	notes, faults []string
}

func (r *row) note(format string, args ...any) {
	r.notes = append(r.notes, fmt.Sprintf(format, args...))
}

func (r *row) fault(format string, args ...any) {
	r.faults = append(r.faults, fmt.Sprintf(format, args...))
}

// verdict returns a short result for the progress output.
func (r *row) verdict() string {
	if len(r.faults) > 0 {
		return r.file + ": FAIL " + r.faults[0]
	}
	return r.file + ": ok"
}
