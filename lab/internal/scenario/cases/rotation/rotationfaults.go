package rotation

import (
	"bytes"
	"context"
	"fmt"
	"os"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/drover-project/drover/lab/internal/await"
	"github.com/drover-project/drover/lab/internal/host/control"
	"github.com/drover-project/drover/lab/internal/host/runfolder"
	"github.com/drover-project/drover/lab/internal/management"
	"github.com/drover-project/drover/lab/internal/scenario/harness"
	"github.com/drover-project/drover/lab/internal/scenario/harness/changes"
	"github.com/drover-project/drover/lab/internal/scenario/harness/restores"
	"github.com/drover-project/drover/lab/internal/scenario/harness/rotations"
	"github.com/drover-project/drover/lab/internal/scenario/timeline"
)

// momentPeriod is the time between two looks for a write of the manager, or for the moment of a fault.
const momentPeriod = 50 * time.Millisecond

// worstMoment waits for a moment of the rotation with a name, and returns the server that is to fail.
type worstMoment struct {
	name string
	// prepare runs before the rotation, and may be nil.
	prepare func(c *rotating, ctx context.Context)
	wait    func(c *rotating, ctx context.Context, rotation string) *clusterv1.Machine
}

// whileStopped is the moment at which a host replaces its certificates.
var whileStopped = worstMoment{name: "while RKE2 is stopped", wait: func(c *rotating, ctx context.Context, rotation string) *clusterv1.Machine {
	round := c.firstEvent(ctx, func(e timeline.Event) bool { return e.Rotation == rotation })
	stop := c.firstEvent(ctx, func(e timeline.Event) bool { return e.At.After(round.At) && changes.Stops(e) })
	return c.server(ctx, func(name string) bool { return name == stop.Machine })
}}

// afterCall is the moment at which the datastore has new data, and no server has read them. The server is one that
// Drover has not called, if there is one.
func afterCall(round int) worstMoment {
	return worstMoment{name: fmt.Sprintf("after the call of round %d", round), wait: func(c *rotating, ctx context.Context, rotation string) *clusterv1.Machine {
		is := func(e timeline.Event) bool { return e.Rotation == rotation && e.Round == round }
		called := c.waitForCall(ctx, rotation, round).Machine
		c.firstEvent(ctx, func(e timeline.Event) bool {
			return is(e) && (e.Detail == timeline.CallAnswered || e.Rotates(timeline.RotationRestart))
		})
		return c.server(ctx, func(name string) bool { return name != called || c.Spec.Servers == 1 })
	}}
}

// whileReencrypting is the moment at which the called server writes all Secrets again.
var whileReencrypting = worstMoment{name: "while Secrets are encrypted again", prepare: (*rotating).addSecrets, wait: (*rotating).waitReencrypting}

// manySecrets keep RKE2 busy for some seconds. With a few, the power loss can hit the moment of KeysUnsaved.
const manySecrets = 1000

func (c *rotating) addSecrets(ctx context.Context) {
	for i := range manySecrets {
		harness.Create(ctx, c.Workload, &corev1.Secret{ObjectMeta: metav1.ObjectMeta{Namespace: metav1.NamespaceDefault, Name: fmt.Sprint("many-", i)}})
	}
}

func (c *rotating) waitReencrypting(ctx context.Context, rotation string) *clusterv1.Machine {
	call := c.waitForCall(ctx, rotation, c.subject.Rounds)
	c.soon(ctx, func(ctx context.Context) bool {
		nodes := &corev1.NodeList{}
		return c.Workload.List(ctx, nodes) == nil && slices.ContainsFunc(nodes.Items, func(n corev1.Node) bool {
			return strings.HasPrefix(n.Annotations[keysAnnotation], "reencrypt_")
		})
	})
	return c.server(ctx, func(name string) bool { return name == call.Machine })
}

// waitForCall waits until Drover has chosen the server for the call of a round.
func (c *rotating) waitForCall(ctx context.Context, rotation string, round int) timeline.Event {
	return c.firstEvent(ctx, func(e timeline.Event) bool {
		return e.Rotation == rotation && e.Round == round && e.Machine != ""
	})
}

// soon returns as soon as a look succeeds. The run ends if the cluster makes no progress before.
func (c *rotating) soon(ctx context.Context, look func(context.Context) bool) {
	harness.Require(c.Run.WaitFor(ctx, "a moment of the rotation", func(ctx context.Context) (bool, string, error) {
		for !look(ctx) {
			if await.Duration(ctx, momentPeriod) != nil {
				return false, c.state(), nil //nolint:nilerr // only this look has ended
			}
		}
		return true, "", nil
	}))
}

// state describes the last progress of a rotation.
func (c *rotating) state() string {
	for _, e := range slices.Backward(c.Run.Log.Events()) {
		switch e.Kind {
		case timeline.RotationStep:
			return harness.RotationLine(e)
		case timeline.ChangeStep:
			return fmt.Sprintf("%s has reached the step %s", e.Machine, e.Object)
		default:
		}
	}
	return "no rotation has begun"
}

