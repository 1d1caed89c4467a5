package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"syscall"

	"github.com/drover-project/drover/lab/internal/beside"
	"github.com/drover-project/drover/lab/internal/qualify"
)

const (
	// workDir has the logs, the lock, and the results of searches.
	workDir = "bin/qualification"

	buildProduct = "make drover kubectl-drover"
	buildAll     = "make build conformance-program"
)

// narrowing are variables with which make would test less, or something else, than the name of a check says.
var narrowing = []string{
	"MAKEFLAGS", "MAKELEVEL", "MAKEOVERRIDES", "CAPI_VERSION", "HOST_TESTS", "VERSION", "IMAGE", "RELEASE_FLAGS",
	"PROVIDER_CRDS", "K0SMOTRON", "K0SMOTRON_RELEASE", "DROVER_TEST_NEEDS_PROGRAMS",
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

// build runs make, and returns the product.
func build(ctx context.Context, command string, out io.Writer) (qualify.Product, error) {
	if err := qualify.Shell(ctx, command, nil, out); err != nil {
		return qualify.Product{}, fmt.Errorf("failed to run `%s`: %w", command, err)
	}
	return qualify.Identify(ctx)
}

// checkUnchanged compares the binaries, which labs run, and then the source, which other checks compile.
func checkUnchanged(ctx context.Context, tested qualify.Product) error {
	now, err := qualify.Identify(ctx)
	if err == nil && now == tested {
		now, err = build(ctx, buildProduct, io.Discard)
	}
	if err == nil && now != tested {
		return errors.New("the product has changed during the run, so the running checks do not count; edit and build in another checkout")
	}
	return err
}
