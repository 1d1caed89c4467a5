package main

import (
	"errors"
	"fmt"
	"math"
	"os"
	"strings"
	"syscall"

	"k8s.io/apimachinery/pkg/api/resource"

	"github.com/drover-project/drover/internal/trace"
)

// traceSize is the value of --decision-trace-max-size in bytes, 0 for no limit.
type traceSize int64

const (
	defaultTraceSize traceSize = 100 << 20
	// minTraceSize has room for a few records. A smaller number most likely lacks its
	// unit, or has m instead of M.
	minTraceSize traceSize = 16 << 10
)

// Set implements pflag.Value.
func (s *traceSize) Set(text string) error {
	q, err := resource.ParseQuantity(text)
	// A unit without a number is zero for Kubernetes.
	valid := err == nil && strings.ContainsAny(text, "0123456789") && q.CmpInt64(math.MaxInt64) <= 0
	tooSmall := !q.IsZero() && q.CmpInt64(int64(minTraceSize)) < 0
	if !valid || tooSmall {
		return errors.New("use a size of at least 16Ki, such as 100Mi or 1Gi, or 0 for no limit")
	}
	*s = traceSize(q.Value())
	return nil
}

// String implements pflag.Value.
func (s *traceSize) String() string {
	return resource.NewQuantity(int64(*s), resource.BinarySI).String()
}

// Type implements pflag.Value.
func (*traceSize) Type() string { return "quantity" }

// traceFile is the file of --decision-trace.
type traceFile struct {
	*trace.Writer
	// stream is nil for a regular file, which is not kept open.
	stream *os.File
}

// openTrace creates the file if necessary, and returns a trace that appends to the file.
// A pipe or a device has no limit. A full disk is no error: the trace begins when the
// disk has room again.
func openTrace(path string, limit traceSize) (*traceFile, error) {
	file, err := openToAppend(path)
	if errors.Is(err, syscall.ENOSPC) || errors.Is(err, syscall.EDQUOT) {
		return &traceFile{Writer: trace.NewWriter(rotatingFile{path, int64(limit)})}, nil
	}
	if err != nil {
		return nil, fmt.Errorf("--decision-trace: %w", err)
	}
	if isStream(path) {
		return &traceFile{Writer: trace.NewWriter(file), stream: file}, nil
	}
	if err := file.Close(); err != nil {
		return nil, fmt.Errorf("--decision-trace: %w", err)
	}
	return &traceFile{Writer: trace.NewWriter(rotatingFile{path, int64(limit)})}, nil
}

// isStream reports whether the path is a pipe or a device, or names an open file as
// /dev/stdout does. The file behind such a name belongs to another program.
func isStream(path string) bool {
	stat := os.Stat
	if strings.HasPrefix(path, "/dev/") || strings.HasPrefix(path, "/proc/") {
		stat = os.Lstat
	}
	info, err := stat(path)
	return err == nil && !info.Mode().IsRegular()
}

// Close writes pending records and closes the file.
func (t *traceFile) Close() error {
	err := t.Flush()
	if t.stream != nil {
		err = errors.Join(err, t.stream.Close())
	}
	if err != nil {
		return fmt.Errorf("--decision-trace: %w", err)
	}
	return nil
}
