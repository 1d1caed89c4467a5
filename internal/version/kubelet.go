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
	return v.Major > o.Major || v.Major == o.Major && v.Minor > o.Minor
}

// SameKubernetes reports whether two texts name the same version of Kubernetes. A release can contain the kubelet of an
// earlier release with that version. An invalid text equals no other.
func SameKubernetes(a, b string) bool {
	x, okX := OfKubernetes(a)
	y, okY := OfKubernetes(b)
	return okX && okY && x.Major == y.Major && x.Minor == y.Minor && x.Patch == y.Patch
}
