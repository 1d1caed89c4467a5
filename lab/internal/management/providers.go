package management

import (
	"context"
	"fmt"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"time"

	"github.com/drover-project/drover/lab/internal/management/clock"
	"github.com/drover-project/drover/lab/internal/management/provider"
)

// StartRequest configures the start of a provider.
type StartRequest struct {
	// Program is the binary of the first process. Empty means the binary of the provider.
	Program string `json:"program,omitempty"`
	// Upgrade is the directory of a provider that replaces the provider from now on, with its kinds and webhooks.
	Upgrade string `json:"upgrade,omitempty"`
	// Args are additional arguments for all processes.
	Args []string `json:"args,omitempty"`
	// ClockAhead is the difference between the clock of the processes and the clock of the computer. Negative if the
	// clock is behind.
	ClockAhead time.Duration `json:"clockAhead,omitempty"`
	// KillAfterWrites kills a process, and starts the process again, after each write to an API server that no process
	// of this start has made before.
	KillAfterWrites bool `json:"killAfterWrites,omitempty"`
}

// Running is a provider with running processes.
type Running struct {
	cancel context.CancelFunc
	group  sync.WaitGroup
}

// Stop ends the provider's processes, without a restart, and returns when they have ended.
func (r *Running) Stop() {
	r.cancel()
	r.group.Wait()
}

// StartProvider starts the processes of a provider and returns when all are ready. The processes run until Stop is
// called or ctx ends.
func (p *Plane) StartProvider(ctx context.Context, which *provider.Provider, request StartRequest) (*Running, error) {
	if err := p.installPermissions(ctx, which); err != nil {
		return nil, err
	}
	ctx, cancel := context.WithCancel(ctx)
	running := &Running{cancel: cancel}
	if err := p.startProcesses(ctx, running, which, request); err != nil {
		running.Stop()
		return nil, fmt.Errorf("provider %s: %w", which.Name, err)
	}
	return running, nil
}

func (p *Plane) startProcesses(ctx context.Context, running *Running, which *provider.Provider, request StartRequest) error {
	readyCtx, cancel := context.WithTimeout(ctx, stepTimeout)
	defer cancel()
	var waits []func() error
	for i, process := range which.Processes {
		variables, err := p.variablesOf(process)
		if err != nil {
			return err
		}
		process, err := which.Expand(process, variables)
		if err != nil {
			return err
		}
		if p.config.InPlaceUpdates {
			process.Argv = append(process.Argv, process.InPlaceArgs...)
		}
		if i == 0 && request.Program != "" {
			process.Argv[0] = request.Program
		}
		program, err := p.program(process, request)
		if err != nil {
			return err
		}
		running.group.Go(func() { program.keep(ctx) })
		if process.ReadyURL != "" {
			waits = append(waits, func() error { return program.waitReady(readyCtx, httpOK(process.ReadyURL)) })
		}
		waits = append(waits, func() error { return p.registerExtension(readyCtx, process) })
	}
	for _, wait := range waits {
		if err := wait(); err != nil {
			return err
		}
	}
	return nil
}

func (p *Plane) program(process provider.Process, request StartRequest) (*program, error) {
	serving, err := p.servingPair(process.Name)
	if err != nil {
		return nil, err
	}
	if err := serving.write(p.certDir(process.Name)); err != nil {
		return nil, err
	}
	made := p.newProgram(process.Name, nil, append(process.Argv, request.Args...)...)
	if request.ClockAhead != 0 {
		made.start = func(cmd *exec.Cmd) error { return clock.Start(cmd, request.ClockAhead, p.config.Site.Start) }
	}
	if request.KillAfterWrites {
		made.argv, made.killer = append(made.argv, logRequests), &killer{met: map[string]bool{}}
	}
	return made, nil
}

func (p *Plane) certDir(process string) string { return filepath.Join(p.dir("providers"), process) }

func (p *Plane) variables(process string) provider.Variables {
	return provider.Variables{
		"KUBECONFIG": p.place.Kubeconfig(),
		"RUNDIR":     string(p.config.Folder),
		"LOG":        strings.TrimSuffix(p.place.Log(process), ".log"),
		"CERTDIR":    p.certDir(process),
		"BIN":        p.config.Bin,
		"ADDRESS":    p.address(),
	}
}

// AddProvider installs and starts a provider that the management cluster has not had. The provider runs until ctx ends.
func (p *Plane) AddProvider(ctx context.Context, which *provider.Provider) error {
	if err := p.applyKinds(ctx, which); err != nil {
		return err
	}
	if _, err := p.StartProvider(ctx, which, StartRequest{}); err != nil {
		return err
	}
	return p.PassToProvider(ctx, which)
}
