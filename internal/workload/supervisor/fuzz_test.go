package supervisor

import (
	"fmt"
	"strconv"
	"strings"
	"testing"

	"github.com/drover-project/drover/internal/input/filename"
)

// FuzzSnapshotNames compares both readers of names with the rule of RKE2: the last part of a name is the time if
// that part is an integer of 64 bits.
func FuzzSnapshotNames(f *testing.F) {
	for _, name := range []string{"etcd-snapshot-cp-1-1798015354", "a-1798015354.zip", "a-1798015354.zip.zip", "copy-2", "7", "a-1959601546838995", "a-"} {
		f.Add(name, uint32(798015354))
	}
	f.Fuzz(func(t *testing.T, name string, later uint32) {
		parts := strings.Split(strings.TrimSuffix(name, ".zip"), "-")
		seconds, err := strconv.ParseInt(parts[len(parts)-1], 10, 64)
		if endsInNumber(name) != (err == nil) {
			t.Errorf("%q: RKE2 reads %d, %v", name, seconds, err)
		}
		if taken := filename.TakenAt(name); !taken.IsZero() {
			// The API stores no later year.
			if err != nil || taken.Unix() != seconds || taken.Year() > 9999 {
				t.Errorf("%q is from %s, but RKE2 reads %d, %v", name, taken, seconds, err)
			}
		}
		seconds = 1e9 + int64(later)
		for _, suffix := range []string{"", ".zip"} {
			if saved := fmt.Sprintf("%s-%d%s", name, seconds, suffix); filename.TakenAt(saved).Unix() != seconds {
				t.Errorf("%q is from %s", saved, filename.TakenAt(saved))
			}
		}
	})
}