// firstEvent waits for an event, and returns the first that matches.
func (c *rotating) firstEvent(ctx context.Context, matches func(timeline.Event) bool) (found timeline.Event) {
	c.soon(ctx, func(context.Context) bool {
		events := c.Run.Log.Events()
		i := slices.IndexFunc(events, matches)
		if i >= 0 {
			found = events[i]
		}
		return i >= 0
	})
	return found
}

func (c *rotating) server(ctx context.Context, named func(string) bool) *clusterv1.Machine {
	for _, m := range harness.Must(c.Servers(ctx)) {
		if named(m.Name) {
			return &m
		}
	}
	panic(harness.FailedStep{Err: fmt.Errorf("no server of %s suits the moment", c.Spec.Name)})
}

// nextState returns a function that waits for a new state in the record of the rotation, or in the record of a restart.
// A kill cancels some attempts, so a state that comes again in the same round does not count.
// Kills after each write make a restart of RKE2 last minutes. Later rounds repeat these writes, so their restarts get only
// the kill at each state.
func (c *rotating) nextState(since time.Time) (*control.StartRequest, func(context.Context, int) error) {
	seen, request := map[string]bool{}, new(afterEachWrite)
	return request, func(ctx context.Context, _ int) error {
		for before := len(seen); len(seen) == before; {
			if err := await.Duration(ctx, momentPeriod); err != nil {
				return err
			}
			round := 0
			for _, e := range c.Run.Log.Events() {
				if e.At.After(since) && slices.Contains([]timeline.Kind{timeline.RotationStep, timeline.ChangeStep, timeline.ChangeState}, e.Kind) {
					round = max(round, e.Round)
					request.KillAfterWrites = round <= 1 || e.Kind == timeline.RotationStep
					seen[fmt.Sprint(round, e.Kind, e.Machine, e.Object, e.Detail)] = true
				}
			}
		}
		return nil
	}
}

// afterEachWrite has the manager killed once after each write. The same request can be another write in another state, so
// each new state needs a new start.
var afterEachWrite = control.StartRequest{KillAfterWrites: true}

// checkKilled ends the kills after writes, and records their number.
func (c *rotating) checkKilled(ctx context.Context, rounds int) {
	harness.Require(c.Run.RestartManager(ctx, control.StartRequest{}))
	kills := bytes.Count(harness.Must(os.ReadFile(runfolder.Folder(c.Run.Dir).Log("drover"))), []byte(management.KilledAfter))
	c.Run.Check("manager", "was killed after each write", kills >= writesOfRestart*rounds*c.Spec.Servers, "%d times", kills)
}

// writesOfRestart is the least number of writes for one restart: two tasks, and the three steps in the record.
const writesOfRestart = 5

// createRotation creates an RKE2Rotation, also if the manager with the webhook is killed meanwhile.
func (c *rotating) createRotation(ctx context.Context, name string) {
	c.WaitNone(ctx, "the creation", func(ctx context.Context) []string {
		harness.Require(client.IgnoreAlreadyExists(c.Run.Management.Create(ctx, rotations.Object(c.Cluster, name, c.subject))))
		return nil
	})
}

// rotateRoughly kills the manager after each write of a rotation. At the worst moment a host loses power, and must come
// back without the manager. Then the RKE2Rotation is deleted, and later created again.
func (c *rotating) rotateRoughly(ctx context.Context, moment worstMoment) {
	if moment.prepare != nil {
		moment.prepare(c, ctx)
	}
	r, before, began := c.Run, c.look(ctx), time.Now()
	r.Note("creating RKE2Rotation %s; the manager is killed after each write", roughRotation)
	harness.Require(r.RestartManager(ctx, afterEachWrite))
	c.createRotation(ctx, roughRotation)
	request, next := c.nextState(began)
	var victim *clusterv1.Machine
	r.KillManager(ctx, request, next, func() {
		victim = moment.wait(c, ctx, roughRotation)
		c.Disturb(ctx, victim, control.Kill)
		r.Log.Append(timeline.Event{Kind: timeline.FaultBegan, Machine: victim.Name, Node: victim.Status.NodeRef.Name})
		r.Note("the host of %s has lost power %s (%s)", victim.Name, moment.name, c.state())
	})
	harness.Require(r.Lab.StopProvider(ctx), "stop the manager")
	c.bootAgain(ctx, victim, "rke2-server", moment.name)
	harness.Require(r.Lab.StartProvider(ctx, afterEachWrite), "start the manager")
	harness.Require(restores.Discard(ctx, r, rotations.Object(c.Cluster, roughRotation, c.subject), r.WaitFor))
	deleted := time.Now()
	r.KillManager(ctx, request, next, func() {
		c.firstEvent(ctx, func(e timeline.Event) bool {
			isStep := e.Kind == timeline.RotationStep || e.Kind == timeline.ChangeStep
			return (e.Rotation == roughRotation && e.Round == 0) || (e.At.After(deleted) && isStep)
		})
		r.Note("the rotation goes on without its object; creating RKE2Rotation %s again", roughRotation)
		c.createRotation(ctx, roughRotation)
		c.waitRotated(ctx, roughRotation)
	})
	c.checkKilled(ctx, c.subject.Rounds)
	r.Figure(timeline.Took("rotation with kills and a power loss", time.Since(began)))
	rotations.CheckRotated(ctx, c.Cluster, roughRotation, c.subject, before)
	c.WaitComplete(ctx, c.Spec.Servers, c.Spec.Version)
	c.CheckNothingLeft(ctx)
	c.checkNotRepeated(ctx, roughRotation)
}

