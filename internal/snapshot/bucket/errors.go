package bucket

import (
	"context"
	"errors"
	"fmt"
	"net"
	"net/http"

	"github.com/minio/minio-go/v7"
)

// Errors that callers distinguish. An error of this package wraps at most one of
// them.
var (
	// ErrNotFound means that the object does not exist.
	ErrNotFound = errors.New("the object does not exist")
	// ErrInvalidName means that a name is empty or leaves the folder, or names a
	// subfolder where only a file name is allowed. No request was sent.
	ErrInvalidName = errors.New("the name is not that of a file in the folder of the snapshots")
	// ErrNoBucket means that the bucket does not exist.
	ErrNoBucket = errors.New("the bucket does not exist")
	// ErrAccessDenied means that the S3 service rejects the credentials, or that
	// the credentials do not permit the request.
	ErrAccessDenied = errors.New("access denied")
	// ErrLimit means that a reply of the S3 service exceeds a limit. Nothing of the reply is used.
	ErrLimit = errors.New("the reply of the S3 service exceeds a limit")
	// ErrUnreachable means that the S3 service does not respond, or responds that
	// it is not available now.
	ErrUnreachable = errors.New("the S3 service is unreachable")
)

func (b *Bucket) url(name string) string { return "s3://" + b.name + "/" + b.key(name) }

func (b *Bucket) failed(what, name string, err error) error {
	return fmt.Errorf("failed to %s %s: %w", what, b.url(name), classify(err))
}

// classify wraps the error of a request with an error of this package.
func classify(err error) error {
	var response minio.ErrorResponse
	if !errors.As(err, &response) {
		if errors.As(err, new(net.Error)) || errors.Is(err, context.DeadlineExceeded) || errors.Is(err, errStalled) {
			return fmt.Errorf("%w: %w", ErrUnreachable, err)
		}
		return err
	}
	switch {
	case response.Code == "NoSuchBucket":
		return ErrNoBucket
	case response.StatusCode == http.StatusNotFound:
		return ErrNotFound
	case response.StatusCode == http.StatusForbidden, response.StatusCode == http.StatusUnauthorized:
		return fmt.Errorf("%w: %w", ErrAccessDenied, err)
	case response.StatusCode >= http.StatusInternalServerError, response.StatusCode == http.StatusTooManyRequests:
		return fmt.Errorf("%w: %w", ErrUnreachable, err)
	default:
		return err
	}
}
