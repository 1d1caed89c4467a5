package soak

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/drover-project/drover/lab/internal/await"
	"github.com/drover-project/drover/lab/internal/host/control"
	"github.com/drover-project/drover/lab/internal/scenario/harness"
	"github.com/drover-project/drover/lab/internal/scenario/harness/changes"
	"github.com/drover-project/drover/lab/internal/scenario/harness/gitops"
	"github.com/drover-project/drover/lab/internal/scenario/harness/rotations"
	"github.com/drover-project/drover/lab/internal/scenario/judge"
	"github.com/drover-project/drover/lab/internal/scenario/probe"
	"github.com/drover-project/drover/lab/internal/scenario/timeline"
)

const (
	// lullTime is the time without progress after which the operator stops waiting. Cluster API checks a drain every 20 s.
	lullTime = 30 * time.Second
	// stallTime is the time without progress after which a run fails. RKE2 and Drover wait up to 5 minutes for a member.
	stallTime = 6 * time.Minute
)

var errViolated = errors.New("the run ended at the first violation")

// operator plays steps on a cluster while the judge watches. Spec contains the desired state.
type operator struct {
	*harness.Cluster
	// manager is the program of the provider under test, "" for the provider's own.
	manager string
	args    []string
	stall   time.Duration

	// checks is true if rollouts have a health check.
	checks bool

	intent intent
	// acted is the beginning of the last step that was no wait.
	acted    time.Time
	remedies map[*clusterv1.Machine]control.Fault
	skipped  int
	// checked is true if a MachineHealthCheck exists.
	checked bool
	// budget is the number of pods that the operator has last required, 0 before.
	budget int
	// inPlace is true if the steps set a mode of changes in place, and setting is the number of the last setting.
	inPlace   bool
	setting   changes.Setting
	rotations []*askedRotation
	// git is the second writer, nil for none.
	git *gitops.Git
	backups
	schedule
	site
}

// play plays the steps, undoes what holds the cluster up, and records the findings about the converged cluster.
func (o *operator) play(ctx context.Context, steps []step) {
	o.intent, o.acted, o.remedies = intent{}, time.Now(), map[*clusterv1.Machine]control.Fault{}
	o.Clients.Unexpected = func(w probe.Write) bool { return judge.MayBeLost(o.Run.Log.Events(), w.At) || o.lost.Contain(w.At) }
	o.inPlace = contains(steps, "in-place")
	if o.inPlace || o.Spec.PodsOnWorkers || contains(steps, "rotate", "reboot-all", "restore-on-host") {
		o.Machines.FollowPorts(ctx, o.Run.Lab.DialContext)
	}
	if contains(steps, "rotate") {
		probe.FollowRotations(ctx, o.Run.Management, o.Spec.Key(), o.Run.Log)
		endSecrets := rotations.FollowSecrets(ctx, o.Cluster)
		defer func() { rotations.CheckReadable(o.Cluster, endSecrets(), 1) }()
	}
	probe.FollowKubelets(ctx, o.Workload, o.Run.Log)
	if o.Spec.PodsOnWorkers {
		probe.FollowWorkers(ctx, o.Run.Management, harness.Namespace, o.Run.Log)
	}
	o.checks = o.checks || hasAny(steps, checkOperations)
	if o.checks {
		o.useChecks(ctx)
	}
	for _, s := range steps {
		op := harness.Must(findOperation(s.name))
		o.Run.Note("step %s", s)
		if !s.waits() {
			o.begin(ctx, op, s.argument)
		}
		op.do(o, ctx, s.argument)
		o.intent.take(op, s.argument)
	}
	o.undoAll(ctx)
	o.converge(ctx)
	o.Run.Figure(timeline.Took("from the first change to a complete cluster", time.Since(o.Began)))
	o.checkRotations(ctx)
	o.Finish(ctx)
	o.Run.Add(judge.Final(o.Run.Log.Events())...)
	o.DrawPage(o.Spec.Name)
}