// bootAgain boots a host that has lost power, and records that RKE2 starts and that the kubelet reports.
func (c *rotating) bootAgain(ctx context.Context, m *clusterv1.Machine, unit, moment string) {
	booted := time.Now()
	c.Disturb(ctx, m, control.Boot)
	c.Run.Log.Append(timeline.Event{Kind: timeline.FaultEnded, Machine: m.Name, Node: m.Status.NodeRef.Name})
	err := harness.Attempt(func() {
		c.WaitOnHost(ctx, m, unit, "systemctl is-active "+unit)
		c.Run.WaitEvent(ctx, "the kubelet of "+m.Name, timeline.Event{At: booted, Kind: timeline.LeaseRenewed, Node: m.Status.NodeRef.Name})
	})
	c.Run.Check(m.Name, "comes back after a power loss "+moment, err == nil, "after %s, error: %v", time.Since(booted).Round(time.Second), err)
	harness.Require(err)
}

// checkNotRepeated creates a completed RKE2Rotation again, and records that nothing restarts.
func (c *rotating) checkNotRepeated(ctx context.Context, name string) {
	began := time.Now()
	harness.Require(restores.Discard(ctx, c.Run, rotations.Object(c.Cluster, name, c.subject), c.Run.WaitFor))
	c.createRotation(ctx, name)
	c.waitRotated(ctx, name)
	c.checkNoRestart(ctx, "the same RKE2Rotation again", began)
}

// checkNoRestart records that no restart is prepared for some time.
func (c *rotating) checkNoRestart(ctx context.Context, cause string, since time.Time) {
	looks, faults := c.Run.Watch(ctx, harness.ReactionTime, func(context.Context) ([]string, error) {
		if timeline.Count(c.Run.Log.Events(), since, func(e timeline.Event) bool { return e.Begins(timeline.StepPrepare) || changes.Stops(e) }) > 0 {
			return []string{"a restart began"}, nil
		}
		return nil, nil
	})
	c.Run.CheckNone(cause, "restarts nothing", faults, "%d looks", looks)
}

// rotateWithFailedServer destroys a host half-way. A MachineHealthCheck marks the Machine. The two other servers
// must restart before a replacement can join, which needs confirmation.
func (c *rotating) rotateWithFailedServer(ctx context.Context, moment worstMoment) {
	before := c.look(ctx)
	c.Run.Note("creating RKE2Rotation %s", failedRotation)
	c.createRotation(ctx, failedRotation)
	victim := moment.wait(c, ctx, failedRotation)
	c.Run.Log.Append(timeline.Event{Kind: timeline.FaultBegan, Machine: victim.Name, Node: victim.Status.NodeRef.Name})
	c.FailForGood(ctx, victim)
	c.waitAsksConfirmation(ctx, failedRotation)
	c.acceptOutage(ctx, failedRotation)
	c.WaitRemediated(ctx, victim)
	c.waitRotated(ctx, failedRotation)
	c.WaitComplete(ctx, c.Spec.Servers, c.Spec.Version)
	rotations.CheckRotated(ctx, c.Cluster, failedRotation, c.subject, before)
	harness.Require(c.Run.Management.Delete(ctx, c.HealthCheck()))
}

// waitAsksConfirmation waits until a rotation asks for confirmation or has ended, and returns the condition Completed.
func (c *rotating) waitAsksConfirmation(ctx context.Context, name string) (waits metav1.Condition) {
	harness.Require(c.Run.WaitFor(ctx, "the request for confirmation", func(ctx context.Context) (_ bool, _ string, err error) {
		waits, err = c.Run.Condition(ctx, rotations.Object(c.Cluster, name, c.subject), "Completed")
		return strings.Contains(waits.Message, "acceptOutage") || rotations.Ended(waits), waits.Message, err
	}))
	c.Run.Check("rotation "+name, "asks for confirmation", !rotations.Ended(waits), "%s: %s", waits.Reason, waits.Message)
	return waits
}

func (c *rotating) acceptOutage(ctx context.Context, name string) {
	c.Run.Note("accepting the outage")
	c.Run.Log.Append(timeline.Event{Kind: timeline.OutageAccepted, Rotation: name})
	c.WaitNone(ctx, "the confirmation", func(ctx context.Context) []string {
		harness.Patch(ctx, c.Run.Management, rotations.Object(c.Cluster, name, c.subject), harness.Fields{"spec": harness.Fields{"acceptOutage": true}})
		return nil
	})
}
