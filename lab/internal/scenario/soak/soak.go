package soak

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/drover-project/drover/lab/internal/host"
	"github.com/drover-project/drover/lab/internal/host/control"
	"github.com/drover-project/drover/lab/internal/scenario/harness"
	"github.com/drover-project/drover/lab/internal/scenario/harness/restores"
	"github.com/drover-project/drover/lab/internal/scenario/harness/vip"
	"github.com/drover-project/drover/lab/internal/scenario/timeline"
)

// mostSteps would take days.
const mostSteps = 10000

// defaultBalancer is the value of --balancer for a load balancer without options.
const defaultBalancer = "default"

// kubeVIPBalancer is the value of --balancer for kube-vip.
const kubeVIPBalancer = "kube-vip"

// soakBalancers are the values of --balancer.
var soakBalancers = []string{defaultBalancer, string(harness.DropDeletedMachines), string(harness.CheckOnlyPort)}

// randomBalancer has a generator of its own, so that the choice changes no steps of a seed.
func randomBalancer(seed uint64, balancers []string) string {
	return pick(rand.New(rand.NewPCG(seed, 0)), balancers)
}

// balancers returns the values of --balancer whose programs are there.
func (s *soak) balancers() []string {
	if s.images.Has(vip.KubeVIPImage) {
		return slices.Concat(soakBalancers, []string{kubeVIPBalancer})
	}
	return soakBalancers
}

// soak contains the flags of `lab soak`.
type soak struct {
	seed                    uint64
	servers, count          int
	list, manager, provider string
	balancer, pool          string
	images                  host.Images
	stall                   time.Duration
	dryRun                  bool
	kinds
}

// Command returns `lab soak`, in which a random operator works on a cluster.
func Command(start harness.StartFunc) *cobra.Command {
	var s soak
	o := harness.Options{Start: start}
	c := &cobra.Command{
		Use: "soak", Short: "Let a random operator work on a cluster, and check the guarantees", Args: cobra.NoArgs, SilenceUsage: true,
		RunE: func(cmd *cobra.Command, _ []string) error {
			if !cmd.Flags().Changed("seed") {
				s.seed = rand.Uint64N(2 * firstPoolSeed)
			}
			if !cmd.Flags().Changed("steps") {
				s.count = max(s.count, s.fewestSteps())
			}
			o.Out = cmd.OutOrStdout()
			return s.run(cmd.Context(), cmd.Flags().Changed("play"), o)
		},
	}
	f := c.Flags()
	f.Uint64Var(&s.seed, "seed", 0, "seed of the steps (default: a random seed)")
	f.IntVar(&s.servers, "servers", 3, "number of servers at the start: 1 or 3")
	f.IntVar(&s.count, "steps", 8, "number of steps, without the waits between them; more by default if the other flags need more")
	f.BoolVar(&s.restores, "restores", false, "also take snapshots, restore them, and make mistakes with restores")
	f.BoolVar(&s.inPlace, "in-place", false, "also change servers in place, and switch the mode")
	f.BoolVar(&s.rotations, "rotations", false, "also rotate certificates, encryption keys and the token")
	f.BoolVar(&s.windows, "windows-and-slots", false, "also close and open a maintenance window, and occupy the only rollout slot")
	f.BoolVar(&s.site, "site", false, "also reboot all hosts, and restore a single server without a bucket")
	f.BoolVar(&s.git, "git", false, "add a second writer that sets the control plane, Secrets and operations back to their state in Git; draws restores and rotations")
	f.IntVar(&s.workers, "workers", 0, "number of workers at the start: 0 to 2; also upgrade, scale, delete and break workers")
	f.BoolVar(&s.minor, "minor", false, "also upgrade to the next minor version")
	f.BoolVar(&s.checks, "health-checks", false, "give rollouts a health check, and break and heal its workload")
	f.StringVar(&s.list, "play", "", `play these steps instead of random ones, such as "bad=etcd wait=created revert"`)
	f.StringVar(&s.balancer, "balancer", "", "behavior of the load balancer: "+strings.Join(soakBalancers, ", ")+", kube-vip (default: chosen by the seed)")
	f.StringVar(&s.pool, "pool", "", "hosts that outlive their Machines: "+strings.Join(soakPools, ", ")+" (default: chosen by the seed)")
	f.Var(&s.images, "image", "the binary of kube-vip, as "+vip.KubeVIPImage+"=BINARY; adds kube-vip to the load balancers")
	f.BoolVar(&s.dryRun, "dry-run", false, "print the steps and start nothing")
	f.StringVar(&s.manager, "manager", "", "binary that runs instead of the provider's manager, such as an older build")
	f.StringVar(&s.provider, "provider", "", "directory of another provider, as for lab up")
	f.DurationVar(&s.stall, "stall", stallTime, "time without progress after which the run fails")
	f.StringVar(&o.HTML, "html", "", "write the timeline as one HTML page to this file")
	c.MarkFlagsMutuallyExclusive("play", "seed")
	c.MarkFlagsMutuallyExclusive("play", "steps")
	c.MarkFlagsMutuallyExclusive("play", "restores")
	c.MarkFlagsMutuallyExclusive("play", "in-place")
	c.MarkFlagsMutuallyExclusive("play", "rotations")
	c.MarkFlagsMutuallyExclusive("play", "windows-and-slots")
	for _, other := range []string{"play", "restores", "rotations", "git"} {
		c.MarkFlagsMutuallyExclusive("site", other)
	}
	// A list with all the promised steps would be too rare to draw.
	c.MarkFlagsMutuallyExclusive("git", "windows-and-slots")
	c.MarkFlagsMutuallyExclusive("restores", "windows-and-slots")
	return c
}

