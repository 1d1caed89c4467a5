package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/plan"
	"github.com/drover-project/drover/internal/plugin/inspect"
	"github.com/drover-project/drover/internal/sim/environment"
	"github.com/drover-project/drover/internal/sim/explorer"
)

// simulation holds the flags of simulate.
type simulation struct {
	options     explorer.Options
	faults      faults
	withoutRule string
	inPlace     string
	rotate      string
	save        string
	set         bool
	write       string
	quiet       bool
}

func simulateHelp() string {
	return help(`Check Drover's guarantees in every reachable state of a control plane. The command needs no cluster.

The planner is that of the manager. Cluster API, hosts, kubelets, RKE2, etcd, users and failures are
a model. Each failure may happen at any time. If a guarantee is broken, the command prints a
shortest sequence of steps with the fewest failures. docs/safety.md lists the guarantees and the
limits of the model.`, exitCodes(map[int]string{
		0:             "All guarantees hold.",
		exitFailure:   "The command has failed.",
		exitViolation: "A guarantee is broken.",
	}))
}

func simulateCommand() *cobra.Command {
	s := &simulation{}
	c := &cobra.Command{
		Use:   "simulate",
		Short: "Check Drover's guarantees in every state of a model",
		Long:  simulateHelp(),
		Example: `  kubectl drover simulate --servers 3 --surge 1 --host-failures 1 --user-deletes 1
  kubectl drover simulate --servers 3 --surge 0 --host-failures 1 --without-rule ` + plan.RemoveFailedMemberFirst,
		Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			return s.run(cmd.Context(), cmd.OutOrStdout(), cmd.ErrOrStderr())
		},
	}
	f := c.Flags()
	f.IntVar(&s.options.Servers, "servers", 3, "Desired number of servers, 1 to 7")
	f.IntVar(&s.options.Surge, "surge", 1, "maxSurge, 0 or 1; 0 needs 2 servers")
	s.faults.add(f, 0)
	f.BoolVar(&s.options.Restarts, "restarts", false, "Let Drover restart at any time and lose all measured durations")
	f.BoolVar(&s.options.ReadFailures, "read-failures", false, "Let reads of etcd and of the workload cluster fail at any time")
	f.BoolVar(&s.options.FailuresDuringRemoval, "failures-during-removal", false, "Let servers fail while RKE2 removes a member (docs/safety.md)")
	f.BoolVar(&s.options.Unreduced, "unreduced", false, "Visit also states that another state covers: 20 to 50 times as many (docs/safety.md)")
	f.BoolVar(&s.options.ClientPorts, "client-ports", false, "Let Drover reach the client ports of etcd members and the API servers directly")
	f.BoolVar(&s.options.Endpoint.DropsDeleted, "balancer-drops-deleted", false, "Let the load balancer drop a Machine when its deletion begins")
	f.BoolVar(&s.options.Endpoint.VirtualIP, "kube-vip", false, "Let kube-vip keep the control-plane endpoint on one server")
	f.BoolVar(&s.options.External, "external-datastore", false, "Use an external datastore instead of etcd members")
	f.BoolVar(&s.options.Inaccessible, "inaccessible-etcd", false, "Use etcd members that Drover has no access to (docs/operate/external-datastore.md)")
	f.StringVar(&s.inPlace, "in-place", "Never", "Mode of changes in place: Never, Prefer or Require")
	f.BoolVar(&s.options.MinorChange, "minor-change", false, "With --in-place, let changes have another minor version: a drain, and no revert")
	f.IntVar(&s.options.NeedReplacement, "obstacles", 0, "With --in-place, the number of outdated servers that need a replacement")
	f.BoolVar(&s.options.Windows, "maintenance-windows", false, "Let maintenance windows open and close at any time")
	f.BoolVar(&s.options.Gated, "health-checks", false, "Let rollouts have health checks, which fail and hold again at any time")
	f.BoolVar(&s.options.Limited, "rollout-places", false, "Let rollouts need a rollout slot, which other control planes release and take at any time")
	f.StringVar(&s.rotate, "rotate", "", "Begin with a rotation instead of a rollout: certificates, aescbc, secretbox or token")
	c.MarkFlagsMutuallyExclusive("balancer-drops-deleted", "kube-vip")
	f.BoolVar(&s.options.Empty, "empty", false, "Begin before the first server instead of with a rollout")
	f.IntVar(&s.options.MaxStates, "limit", 0, "Maximum number of states, 0 for no limit")
	f.IntVar(&s.options.Workers, "workers", 0, "Number of goroutines, 0 for one per core")
	f.StringVar(&s.withoutRule, "without-rule", "", "Name of a rule that the planner ignores")
	f.StringVar(&s.save, "save", "", "File for the steps that break a guarantee")
	f.BoolVar(&s.set, "set", false, "Make the explorations of docs/explored.md and print their table")
	f.StringVar(&s.write, "write", "", "With --set, the file whose table is replaced")
	f.BoolVarP(&s.quiet, "quiet", "q", false, "Do not print progress")
	addPreviousSimulateFlags(f)
	return c
}

