package version

// ChangesMinor reports whether two releases may differ in the minor version of Kubernetes. An invalid release differs
// from every other release.
func ChangesMinor(from, to string) bool {
	if from == to {
		return false
	}
	a, errA := Parse(from)
	b, errB := Parse(to)
	return errA != nil || errB != nil || !a.sameMinor(b)
}
