package operate

import (
	"context"
	"errors"
	"fmt"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/util/wait"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// cleanupTimeout limits the attempts to delete an object.
const cleanupTimeout = 30 * time.Second

var errDeleted = errors.New("was deleted")

// IsMissing reports whether an error shows that an object does not exist. A proxy, or an API server that starts, responds
// with 404 as well.
func IsMissing(err error) bool {
	return apierrors.IsNotFound(err) && !apierrors.IsUnexpectedServerError(err)
}

// reread returns the current state of an object. An object that was created again with
// the same name counts as deleted.
func reread[T client.Object](ctx context.Context, o *Operator, obj T) (T, error) {
	now := blank(obj)
	err := o.client.Get(ctx, client.ObjectKeyFromObject(obj), now)
	replacedOrDeleting := err == nil && (now.GetUID() != obj.GetUID() || now.GetDeletionTimestamp() != nil)
	if IsMissing(err) || replacedOrDeleting {
		return obj, fmt.Errorf("%s %w", title(obj), errDeleted)
	}
	if err != nil {
		return obj, fmt.Errorf("failed to read %s: %w", title(obj), err)
	}
	return now, nil
}

// follow reads an object until done returns true, and prints each new message with the
// elapsed time. The result is the last state that was read, also after an error.
func follow[T client.Object](ctx context.Context, o *Operator, obj T, timeout time.Duration, message func(T) string, done func(T) bool) (T, error) {
	waiting := ctx
	if timeout > 0 {
		var cancel context.CancelFunc
		waiting, cancel = context.WithTimeout(ctx, timeout)
		defer cancel()
	}
	began, read, printed := time.Now(), time.Now(), ""
	report := func(text string) {
		if text != "" && text != printed {
			printed = text
			o.console.Line("%7s  %s", time.Since(began).Round(time.Second), text)
		}
	}
	err := wait.PollUntilContextCancel(waiting, o.pause, true, func(ctx context.Context) (bool, error) {
		var err error
		switch obj, err = reread(ctx, o, obj); {
		case err == nil:
			read = time.Now()
			report(message(obj))
			return done(obj), nil
		case errors.Is(err, errDeleted), ctx.Err() != nil, time.Since(read) > o.patience:
			return false, err
		}
		report("Trying again: " + err.Error())
		return false, nil
	})
	switch {
	case err == nil:
	case ctx.Err() != nil:
		err = errInterrupted
	case waiting.Err() != nil:
		err = fmt.Errorf("timed out after %s", timeout)
	}
	return obj, err
}

// silentIf returns message, but no text for a state that the command's last line or error describes.
func silentIf[T client.Object](isDescribedLater func(T) bool, message func(T) string) func(T) string {
	return func(obj T) string {
		if isDescribedLater(obj) {
			return ""
		}
		return message(obj)
	}
}

// endedError describes a restore or a rotation that has ended without success.
func endedError(obj client.Object, reason, message string) error {
	return fmt.Errorf("%s has ended (%s): %s", title(obj), reason, message)
}

// startedError reports that it is too late to cancel an operation, which is "restore" or "rotation".
func (o *Operator) startedError(operation string) error {
	return fmt.Errorf("the %[1]s has started and goes on; watch the %[1]s: %[2]s --watch", operation, o.explainCommand())
}

// canceledError reports that the object of an operation was deleted in time.
func canceledError(operation string) error {
	return fmt.Errorf("the %s is canceled before its start", operation)
}

// cleanUp repeats a step until the step succeeds or is forbidden, also after an interrupt.
func (o *Operator) cleanUp(ctx context.Context, step func(context.Context) error) error {
	var last error
	_ = wait.PollUntilContextTimeout(context.WithoutCancel(ctx), o.pause, cleanupTimeout, true, func(ctx context.Context) (bool, error) {
		last = step(ctx)
		return last == nil || apierrors.IsForbidden(last), nil
	})
	return last
}

// remove deletes an object that the command has created, also after an interrupt.
func (o *Operator) remove(ctx context.Context, obj client.Object) error {
	return o.cleanUp(ctx, func(ctx context.Context) error {
		err := o.client.Delete(ctx, obj, client.Preconditions{UID: new(obj.GetUID())})
		if apierrors.IsConflict(err) {
			return nil // the name belongs to another object now
		}
		return client.IgnoreNotFound(err)
	})
}

// join returns both errors in one line. Each may be nil.
func join(first, second error) error {
	if first == nil || second == nil {
		return errors.Join(first, second)
	}
	return fmt.Errorf("%w; %w", first, second)
}
