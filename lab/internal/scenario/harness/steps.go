package harness

import (
	"fmt"
	"strings"
)

// A scenario is a script, as a test is: a step that fails ends the run. So steps return no errors. Functions that WaitFor
// repeats, and functions in other goroutines, return errors as usual.

// FailedStep is the panic of a step that failed. attempt recovers from it.
type FailedStep struct{ Err error }

// Require ends the run if err is not nil. doing describes the step, if the error does not.
func Require(err error, doing ...string) {
	if err == nil {
		return
	}
	if len(doing) > 0 {
		err = fmt.Errorf("%s: %w", strings.Join(doing, " "), err)
	}
	panic(FailedStep{err})
}

// Must returns the value of a call, and ends the run if the call has failed.
func Must[T any](value T, err error) T {
	Require(err)
	return value
}

// Attempt runs steps and returns the error of the step that failed.
func Attempt(steps func()) (err error) {
	defer func() {
		switch cause := recover().(type) {
		case nil:
		case FailedStep:
			err = cause.Err
		default:
			panic(cause)
		}
	}()
	steps()
	return nil
}
