package file

import "testing"

// SetVolume replaces the free space of all folders during a test.
func SetVolume(t *testing.T, free func() int64) {
	freeSpace = func(string) (int64, bool) { return free(), true }
	t.Cleanup(func() { freeSpace = availableBytes })
}