// undoAll ends all faults, and makes the spec one that the cluster can reach.
func (o *operator) undoAll(ctx context.Context) {
	for _, op := range operations {
		if o.intent.has(op.undoes...) {
			o.Run.Note("after the last step: %s", op.name)
			o.begin(ctx, op, "")
			op.do(o, ctx, "")
			o.intent.take(op, "")
		}
	}
	if o.Spec.Servers == 1 && o.Spec.MaxSurge == 0 {
		o.Run.Note("after the last step: surge=1")
		o.setSurge(ctx, "1")
	}
	if o.Spec.Servers == 2 && o.bootIDs != nil {
		o.Run.Note("after the last step: two servers can't reboot")
		o.setRebootAfter(ctx, nil)
		o.bootIDs = nil
	}
	if o.Spec.Servers == 2 && o.Spec.InPlace == changes.RequireInPlace {
		o.Run.Note("after the last step: two servers can't change in place")
		o.Run.Log.Append(timeline.Event{Kind: timeline.ChangingStep, Object: "in-place"})
		o.setMode(ctx, changes.Prefer)
	}
}

// begin tells the judge whether a step may change servers. After a harmless step in a cluster that is not idle,
// servers may change because of earlier steps.
func (o *operator) begin(ctx context.Context, op operation, argument string) {
	o.acted = time.Now()
	o.noteStep(op.name)
	kind := timeline.ChangingStep
	switch {
	case op.harmless:
		kind = timeline.HarmlessStep
	case o.replacesNothing(step{op.name, argument}):
		kind = timeline.InPlaceStep
	case op.name == "minor" && o.replacesNothing(step{"upgrade", ""}):
		o.Run.Log.Append(timeline.Event{Kind: timeline.ChangingStep, Object: op.name})
		kind = timeline.DrainingStep
	}
	if kind == timeline.ChangingStep || o.isIdle(ctx) {
		o.Run.Log.Append(timeline.Event{Kind: kind, Object: op.name})
	}
}

func (o *operator) isIdle(ctx context.Context) bool {
	ctx, cancel := context.WithTimeout(ctx, harness.LookTimeout)
	defer cancel()
	return len(o.remedies) == 0 && len(o.differences(ctx)) == 0
}

// poll returns when done is true, and ends the run at the first violation.
func (o *operator) poll(ctx context.Context, done func(context.Context) bool) {
	for {
		o.demand(judge.SoFar(o.Run.Log.Events())...)
		o.tendGit(ctx)
		o.tendHosts(ctx)
		lookCtx, cancel := context.WithTimeout(ctx, harness.LookTimeout)
		ok := done(lookCtx)
		cancel()
		if ok {
			return
		}
		harness.Require(await.Duration(ctx, harness.LookPeriod))
	}
}

func (o *operator) demand(findings ...timeline.Finding) {
	if violations := timeline.Violations(findings); len(violations) > 0 {
		o.Run.Add(violations...)
		o.DrawPage(o.Spec.Name)
		harness.Require(errViolated)
	}
}

func (o *operator) quiet(since time.Time) time.Duration {
	return judge.Quiet(o.Run.Log.Events(), since, time.Now())
}

// retry repeats a request until the request succeeds or is refused as invalid.
func (o *operator) retry(ctx context.Context, request func(context.Context) error) {
	began := time.Now()
	var err error
	o.poll(ctx, func(ctx context.Context) bool {
		err = request(ctx)
		return err == nil || apierrors.IsInvalid(err) || o.quiet(began) > o.stall
	})
	harness.Require(err)
}

func (o *operator) set(ctx context.Context, c client.Client, object client.Object, change harness.Fields) {
	o.retry(ctx, func(ctx context.Context) error {
		return harness.Attempt(func() { harness.Patch(ctx, c, object, change) })
	})
}

