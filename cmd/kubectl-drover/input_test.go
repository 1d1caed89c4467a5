package main

import (
	"bytes"
	"compress/gzip"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	. "github.com/onsi/gomega"
	"github.com/spf13/pflag"

	"github.com/drover-project/drover/internal/model"
)

func TestAnEmptyValueIsAnError(t *testing.T) {
	g := NewWithT(t)
	t.Setenv("KUBECONFIG", filepath.Join(t.TempDir(), "none"))
	arguments := map[string][]string{"rotate": {"c", "token"}, "ui": nil, "doctor": nil, "version": nil, "simulate": nil, "check-migration": nil}
	for _, c := range root().Commands() {
		args, isUnusual := arguments[c.Name()]
		if !isUnusual {
			args = []string{"c"}
			_, err := command(t, c.Name(), "")
			g.Expect(err).To(MatchError("an argument is empty"), c.Name())
		}
		c.Flags().VisitAll(func(f *pflag.Flag) {
			_, err := command(t, append([]string{c.Name(), "--" + f.Name + "="}, args...)...)
			g.Expect(err).To(MatchError(Or(ContainSubstring(f.Name+" is empty"), HavePrefix("invalid argument"))), "%s --%s", c.Name(), f.Name)
		})
	}
	out, err := command(t, "__complete", "rotate", "c", "")
	g.Expect(out, err).To(ContainSubstring("token"))
}

func TestEachDurationMayHaveDays(t *testing.T) {
	durations := 0
	for _, c := range root().Commands() {
		c.Flags().VisitAll(func(f *pflag.Flag) {
			if f.Value.Type() == "duration" {
				durations++
				NewWithT(t).Expect(f.Value.Set("3d4h")).To(Succeed(), "%s --%s", c.Name(), f.Name)
			}
		})
	}
	NewWithT(t).Expect(durations).NotTo(BeZero())
}

func TestReplayReadsGzipAndTheStandardInput(t *testing.T) {
	g := NewWithT(t)
	plain, err := os.ReadFile("../../internal/plugin/replay/testdata/v2-first-server.ndjson")
	g.Expect(err).NotTo(HaveOccurred())
	var packed bytes.Buffer
	writer := gzip.NewWriter(&packed)
	g.Expect(writer.Write(plain)).To(Equal(len(plain)))
	g.Expect(writer.Close()).To(Succeed())
	replay := func(in []byte) (string, error) {
		c, out := root(), &bytes.Buffer{}
		c.SetIn(bytes.NewReader(in))
		c.SetOut(out)
		c.SetArgs([]string{"replay", "-"})
		err := c.ExecuteContext(t.Context())
		return out.String(), err
	}
	g.Expect(replay(plain)).To(ContainSubstring("the model"))
	g.Expect(replay(packed.Bytes())).To(ContainSubstring("the model"))
	for _, broken := range [][]byte{nil, packed.Bytes()[:packed.Len()-20], packed.Bytes()[:3]} {
		_, err := replay(broken)
		g.Expect(code(err)).To(Equal(exitFailure))
	}
}

// TestSignals starts itself as the plugin, which reads from a pipe that never ends.
func TestSignals(t *testing.T) {
	const asPlugin = "DROVER_TEST_PLUGIN"
	if args := os.Getenv(asPlugin); args != "" {
		os.Exit(code(execute(root(), strings.Fields(args))))
	}
	for args, signal := range map[string]os.Signal{"replay -": os.Interrupt, "check-migration -f -": syscall.SIGTERM} {
		t.Run(args, func(t *testing.T) {
			t.Parallel()
			g := NewWithT(t)
			plugin := exec.CommandContext(t.Context(), os.Args[0], "-test.run=^TestSignals$")
			plugin.Env = append(os.Environ(), asPlugin+"="+args)
			in, err := plugin.StdinPipe()
			g.Expect(err).NotTo(HaveOccurred())
			g.Expect(plugin.Start()).To(Succeed())
			// A pipe takes less, so the plugin is reading when the write returns.
			g.Expect(in.Write(bytes.Repeat([]byte("\n"), 1<<20))).NotTo(BeZero())
			g.Expect(plugin.Process.Signal(signal)).To(Succeed())
			ended := make(chan error, 1)
			go func() { ended <- plugin.Wait() }()
			g.Eventually(ended, time.Minute).Should(Receive(MatchError("exit status 1")))
		})
	}
}

func TestHelpHasGroupsAndLinks(t *testing.T) {
	g := NewWithT(t)
	out, err := command(t, "--help")
	g.Expect(out, err).To(MatchRegexp(`\nAdvanced:\n  replay .*\n  simulate .*\n\n`))
	for _, c := range append(root().Commands(), root()) {
		g.Expect(len("  check-migration "+c.Short) <= 80 || !c.HasParent()).To(BeTrue(), c.Short)
		text := displayed(c.Long, 80)
		g.Expect(strings.Fields(text)).To(Equal(strings.Fields(linked(c.Long))))
		for line := range strings.SplitSeq(text, "\n") {
			g.Expect(len([]rune(line)) <= 80 || strings.Contains(line, model.Manual)).To(BeTrue(), line)
		}
		g.Expect(text).NotTo(MatchRegexp(`[\s(]docs/`))
	}
	g.Expect(displayed(exportHelp(), 80)).To(ContainSubstring("wave-record"))
}
