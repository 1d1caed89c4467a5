package bucket

import (
	"cmp"
	"slices"
	"strings"

	"github.com/drover-project/drover/internal/input/filename"
)

// CopyPrefix begins the names of prepared copies in the bucket.
const CopyPrefix = "restore-"

// Snapshots returns the snapshots among the files of a folder, the newest first. Prepared copies are none.
func Snapshots(files []Object) []Object {
	out := slices.DeleteFunc(slices.Clone(files), func(o Object) bool {
		taken := filename.TakenAt(o.Name)
		// The API stores no later year.
		hasValidTime := !taken.IsZero() && taken.Year() <= 9999 && taken.Unix() >= 0
		return !hasValidTime || strings.HasPrefix(o.Name, CopyPrefix)
	})
	slices.SortFunc(out, func(a, b Object) int {
		return cmp.Or(filename.TakenAt(b.Name).Compare(filename.TakenAt(a.Name)), cmp.Compare(a.Name, b.Name))
	})
	return out
}
