package version

// HasS3ConfigSecret reports whether the release supports the Secret with the S3 settings for snapshots
// (etcd-s3-config-secret). All releases of supported minor versions do (https://docs.rke2.io/datastore/backup_restore).
func (v Version) HasS3ConfigSecret() bool {
	return v.HasNewerMinor(Version{Major: 1, Minor: 30})
}

// RotatesToken reports whether the release can rotate the token of servers (rancher/rke2#4869, in the releases of October 2023).
func (v Version) RotatesToken() bool {
	return v.hasBackport(28, map[int]int{27: 7, 28: 3})
}

// ServesStoredKeys reports whether a supervisor passes on the encryption keys of the datastore, and not those on its own
// disk (k3s-io/k3s#11844). The releases of April 2025 count as the first: they also have the handlers for keys that
// Drover is written for (k3s-io/k3s#12021).
func (v Version) ServesStoredKeys() bool {
	return v.hasBackport(32, map[int]int{30: 12, 31: 8, 32: 4})
}

// hasBackport reports whether the release has a change that all minor versions after lastMinor have from the start.
// firstPatch has the first patch version with the change for each earlier minor version that got it. With 28 and
// {27: 7, 28: 3}, v1.27.7 and v1.29.0 have the change, and v1.28.2 and v1.26.9 do not.
func (v Version) hasBackport(lastMinor int, firstPatch map[int]int) bool {
	if v.Major > 1 || v.Minor > lastMinor {
		return true
	}
	first, backported := firstPatch[v.Minor]
	return backported && v.Patch >= first
}
