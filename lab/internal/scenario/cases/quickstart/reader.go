package quickstart

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"

	"github.com/drover-project/drover/lab/internal/beside"
	"github.com/drover-project/drover/lab/internal/host/runfolder"
	"github.com/drover-project/drover/lab/internal/labclient"
	"github.com/drover-project/drover/lab/internal/scenario/harness"
	"github.com/drover-project/drover/lab/internal/scenario/harness/guide"
)

// pagePath is relative to the directory of the lab's binaries.
const pagePath = "../docs/quickstart.md"

// buildBlock is the only block that does not run. The targets that play scenarios have made this target, and another
// build would replace files that other scenarios use.
const buildBlock = "make build\n"

// reader pastes the blocks of the page into a terminal, and is the lab that these blocks start.
type reader struct {
	*labclient.Lab
	*guide.Reader

	// clone is the working directory, which contains a link to the binaries.
	clone string
}

// start follows the page until the lab runs.
func start(ctx context.Context, dir string, _ harness.Setup, say func(string)) (harness.Lab, error) {
	r := &reader{clone: filepath.Join(dir, "clone")}
	err := harness.Attempt(func() {
		bin := harness.Must(beside.Dir())
		harness.Require(errors.Join(os.Mkdir(filepath.Join(dir, "logs"), 0o755), os.Mkdir(r.clone, 0o755)))
		harness.Require(os.Symlink(bin, filepath.Join(r.clone, "bin")))
		bash := exec.CommandContext(context.WithoutCancel(ctx), "bash")
		// A command outside of the lab's shell must not find the user's own cluster.
		bash.Dir, bash.Env = r.clone, append(os.Environ(), "KUBECONFIG="+os.DevNull)
		// The lab must also end if this process is killed.
		r.Reader = harness.Must(guide.Open(filepath.Join(bin, pagePath), bash, "bin/lab down", say))
		if build := r.Next(buildBlock); build.Text != buildBlock {
			harness.Require(fmt.Errorf("the block at %s must contain only %q", build.Location, buildBlock))
		}
		r.Paste(ctx, "bin/lab up")
		r.Lab = harness.Must(labclient.Attach(filepath.Join(r.clone, runfolder.Default)))
	})
	if err != nil && r.Reader != nil {
		err = errors.Join(err, r.Down(context.WithoutCancel(ctx)))
	}
	return r, err
}

// Down ends the terminal, and the lab unless the page has ended it.
func (r *reader) Down(ctx context.Context) error {
	r.Close()
	if lab, err := labclient.Attach(filepath.Join(r.clone, runfolder.Default)); err == nil {
		return lab.Down(ctx)
	}
	return nil
}
