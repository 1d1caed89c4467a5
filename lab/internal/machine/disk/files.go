package disk

import (
	"hash/crc32"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"golang.org/x/sys/unix"
)

// writebackAge is the age at which Linux has written data back by default: vm.dirty_expire_centisecs and
// vm.dirty_writeback_centisecs.
var writebackAge = 35 * time.Second

// ageFiles syncs the files that a host would have written back by now, because the computer may be set to wait much
// longer. ageFiles returns the checksums of the other files, by their paths below root.
func ageFiles(root string) (map[string]uint32, error) {
	young, limit := map[string]uint32{}, time.Now().Add(-writebackAge).Unix()
	err := filepath.WalkDir(root, func(path string, entry fs.DirEntry, err error) error {
		if err != nil || !entry.Type().IsRegular() {
			return err
		}
		var stat unix.Statx_t
		if err := unix.Statx(unix.AT_FDCWD, path, 0, unix.STATX_BTIME|unix.STATX_MTIME, &stat); err != nil {
			return err
		}
		// tar and cp give a new file an old mtime, and the ctime also changes with a rename.
		if max(stat.Btime.Sec, stat.Mtime.Sec) < limit {
			return syncFile(path)
		}
		young[strings.TrimPrefix(path, root)], err = checksum(path)
		return err
	})
	return young, err
}

// changedFiles returns the sorted paths of the files that no longer have their checksums.
func changedFiles(root string, before map[string]uint32) (changed []string) {
	for path, was := range before {
		if is, err := checksum(root + path); err != nil || is != was {
			changed = append(changed, path)
		}
	}
	slices.Sort(changed)
	return changed
}

func syncFile(path string) error {
	file, err := os.Open(path)
	if err != nil {
		return err
	}
	defer func() { _ = file.Close() }()
	return file.Sync()
}

func checksum(path string) (uint32, error) {
	file, err := os.Open(path)
	if err != nil {
		return 0, err
	}
	defer func() { _ = file.Close() }()
	sum := crc32.NewIEEE()
	_, err = io.Copy(sum, file)
	return sum.Sum32(), err
}
