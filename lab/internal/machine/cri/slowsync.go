package cri

import (
	"errors"
	"fmt"
	"os"
	"os/exec"
	"runtime"
	"strings"
	"syscall"
	"time"
	"unsafe"

	"golang.org/x/sys/unix"
)

// The variable SyncDelayFile in the environment of a container simulates a slow disk: each call of fsync and fdatasync
// takes longer by the current content of the file (a Go duration; without a file, there is no delay). The kernel
// reports both calls to a process beside the container, which sleeps and then lets the calls continue
// (seccomp_unotify(2), Linux 5.5). The container is not changed otherwise, and the data is synchronized.

// SyncDelayFile is the name of the variable.
const SyncDelayFile = "LAB_SYNC_DELAY_FILE"

// syncDelayCommand is the argument with which Main becomes the process that delays the calls.
const syncDelayCommand = "sync-delay"

// syncDelayFD is the descriptor of the listener in this process.
const syncDelayFD = 3

// delaySyncs delays the calls of this thread, and of the command that replaces this thread.
func delaySyncs(file string) error {
	runtime.LockOSThread() // until the thread becomes the command
	listener, err := listenForSyncs()
	if err != nil {
		return fmt.Errorf("slow syncs need seccomp's user notification (Linux 5.5): %w", err)
	}
	defer func() { _ = listener.Close() }()
	cmd := exec.Command("/proc/self/exe", Applet, syncDelayCommand, file) //nolint:noctx // it outlives this binary on purpose
	cmd.ExtraFiles = []*os.File{listener}
	cmd.Env = []string{}
	cmd.Stderr = os.Stderr
	// The process ends with the command, because the command continues in this thread.
	cmd.SysProcAttr = &syscall.SysProcAttr{Pdeathsig: syscall.SIGKILL}
	if err := cmd.Start(); err != nil {
		return fmt.Errorf("process for slow syncs: %w", err)
	}
	return nil
}

// listenForSyncs installs the filter for this thread and all later child processes, and returns the listener for their
// calls.
func listenForSyncs() (*os.File, error) {
	if err := unix.Prctl(unix.PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0); err != nil {
		return nil, err
	}
	// The number of the call is the first field of struct seccomp_data.
	filter := []unix.SockFilter{
		{Code: unix.BPF_LD | unix.BPF_W | unix.BPF_ABS, K: 0},
		{Code: unix.BPF_JMP | unix.BPF_JEQ | unix.BPF_K, Jt: 1, K: unix.SYS_FDATASYNC},
		{Code: unix.BPF_JMP | unix.BPF_JEQ | unix.BPF_K, Jf: 1, K: unix.SYS_FSYNC},
		{Code: unix.BPF_RET | unix.BPF_K, K: unix.SECCOMP_RET_USER_NOTIF},
		{Code: unix.BPF_RET | unix.BPF_K, K: unix.SECCOMP_RET_ALLOW},
	}
	program := unix.SockFprog{Len: uint16(len(filter)), Filter: &filter[0]}
	fd, _, errno := unix.Syscall(unix.SYS_SECCOMP, unix.SECCOMP_SET_MODE_FILTER, unix.SECCOMP_FILTER_FLAG_NEW_LISTENER,
		uintptr(unsafe.Pointer(&program)))
	if errno != 0 {
		return nil, errno
	}
	return os.NewFile(fd, "syncs"), nil
}

// notification is struct seccomp_notif, which describes a waiting call.
type notification struct {
	ID    uint64
	PID   uint32
	Flags uint32
	Data  [64]byte
}

// response is struct seccomp_notif_resp.
type response struct {
	ID    uint64
	Value int64
	Error int32
	Flags uint32
}

// syncDelayMain delays calls until the command has ended, and with it this process.
func syncDelayMain(args []string) int {
	if len(args) != 1 {
		return 2
	}
	for {
		// The kernel requires an empty struct.
		var call notification
		err := control(syncDelayFD, unix.SECCOMP_IOCTL_NOTIF_RECV, unsafe.Pointer(&call))
		switch {
		case err == nil:
			go letGo(call.ID, args[0])
		case errors.Is(err, unix.EINTR), errors.Is(err, unix.ENOENT): // ENOENT means that the caller was killed.
		default:
			fmt.Fprintln(os.Stderr, "slow syncs:", err)
			return 1
		}
	}
}

// letGo continues one call after the delay. The error is not nil if the caller no longer exists.
func letGo(id uint64, file string) {
	time.Sleep(syncDelay(file))
	answer := response{ID: id, Flags: unix.SECCOMP_USER_NOTIF_FLAG_CONTINUE}
	_ = control(syncDelayFD, unix.SECCOMP_IOCTL_NOTIF_SEND, unsafe.Pointer(&answer))
}

func syncDelay(file string) time.Duration {
	text, err := os.ReadFile(file)
	if err != nil {
		return 0
	}
	delay, err := time.ParseDuration(strings.TrimSpace(string(text)))
	if err != nil {
		return 0
	}
	return delay
}

func control(fd int, request uintptr, argument unsafe.Pointer) error {
	if _, _, errno := unix.Syscall(unix.SYS_IOCTL, uintptr(fd), request, uintptr(argument)); errno != 0 {
		return errno
	}
	return nil
}
