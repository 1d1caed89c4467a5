package desired

import (
	"strconv"
	"time"

	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	"sigs.k8s.io/cluster-api/util/collections"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
)

// NextSequence returns the number for a Machine that gets the current spec, see controlplanev1.SequenceAnnotation.
func NextSequence(machines collections.Machines) int {
	last := 0
	for _, m := range machines {
		last = max(last, sequence(m))
	}
	return last + 1
}

// ConfiguredBefore reports whether Machine a got its configuration before Machine b. Only Machines of an earlier
// release or of another provider have no number, and their times come from one API server.
func ConfiguredBefore(a, b *clusterv1.Machine) bool {
	if sequence(a) == 0 && sequence(b) == 0 {
		return ConfiguredAt(a).Before(ConfiguredAt(b))
	}
	return sequence(a) < sequence(b)
}

// sequence returns the number of a Machine, 0 without a valid annotation.
func sequence(m *clusterv1.Machine) int {
	n, err := strconv.ParseUint(m.Annotations[controlplanev1.SequenceAnnotation], 10, 30)
	if err != nil {
		return 0
	}
	return int(n)
}

// ConfiguredAt returns when a server got its configuration.
func ConfiguredAt(m *clusterv1.Machine) time.Time {
	created := controlplanev1.CreatedAt(m)
	if at, err := time.Parse(time.RFC3339, m.Annotations[controlplanev1.ChangedAtAnnotation]); err == nil && at.After(created) {
		return at
	}
	return created
}