func (s *simulation) run(ctx context.Context, out, progress io.Writer) error {
	if s.set {
		return s.runSet(ctx, out, progress)
	}
	s.withoutRule = currentRule(s.withoutRule, progress)
	if err := s.check(); err != nil {
		return err
	}
	r, err := s.explore(ctx, s.options, progress)
	if err != nil {
		return err
	}
	_, _ = fmt.Fprintln(out, figures(r.Figures))
	if r.Violation == nil {
		_, _ = fmt.Fprintln(out, "All guarantees hold in every state, and the goal is reachable from each state.")
		return nil
	}
	_, _ = fmt.Fprintf(out, "\nBROKEN %s", r.Violation)
	if s.save != "" {
		if err := os.WriteFile(s.save, []byte(r.Violation.String()), 0o644); err != nil {
			return fmt.Errorf("failed to save the steps: %w", err)
		}
	}
	return errViolation
}

// check returns an error for flags that can't be simulated.
func (s *simulation) check() error {
	o := &s.options
	if err := inspect.CheckMode(controlplanev1.InPlaceMode(s.inPlace)); err != nil {
		return fmt.Errorf("--in-place: %w", err)
	}
	o.InPlace = environment.ModeOf(model.InPlaceMode(s.inPlace))
	replacesServers := o.InPlace == environment.Never || o.NeedReplacement > 0
	switch {
	case o.Servers < 1 || o.Servers > 7:
		return fmt.Errorf("--servers %d: choose 1 to 7", o.Servers)
	case o.Surge != 0 && o.Surge != 1:
		return fmt.Errorf("--surge %d: choose 0 or 1", o.Surge)
	case o.InPlace == environment.Never && (o.MinorChange || o.NeedReplacement != 0):
		return errors.New("--minor-change and --obstacles need --in-place Prefer or Require")
	case o.NeedReplacement < 0 || o.NeedReplacement > o.Servers:
		return fmt.Errorf("--obstacles %d: choose 0 to %d", o.NeedReplacement, o.Servers)
	case o.Surge == 0 && o.Servers < 2 && replacesServers:
		return fmt.Errorf("--surge 0 with --servers %d: a rollout can't replace the only server; choose --surge 1 or at least 2 servers", o.Servers)
	}
	if o.External && o.Inaccessible {
		return errors.New("--external-datastore and --inaccessible-etcd: choose one")
	}
	err := s.addRotation()
	if err != nil {
		return err
	}
	if o.Budget, err = s.faults.budget(environment.MaxFaults); err != nil {
		return err
	}
	if s.withoutRule == "" {
		return nil
	}
	rules := plan.Rules()
	at := slices.IndexFunc(rules, func(r plan.Rule) bool { return r.Name == s.withoutRule })
	if at < 0 {
		var names []string
		for _, r := range rules {
			names = append(names, r.Name)
		}
		return fmt.Errorf("--without-rule %s: no rule has that name; the rules are %s", s.withoutRule, strings.Join(names, ", "))
	}
	rest := slices.Delete(rules, at, at+1)
	o.Decide = func(observed model.Observation) model.Decision { return plan.DecideWith(rest, observed) }
	return nil
}

// addRotation adds the rotation of --rotate to the options.
func (s *simulation) addRotation() error {
	o := &s.options
	switch subject := environment.SubjectNamed(s.rotate); {
	case s.rotate == "":
	case subject == environment.NoSubject:
		return fmt.Errorf("--rotate %s: choose certificates, aescbc, secretbox or token", s.rotate)
	case o.Empty:
		return errors.New("--rotate and --empty: choose one")
	case o.External && (subject == environment.AESKeys || subject == environment.SecretboxKeys):
		return errors.New("--external-datastore: Drover rotates no keys of such a cluster; choose --rotate certificates or token")
	default:
		o.Rotation = explorer.Rotation(subject, o.Servers).Rotation
		o.AtRest = true
	}
	return nil
}

// every is the time between two lines of progress.
const every = 5 * time.Second

// explore is explorer.Explore with a clock and lines of progress.
func (s *simulation) explore(ctx context.Context, o explorer.Options, progress io.Writer) (*explorer.Result, error) {
	o.Now = time.Now
	last := time.Now()
	o.Watch = func(f explorer.Figures) bool {
		if !s.quiet && time.Since(last) >= every {
			last = time.Now()
			_, _ = fmt.Fprintf(progress, "  ... %s\n", figures(f))
		}
		return ctx.Err() == nil
	}
	return explorer.Explore(o)
}

// figures returns the figures of an exploration as text.
func figures(f explorer.Figures) string {
	return fmt.Sprintf("%d states, %d transitions, depth %d, in %s: %.0f states a second and core, %d bytes a state (%s)",
		f.States, f.Transitions, f.Depth, f.Elapsed.Round(time.Millisecond), perCore(f), f.Bytes/max(f.States, 1), megabytes(f.Bytes))
}

// perCore returns how many states a core expands per second.
func perCore(f explorer.Figures) float64 {
	return float64(f.States) / max(f.Elapsed.Seconds(), 1e-9) / float64(f.Workers)
}

func megabytes(n uint64) string { return fmt.Sprintf("%.1f MB", float64(n)/1e6) }
