package scenario

import (
	"bytes"
	"context"
	"errors"
	"os"
	"strings"
	"testing"

	"github.com/drover-project/drover/lab/internal/scenario/harness"
)

func TestCommandRefusesNonsense(t *testing.T) {
	for name, args := range map[string][]string{
		"nothing":          {"run"},
		"both":             {"run", "--all", "surge-zero"},
		"unknown":          {"run", "nonsense"},
		"one page for six": {"run", "--all", "--html", "x.html"},
	} {
		t.Run(name, func(t *testing.T) {
			c := Command(func(context.Context, string, harness.Setup, func(string)) (harness.Lab, error) {
				t.Error("a lab was started")
				return nil, errors.New("no")
			})
			c.SetArgs(args)
			c.SetOut(&bytes.Buffer{})
			c.SetErr(&bytes.Buffer{})
			if err := c.ExecuteContext(t.Context()); err == nil {
				t.Error("accepted")
			}
		})
	}
}

func TestDemoRefusesFilesThatCannotBeWrittenBeforeItStarts(t *testing.T) {
	t.Chdir(t.TempDir())
	for _, flag := range []string{"--log", "--html"} {
		demo := DemoCommand(nil)
		demo.SilenceErrors = true
		demo.SetArgs([]string{flag, "missing/file"})
		if err := demo.Execute(); !errors.Is(err, os.ErrNotExist) || !strings.HasPrefix(err.Error(), flag) {
			t.Errorf("%s: %v", flag, err)
		}
	}
}
