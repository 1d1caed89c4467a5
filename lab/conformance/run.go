package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"strconv"
	"sync"
	"time"

	"github.com/drover-project/drover/lab/internal/beside"
	"github.com/drover-project/drover/lab/internal/labclient"
	"github.com/drover-project/drover/lab/internal/machine/sandbox"
)

// downTimeout limits the end of the lab, which takes about a second.
const downTimeout = time.Minute

type options struct {
	atOnce int
	keep   bool
}

// run runs the specs in a new lab, and returns an error unless all specs pass.
func run(ctx context.Context, chosen []spec, o options) (err error) {
	for _, program := range []string{"nsenter", "curl"} {
		if _, err := exec.LookPath(program); err != nil {
			return fmt.Errorf("failed to find a binary that the specs need: %w", err)
		}
	}
	lab, err := startLab(ctx)
	if err != nil {
		return err
	}
	defer func() {
		ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), downTimeout)
		defer cancel()
		if err = errors.Join(err, lab.Down(ctx)); err != nil || o.keep {
			fmt.Println("The logs are in", lab.Folder().Logs())
			return
		}
		err = lab.Folder().Remove(false)
	}()
	if err := prepare(ctx, lab); err != nil {
		return fmt.Errorf("failed to prepare the lab: %w", err)
	}
	return runAll(ctx, lab, chosen, o.atOnce)
}

// startLab calls `lab up`, because the binary that starts a lab is also every small binary of its machines.
func startLab(ctx context.Context) (*labclient.Lab, error) {
	program, err := beside.Program("lab")
	if err != nil {
		return nil, err
	}
	dir, err := os.MkdirTemp("", "lab-conformance-")
	if err != nil {
		return nil, fmt.Errorf("failed to create the run directory: %w", err)
	}
	fmt.Println("Starting a lab in", dir)
	up := exec.CommandContext(ctx, program, "up", "--dir", dir)
	up.Cancel = func() error { return up.Process.Signal(os.Interrupt) }
	if output, err := up.CombinedOutput(); err != nil {
		return nil, fmt.Errorf("failed to start the lab: %w\n%s", err, output)
	}
	return labclient.Attach(dir)
}

func runAll(ctx context.Context, lab *labclient.Lab, chosen []spec, atOnce int) error {
	var running sync.WaitGroup
	permits, failures := make(chan struct{}, atOnce), make([]error, len(chosen))
	for i, s := range chosen {
		permits <- struct{}{}
		if ctx.Err() != nil {
			break
		}
		running.Go(func() {
			defer func() { <-permits }()
			fmt.Printf("RUN   %-30s %s\n", s.name, lab.Folder().Log(s.name))
			start, result := time.Now(), "PASS"
			if err := runInside(ctx, lab, s); err != nil {
				result, failures[i] = "FAIL", fmt.Errorf("spec %s did not pass: %w", s.name, err)
			}
			fmt.Printf("%s  %-30s %s\n", result, s.name, time.Since(start).Round(time.Second))
		})
	}
	running.Wait()
	return errors.Join(context.Cause(ctx), errors.Join(failures...))
}

// runInside runs one spec in the lab's network, which has no route to other networks. nsenter is needed because
// a Go program has several threads, and Linux does not let such a process enter a user namespace.
func runInside(ctx context.Context, lab *labclient.Lab, s spec) error {
	self, err := os.Executable()
	if err != nil {
		return err
	}
	log, err := os.Create(lab.Folder().Log(s.name))
	if err != nil {
		return err
	}
	defer func() { _ = log.Close() }()
	args := []string{"--target", strconv.Itoa(lab.PID()), "--net"}
	if !sandbox.Privileged() {
		args = append(args, "--user", "--preserve-credentials")
	}
	cmd := exec.CommandContext(ctx, "nsenter", append(args, "--", self, insideApplet, string(lab.Folder()), s.name)...)
	// The user's environment may contain a kubeconfig, a proxy, or variables that override those of the flavors.
	cmd.Env = []string{"HOME=" + home(lab.Folder()), "TMPDIR=" + home(lab.Folder())}
	cmd.Stdout, cmd.Stderr = log, os.Stderr
	return cmd.Run()
}
