package move

import (
	"bytes"
	"context"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"time"

	"k8s.io/apimachinery/pkg/util/wait"

	"github.com/drover-project/drover/lab/internal/scenario/harness"
	"github.com/drover-project/drover/lab/internal/scenario/repository"
)

// keepManagerFiles keeps the logs and decision traces of managers that run on servers, because the disk of a server is
// deleted with its Machine. dir is the run directory. stop joins the traces into one, which followTraces checks.
func keepManagerFiles(ctx context.Context, dir string) (stop func() error) {
	ctx, cancel := context.WithCancel(ctx)
	var linking sync.WaitGroup
	linking.Go(func() {
		// An error that lasts is reported by stop.
		wait.UntilWithContext(ctx, func(context.Context) { _ = linkManagerFiles(dir) }, harness.PollPeriod)
	})
	return func() error {
		cancel()
		linking.Wait()
		return errors.Join(linkManagerFiles(dir), joinTraces(filepath.Join(dir, "logs")))
	}
}

// linkManagerFiles gives each file a second name among the logs. Unlike a copy, the link also gets the last lines.
func linkManagerFiles(dir string) error {
	disks := filepath.Join(dir, "machines")
	var errs []error
	for _, pattern := range []string{repository.TraceFile, "/var/log/pods/*/manager/*.log"} {
		files, err := fs.Glob(os.DirFS(disks), "*"+pattern)
		errs = append(errs, err)
		for _, file := range files {
			err := os.Link(filepath.Join(disks, file), filepath.Join(dir, "logs", strings.ReplaceAll(file, "/", "_")))
			if !errors.Is(err, fs.ErrExist) && !errors.Is(err, fs.ErrNotExist) {
				errs = append(errs, err)
			}
		}
	}
	return errors.Join(errs...)
}

// joinTraces joins the traces in the order of their last writes: one manager leads at a time, and never returns to a
// drained server. So the model must also explain the changes during which no manager ran.
func joinTraces(logs string) error {
	files, err := filepath.Glob(filepath.Join(logs, "*_"+filepath.Base(repository.TraceFile)))
	if err != nil {
		return err
	}
	written := map[string]time.Time{}
	for _, file := range files {
		info, err := os.Stat(file)
		if err != nil {
			return err
		}
		written[file] = info.ModTime()
	}
	slices.SortFunc(files, func(a, b string) int { return written[a].Compare(written[b]) })
	var all []byte
	for _, file := range files {
		data, err := os.ReadFile(file)
		if err != nil {
			return err
		}
		all = append(all, data...)
		if len(data) > 0 && !bytes.HasSuffix(data, []byte("\n")) {
			all = append(all, '\n') // the manager was killed while writing
		}
	}
	if len(all) == 0 {
		return errors.New("no manager on a server has recorded a decision")
	}
	return os.WriteFile(filepath.Join(logs, "drover-on-servers-decisions.ndjson"), all, 0o600)
}
