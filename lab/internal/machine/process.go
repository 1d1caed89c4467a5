package machine

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"syscall"
	"time"

	"github.com/drover-project/drover/lab/internal/machine/cgroup"
	"github.com/drover-project/drover/lab/internal/machine/guest"
)

// consoleFile, in a machine's disk directory, contains the output of the machine's first processes.
const consoleFile = "console.log"

const (
	// Reboots is the Reason of a machine that is off for a reboot.
	Reboots = "reboots"
	// firmwareTime is how long such a machine is off.
	firmwareTime = 10 * time.Second
)

// start prepares the disk and starts the machine. After an error, no process of the machine remains.
func (m *Manager) start(mc *machine, provide func(*machine) error, write func(root string, spec Spec) error) error {
	defer close(mc.started)
	err := provide(mc)
	if err == nil {
		err = write(mc.root(), mc.spec)
	}
	if err == nil {
		err = m.run(mc)
	}
	if err != nil {
		_, _ = mc.switchOff(false)
		m.update(mc, func(info *Info) { info.State, info.Reason = Failed, err.Error() })
		close(mc.dead)
	}
	return err
}

// run starts the first process, connects the network, and lets the process continue. The process reads its guest.Config
// from standard input, and writes each guest.Report to standard output.
func (m *Manager) run(mc *machine) error {
	console, err := os.Create(filepath.Join(mc.disk, consoleFile))
	if err != nil {
		return fmt.Errorf("open console: %w", err)
	}
	defer func() { _ = console.Close() }()
	// The context of Boot is not used, because the machine continues after the call.
	cmd := exec.CommandContext(context.Background(), mc.spec.LabBinary, guest.InitApplet)
	cmd.Dir = "/"
	cmd.Env = []string{}
	cmd.Stderr = console
	cmd.SysProcAttr = &syscall.SysProcAttr{
		Cloneflags: syscall.CLONE_NEWPID | syscall.CLONE_NEWNS | syscall.CLONE_NEWNET | syscall.CLONE_NEWUTS | syscall.CLONE_NEWIPC,
		Setsid:     true,
	}
	if mc.device != nil {
		mount, err := mc.device.Mount()
		if err != nil {
			return err
		}
		defer func() { _ = mount.Close() }()
		cmd.ExtraFiles = []*os.File{mount}
	}
	config, err := cmd.StdinPipe()
	if err != nil {
		return fmt.Errorf("make pipe: %w", err)
	}
	reports, err := cmd.StdoutPipe()
	if err != nil {
		return fmt.Errorf("make pipe: %w", err)
	}
	if err := cmd.Start(); err != nil {
		return fmt.Errorf("start its first process: %w", err)
	}
	if err := m.connect(mc, cmd.Process.Pid, config); err != nil {
		_ = cmd.Process.Kill()
		_ = cmd.Wait()
		m.network.unplug(mc.info.IP)
		return errors.Join(err, cgroup.Remove(mc.groups))
	}
	mc.process = cmd.Process
	go m.follow(mc, cmd, reports)
	return nil
}

// connect connects the machine to the network, and sends its configuration.
func (m *Manager) connect(mc *machine, pid int, config io.WriteCloser) error {
	spec := mc.spec
	if err := mc.holdMounts(pid); err != nil {
		return err
	}
	if err := m.network.plug(pid, mc.info.IP, spec.IPFamily); err != nil {
		return err
	}
	if m.Releases != "" {
		var err error
		if mc.groups, err = cgroup.Create(spec.Name); err != nil {
			return err
		}
		if err := cgroup.Join(mc.groups, pid); err != nil {
			return err
		}
	}
	err := json.NewEncoder(config).Encode(guest.Config{
		Instance: guest.Instance{
			Name: spec.Name, Hostname: mc.info.Hostname, Cluster: spec.Cluster, IP: mc.info.IP,
			ProviderID: spec.ProviderID, FailureDomain: spec.FailureDomain, MetaData: spec.MetaData,
		},
		Release:       spec.Release,
		Releases:      m.Releases,
		ControlGroups: mc.groups,
		Disk:          mc.disk,
		OnDevice:      mc.device != nil,
		Hidden:        m.runDir,
		LabBinary:     spec.LabBinary,
		KubeBinary:    spec.KubeBinary,
		Programs:      spec.Programs,
	})
	if err := errors.Join(err, config.Close()); err != nil {
		return fmt.Errorf("configure it: %w", err)
	}
	return nil
}

