package harness

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"strings"
	"sync"
	"time"

	"github.com/drover-project/drover/lab/internal/scenario/timeline"
)

// maxLine keeps progress on one terminal line.
const maxLine = 180

// Progress turns events into lines, one for each change: which machine, which step, and what is waited for.
type Progress struct {
	say func(string)

	mu      sync.Mutex
	machine map[string]string // node → machine
	ready   map[string]bool
	step    map[string]string // machine → step of its deletion
	plane   string
}

// NewProgress returns a Progress that passes its lines to say.
func NewProgress(say func(string)) *Progress {
	return &Progress{say: say, machine: map[string]string{}, ready: map[string]bool{}, step: map[string]string{}}
}

// follow prints the progress of all events in the run's log, until ctx ends.
func (r *Run) follow(ctx context.Context) {
	p := NewProgress(r.say)
	r.Log.Listen(func(e timeline.Event) {
		if ctx.Err() == nil {
			p.take(e)
		}
	})
}

func (p *Progress) take(e timeline.Event) {
	p.mu.Lock()
	line := p.Line(e)
	p.mu.Unlock()
	if line != "" {
		p.say(Shorten(line))
	}
}

// plainLines describe the events that need no detail.
var plainLines = map[timeline.Kind]string{
	timeline.MachineBooted:   "machine is up, joining",
	timeline.MemberVoter:     "its etcd member is a voter",
	timeline.NodeExcluded:    "taken out of the load balancer",
	timeline.NodeRemoveAsked: "RKE2 asked to remove its etcd member",
	timeline.LeaderChanged:   "leads etcd",
	timeline.MachineDeleting: "deletion asked",
	timeline.AddressTaken:    "has the virtual address",
	timeline.AddressDropped:  "has dropped the virtual address",
	timeline.HostRebooted:    "its host has rebooted",
	timeline.MachineGone:     "machine is gone",
}

// Line describes an event, or returns "" if the event is not important enough.
func (p *Progress) Line(e timeline.Event) string {
	name := cmp.Or(e.Machine, p.machine[e.Node], e.Node)
	if e.Kind == timeline.MachineGone {
		// The next Machine on the host may have a Node of the same name.
		maps.DeleteFunc(p.machine, func(_, machine string) bool { return machine == e.Machine })
	}
	if text, ok := plainLines[e.Kind]; ok {
		return name + ": " + text
	}
	switch e.Kind {
	case timeline.MachineCreated:
		return fmt.Sprintf("%s: new %s at %s", name, e.Role, e.Version)
	case timeline.MachineHosted, timeline.MachineJoined:
		p.machine[e.Node] = e.Machine
	case timeline.NodeGone:
		delete(p.ready, e.Node)
	case timeline.MemberAdded:
		return fmt.Sprintf("%s: etcd member %s joined as %s", name, e.Object, e.Detail)
	case timeline.NodeReady, timeline.NodeNotReady:
		return p.nodeLine(name, e)
	case timeline.MemberGone:
		return fmt.Sprintf("%s: etcd member %s is gone", name, e.Object)
	case timeline.PodTerminating, timeline.PodGone:
		return fmt.Sprintf("%s: %s %s", name, strings.ReplaceAll(string(e.Kind), "-", " "), e.Object)
	case timeline.ClientGap:
		return fmt.Sprintf("%s: no answer for %s", e.Object, e.At.Sub(e.Since).Round(10*time.Millisecond))
	case timeline.ChangeState:
		return fmt.Sprintf("%s: change in place: %s %s", name, e.Object, e.Detail)
	case timeline.ProgramDown, timeline.ProgramUp:
		return fmt.Sprintf("%s: %s is %s", name, e.Object, strings.TrimPrefix(string(e.Kind), "program-"))
	case timeline.RotationStep:
		return RotationLine(e)
	case timeline.ControlPlaneState:
		return p.planeLine(e)
	case timeline.MachineStep:
		if p.step[e.Machine] != e.Object {
			p.step[e.Machine] = e.Object
			return fmt.Sprintf("%s: %s: %s", name, e.Object, OneLine(e.Detail))
		}
	case timeline.HookReleased:
		_, hook, _ := strings.Cut(e.Object, "/")
		return fmt.Sprintf("%s: hook %s released", name, hook)
	default:
		// Lease renewals and the like are no progress.
	}
	return ""
}

// nodeLine words that a Node became ready for the first time, or was lost.
func (p *Progress) nodeLine(name string, e timeline.Event) string {
	was := p.ready[e.Node]
	switch {
	case e.Kind == timeline.NodeReady && !was:
		p.ready[e.Node] = true
		return name + ": Node is ready"
	case e.Kind == timeline.NodeNotReady && was:
		return fmt.Sprintf("%s: Node is NOT ready (%s)", name, e.Detail)
	}
	return ""
}

// planeLine describes the control plane's wait after a change. Several conditions may name the same blocker with
// different introductions. The blocker is the text after the last list item.
func (p *Progress) planeLine(e timeline.Event) string {
	switch e.Object {
	case "RollingOut", "ScalingUp", "ScalingDown", "Deleting":
	default:
		return ""
	}
	_, text, _ := strings.Cut(e.Detail, ": ")
	text = OneLine(text)
	if _, last, found := strings.CutLast(text, "* "); found {
		text = last
	}
	if text == "" || text == p.plane {
		return ""
	}
	p.plane = text
	return "control plane: " + text
}

// RotationLine describes a step of a rotation in one line.
func RotationLine(e timeline.Event) string {
	if e.Round == 0 {
		return fmt.Sprintf("rotation %s: %s", e.Rotation, e.Object)
	}
	return OneLine(fmt.Sprintf("rotation %s: round %d, %s %s %s", e.Rotation, e.Round, e.Object, e.Machine, e.Detail))
}
