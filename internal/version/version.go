package version

import (
	"cmp"
	"fmt"
	"strconv"
	"strings"
)

// Version is an RKE2 release. The zero value is not a release, see IsZero. Versions from Parse can be compared with ==.
type Version struct {
	// Major, Minor and Patch are the Kubernetes version of the release.
	Major, Minor, Patch int
	// Pre is the pre-release part without its hyphen, for example "rc1", empty for a stable release.
	Pre string
	// Release is the N of the rke2rN part.
	Release int
}

// maxDigits is the maximum number of digits of a number, so that no number overflows an int.
const maxDigits = 9

// Parse parses a version of the form vX.Y.Z[-pre]+rke2rN. RKE2's install script also requires the leading v. The error
// contains the version and the expected form.
func Parse(s string) (Version, error) {
	v, ok := parse(s)
	if !ok {
		return Version{}, fmt.Errorf("%q is not an RKE2 version: expected vX.Y.Z+rke2rN, for example v1.36.3+rke2r1", s)
	}
	return v, nil
}

func parse(s string) (Version, bool) {
	rest, ok := strings.CutPrefix(s, "v")
	if !ok {
		return Version{}, false
	}
	rest, build, ok := strings.Cut(rest, "+")
	if !ok {
		return Version{}, false
	}
	core, pre, hasPre := strings.Cut(rest, "-")
	if hasPre && !validPre(pre) {
		return Version{}, false
	}
	parts := strings.Split(core, ".")
	if len(parts) != 3 {
		return Version{}, false
	}
	var numbers [3]int
	for i, part := range parts {
		if numbers[i], ok = number(part); !ok {
			return Version{}, false
		}
	}
	digits, ok := strings.CutPrefix(build, "rke2r")
	if !ok {
		return Version{}, false
	}
	release, ok := number(digits)
	if !ok {
		return Version{}, false
	}
	return Version{Major: numbers[0], Minor: numbers[1], Patch: numbers[2], Pre: pre, Release: release}, true
}

// number parses a decimal number without sign or leading zeros.
func number(s string) (int, bool) {
	hasValidLength := s != "" && len(s) <= maxDigits
	hasLeadingZero := len(s) > 1 && s[0] == '0'
	if !hasValidLength || hasLeadingZero || !allDigits(s) {
		return 0, false
	}
	n, err := strconv.Atoi(s)
	return n, err == nil
}

func allDigits(s string) bool {
	return strings.IndexFunc(s, func(r rune) bool { return r < '0' || r > '9' }) < 0
}

// validPre reports whether s is a pre-release according to semantic versioning: identifiers of letters, digits and
// hyphens, separated by dots, numeric identifiers without leading zeros.
func validPre(s string) bool {
	for id := range strings.SplitSeq(s, ".") {
		if id == "" || strings.IndexFunc(id, notInIdentifier) >= 0 {
			return false
		}
		if allDigits(id) && len(id) > 1 && id[0] == '0' {
			return false
		}
	}
	return true
}

func notInIdentifier(r rune) bool {
	lower := r >= 'a' && r <= 'z'
	upper := r >= 'A' && r <= 'Z'
	letter := lower || upper
	digit := r >= '0' && r <= '9'
	return !letter && !digit && r != '-'
}

// IsZero reports whether v is the zero value, which is not a release.
func (v Version) IsZero() bool {
	return v == Version{}
}

// String returns the version in the form that Parse accepts.
func (v Version) String() string {
	return fmt.Sprintf("%s+rke2r%d", v.Kubernetes(), v.Release)
}

// Kubernetes returns the Kubernetes version of the release, for example v1.36.3.
func (v Version) Kubernetes() string {
	s := fmt.Sprintf("v%d.%d.%d", v.Major, v.Minor, v.Patch)
	if v.Pre != "" {
		s += "-" + v.Pre
	}
	return s
}

// Compare returns -1 if v is earlier than o, 0 if both are equal, and +1 if v is later than o. A pre-release comes
// before its release. rke2rN is compared as a number.
func (v Version) Compare(o Version) int {
	return cmp.Or(
		cmp.Compare(v.Major, o.Major),
		cmp.Compare(v.Minor, o.Minor),
		cmp.Compare(v.Patch, o.Patch),
		comparePre(v.Pre, o.Pre),
		cmp.Compare(v.Release, o.Release),
	)
}

// comparePre compares pre-releases according to semantic versioning, with one addition: if two identifiers have the
// same prefix of letters, the following digits are compared as a number, so that rc2 comes before rc10.
func comparePre(a, b string) int {
	switch {
	case a == b:
		return 0
	case a == "":
		return 1
	case b == "":
		return -1
	}
	as, bs := strings.Split(a, "."), strings.Split(b, ".")
	for i := range min(len(as), len(bs)) {
		if c := compareIdentifier(as[i], bs[i]); c != 0 {
			return c
		}
	}
	return cmp.Compare(len(as), len(bs))
}

func compareIdentifier(a, b string) int {
	aWord, aDigits := splitDigits(a)
	bWord, bDigits := splitDigits(b)
	if aWord != bWord || aDigits == "" || bDigits == "" {
		// A numeric identifier has an empty word, which comes first as in semantic versioning.
		return cmp.Or(cmp.Compare(aWord, bWord), cmp.Compare(aDigits, bDigits))
	}
	aNumber, bNumber := strings.TrimLeft(aDigits, "0"), strings.TrimLeft(bDigits, "0")
	return cmp.Or(
		cmp.Compare(len(aNumber), len(bNumber)),
		cmp.Compare(aNumber, bNumber),
		cmp.Compare(aDigits, bDigits),
	)
}

// splitDigits splits an identifier into a word and its trailing digits.
func splitDigits(s string) (word, digits string) {
	word = strings.TrimRight(s, "0123456789")
	return word, s[len(word):]
}
