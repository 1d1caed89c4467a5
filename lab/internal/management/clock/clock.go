// Package clock starts programs with a wrong clock, as on another computer.
//
// Linux has one real-time clock for all processes. Time namespaces change only monotonic clocks. Programs read the
// clock through a function that the kernel maps into each process (vdso(7)). This package replaces the function before
// the program runs its first instruction, so the program is not modified. Monotonic time does not change.
package clock

import (
	"bytes"
	"debug/elf"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"runtime"
	"strings"
	"syscall"
	"time"
)

// Start starts cmd with a clock that is ahead of the computer's clock by whole seconds, or behind if ahead is negative.
// start must start the process in the calling thread, like cmd.Start.
func Start(cmd *exec.Cmd, ahead time.Duration, start func(*exec.Cmd) error) error {
	if runtime.GOARCH != "amd64" {
		return fmt.Errorf("a process can get a clock of its own only on amd64, not on %s", runtime.GOARCH)
	}
	// Only the thread that started a process can trace the process.
	runtime.LockOSThread()
	defer runtime.UnlockOSThread()
	if cmd.SysProcAttr == nil {
		cmd.SysProcAttr = &syscall.SysProcAttr{}
	}
	cmd.SysProcAttr.Ptrace = true
	if err := start(cmd); err != nil {
		return err
	}
	if err := shift(cmd.Process.Pid, ahead); err != nil {
		return errors.Join(fmt.Errorf("shift the clock of %s: %w", cmd.Path, err), cmd.Process.Kill(), cmd.Wait())
	}
	return nil
}

// shift replaces the clock of a traced process that has not run yet, and lets the process continue.
func shift(pid int, ahead time.Duration) error {
	var status syscall.WaitStatus
	if _, err := syscall.Wait4(pid, &status, 0, nil); err != nil || !status.Stopped() {
		return fmt.Errorf("process %d does not stop before its first instruction: %w", pid, err)
	}
	address, err := clockFunction(pid)
	if err != nil {
		return err
	}
	if _, err := syscall.PtracePokeText(pid, address, readClock(ahead)); err != nil {
		return fmt.Errorf("write into process %d: %w", pid, err)
	}
	return syscall.PtraceDetach(pid)
}

// clockFunction returns the address of clock_gettime in a process.
func clockFunction(pid int) (uintptr, error) {
	begin, end, err := mapped(pid, "[vdso]")
	if err != nil {
		return 0, err
	}
	memory, err := os.Open(fmt.Sprintf("/proc/%d/mem", pid))
	if err != nil {
		return 0, err
	}
	defer func() { _ = memory.Close() }()
	image := make([]byte, end-begin)
	if _, err := io.ReadFull(io.NewSectionReader(memory, begin, end-begin), image); err != nil {
		return 0, fmt.Errorf("read the vDSO: %w", err)
	}
	file, err := elf.NewFile(bytes.NewReader(image))
	if err != nil {
		return 0, fmt.Errorf("read the vDSO: %w", err)
	}
	symbols, err := file.DynamicSymbols()
	if err != nil {
		return 0, fmt.Errorf("read the vDSO: %w", err)
	}
	for _, s := range symbols {
		if s.Name == "__vdso_clock_gettime" {
			return uintptr(begin) + uintptr(s.Value), nil
		}
	}
	return 0, errors.New("the vDSO has no clock_gettime")
}

// mapped returns the address range of the mapping with this name (proc_pid_maps(5)).
func mapped(pid int, name string) (begin, end int64, err error) {
	maps, err := os.ReadFile(fmt.Sprintf("/proc/%d/maps", pid))
	if err != nil {
		return 0, 0, err
	}
	for line := range strings.Lines(string(maps)) {
		if strings.HasSuffix(strings.TrimSpace(line), name) {
			_, err := fmt.Sscanf(line, "%x-%x", &begin, &end)
			return begin, end, err
		}
	}
	return 0, 0, fmt.Errorf("process %d has no %s", pid, name)
}

// readClock returns machine code for clock_gettime(clock, *time), which calls the kernel and adds seconds to the
// real-time clock.
func readClock(ahead time.Duration) []byte {
	code := []byte{
		0xb8, 0xe4, 0x00, 0x00, 0x00, // mov eax, SYS_clock_gettime
		0x0f, 0x05, // syscall
		0x85, 0xff, // test edi, edi: is it CLOCK_REALTIME?
		0x75, 0x07, // jnz over the addition
		0x48, 0x81, 0x06, // add qword [rsi], the seconds that follow
	}
	code = binary.LittleEndian.AppendUint32(code, uint32(int32(ahead/time.Second)))
	return append(code, 0xc3) // ret
}
