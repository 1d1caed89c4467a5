package snapshot

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"
	"time"

	. "github.com/onsi/gomega"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
)

// ofRollout returns a snapshot that was taken after some hours. Each letter is a server.
func ofRollout(f *fixture, hours int, servers string) *controlplanev1.RKE2Snapshot {
	name := fmt.Sprintf("h%d", hours)
	s := f.snapshot(name, fmt.Sprintf("%s-n0-%d", name, time.Unix(1765950000, 0).Add(time.Duration(hours)*time.Hour).Unix()))
	s.Labels = map[string]string{controlplanev1.RolloutSnapshotLabel: ""}
	if servers != "" {
		s.Annotations = map[string]string{controlplanev1.RolloutServersAnnotation: strings.Join(strings.Split(servers, ""), ",")}
	}
	return s
}

// The retention runs after each snapshot, so earlier deletions must not mislead later ones.
func TestRetentionOfRollouts(t *testing.T) {
	type taken = map[int]string
	for name, test := range map[string]struct {
		taken taken
		kept  string
	}{
		"edits":                          {taken{0: "abc", 1: "abc", 2: "bcd", 3: "bcd", 4: "bcd", 5: "bcd"}, "h0 h4 h5"},
		"reverts":                        {taken{0: "abc", 1: "bcd", 2: "bce", 3: "bcf", 4: "bcg"}, "h0 h3 h4"},
		"an edit after each new server":  {taken{0: "abc", 1: "bcd", 2: "cde", 3: "def", 4: "efg", 5: "fgh", 6: "ghi", 7: "hij", 8: "ijk", 9: "jkl", 10: "klm"}, "h0 h2 h4 h6 h8 h9 h10"},
		"an attempt long after a revert": {taken{0: "abc", 1: "bcd", 900: "bce", 901: "bce", 902: "bce", 903: "bce"}, "h0 h900 h902 h903"},
		"four rollouts":                  {taken{0: "abc", 1: "bcd", 2: "efg", 3: "hij", 4: "hij", 5: "klm"}, "h2 h3 h4 h5"},
		"begun by an earlier release":    {taken{0: "", 1: "", 2: "", 3: "abc", 4: "abc", 5: "abc", 6: "abc"}, "h0 h1 h2 h3 h5 h6"},
		"long after an earlier release":  {taken{0: "", 1: "", 2: "abc", 3: "def", 4: "ghi", 5: "jkl"}, "h3 h4 h5"},
	} {
		var all []controlplanev1.RKE2Snapshot
		for _, hours := range slices.Sorted(maps.Keys(test.taken)) {
			all = append(all, *ofRollout(&fixture{}, hours, test.taken[hours]))
			surplus := previousRollouts(&controlplanev1.RKE2ControlPlane{}, all)
			all = slices.DeleteFunc(all, func(s controlplanev1.RKE2Snapshot) bool { return slices.Contains(surplus, s.Name) })
		}
		var kept []string
		for _, s := range all {
			kept = append(kept, s.Name)
		}
		NewWithT(t).Expect(strings.Join(kept, " ")).To(Equal(test.kept), name)
	}
}

// Snapshots that are not complete, and those without the label, stay too.
func TestFirstSnapshotOfARolloutIsKept(t *testing.T) {
	f := running(t)
	var all []*controlplanev1.RKE2Snapshot
	for hours := range 6 {
		s := ofRollout(f, hours, "abc")
		s.Labels = nil
		f.create(s)
		f.putAs(s.Spec.File, token)
		all = append(all, s)
	}
	pending := ofRollout(f, 7, "abc")
	pending.Spec.File = ""
	f.create(pending)
	f.list()
	for i, s := range all {
		f.await(s, controlplanev1.SnapshotAvailableReason)
		if i != 2 {
			f.patch(s, func() { s.Labels = pending.Labels })
		}
	}
	f.list()
	var files, keys []string
	for _, i := range []int{0, 2, 4, 5} {
		files, keys = append(files, all[i].Spec.File), append(keys, "prod/"+all[i].Spec.File)
	}
	f.Eventually(f.s3.Keys).Should(ConsistOf(keys))
	f.listed()
	f.Eventually(f.files).Should(ConsistOf(append(files, "")))
}
