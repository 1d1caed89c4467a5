package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"strconv"
	"strings"
	"unicode"
	"unicode/utf16"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/drover-project/drover/internal/plugin/explain"
	"github.com/drover-project/drover/internal/plugin/inspect"
	"github.com/drover-project/drover/internal/plugin/operate"
	"github.com/drover-project/drover/internal/plugin/screen"
	"github.com/drover-project/drover/internal/workload"
)

// clusterFlags are the flags of every command about one Cluster.
type clusterFlags struct {
	access   access
	output   output
	timeouts workload.Timeouts
}

// command adds the flags, and runs the command with a session for the Cluster that
// the argument names.
func (f *clusterFlags) command(c *cobra.Command, run func(context.Context, *inspect.Session, io.Writer) error) *cobra.Command {
	f.access.add(c.Flags())
	f.output.add(c.Flags())
	// The first request to an API server includes the connection and the discovery.
	f.timeouts.AddFlags(c.Flags(), inspect.DefaultCall)
	c.Args = cobra.ExactArgs(1)
	c.RunE = func(cmd *cobra.Command, args []string) error {
		if err := f.output.check(); err != nil {
			return err
		}
		if err := f.timeouts.Validate(); err != nil {
			return err
		}
		s, err := f.access.open(cmd.Context(), args[0])
		if err != nil {
			return err
		}
		return run(workload.WithTimeouts(cmd.Context(), f.timeouts), s, cmd.OutOrStdout())
	}
	return c
}

// output is the output format.
type output struct {
	format string
	// keepsLines is true for a table whose last column is no message.
	keepsLines bool
}

func (o *output) add(flags *pflag.FlagSet) {
	flags.StringVarP(&o.format, "output", "o", "", `Output format: "json", or text by default`)
}

func (o *output) check() error {
	if o.format != "" && o.format != "json" {
		return fmt.Errorf(`--output %s: choose "json" or leave it out`, o.format)
	}
	return nil
}

// write prints a result as text or JSON.
func (o *output) write(w io.Writer, result interface{ Text() string }) error {
	text := result.Text()
	if o.format == "" && !o.keepsLines {
		text = fitted(w, text)
	}
	if o.format == "json" {
		encoded, err := versioned(result)
		if err != nil {
			return fmt.Errorf("failed to encode JSON: %w", err)
		}
		text = escaped(string(encoded)) + "\n"
	}
	_, err := io.WriteString(w, text)
	return err
}

// fitted returns a text with the width of a terminal, and as it is for any other output.
func fitted(w io.Writer, text string) string {
	columns, _ := terminalSize(w)
	return screen.Fit(text, columns)
}

// consoleOf returns the Console of a command that asks or follows.
func consoleOf(cmd *cobra.Command) *operate.Console {
	var terminal io.Reader
	if isTerminal(cmd.InOrStdin()) {
		terminal = cmd.InOrStdin()
	}
	c := operate.NewConsole(terminal, cmd.OutOrStdout())
	if os.Getenv("TERM") != "dumb" {
		c.Size = func() (int, int) { return terminalSize(cmd.OutOrStdout()) }
	}
	return c
}

// escaped returns JSON with escapes for all characters that control a terminal. Package json escapes only some of them.
func escaped(encoded string) string {
	var b strings.Builder
	for _, r := range encoded {
		if r == '\n' || unicode.IsGraphic(r) {
			b.WriteRune(r)
			continue
		}
		for _, unit := range utf16.AppendRune(nil, r) {
			fmt.Fprintf(&b, `\u%04x`, unit)
		}
	}
	return b.String()
}

// errorText returns the printable lines of an error.
func errorText(err error) string {
	var b strings.Builder
	for text := range strings.SplitSeq("Error: "+err.Error(), "\n") {
		explain.WriteLine(&b, "%s", text)
	}
	return b.String()
}

// schemaVersion is a key of every JSON output. New keys do not change the number. The number
// rises if a key or a value is ever removed or gets another meaning.
const schemaVersion = 1

// versioned returns the JSON object of a result with the key schemaVersion.
func versioned(result any) ([]byte, error) {
	encoded, err := json.Marshal(result)
	if err != nil {
		return nil, err
	}
	var object map[string]json.RawMessage
	if err := json.Unmarshal(encoded, &object); err != nil {
		return nil, err
	}
	object["schemaVersion"] = json.RawMessage(strconv.Itoa(schemaVersion))
	return json.MarshalIndent(object, "", "  ")
}

// lacking adds the missing permissions to an error.
func lacking(err error, denied []explain.Denied) error {
	if err == nil || len(denied) == 0 {
		return err
	}
	lines := make([]string, 0, len(denied))
	for _, d := range denied {
		lines = append(lines, fmt.Sprintf("missing permission: %s %s in %s; sufficient RBAC rule: %s", d.Verb, d.Resource, d.Where(), d.Rule()))
		if d.Resource == "secrets" {
			lines = append(lines, explain.SecretsWarning)
		}
	}
	return errors.Join(err, errors.New(strings.Join(lines, "\n")))
}
