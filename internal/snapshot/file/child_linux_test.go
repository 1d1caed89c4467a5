package file

import (
	"context"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"syscall"
	"testing"
	"time"

	"github.com/onsi/gomega"
)

// blocked returns a task whose child waits forever for its file.
func blocked(t *testing.T) task {
	path := filepath.Join(t.TempDir(), "pipe")
	gomega.NewWithT(t).Expect(syscall.Mkfifo(path, 0o600)).To(gomega.Succeed())
	return newTask(path, "", 0)
}

func TestChildHasNoEnvironmentAndEndsWithParent(t *testing.T) {
	g := gomega.NewWithT(t)
	t.Setenv("AWS_SECRET_ACCESS_KEY", "secret")
	child, input, output, err := blocked(t).start(t.Context())
	g.Expect(err).NotTo(gomega.HaveOccurred())
	g.Expect(io.ReadFull(output, make([]byte, 1))).To(gomega.Equal(1))
	g.Expect(os.ReadFile(fmt.Sprintf("/proc/%d/environ", child.Process.Pid))).To(gomega.BeEquivalentTo(childVariable + "=1\x00"))
	g.Expect(input.Close()).To(gomega.Succeed())
	g.Expect(child.Wait()).To(gomega.MatchError("exit status 1"))
}

func TestChildEndsWithContext(t *testing.T) {
	// The child never answers, so the result does not depend on the duration.
	ctx, cancel := context.WithTimeout(t.Context(), 200*time.Millisecond)
	defer cancel()
	_, err := blocked(t).run(ctx)
	gomega.NewWithT(t).Expect(err).To(gomega.And(gomega.MatchError(context.DeadlineExceeded), gomega.Not(gomega.MatchError(ErrDamaged))))
}

func TestChildEndsAtTimeLimit(t *testing.T) {
	endless := blocked(t)
	endless.Time = 0
	_, err := endless.run(t.Context())
	gomega.NewWithT(t).Expect(err).To(gomega.And(gomega.MatchError(ErrDamaged), gomega.MatchError(gomega.ContainSubstring("does not end"))))
}

func TestFailuresThatAreNoDamage(t *testing.T) {
	g, dir := gomega.NewWithT(t), t.TempDir()
	path, err := Receive(t.Context(), dir, 0, func(w io.Writer) error {
		data, err := os.ReadFile("testdata/rke2.zip")
		_, _ = w.Write(data)
		return err
	})
	g.Expect(err).NotTo(gomega.HaveOccurred())
	failure := func(text string) gomega.OmegaMatcher {
		return gomega.And(gomega.MatchError(gomega.ContainSubstring(text)), gomega.Not(gomega.MatchError(ErrDamaged)))
	}
	g.Expect(Prepare(t.Context(), path, filepath.Join(dir, "missing", "out"))).To(failure("no such file"))
	g.Expect(explainFull(&fs.PathError{Op: "write", Err: syscall.ENOSPC})).To(failure("--scratch-dir"))
	g.Expect(needSpace(dir, 0, 1<<60)).To(failure("--scratch-dir"))

	program := filepath.Join(dir, "program")
	executable = func() (string, error) { return program, nil }
	t.Cleanup(func() { executable = os.Executable })
	_, err = Inspect(t.Context(), path)
	g.Expect(err).To(failure("failed to start"))
	for script, text := range map[string]string{"exit 2": "exit status 2", `printf '\003\002\000\001'; kill -9 $$`: "signal: killed"} {
		g.Expect(os.WriteFile(program, []byte("#!/bin/sh\n"+script), 0o700)).To(gomega.Succeed())
		_, err = Inspect(t.Context(), path)
		g.Expect(err).To(failure(text), "a crash before the task, or a signal after the message that the task has started")
	}
}
