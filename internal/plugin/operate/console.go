package operate

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"strings"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/drover-project/drover/internal/plugin/explain"
)

var errInterrupted = errors.New("interrupted")

// Console prints lines and asks questions.
type Console struct {
	out io.Writer
	in  *bufio.Scanner
}

// NewConsole returns a Console. The argument terminal is nil if there is no user to ask.
func NewConsole(terminal io.Reader, out io.Writer) *Console {
	c := &Console{out: out}
	if terminal != nil {
		c.in = bufio.NewScanner(terminal)
	}
	return c
}

// line prints one line.
func (c *Console) line(format string, args ...any) {
	_, _ = fmt.Fprintln(c.out, explain.Printable(fmt.Sprintf(format, args...)))
}

// field prints one line of a summary.
func (c *Console) field(label, format string, args ...any) {
	c.line("%-11s %s", label, fmt.Sprintf(format, args...))
}

// ask returns the answer to a question. The end of the input is an error.
func (c *Console) ask(ctx context.Context, format string, args ...any) (string, error) {
	_, _ = io.WriteString(c.out, explain.Printable(fmt.Sprintf(format, args...))+" ")
	answered := make(chan bool, 1)
	go func() { answered <- c.in.Scan() }() // a read from a terminal can't be canceled
	select {
	case <-ctx.Done():
		c.line("")
		return "", errInterrupted
	case ok := <-answered:
		if !ok {
			c.line("")
			return "", errors.New("no answer")
		}
		return strings.TrimSpace(c.in.Text()), nil
	}
}

// printableError returns an error with a printable text, nil for nil.
func printableError(err error) error {
	if err == nil {
		return nil
	}
	return errors.New(explain.Printable(err.Error()))
}

func moment(t metav1.Time) string {
	if t.IsZero() {
		return "an unknown time"
	}
	return t.UTC().Format(time.RFC3339)
}

func size(bytes int64) string { return fmt.Sprintf("%.1f MiB", float64(bytes)/(1<<20)) }
