// Command replay checks a decision trace against the model, as `kubectl drover replay FILE` does.
//
// `make qualify` gives it to the scenarios that need no other part of the plugin. Their results so outlive a change of
// the plugin.
package main

import (
	"errors"
	"fmt"
	"io"
	"math"
	"os"

	"github.com/drover-project/drover/internal/plugin/replay"
	"github.com/drover-project/drover/internal/sim/environment"
	"github.com/drover-project/drover/internal/trace"
)

func main() {
	if err := run(os.Args[1:], os.Stdout); err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
}

func run(args []string, out io.Writer) error {
	if len(args) != 1 {
		return errors.New("usage: replay FILE")
	}
	file, err := os.Open(args[0])
	if err != nil {
		return err
	}
	defer func() { _ = file.Close() }()
	// These are the defaults of the plugin's flags.
	var budget environment.Budget
	for fault := range environment.NumFaults {
		if !fault.IsPart() {
			budget[fault] = math.MaxUint8
		}
	}
	return replay.Follow(args[0], trace.NewReader(file), budget, out, func() error { return nil })
}
