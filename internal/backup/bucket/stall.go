package bucket

import (
	"context"
	"errors"
	"io"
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

// reader returns r. Each read shows that the transfer moves.
func (m *movement) reader(r io.Reader) io.Reader { return moving{Reader: r, timer: m.timer} }

type moving struct {
	io.Reader
	timer *time.Timer
}

// Read implements io.Reader.
func (m moving) Read(b []byte) (int, error) {
	m.timer.Reset(stallTimeout)
	return m.Reader.Read(b)
}
