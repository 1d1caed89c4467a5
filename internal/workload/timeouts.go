package workload

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/spf13/pflag"
)

// Timeouts limit all requests to workload clusters. Like a deadline, they are passed in
// the context.
type Timeouts struct {
	// Dial is the time to open a connection, including all handshakes. A port-forward to
	// etcd needs five round trips.
	Dial time.Duration
	// Call is the time for one request on an open connection.
	Call time.Duration
}

const (
	// DialTimeout is the default of Timeouts.Dial.
	DialTimeout = 10 * time.Second
	// CallTimeout is the default of Timeouts.Call.
	CallTimeout = 5 * time.Second
	// LongestObservation limits Timeouts.Observation. Slower observations would be too far
	// apart to prove that a server has been unreachable without interruption.
	LongestObservation = time.Minute
)

type timeoutsKey struct{}

// WithTimeouts returns a context whose requests have the timeouts.
func WithTimeouts(ctx context.Context, t Timeouts) context.Context {
	return context.WithValue(ctx, timeoutsKey{}, t)
}

// TimeoutsOf returns the timeouts of a context, or the defaults.
func TimeoutsOf(ctx context.Context) Timeouts {
	if t, _ := ctx.Value(timeoutsKey{}).(Timeouts); t != (Timeouts{}) {
		return t
	}
	return Timeouts{Dial: DialTimeout, Call: CallTimeout}
}

// ForCalls returns a context with the time for n requests on an open connection.
func ForCalls(ctx context.Context, n int) (context.Context, context.CancelFunc) {
	return context.WithTimeout(ctx, time.Duration(n)*TimeoutsOf(ctx).Call)
}

// TCP returns the time for the TCP handshake with one address of a server. Many
// networks drop these packets, and the next address needs time too.
func (t Timeouts) TCP() time.Duration { return t.Dial / 4 }

// Total returns the time for a new connection and one request.
func (t Timeouts) Total() time.Duration { return t.Dial + t.Call }

// Observation returns the time for an observation and its action. One server may use up
// the dial timeout. Timeouts below the defaults do not shorten the time, because an
// action also waits for the management cluster.
func (t Timeouts) Observation() time.Duration {
	return max(t.Dial, DialTimeout) + 2*max(t.Call, CallTimeout)
}

// AddFlags adds the flags that set t. call is the default of t.Call.
func (t *Timeouts) AddFlags(f *pflag.FlagSet, call time.Duration) {
	f.DurationVar(&t.Dial, "workload-dial-timeout", DialTimeout, "Maximum time to connect to an etcd member or another port of a server, including port-forward and TLS.")
	f.DurationVar(&t.Call, "workload-call-timeout", call, "Maximum time for one request to the API server, an etcd member or a supervisor of a workload cluster.")
}

// Validate returns an error that names the invalid flags.
func (t Timeouts) Validate() error {
	if t.Dial <= 0 || t.Call <= 0 {
		return errors.New("--workload-dial-timeout and --workload-call-timeout must be greater than 0")
	}
	if max(t.Dial, t.Call, t.Observation()) > LongestObservation {
		return fmt.Errorf("--workload-dial-timeout plus twice --workload-call-timeout must be at most %s; a value below the manager's default counts as the default", LongestObservation)
	}
	return nil
}
