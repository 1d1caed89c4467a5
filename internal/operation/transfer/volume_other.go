//go:build !linux && !darwin

package transfer

// Volume reports that the size of a directory's volume is unknown.
func Volume(string) (free, size int64) { return 0, 0 }
