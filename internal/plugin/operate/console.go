package operate

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/drover-project/drover/internal/plugin/explain"
	"github.com/drover-project/drover/internal/plugin/screen"
)

var errInterrupted = errors.New("interrupted")

// Console prints lines and asks questions.
type Console struct {
	// Size returns the size of the terminal that shows the output, zero for any other output.
	Size func() (columns, rows int)

	out io.Writer
	in  *bufio.Scanner
	// drawn are the lines that the next Redraw replaces.
	drawn []string
}

// NewConsole returns a Console. The argument terminal is nil if there is no user to ask.
func NewConsole(terminal io.Reader, out io.Writer) *Console {
	c := &Console{out: out, Size: func() (int, int) { return 0, 0 }}
	if terminal != nil {
		c.in = bufio.NewScanner(terminal)
	}
	return c
}

// Line prints one line.
func (c *Console) Line(format string, args ...any) {
	c.Lines(explain.Printable(fmt.Sprintf(format, args...)) + "\n")
}

// Lines prints a printable text.
func (c *Console) Lines(text string) {
	columns, _ := c.Size()
	c.drawn = nil
	_, _ = io.WriteString(c.out, screen.Fit(text, columns))
}

// Field prints one line of a summary.
func (c *Console) Field(label, format string, args ...any) {
	c.Line("%-11s %s", label, fmt.Sprintf(format, args...))
}

// IsLive reports whether a terminal shows the output.
func (c *Console) IsLive() bool {
	columns, _ := c.Size()
	return columns > 0
}

// Redraw replaces the lines of the last call on a terminal, and leaves the lines before.
func (c *Console) Redraw(lines []string) {
	if slices.Equal(lines, c.drawn) {
		return
	}
	columns, _ := c.Size()
	up := 0
	for _, text := range c.drawn {
		up += 1 + max(0, screen.Width(explain.Printable(text))-1)/columns // the terminal wraps a long link
	}
	text := "\r" + strings.Repeat("\x1b[A", up) + "\x1b[J"
	for _, line := range lines {
		text += explain.Printable(line) + "\n"
	}
	c.drawn = lines
	_, _ = io.WriteString(c.out, text)
}

// CanAsk reports whether a user can answer a question.
func (c *Console) CanAsk() bool { return c.in != nil }

// Confirm returns an error unless the user answers a question with yes.
func (c *Console) Confirm(ctx context.Context, question string) error {
	if !c.CanAsk() {
		return errors.New("there is no terminal to ask: use --yes")
	}
	answer, err := c.ask(ctx, "%s [y/N]", question)
	if err == nil && !strings.EqualFold(answer, "y") && !strings.EqualFold(answer, "yes") {
		return errors.New("the answer is not yes")
	}
	c.Line("")
	return err
}

// ask returns the answer to a question. The end of the input is an error.
func (c *Console) ask(ctx context.Context, format string, args ...any) (string, error) {
	_, _ = io.WriteString(c.out, explain.Printable(fmt.Sprintf(format, args...))+" ")
	answered := make(chan bool, 1)
	go func() { answered <- c.in.Scan() }() // a read from a terminal can't be canceled
	select {
	case <-ctx.Done():
		c.Line("")
		return "", errInterrupted
	case ok := <-answered:
		if !ok {
			c.Line("")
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