// editPlane changes the spec in Git, if there is a second writer. Annotations are set as with kubectl.
func (o *operator) editPlane(ctx context.Context, change harness.Fields) {
	plane := o.PlaneAt(harness.ControlPlaneKind.Version)
	if o.git == nil || change["spec"] == nil {
		o.set(ctx, o.Run.Management, plane, change)
		return
	}
	o.retry(ctx, func(ctx context.Context) error { return o.git.Edit(ctx, plane, change) })
}

func (o *operator) setPlane(ctx context.Context, change harness.Fields) {
	o.editPlane(ctx, change)
	o.Run.Log.Append(timeline.Event{Kind: timeline.SpecChanged})
}

// moments are the events for which the operator can wait. Events find the same phase on a fast and on a slow computer.
var moments = map[string]func(timeline.Event) bool{
	"created": func(e timeline.Event) bool { return e.Kind == timeline.MachineCreated },
	"learner": func(e timeline.Event) bool { return e.Kind == timeline.MemberAdded },
	"voter":   timeline.Event.Votes,
	"draining": func(e timeline.Event) bool {
		return e.Kind == timeline.MachineStep && e.Object == clusterv1.MachineDeletingDrainingNodeReason
	},
	"evicted": func(e timeline.Event) bool { return e.Kind == timeline.PodTerminating },
	"removed": func(e timeline.Event) bool { return e.Kind == timeline.MemberGone },

	"prepared":  func(e timeline.Event) bool { return e.Begins(timeline.StepAnnounce) },
	"switching": func(e timeline.Event) bool { return e.Begins(timeline.StepSwitch) },
	"down":      func(e timeline.Event) bool { return e.Kind == timeline.ProgramDown },
	"reverted":  func(e timeline.Event) bool { return e.Begins(timeline.StepEnded) },

	"rotating": func(e timeline.Event) bool { return e.Rotates(timeline.RotationPrepare) },
	"called":   func(e timeline.Event) bool { return e.Rotates(timeline.RotationRestart) },
}

// settled is the moment at which the cluster has its desired state.
const settled = "settled"

var (
	allMoments = append(slices.Sorted(maps.Keys(moments)), settled)
	// Random lists draw from the moments of their kind of rollout. Each change of a list changes the steps of the seeds.
	replacementMoments = rolloutMoments{
		any: []string{"created", "draining", "evicted", "learner", "removed", "voter", settled},
		bad: []string{"created", "voter", "voter", settled},
	}
	inPlaceMoments = rolloutMoments{
		any: []string{"prepared", "switching", "down", "down", settled},
		bad: []string{"switching", "down", "reverted", "reverted"},
	}
)

// rolloutMoments are the moments after any step, and after a bad change.
type rolloutMoments struct{ any, bad []string }

func (o *operator) happened(moment string) bool {
	return moment != settled && slices.ContainsFunc(o.Run.Log.Events(), func(e timeline.Event) bool { return e.At.After(o.acted) && moments[moment](e) })
}

func (o *operator) sleep(ctx context.Context, long string) {
	end := time.Now().Add(harness.Must(time.ParseDuration(long)))
	o.poll(ctx, func(context.Context) bool { return time.Now().After(end) })
}

// wait waits for a moment that may never come.
func (o *operator) wait(ctx context.Context, moment string) {
	o.poll(ctx, func(ctx context.Context) bool {
		// A host shows no progress while the host waits for a healthy RKE2.
		lull := o.quiet(o.acted) > lullTime && len(judge.Switching(o.Run.Log.Events())) == 0
		return o.happened(moment) || lull || time.Since(o.acted) > o.stall || len(o.differences(ctx)) == 0
	})
}

// expect waits for a moment that must come.
func (o *operator) expect(ctx context.Context, moment string) {
	if moment == settled {
		o.converge(ctx)
		return
	}
	o.poll(ctx, func(ctx context.Context) bool {
		if o.quiet(o.acted) > o.stall {
			harness.Require(fmt.Errorf("step expect=%s: no progress for %s: %s", moment, o.stall, strings.Join(o.differences(ctx), "; ")))
		}
		return o.happened(moment)
	})
}
