package version

// IsDowngrade reports whether to has an earlier Kubernetes version than from. An earlier rke2rN or a pre-release of the
// same Kubernetes version is not a downgrade, because Kubernetes and etcd data stay valid. RKE2 supports downgrades
// only by restoring a snapshot.
func IsDowngrade(from, to Version) bool {
	return to.withoutSuffixes().Compare(from.withoutSuffixes()) < 0
}

// withoutSuffixes returns v without its pre-release and its rke2rN.
func (v Version) withoutSuffixes() Version {
	return Version{Major: v.Major, Minor: v.Minor, Patch: v.Patch}
}

// SkipsMinor reports whether an upgrade skips a minor version. Kubernetes does not support this for servers, and RKE2
// does not prevent it. A new major version counts as a skip.
func SkipsMinor(from, to Version) bool {
	if to.Major != from.Major {
		return to.Major > from.Major
	}
	return to.Minor > from.Minor+1
}
