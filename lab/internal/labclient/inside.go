package labclient

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"slices"
	"strconv"

	"github.com/drover-project/drover/lab/internal/machine/sandbox"
)

// Inside returns a command that runs in the lab's network, with the files, terminal and environment of this
// process. The command reaches nothing outside of the lab.
func (l *Lab) Inside(ctx context.Context, program string, args ...string) (*exec.Cmd, error) {
	if l.process == nil {
		return nil, fmt.Errorf("the lab in %s is still starting", l.folder)
	}
	// Only a process with one thread can enter a user namespace, and a Go program has several.
	nsenter, err := exec.LookPath("nsenter")
	if err != nil {
		return nil, fmt.Errorf("failed to enter the network of the lab; install the package util-linux: %w", err)
	}
	flags := []string{"--target", strconv.Itoa(l.process.PID), "--net"}
	if !sandbox.Privileged() {
		flags = append(flags, "--user", "--preserve-credentials")
	}
	cmd := exec.CommandContext(ctx, nsenter, slices.Concat(flags, []string{"--", program}, args)...)
	// A proxy of the computer is outside.
	cmd.Env = append(os.Environ(), "NO_PROXY=*", "no_proxy=*")
	return cmd, nil
}
