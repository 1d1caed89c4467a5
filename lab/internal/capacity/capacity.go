// Package capacity estimates how many labs a computer can run at the same time.
package capacity

import (
	"os"
	"runtime"
	"strconv"
	"strings"

	"golang.org/x/sys/unix"
)

// LabMemory is what a lab takes at its peak, in MiB; 3.6 GiB were seen.
const LabMemory = 4 << 10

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
	if memory := Memory(); memory > 0 {
		room = min(room, memory/LabMemory)
	}
	return max(room, 1)
}

// Memory returns the memory of this computer in MiB, or 0 if it is unknown.
func Memory() int {
	var info unix.Sysinfo_t
	if unix.Sysinfo(&info) != nil {
		return 0
	}
	return int(info.Totalram * uint64(info.Unit) >> 20)
}
