package version

// ChangesMinor reports whether two releases may differ in the minor version of Kubernetes. An invalid release differs
// from every other release.
func ChangesMinor(from, to string) bool {
	a, errA := Parse(from)
	b, errB := Parse(to)
	return from != to && (errA != nil || errB != nil || a.Major != b.Major || a.Minor != b.Minor)
}
