package file

import (
	"encoding/json"
	"testing"
)

// SetVolume replaces the free space of all folders during a test.
func SetVolume(t *testing.T, free func() int64) {
	freeSpace = func(string) (int64, bool) { return free(), true }
	t.Cleanup(func() { freeSpace = availableBytes })
}

// Decrypt opens bootstrap data.
var Decrypt = decrypt

// Seal encrypts bootstrap data.
func Seal(plain []byte, password string) ([]byte, error) {
	var files sharedFiles
	if err := json.Unmarshal(plain, &files); err != nil {
		return nil, err
	}
	return seal(files, password)
}
