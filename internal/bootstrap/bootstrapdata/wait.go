package bootstrapdata

import (
	"fmt"
	"time"
)

// Wait is the reason why bootstrap data can't be rendered now. A Wait implements error, but is not a failure: the
// objects in the message are watched, or checked again after Retry. A Wait never contains secrets.
type Wait struct {
	// Reason is the reason of the condition DataSecretAvailable.
	Reason string
	// Message contains the field or object with the problem, and the solution.
	Message string
	// Certificates is true if CAs or the token are missing.
	Certificates bool
	// Retry is the time until the next check of objects that are not watched, zero if all objects are watched.
	Retry time.Duration
}

// referenceRetry is the interval for checks of referenced objects, which are not watched.
const referenceRetry = 30 * time.Second

// Error returns the message.
func (w *Wait) Error() string { return w.Message }

// WaitFor returns a Wait for an object that is watched.
func WaitFor(reason, format string, args ...any) *Wait {
	return &Wait{Reason: reason, Message: fmt.Sprintf(format, args...)}
}

// LookAgain sets Retry for an object that is not watched.
func (w *Wait) LookAgain() *Wait {
	w.Retry = referenceRetry
	return w
}
