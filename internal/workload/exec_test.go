package workload

import (
	"context"
	"errors"
	"io"
	"net/http"
	"strings"
	"testing"
	"time"

	. "github.com/onsi/gomega"
	"k8s.io/cri-streaming/pkg/streaming/remotecommand"
	"k8s.io/utils/exec"
)

func TestExecEndsIfTheServerDoesNotAnswer(t *testing.T) {
	c := apiServer(t, func(*http.Request) {})
	ctx := WithTimeouts(t.Context(), Timeouts{Dial: 100 * time.Millisecond, Call: 100 * time.Millisecond})
	_, err := c.Exec(ctx, "kube-system", "frozen", "task", []string{"the-command"}, strings.NewReader("s3cret\n"))
	NewWithT(t).Expect(err).To(MatchError(Not(MatchRegexp("s3cret|the-command"))))
}

// command runs in place of every command of a container.
type command func(in io.Reader, out io.Writer) error

// ExecInContainer implements remotecommand.Executor.
func (c command) ExecInContainer(_ context.Context, _, _, _ string, _ []string, in io.Reader, out, _ io.WriteCloser, _ bool, _ <-chan remotecommand.TerminalSize, _ time.Duration) error {
	return c(in, out)
}

// runtimeWith serves commands with the code of containerd and CRI-O.
func runtimeWith(t *testing.T, c command) (*Cluster, context.Context) {
	return limitedCluster(t, func(w http.ResponseWriter, r *http.Request) {
		remotecommand.ServeExec(w, r, c, "a", "", "task", nil, &remotecommand.Options{Stdin: true, Stdout: true}, time.Hour, time.Hour, nil)
	})
}

func TestStreamPassesLargeDataBothWays(t *testing.T) {
	data := strings.Repeat("0123456789", 100_000)
	c, ctx := runtimeWith(t, func(in io.Reader, out io.Writer) error {
		_, err := io.CopyN(out, in, int64(len(data)))
		return err
	})
	var output strings.Builder
	NewWithT(t).Expect(c.Stream(ctx, "kube-system", "a", "task", []string{"cat"}, strings.NewReader(data), &output)).To(Succeed())
	NewWithT(t).Expect(output.String() == data).To(BeTrue())
}

func TestExecReportsFailuresAndLimitsAnswers(t *testing.T) {
	for want, run := range map[string]command{
		"^command terminated with exit code 3$": func(io.Reader, io.Writer) error {
			return exec.CodeExitError{Err: errors.New("the-command has failed"), Code: 3}
		},
		"no such container":          func(io.Reader, io.Writer) error { return errors.New("no such container") },
		"more than 16 KiB of output": func(_ io.Reader, out io.Writer) error { endless(out); return nil },
		"refuses more than 16 KiB":   func(io.Reader, io.Writer) error { return errors.New(strings.Repeat("x", 1<<20)) },
	} {
		c, ctx := runtimeWith(t, run)
		_, err := c.Exec(ctx, "kube-system", "a", "task", []string{"the-command"}, strings.NewReader(""))
		NewWithT(t).Expect(err).To(MatchError(MatchRegexp(want)))
	}
}

// The deadline of a transfer is hours away, and the transfer has scratch space.
func TestHandshakeEndsWhenItIsCanceled(t *testing.T) {
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	c := apiServer(t, func(*http.Request) { cancel() })
	NewWithT(t).Expect(c.Stream(ctx, "kube-system", "frozen", "task", []string{"cat"}, nil, io.Discard)).To(MatchError(context.Canceled))
}
