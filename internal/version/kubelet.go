package version

import "strings"

// OfKubernetes parses a release, or a version of Kubernetes such as a kubelet reports. Without the part +rke2rN, Release
// is 0. The second result is false for any other text.
func OfKubernetes(text string) (Version, bool) {
	if v, ok := parse(text); ok {
		return v, true
	}
	core, _, _ := strings.Cut(strings.TrimPrefix(text, "v"), "+")
	return parse("v" + core + "+rke2r0")
}

// HasNewerMinor reports whether v has a higher minor or major version than o.
func (v Version) HasNewerMinor(o Version) bool {
	if v.Major != o.Major {
		return v.Major > o.Major
	}
	return v.Minor > o.Minor
}

// sameMinor reports whether v and o have the same major and minor version.
func (v Version) sameMinor(o Version) bool { return v.Major == o.Major && v.Minor == o.Minor }

// SameKubernetes reports whether two texts name the same version of Kubernetes. A release can contain the kubelet of an
// earlier release with that version. An invalid text equals no other.
func SameKubernetes(a, b string) bool {
	x, okX := OfKubernetes(a)
	y, okY := OfKubernetes(b)
	if !okX || !okY {
		return false
	}
	return x.sameMinor(y) && x.Patch == y.Patch
}
