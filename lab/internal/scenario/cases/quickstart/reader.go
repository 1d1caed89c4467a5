package quickstart

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"github.com/drover-project/drover/lab/internal/beside"
	"github.com/drover-project/drover/lab/internal/host/runfolder"
	"github.com/drover-project/drover/lab/internal/labclient"
	"github.com/drover-project/drover/lab/internal/scenario/harness"
)

// pagePath is relative to the directory of the lab's binaries.
const pagePath = "../docs/quickstart.md"

// buildBlock is the only block that does not run. The targets that play scenarios have made this target, and another
// build would replace files that other scenarios use.
const buildBlock = "make build\n"

// reader pastes the blocks of the page into a terminal, and is the lab that these blocks start.
type reader struct {
	*labclient.Lab

	// clone is the working directory, which contains a link to the binaries.
	clone    string
	terminal *terminal
	// steps have not run yet.
	steps []step
	say   func(string)
}

// start follows the page until the lab runs.
func start(ctx context.Context, dir string, _ harness.Setup, say func(string)) (harness.Lab, error) {
	r := &reader{clone: filepath.Join(dir, "clone"), say: say}
	err := harness.Attempt(func() {
		bin := harness.Must(beside.Dir())
		r.steps = harness.Must(readSteps(filepath.Join(bin, pagePath)))
		if build := r.next(buildBlock); build.Text != buildBlock {
			harness.Require(fmt.Errorf("the block at %s must contain only %q", build.Place, buildBlock))
		}
		harness.Require(errors.Join(os.Mkdir(filepath.Join(dir, "logs"), 0o755), os.Mkdir(r.clone, 0o755)))
		harness.Require(os.Symlink(bin, filepath.Join(r.clone, "bin")))
		// The lab must also end if this process is killed.
		r.terminal = harness.Must(openTerminal(r.clone, "bin/lab down", say))
		r.paste(ctx, "bin/lab up")
		r.Lab = harness.Must(labclient.Attach(filepath.Join(r.clone, runfolder.Default)))
	})
	if err != nil && r.terminal != nil {
		err = errors.Join(err, r.Down(context.WithoutCancel(ctx)))
	}
	return r, err
}

// Down ends the terminal, and the lab unless the page has ended it.
func (r *reader) Down(ctx context.Context) error {
	r.terminal.close()
	if lab, err := labclient.Attach(filepath.Join(r.clone, runfolder.Default)); err == nil {
		return lab.Down(ctx)
	}
	return nil
}

// next returns the next step of the page, which must contain a text.
func (r *reader) next(text string) step {
	if len(r.steps) == 0 {
		harness.Require(fmt.Errorf("the page ends before a block with %q", text))
	}
	next := r.steps[0]
	if !strings.Contains(next.Text, text) {
		harness.Require(fmt.Errorf("the next block, at %s, does not contain %q", next.Place, text))
	}
	r.steps = r.steps[1:]
	return next
}

// paste runs the next step, which must contain a text. Each command must succeed, or end with an allowed exit code.
func (r *reader) paste(ctx context.Context, text string, allowed ...int) step {
	ctx, cancel := context.WithTimeout(ctx, harness.Patience)
	defer cancel()
	next := r.next(text)
	r.say("running " + next.Place + ": " + text)
	var err error
	next.output, err = r.terminal.run(ctx, next.Text, allowed...)
	harness.Require(err, next.Place)
	return next
}