func (s *soak) validate(html string) (err error) {
	switch {
	case s.servers != 1 && s.servers != 3:
		return fmt.Errorf("--servers must be 1 or 3, not %d", s.servers)
	case s.workers < 0 || s.workers > mostWorkers:
		return fmt.Errorf("--workers must be between 0 and %d, not %d", mostWorkers, s.workers)
	case s.count < 1 || s.count > mostSteps:
		return fmt.Errorf("--steps must be between 1 and %d, not %d", mostSteps, s.count)
	case s.count < s.fewestSteps():
		return fmt.Errorf("--steps must be at least %d for these kinds of steps, not %d", s.fewestSteps(), s.count)
	case s.balancer == kubeVIPBalancer && !s.images.Has(vip.KubeVIPImage), len(s.images) > 0 && s.images.String() != vip.KubeVIPImage:
		return fmt.Errorf("kube-vip needs --image %s=BINARY, and the soak test runs no other image", vip.KubeVIPImage)
	case s.balancer != "" && !slices.Contains(s.balancers(), s.balancer):
		return fmt.Errorf("--balancer must be one of %s, not %q", strings.Join(s.balancers(), ", "), s.balancer)
	case s.pool != "" && !slices.Contains(soakPools, s.pool):
		return fmt.Errorf("--pool must be one of %s, not %q", strings.Join(soakPools, ", "), s.pool)
	case s.stall < 2*lullTime:
		return fmt.Errorf("--stall must be at least %s, not %s", 2*lullTime, s.stall)
	}
	for flag, folder := range map[string]string{"--provider": s.provider, "--html": filepath.Dir(html)} {
		if _, err := os.ReadDir(cmp.Or(folder, ".")); err != nil {
			return fmt.Errorf("failed to read the directory of %s: %w", flag, err)
		}
	}
	if s.manager == "" {
		return nil
	}
	if s.manager, err = filepath.Abs(s.manager); err == nil {
		_, err = exec.LookPath(s.manager)
	}
	if err != nil {
		return fmt.Errorf("failed to find the binary of --manager: %w", err)
	}
	return nil
}

func (s *soak) validateSteps(steps []step) error {
	switch {
	case contains(steps, "drop-all") && s.balancer != string(harness.DropDeletedMachines):
		return fmt.Errorf("the step drop-all needs --balancer %s", harness.DropDeletedMachines)
	case contains(steps, "restore-on-host") && contains(steps, "snapshot", "rotate"):
		return errors.New("the step restore-on-host needs a cluster without a bucket: remove the steps snapshot and rotate")
	case contains(steps, "delete-synced", "drift") && !s.git:
		return errors.New("a list with delete-synced or drift needs --git")
	case hasAny(steps, workerOperations) && s.workers == 0:
		return errors.New("a list with workers, delete-worker or fail-worker needs --workers 1 or 2")
	}
	return nil
}

