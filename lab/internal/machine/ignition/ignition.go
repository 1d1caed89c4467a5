// Package ignition processes an Ignition config on a machine of the lab, as Ignition does on a real machine.
// Only the parts that bootstrap data needs are supported: directories, files, links and systemd units. As in package
// cloudinit, a fault leads to an error that names the entry.
//
// Ignition's own code parses and validates the config. The format:
// https://coreos.github.io/ignition/configuration-v3_6/
package ignition

import (
	"context"
	"fmt"
	"io"

	"github.com/drover-project/drover/lab/internal/machine/userdata"
)

// Main processes the config file that args name.
func Main(args []string) int {
	return userdata.Main("ignition", args, func(_ context.Context, data []byte, log io.Writer) error {
		return Run(data, "", log)
	})
}

// Run creates the content of the config below root ("" on a machine): directories, files and links, then units. If the
// config is invalid, nothing is changed. The service manager starts the units.
func Run(data []byte, root string, log io.Writer) error {
	config, notes, err := parse(data)
	if err != nil {
		return err
	}
	entries, err := entriesOf(config.Storage)
	if err != nil {
		return err
	}
	for _, name := range ignored(config) {
		notes = append(notes, name+" has no effect on a lab machine")
	}
	for _, note := range notes {
		_, _ = fmt.Fprintln(log, "ignition:", note)
	}
	if err := makeRoom(root, entries); err != nil {
		return err
	}
	for _, e := range entries {
		note, err := e.write(root)
		if err != nil {
			return err
		}
		if note != "" {
			_, _ = fmt.Fprintln(log, "ignition:", note)
		}
	}
	return writeUnits(root, config.Systemd.Units)
}
