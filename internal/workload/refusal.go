package workload

import (
	"errors"
	"fmt"
)

// Refusal is the error for something that Drover does not accept from a workload cluster, or for it. Unlike an outage,
// a Refusal does not end by itself. The text is part of the status: it has no secret, and is the same for each attempt.
type Refusal string

// Error implements error.
func (r Refusal) Error() string { return string(r) }

// Refuse returns a Refusal with a formatted text.
func Refuse(format string, args ...any) error { return Refusal(fmt.Sprintf(format, args...)) }

// RefusalOf returns the text of the Refusal that err wraps, empty for none.
func RefusalOf(err error) string {
	refusal, _ := errors.AsType[Refusal](err)
	return string(refusal)
}