// flags returns the flags that repeat a run.
func (s *soak) flags(steps []step) string {
	text := fmt.Sprintf("--servers %d --play %q --balancer %s", s.servers, stepsText(steps), s.balancer)
	add := func(isSet bool, format string, args ...any) {
		if isSet {
			text += " " + fmt.Sprintf(format, args...)
		}
	}
	add(s.pool != noPool, "--pool %s", s.pool)
	add(s.git, "--git")
	add(s.workers > 0, "--workers %d", s.workers)
	add(s.checks, "--health-checks")
	add(len(s.images) > 0, "--image %q", vip.KubeVIPImage+"="+s.images[vip.KubeVIPImage])
	add(s.manager != "", "--manager %q", s.manager)
	add(s.provider != "", "--provider %q", s.provider)
	add(s.stall != stallTime, "--stall %s", s.stall)
	return text
}

func (s *soak) run(ctx context.Context, fixed bool, o harness.Options) (err error) {
	if err := s.validate(o.HTML); err != nil {
		return err
	}
	steps, origin := randomSteps(s.seed, s.servers, s.count, s.kinds), fmt.Sprintf("seed %d", s.seed)
	if fixed {
		origin, s.balancer, s.pool = "fixed list", cmp.Or(s.balancer, defaultBalancer), cmp.Or(s.pool, noPool)
		if steps, err = parseSteps(s.list); err != nil {
			return err
		}
		if s.minor && !contains(steps, "minor") {
			steps = append(steps, step{"minor", ""})
		}
	}
	s.balancer, s.pool = cmp.Or(s.balancer, randomBalancer(s.seed, s.balancers())), cmp.Or(s.pool, randomPool(s.seed))
	if err := s.validateSteps(steps); err != nil {
		return err
	}
	purpose := origin + ": " + s.flags(steps)
	if s.dryRun {
		_, err := fmt.Fprintln(o.Out, purpose)
		return err
	}
	log := &timeline.Log{}
	err = harness.Play(ctx, []harness.Scenario{{
		Name: "soak", Purpose: purpose, WithoutModel: true,
		Setup: harness.Setup{
			PowerLosses: true,
			Images:      s.images, Provider: s.provider, ProviderLater: s.manager != "" || len(managerArgs(steps)) > 0, S3: contains(steps, "snapshot", "rotate"),
			InPlaceHooks: s.workers > 0 && contains(steps, "in-place"),
		},
		Play: func(ctx context.Context, r *harness.Run) {
			log = r.Log
			s.play(ctx, r, steps)
		},
	}}, o)
	if errors.Is(err, harness.ErrFailed) {
		printTimeline(o.Out, log.Events())
		return fmt.Errorf("%w: %s", harness.ErrFailed, purpose)
	}
	return err
}

func (s *soak) play(ctx context.Context, r *harness.Run, steps []step) {
	args := managerArgs(steps)
	if s.manager != "" || len(args) > 0 {
		harness.Require(r.Lab.StartProvider(ctx, control.StartRequest{Program: s.manager, Args: args}), "start", s.manager)
	}
	// No drain timeout: a timeout would excuse a missing drain.
	spec := harness.Spec{Name: "soak", Servers: s.servers, Version: harness.VersionOld, MaxSurge: 1, NodeGraceSeconds: 30}
	spec.Workers, spec.PodsOnWorkers = s.workers, s.workers > 0
	if s.balancer == kubeVIPBalancer {
		spec = vip.WithKubeVIP(spec)
	} else if s.balancer != defaultBalancer {
		spec.Balancer = harness.Balancer(s.balancer)
	}
	if contains(steps, "snapshot", "rotate") {
		spec.Backups = restores.KeepBackups(ctx, r)
	}
	c := r.Incident(ctx, withPool(spec, s.pool), 0)
	if spec.Balancer == harness.VirtualAddress {
		vip.FollowAddress(ctx, c)
	}
	o := &operator{Cluster: c, manager: s.manager, args: args, stall: s.stall, checks: s.checks}
	if s.git {
		defer o.useGit(ctx, steps)()
	}
	o.play(ctx, steps)
	if s.git {
		o.checkGit(ctx)
	}
	r.Figure(timeline.Figure{Name: "skipped steps", Value: strconv.Itoa(o.skipped)})
}

// printTimeline prints steps and changes with the time of day, which findings and logs also use.
func printTimeline(out io.Writer, events []timeline.Event) {
	_, _ = fmt.Fprintln(out, "\ntimeline:")
	p := harness.NewProgress(nil)
	for _, e := range events {
		line := p.Line(e)
		if e.Kind == timeline.Note {
			line = "> " + e.Detail
		}
		if line != "" {
			_, _ = fmt.Fprintln(out, e.At.Format(time.TimeOnly), line)
		}
	}
}
