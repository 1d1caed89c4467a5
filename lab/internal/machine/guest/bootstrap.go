package guest

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"

	"golang.org/x/sys/unix"

	"github.com/drover-project/drover/lab/internal/machine/paths"
)

// failureLimit is the maximum length of the reported part of paths.BootstrapFailure (bytes).
const failureLimit = 2048

// followBootstrap reports the results of the bootstrap script to the machine manager.
func followBootstrap(ctx context.Context) {
	err := watchBootstrap(ctx, paths.BootstrapDir, func(result BootstrapResult) {
		report(Report{Bootstrap: &result})
	})
	if err != nil && ctx.Err() == nil {
		fmt.Fprintln(os.Stderr, "machine-services: the bootstrap is not followed:", err)
	}
}

// watchBootstrap calls tell after each change of the result in dir, until ctx ends. The directory may not exist yet, but
// its parent must exist. Files are read after they were closed, so the content is complete.
func watchBootstrap(ctx context.Context, dir string, tell func(BootstrapResult)) error {
	fd, err := unix.InotifyInit1(unix.IN_CLOEXEC | unix.IN_NONBLOCK)
	if err != nil {
		return fmt.Errorf("watch %s: %w", dir, err)
	}
	events := os.NewFile(uintptr(fd), "inotify")
	defer func() { _ = events.Close() }()
	defer context.AfterFunc(ctx, func() { _ = events.Close() })()
	if _, err := unix.InotifyAddWatch(fd, filepath.Dir(dir), unix.IN_CREATE|unix.IN_MOVED_TO); err != nil {
		return fmt.Errorf("watch %s: %w", filepath.Dir(dir), err)
	}
	last := BootstrapResult{State: BootPending}
	// Every event leads to the same check.
	ignored := make([]byte, 4096)
	for {
		// If the directory is already watched, the call has no effect.
		_, err := unix.InotifyAddWatch(fd, dir, unix.IN_CLOSE_WRITE|unix.IN_MOVED_TO|unix.IN_DELETE)
		if err != nil && !errors.Is(err, unix.ENOENT) {
			return fmt.Errorf("watch %s: %w", dir, err)
		}
		now, err := readBootstrap(dir)
		if err != nil {
			return err
		}
		if now != last {
			tell(now)
		}
		last = now
		if _, err := events.Read(ignored); err != nil {
			return fmt.Errorf("watch %s: %w", dir, err)
		}
	}
}

// readBootstrap returns the result of the bootstrap script. If the sentinel exists, the bootstrap has succeeded, even
// if a later step failed, because Cluster API's contract defines only the sentinel.
func readBootstrap(dir string) (BootstrapResult, error) {
	if _, err := os.Stat(filepath.Join(dir, filepath.Base(paths.BootstrapSentinel))); err == nil {
		return BootstrapResult{State: BootSucceeded}, nil
	}
	failure, err := os.ReadFile(filepath.Join(dir, filepath.Base(paths.BootstrapFailure)))
	switch {
	case errors.Is(err, fs.ErrNotExist):
		return BootstrapResult{State: BootPending}, nil
	case err != nil:
		return BootstrapResult{}, fmt.Errorf("read why the bootstrap failed: %w", err)
	}
	return BootstrapResult{State: BootFailed, Message: shorten(string(failure), failureLimit)}, nil
}

// shorten returns valid UTF-8 with the given maximum length. The beginning, which names the step, and the end, which
// usually contains the reason, are kept.
func shorten(text string, limit int) string {
	const omission = "\n[...]\n"
	text = strings.TrimSpace(text)
	if len(text) > limit {
		head := limit / 4
		text = text[:head] + omission + text[len(text)-(limit-head-len(omission)):]
	}
	// Invalid or shortened characters are removed.
	return strings.ToValidUTF8(text, "")
}
