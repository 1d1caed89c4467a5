package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"maps"
	"os"
	"path/filepath"
	"syscall"

	"github.com/drover-project/drover/lab/internal/beside"
	"github.com/drover-project/drover/lab/internal/qualify"
	"github.com/drover-project/drover/lab/internal/qualify/catalog"
)

const (
	// workDir has the logs, the lock, and the results of searches.
	workDir = "bin/qualification"

	// buildAll links the product anew, because Go would keep a binary that was changed after its build.
	buildAll = "rm -f bin/drover bin/kubectl-drover bin/lab && make build conformance-program && go build -o bin/replay ./test/replay"
)

// narrowing are variables with which make would test less, or something else, than the name of a check says.
var narrowing = []string{
	"MAKEFLAGS", "MAKELEVEL", "MAKEOVERRIDES", "CAPI_VERSION", "HOST_TESTS", "VERSION", "IMAGE", "RELEASE_FLAGS",
	"PROVIDER_CRDS", "K0SMOTRON", "K0SMOTRON_RELEASE", "DROVER_TEST_NEEDS_PROGRAMS", "LEFT_OUT",
}

// enterCheckout sets the directory and the variables that all commands inherit.
func enterCheckout() error {
	bin, err := beside.Dir()
	if err != nil {
		return err
	}
	errs := []error{os.Chdir(filepath.Dir(bin)), os.MkdirAll(workDir, 0o755), os.Setenv("AS_RELEASED", "true")}
	for _, name := range narrowing {
		errs = append(errs, os.Unsetenv(name))
	}
	return errors.Join(errs...)
}

// lockCheckout fails while another run uses the checkout.
func lockCheckout() (io.Closer, error) {
	dir, err := os.Open(workDir)
	if err != nil {
		return nil, err
	}
	if err := syscall.Flock(int(dir.Fd()), syscall.LOCK_EX|syscall.LOCK_NB); err != nil {
		return nil, errors.Join(fmt.Errorf("failed to lock %s, because another `make qualify` runs in this checkout: %w", workDir, err), dir.Close())
	}
	return dir, nil
}

// beginning is the checkout before the first check.
type beginning struct {
	product qualify.Product
	// files has the digests of all files, which are quicker to compute than those of the inputs.
	files, inputs qualify.Digests
}

// begin builds all that checks run. The digests come first, so that an edit during the build counts as a change.
func begin(ctx context.Context, checks []qualify.Check) (b beginning, err error) {
	if b.files, err = qualify.Measure(ctx, catalog.Checkout()); err != nil {
		return b, err
	}
	if b.inputs, err = qualify.Measure(ctx, checks...); err != nil {
		return b, err
	}
	if err := qualify.Shell(ctx, buildAll, nil, os.Stderr); err != nil {
		return b, fmt.Errorf("failed to run `%s`: %w", buildAll, err)
	}
	b.product, err = qualify.Identify(ctx)
	return b, err
}

var errChanged = errors.New("the product has changed during the run, so the running checks do not count; edit and build in another checkout")

// unchanged reports whether the inputs of a check are the same. A failed fuzz test adds a file, so only a change of
// the product is an error.
func (b beginning) unchanged(ctx context.Context, c qualify.Check) (bool, error) {
	product, err := qualify.Identify(ctx)
	if err != nil {
		return false, err
	}
	if product != b.product {
		return false, errChanged
	}
	files, err := qualify.Measure(ctx, catalog.Checkout())
	if err != nil || maps.Equal(files, b.files) {
		return err == nil, err
	}
	inputs, err := qualify.Measure(ctx, c)
	if err != nil {
		return false, err
	}
	now, before := inputs.Of(c), b.inputs.Of(c)
	if now.Product != before.Product {
		return false, errChanged
	}
	return now == before, nil
}
