package machine

import (
	"context"
	"fmt"
	"path/filepath"
	"strconv"

	"github.com/drover-project/drover/lab/internal/machine/guest"
	"github.com/drover-project/drover/lab/internal/machine/paths"
)

// Exec runs a command inside a machine as root and waits for its end. A failure of the command is part of the result,
// not an error.
func (m *Manager) Exec(ctx context.Context, name string, argv []string, stdin []byte) (guest.ExecResult, error) {
	var result guest.ExecResult
	mc, err := m.running(name)
	if err == nil {
		// The path leads through the root directory of the machine's first process.
		socket := filepath.Join("/proc", strconv.Itoa(mc.process.Pid), "root", paths.InitSocket)
		result, err = guest.Exec(ctx, socket, guest.ExecRequest{Argv: argv, Stdin: stdin})
	}
	if err != nil {
		return result, fmt.Errorf("run command in machine %s: %w", name, err)
	}
	return result, nil
}
