package bucket

import (
	"context"
	"errors"
	"time"
)

// errStalled is the cause of a transfer that was canceled because it stood still.
var errStalled = errors.New("the transfer stood still for " + stallTimeout.String())

// movement cancels a transfer that stands still. A transfer has no fixed
// deadline, because a snapshot can have several gigabytes.
type movement struct {
	ctx    context.Context
	cancel context.CancelCauseFunc
	timer  *time.Timer
}

// watch returns a context that ends when the transfer stands still.
func watch(ctx context.Context) (context.Context, *movement) {
	ctx, cancel := context.WithCancelCause(ctx)
	m := &movement{ctx: ctx, cancel: cancel}
	m.timer = time.AfterFunc(stallTimeout, func() { cancel(errStalled) })
	return ctx, m
}

func (m *movement) stop() {
	m.timer.Stop()
	m.cancel(nil)
}

// cause returns why the transfer was canceled, or err if the transfer was not.
func (m *movement) cause(err error) error {
	if errors.Is(context.Cause(m.ctx), errStalled) {
		return errStalled
	}
	return err
}

// Write notes that the transfer moves.
func (m *movement) Write(b []byte) (int, error) {
	m.timer.Reset(stallTimeout)
	return len(b), nil
}

// Read is Write for uploads: the S3 client reports progress by reading.
func (m *movement) Read(b []byte) (int, error) { return m.Write(b) }
