package version

import (
	"cmp"
	"fmt"
	"regexp"
	"strings"
)

// short matches the version of Kubernetes and the number of RKE2's release. The tag of an image, with -rke2rN, must not
// pass as a pre-release.
var short = regexp.MustCompile(`^v?([\d.]+(?:-rc\d+)?)(?:(?:\+rke2)?r(\d+))?$`)

// Short returns the version for a narrow column: 1.36.3 for v1.36.3+rke2r1, and 1.36.3r2 for v1.36.3+rke2r2. A
// pre-release other than rcN has no short form.
func (v Version) Short() string {
	text := strings.TrimPrefix(v.Kubernetes(), "v")
	if v.Release != 1 {
		text += fmt.Sprintf("r%d", v.Release)
	}
	if read, _ := ParseShort(text); read != v {
		return v.String()
	}
	return text
}

// ParseShort is Parse for a command line, which also accepts the form of Short.
func ParseShort(s string) (Version, error) {
	if parts := short.FindStringSubmatch(s); parts != nil {
		if v, ok := parse("v" + parts[1] + "+rke2r" + cmp.Or(parts[2], "1")); ok {
			return v, nil
		}
	}
	return Parse(s)
}
