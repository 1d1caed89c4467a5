package version

// Reversible reports whether the release from can read the data of a server that has run the release to: the minor
// versions of Kubernetes and of embedded etcd stay. An unknown version of etcd may have changed.
func Reversible(from, to Version, embeddedEtcd bool) bool {
	if from == to {
		return true
	}
	if from.Major != to.Major || from.Minor != to.Minor {
		return false
	}
	was, want := EtcdIn(from), EtcdIn(to)
	return !embeddedEtcd || was != Etcd{} && was.Major == want.Major && was.Minor == want.Minor
}
