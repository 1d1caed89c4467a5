// Package filename reads the names of RKE2's snapshot files.
package filename

import (
	"regexp"
	"strconv"
	"time"
)

// withTime matches the names of RKE2's snapshots, <name>-<node>-<seconds since 1970>
// with or without .zip.
var withTime = regexp.MustCompile(`-([0-9]{9,11})([.]zip)?$`)

// TakenAt returns the time in the name of a snapshot, zero if there is none. RKE2 reads
// the time from the name, too (k3s-io/k3s: pkg/etcd/s3). The time of the upload can be
// later: a copy of an old file would seem to be new.
func TakenAt(name string) time.Time {
	found := withTime.FindStringSubmatch(name)
	if found == nil {
		return time.Time{}
	}
	seconds, err := strconv.ParseInt(found[1], 10, 64)
	if err != nil {
		return time.Time{}
	}
	return time.Unix(seconds, 0)
}
