//go:build linux || darwin

package transfer

import "syscall"

// Volume returns the free space and the size of a directory's volume in bytes. The size is zero if it is unknown.
func Volume(dir string) (free, size int64) {
	var volume syscall.Statfs_t
	if syscall.Statfs(dir, &volume) != nil {
		return 0, 0
	}
	return int64(volume.Bavail * uint64(volume.Bsize)), int64(volume.Blocks * uint64(volume.Bsize))
}
