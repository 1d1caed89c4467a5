package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/drover-project/drover/lab/internal/qualify"
	"github.com/drover-project/drover/lab/internal/qualify/catalog"
)

func (o *options) run(ctx context.Context, patterns []string, out io.Writer) error {
	o.named = len(patterns) > 0
	brought, err := catalog.ReadBrought(o.brought)
	if err != nil {
		return err
	}
	if err := enterCheckout(); err != nil {
		return err
	}
	all, chosen, err := o.checks(ctx, brought, patterns)
	if err != nil {
		return err
	}
	if !o.onlyReads() {
		return o.qualify(ctx, all, chosen, out)
	}
	inputs, err := qualify.Measure(ctx, all...)
	if err != nil {
		return err
	}
	result, err := o.load(ctx, inputs, all, out)
	if err != nil {
		return err
	}
	err = o.conclude(result.Of(chosen), out)
	if o.list {
		printEstimates(out, result, chosen, o.room())
	}
	return err
}

// checks returns the checks of the result, and those of this run.
func (o *options) checks(ctx context.Context, brought catalog.Brought, patterns []string) (all, chosen []qualify.Check, err error) {
	if o.search != "" {
		all, err = catalog.Search(brought, o.search)
	} else {
		all, err = catalog.All(ctx, brought)
	}
	if err == nil {
		chosen, err = qualify.Select(all, patterns)
	}
	if err == nil && o.shard != "" {
		chosen, err = qualify.Shard(chosen, o.shard)
	}
	return all, chosen, err
}

func (o *options) resultFile() string {
	if o.search != "" {
		return filepath.Join(workDir, "search-"+o.search+".json")
	}
	return qualify.ResultFile
}

// load returns what the stored result says about the present inputs.
func (o *options) load(ctx context.Context, inputs qualify.Digests, all []qualify.Check, out io.Writer) (*qualify.Result, error) {
	stored, err := qualify.Read(o.resultFile())
	if err != nil {
		return nil, err
	}
	commit, err := qualify.Commit(ctx)
	if err != nil {
		return nil, err
	}
	result := stored.For(inputs, commit, all)
	if changes := result.Changes(stored); len(stored.Records) > 0 && len(changes) > 0 {
		_, _ = fmt.Fprintf(out, "%s is void for the checks with one of these inputs: %s.\n", o.resultFile(), strings.Join(changes, "; "))
	}
	if result.Loses(stored) {
		return result, o.keepCopy(stored, out)
	}
	return result, nil
}

// keepCopy saves a result whose attempts a run will drop. A stray file among the manifests must not cost hours of outcomes.
func (o *options) keepCopy(void *qualify.Result, out io.Writer) error {
	if o.onlyReads() {
		return nil
	}
	file := filepath.Join(workDir, time.Now().UTC().Format("void.0102-150405.json"))
	if err := void.Write(file); err != nil {
		return err
	}
	_, _ = fmt.Fprintf(out, "If the change is a mistake, press Ctrl-C, undo it, and copy %s to %s.\n", file, o.resultFile())
	return nil
}

func (o *options) onlyReads() bool { return o.list || o.verify }

func (o *options) qualify(ctx context.Context, all, chosen []qualify.Check, out io.Writer) error {
	run := qualify.Run{Room: o.room(), Again: o.again, Out: out}
	if o.limit > 0 {
		run.Until = time.Now().Add(o.limit)
	}
	lock, err := lockCheckout()
	if err != nil {
		return err
	}
	defer func() { _ = lock.Close() }()
	if run.Logs, err = filepath.Abs(workDir); err != nil {
		return err
	}
	began, err := begin(ctx, all)
	if err != nil {
		return err
	}
	if run.Result, err = o.load(ctx, began.inputs, all, out); err != nil {
		return err
	}
	run.Result.Product, run.Unchanged = began.product, began.unchanged
	run.Save = run.Result.Publish
	if o.search != "" {
		run.Save = func() error { return run.Result.Write(o.resultFile()) }
	}
	if err := run.Do(ctx, chosen); err != nil {
		return err
	}
	return o.conclude(run.Summary(chosen), out)
}

// conclude prints a result, and returns an error if the command must fail for it.
func (o *options) conclude(result *qualify.Result, out io.Writer) error {
	shown := result.Records
	if !o.list {
		shown = slices.DeleteFunc(result.Having(qualify.Flaky, qualify.Failed, qualify.NotRun), (*qualify.Record).IsPending)
	}
	qualify.Table(out, shown)
	_, _ = fmt.Fprintln(out, result.Totals())
	switch {
	case o.list:
		return nil
	case len(result.Having(qualify.Failed)) > 0:
		return errors.New("checks have failed")
	case slices.ContainsFunc(result.Records, (*qualify.Record).IsPending):
		return errors.New("checks remain; `make qualify` runs them")
	case (o.verify || o.named) && len(result.Having(qualify.NotRun)) > 0:
		return errors.New("checks have not run; bring what they need, and run `make qualify`")
	case o.verify && slices.ContainsFunc(result.Having(qualify.Flaky), (*qualify.Record).LacksCause):
		return fmt.Errorf("a failure has no cause; find the cause, and write it into the failed attempt in %s", o.resultFile())
	}
	return nil
}
