package host

import (
	"context"
	"errors"
	"sync"

	"github.com/drover-project/drover/lab/internal/host/control"
)

// startFunc starts the provider under test, and returns a function that ends the processes and returns after their end.
// wait limits the duration of the start.
type startFunc func(wait context.Context, request control.StartRequest) (end func(), err error)

// underTest starts and stops the provider under test. Calls run one after the other.
type underTest struct {
	mu    sync.Mutex
	begin startFunc // nil while there is nothing that could be started
	end   func()    // nil while the provider does not run
	// args are those of the last start.
	args []string
}

func (u *underTest) lastArgs() []string {
	u.mu.Lock()
	defer u.mu.Unlock()
	return u.args
}

// provide makes the provider available. end is nil if the provider does not run yet.
func (u *underTest) provide(begin startFunc, end func()) {
	u.mu.Lock()
	defer u.mu.Unlock()
	u.begin, u.end = begin, end
}

// StartProvider implements control.Lab.
func (u *underTest) StartProvider(wait context.Context, request control.StartRequest) (err error) {
	u.mu.Lock()
	defer u.mu.Unlock()
	switch {
	case u.begin == nil:
		return errors.New("the lab has no provider under test, or is still starting")
	case u.end != nil:
		return errors.New("the provider under test is running already")
	}
	u.args = request.Args
	u.end, err = u.begin(wait, request)
	return err
}

// StopProvider implements control.Lab.
func (u *underTest) StopProvider() error {
	u.mu.Lock()
	defer u.mu.Unlock()
	if u.end == nil {
		return errors.New("no provider under test is running")
	}
	u.end()
	u.end = nil
	return nil
}
