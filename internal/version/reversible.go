package version

// Reversible reports whether the release from can read the data of a server that has run the release to: the minor
// versions of Kubernetes and of embedded etcd stay. An unknown version of etcd may have changed.
func Reversible(from, to Version, embeddedEtcd bool) bool {
	if from == to {
		return true
	}
	if !from.sameMinor(to) {
		return false
	}
	was, want := EtcdIn(from), EtcdIn(to)
	keepsEtcdMinor := was != Etcd{} && was.Major == want.Major && was.Minor == want.Minor
	return !embeddedEtcd || keepsEtcdMinor
}
