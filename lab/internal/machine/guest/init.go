package guest

import (
	"context"
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"strings"

	"golang.org/x/sys/unix"

	"github.com/drover-project/drover/lab/internal/machine/paths"
	"github.com/drover-project/drover/lab/internal/machine/pid1"
)

// initMain is process 1 of a machine. initMain creates the mounts, starts the service manager and reaps ended
// processes.
func initMain([]string) int {
	code, err := runMachine()
	if err != nil {
		fmt.Fprintln(os.Stderr, "machine-init:", err)
		report(Report{Failure: err.Error()})
		return 1
	}
	return code
}

func runMachine() (int, error) {
	if os.Getpid() != 1 {
		return 0, fmt.Errorf("%s is started by the lab itself", InitApplet)
	}
	var config Config
	if err := json.NewDecoder(os.Stdin).Decode(&config); err != nil {
		return 0, fmt.Errorf("read machine configuration: %w", err)
	}
	if err := prepare(config); err != nil {
		return 0, err
	}
	cmd := exec.CommandContext(context.Background(), paths.LabBinary, servicesApplet)
	cmd.Env = environment()
	cmd.Dir = "/"
	cmd.Stdout, cmd.Stderr = os.Stdout, os.Stderr
	return pid1.Run(cmd)
}

func prepare(config Config) error {
	if err := unix.Sethostname([]byte(config.Instance.Hostname)); err != nil {
		return fmt.Errorf("set hostname %s: %w", config.Instance.Hostname, err)
	}
	computerUnits := enabledUnits()
	mount := mountAll
	if config.OnDevice {
		mount = mountOnDevice
	}
	if err := mount(config); err != nil {
		return err
	}
	if err := replaceFile(computerUnitsFile, []byte(strings.Join(computerUnits, "\n"))); err != nil {
		return err
	}
	if err := writeIdentity(config.Instance); err != nil {
		return err
	}
	if err := writeConfigDrive(config.Instance); err != nil {
		return err
	}
	if err := writeArtifacts(config.Release); err != nil {
		return err
	}
	if config.Releases != "" {
		if err := prepareForRelease(config.ControlGroups); err != nil {
			return err
		}
	}
	if config.OnDevice {
		if err := syncImage(); err != nil {
			return err
		}
	}
	return dropCapabilities()
}

// dropCapabilities removes capabilities with which user data could change the computer.
func dropCapabilities() error {
	for _, capability := range []uintptr{unix.CAP_SYS_MODULE, unix.CAP_SYS_RAWIO, unix.CAP_SYS_BOOT, unix.CAP_SYS_TIME} {
		if err := unix.Prctl(unix.PR_CAPBSET_DROP, capability, 0, 0, 0); err != nil {
			return fmt.Errorf("drop capability %d: %w", capability, err)
		}
	}
	return nil
}

// environment returns the environment of a machine's processes. Like systemd, the environment contains no HOME.
func environment() []string {
	return []string{"PATH=" + paths.SearchPath, "LANG=C.UTF-8"}
}

// report sends a report to the machine manager. Errors are ignored, because they mean that the manager has ended.
func report(r Report) {
	_ = json.NewEncoder(os.Stdout).Encode(r)
}
