package bench

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"syscall"

	"github.com/drover-project/drover/lab/internal/await"
)

// locks says how a phase shares the processors with the measurement of the other program.
// A deletion keeps all processors busy, so its duration would depend on the phase that the
// other program happens to be in. Quiet phases need no lock.
var locks = map[Phase]int{
	Create: syscall.LOCK_SH, Copy: syscall.LOCK_SH, Restart: syscall.LOCK_SH, Upgrade: syscall.LOCK_SH,
	UpgradeRest: syscall.LOCK_SH, Reconnect: syscall.LOCK_SH, Delete: syscall.LOCK_EX,
}

// enter waits until a phase can begin beside the other measurements in a folder. Call leave
// at the end of the phase.
func enter(ctx context.Context, folder string, phase Phase) (leave func(), err error) {
	how, needed := locks[phase]
	if !needed {
		return func() {}, nil
	}
	file, err := os.Create(filepath.Join(folder, "processors.lock"))
	if err != nil {
		return nil, fmt.Errorf("wait for the other program: %w", err)
	}
	leave = func() { _ = file.Close() }
	for {
		err := syscall.Flock(int(file.Fd()), how|syscall.LOCK_NB)
		if err == nil {
			return leave, nil
		}
		if errors.Is(err, syscall.EWOULDBLOCK) {
			err = await.Duration(ctx, poll)
		}
		if err != nil {
			leave()
			return nil, fmt.Errorf("wait for the other program: %w", err)
		}
	}
}
