// Package capacity estimates how many labs a computer can run at the same time.
package capacity

import (
	"os"
	"runtime"
	"strconv"
	"strings"

	"golang.org/x/sys/unix"
)

// memoryEach is what a lab takes at its peak, in bytes; 3.6 GiB were seen.
const memoryEach = 4 << 30

// watchesEach are the inotify instances of a lab at its peak: 17 for each of four servers. Linux lets a user have 128
// of them unless told otherwise, and whoever gets none does not notice what changes: a kubelet its static pods, a machine
// the word of its bootstrap.
const watchesEach = 80

// watchesFile holds how many inotify instances a user may have.
const watchesFile = "/proc/sys/fs/inotify/max_user_instances"

// Labs returns how many labs this computer has room for. Each keeps a processor busy most of the time.
func Labs() int {
	room := runtime.NumCPU()
	if text, err := os.ReadFile(watchesFile); err == nil {
		if most, err := strconv.Atoi(strings.TrimSpace(string(text))); err == nil {
			room = min(room, most/watchesEach)
		}
	}
	var info unix.Sysinfo_t
	if unix.Sysinfo(&info) == nil {
		room = min(room, int(info.Totalram*uint64(info.Unit)/memoryEach))
	}
	return max(room, 1)
}
