package guest

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"

	"github.com/drover-project/drover/lab/internal/machine/paths"
)

// Exit codes of systemctl that scripts use.
const (
	exitFailure      = 1
	exitNotActive    = 3
	exitNoSuchUnit   = 4
	exitNotInstalled = 5
)

// systemctlMain lets the service manager carry out the command.
func systemctlMain(args []string) int {
	// The start of a service has no time limit, as with systemd's TimeoutStartSec=0.
	result, err := call(context.Background(), paths.InitSocket, systemctlPath, ExecRequest{Argv: append([]string{"systemctl"}, args...)})
	if err != nil {
		fmt.Fprintln(os.Stderr, "systemctl:", err)
		return exitFailure
	}
	_, _ = os.Stdout.Write(result.Stdout)
	_, _ = os.Stderr.Write(result.Stderr)
	return result.ExitCode
}

// systemctl is one call of systemctl. It implements the part that user data for RKE2 uses.
type systemctl struct {
	*manager
	now, quiet, background bool
	stdout, stderr         bytes.Buffer
}

func (m *manager) systemctl(_ context.Context, request ExecRequest) ExecResult {
	var verb string
	var names []string
	s := systemctl{manager: m}
	for _, arg := range request.Argv[1:] {
		switch {
		case arg == "--now":
			s.now = true
		case arg == "-q" || arg == "--quiet":
			s.quiet = true
		case arg == "--no-block":
			s.background = true
		case strings.HasPrefix(arg, "-"):
			// Other options only change the output.
		case verb == "":
			verb = arg
		default:
			names = append(names, strings.TrimSuffix(arg, ".service"))
		}
	}
	code := s.run(verb, names)
	return ExecResult{Stdout: s.stdout.Bytes(), Stderr: s.stderr.Bytes(), ExitCode: code}
}

func (s *systemctl) run(verb string, names []string) int {
	job := func(name string) int { return s.job(verb, name) }
	// file returns an action that changes unit files. With --now, a job follows.
	file := func(change func(name string) error, then string) func(string) int {
		return func(name string) int {
			if err := change(name); err != nil {
				return s.failf("%v", err)
			}
			if s.now && then != "" {
				return s.job(then, name)
			}
			return 0
		}
	}
	status := func(name string) int { return s.status(verb, name) }
	action, known := map[string]func(name string) int{
		"start": job, "stop": job, "restart": job,
		"enable": file(enableUnit, "start"), "disable": file(disableUnit, "stop"),
		"mask": file(maskUnit, "stop"), "unmask": file(unmaskUnit, ""),
		"is-enabled": s.isEnabled, "is-active": status, "status": status, "cat": s.cat, "show": s.show,
	}[verb]
	switch {
	case verb == "is-system-running":
		s.print("running")
		return 0
	case verb == "reboot":
		go s.shutDown()
		return 0
	case slices.Contains([]string{"daemon-reload", "reset-failed", "show-environment"}, verb):
		return 0
	case !known:
		return s.failf("Unknown command verb %s.", verb)
	case len(names) == 0:
		return s.failf("Too few arguments.")
	}
	code := 0
	for _, name := range names {
		code = max(code, action(name))
	}
	return code
}

func (s *systemctl) job(verb, name string) int {
	service, err := s.find(name)
	if err == nil && s.background {
		// The end of the job shows in the unit's state and log.
		go func() { _ = s.act(service, verb) }()
		return 0
	}
	if err == nil {
		err = s.act(service, verb)
	}
	switch {
	case err == nil:
		return 0
	case errors.Is(err, errNotFound):
		s.failf("Failed to %s %s.service: Unit %s.service not found.", verb, name, name)
		return exitNotInstalled
	case errors.Is(err, errMasked):
		return s.failf("Failed to %s %s.service: Unit %s.service is masked.", verb, name, name)
	}
	return s.failf("Job for %s.service failed: %v.\nSee \"journalctl -u %s.service\" for details.", name, err, name)
}

func (s *systemctl) isEnabled(name string) int {
	word, code := "disabled", exitFailure
	switch file := findUnitFile(name); {
	case file.masked:
		word = "masked"
	case file.path == "":
		return s.failf("Failed to get unit file state for %s.service: No such file or directory", name)
	case unitEnabled(name):
		word, code = "enabled", 0
	}
	s.print(word)
	return code
}

// cat prints a unit file with its drop-ins.
func (s *systemctl) cat(name string) int {
	for _, path := range unitFiles(name) {
		data, err := os.ReadFile(path)
		if err != nil {
			return s.failf("No files found for %s.service.", name)
		}
		s.print("# " + path + "\n" + string(data))
	}
	return 0
}

// show prints only the state. The lab stops no unit together with another unit, so no unit has dependents.
func (s *systemctl) show(name string) int {
	state := UnitInactive
	if service, err := s.find(name); err == nil {
		state = service.Status().State
	}
	s.print("ActiveState=" + string(state))
	return 0
}

// status implements is-active and status.
func (s *systemctl) status(verb, name string) int {
	service, err := s.find(name)
	if err != nil {
		s.print(string(UnitInactive))
		return exitNoSuchUnit
	}
	status := service.Status()
	if verb == "status" {
		s.print(fmt.Sprintf("%s.service: %s (main PID %d)", name, status.State, status.MainPID))
	} else {
		s.print(string(status.State))
	}
	if status.State != UnitActive {
		return exitNotActive
	}
	return 0
}

func (s *systemctl) print(word string) {
	if !s.quiet {
		_, _ = fmt.Fprintln(&s.stdout, word)
	}
}

func (s *systemctl) failf(format string, args ...any) int {
	_, _ = fmt.Fprintf(&s.stderr, format+"\n", args...)
	return exitFailure
}