// follow reads the machine's reports until its first process has ended, and records the end.
func (m *Manager) follow(mc *machine, cmd *exec.Cmd, reports io.Reader) {
	failure := m.readReports(mc, reports)
	// The result is in cmd.ProcessState.
	_ = cmd.Wait()
	m.network.unplug(mc.info.IP)
	if err := cgroup.Remove(mc.groups); err != nil {
		fmt.Fprintln(os.Stderr, "machine "+mc.info.Name+":", err)
	}
	m.mu.Lock()
	isPowerLoss := mc.fate != nil && mc.fate.isPowerLoss
	m.mu.Unlock()
	var loss PowerLoss
	loss, mc.powerErr = mc.switchOff(isPowerLoss)
	m.update(mc, func(info *Info) {
		info.Frozen, info.PowerLoss = false, loss
		switch {
		case mc.fate != nil:
			info.State, info.Reason = mc.fate.state, mc.fate.reason
		case info.State == Starting:
			early := fmt.Sprintf("its first process ended during the start: %v (see %s)", cmd.ProcessState, consoleFile)
			info.State, info.Reason = Failed, cmp.Or(failure, early)
		default:
			info.State, info.Reason = Terminated, fmt.Sprintf("its first process ended: %v", cmd.ProcessState)
		}
	})
	close(mc.dead)
}

func (m *Manager) readReports(mc *machine, reports io.Reader) (failure string) {
	decoder := json.NewDecoder(reports)
	for {
		var report guest.Report
		if err := decoder.Decode(&report); err != nil {
			return failure
		}
		failure = cmp.Or(report.Failure, failure)
		m.update(mc, func(info *Info) {
			if report.Ready && info.State == Starting {
				info.State = Running
			}
			if report.Bootstrap != nil {
				info.Bootstrap = *report.Bootstrap
			}
			if report.Boot != nil {
				info.Boot = *report.Boot
			}
		})
		if report.Ready {
			close(mc.up)
		}
		if report.Reboot {
			go m.reboot(mc)
		}
	}
}

// reboot ends a machine, and boots it again. A machine that something else has ended meanwhile stays off.
func (m *Manager) reboot(mc *machine) {
	m.end(mc, fate{state: Terminated, reason: Reboots})
	time.Sleep(firmwareTime)
	if current, err := m.find(mc.spec.Name); err != nil || current != mc || m.infoOf(mc).Reason != Reboots {
		return
	}
	if err := m.BootAgain(mc.spec.Name); err != nil {
		fmt.Fprintln(os.Stderr, err)
	}
}

// cancelReboot makes a machine stay off that is off for a reboot.
func (m *Manager) cancelReboot(mc *machine) {
	m.update(mc, func(info *Info) {
		if info.Reason == Reboots {
			info.Reason = "killed"
		}
	})
}

// end kills a machine and waits until all its processes have ended.
func (m *Manager) end(mc *machine, how fate) {
	<-mc.started
	select {
	case <-mc.dead:
		return
	default:
	}
	m.mu.Lock()
	if mc.fate == nil {
		mc.fate = &how
	}
	m.mu.Unlock()
	// The network is disconnected first. Otherwise the ending processes would close their connections.
	_ = m.network.setUp(mc.info.IP, false)
	// The kernel ends every process of the machine with this process, which may already have ended.
	_ = mc.process.Kill()
	<-mc.dead
}
