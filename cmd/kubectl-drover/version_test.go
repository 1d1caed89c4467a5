package main

import (
	"strings"
	"testing"
)

func TestVersionOfThePlugin(t *testing.T) {
	for args, want := range map[string]string{
		"version":         "Drover devel (commit ",
		"--version":       "Drover devel (commit ",
		"version -o json": `"version": "devel"`,
	} {
		var out strings.Builder
		c := root()
		c.SetOut(&out)
		c.SetArgs(strings.Fields(args))
		if err := c.ExecuteContext(t.Context()); err != nil || !strings.Contains(out.String(), want) {
			t.Errorf("%s: %v\n%s", args, err, out.String())
		}
	}
}
