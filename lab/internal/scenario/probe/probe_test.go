package probe

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"

	"github.com/drover-project/drover/lab/internal/scenario/timeline"
)

var zero = time.Date(2026, 3, 1, 12, 0, 0, 0, time.UTC)

func at(ms int) time.Time { return zero.Add(time.Duration(ms) * time.Millisecond) }

func TestAnswersFindTheLongestGap(t *testing.T) {
	a := &Answers{last: at(0)}
	for _, tc := range []struct {
		at   int
		show bool
	}{{200, false}, {400, false}, {1300, false}, {2300, true}, {2500, false}} {
		if _, show := a.Got(at(tc.at)); show != tc.show {
			t.Errorf("at %d: show %v", tc.at, show)
		}
	}
	a.Failed(errors.New("no route"))
	want := Figures{Longest: time.Second, Answered: 5, Failed: 1, LastError: "no route"}
	if got := a.Figures(at(2600)); got != want {
		t.Errorf("got %+v, want %+v", got, want)
	}
	if got := a.Figures(at(9500)); got.Longest != 7*time.Second {
		t.Errorf("a silence that lasts counts: %s", got.Longest)
	}
}

func kinds(events []timeline.Event) []timeline.Kind {
	var out []timeline.Kind
	for _, e := range events {
		out = append(out, e.Kind)
	}
	return out
}

func TestMachineEvents(t *testing.T) {
	fresh := &clusterv1.Machine{ObjectMeta: metav1.ObjectMeta{
		Name: "cp-1", Labels: map[string]string{clusterv1.MachineControlPlaneLabel: ""},
		Annotations: map[string]string{"pre-terminate.delete.hook.machine.cluster.x-k8s.io/rke2-cleanup": "", "other": ""},
	}, Spec: clusterv1.MachineSpec{Version: "v1.36.3+rke2r1"}}
	joined := fresh.DeepCopy()
	joined.Status.Initialization.InfrastructureProvisioned = ptr.To(true)
	joined.Status.NodeRef = clusterv1.MachineNodeReference{Name: "node-1"}
	leaving := joined.DeepCopy()
	leaving.DeletionTimestamp = &metav1.Time{Time: zero}
	leaving.Status.Conditions = []metav1.Condition{{Type: clusterv1.MachineDeletingCondition, Status: metav1.ConditionTrue, Reason: "DrainingNode", Message: "Pod a"}}
	released := leaving.DeepCopy()
	released.Annotations = map[string]string{}
	for name, tc := range map[string]struct {
		before, now *clusterv1.Machine
		gone        bool
		want        []timeline.Event
	}{
		"first look": {nil, fresh, false, []timeline.Event{{Kind: timeline.MachineCreated, Machine: "cp-1", Role: timeline.Server, Version: "v1.36.3+rke2r1"}}},
		"up and joined": {fresh, joined, false, []timeline.Event{
			{Kind: timeline.MachineBooted, Machine: "cp-1"}, {Kind: timeline.MachineJoined, Machine: "cp-1", Node: "node-1"}}},
		"leaving": {joined, leaving, false, []timeline.Event{
			{Kind: timeline.MachineDeleting, Machine: "cp-1"}, {Kind: timeline.MachineStep, Machine: "cp-1", Object: "DrainingNode", Detail: "Pod a"}}},
		"only hooks count": {leaving, released, false, []timeline.Event{
			{Kind: timeline.HookReleased, Machine: "cp-1", Object: "pre-terminate.delete.hook.machine.cluster.x-k8s.io/rke2-cleanup"}}},
		"gone":      {released, released, true, []timeline.Event{{Kind: timeline.MachineGone, Machine: "cp-1"}}},
		"no change": {joined, joined, false, nil},
	} {
		t.Run(name, func(t *testing.T) {
			if diff := cmp.Diff(tc.want, machineEvents(tc.before, tc.now, tc.gone)); diff != "" {
				t.Error(diff)
			}
		})
	}
}

func TestNodeEvents(t *testing.T) {
	node := func(ready corev1.ConditionStatus, marks ...string) *corev1.Node {
		n := &corev1.Node{ObjectMeta: metav1.ObjectMeta{Name: "n", Labels: map[string]string{}, Annotations: map[string]string{}}}
		if ready != "" {
			n.Status.Conditions = []corev1.NodeCondition{{Type: corev1.NodeReady, Status: ready}}
		}
		for _, m := range marks {
			switch m {
			case "exclude":
				n.Labels[corev1.LabelNodeExcludeBalancers] = ""
			case "remove":
				n.Annotations[removeAnnotation] = "true"
			}
		}
		return n
	}
	for name, tc := range map[string]struct {
		before, now *corev1.Node
		gone        bool
		want        []timeline.Kind
	}{
		"first look, ready":   {nil, node("True"), false, []timeline.Kind{timeline.NodeReady}},
		"first look, new":     {nil, node("False"), false, []timeline.Kind{timeline.NodeNotReady}},
		"becomes ready":       {node("False"), node("True"), false, []timeline.Kind{timeline.NodeReady}},
		"lost":                {node("True"), node("Unknown"), false, []timeline.Kind{timeline.NodeNotReady}},
		"still lost":          {node("Unknown"), node("False"), false, nil},
		"excluded once":       {node("True"), node("True", "exclude"), false, []timeline.Kind{timeline.NodeExcluded}},
		"still excluded":      {node("True", "exclude"), node("True", "exclude"), false, nil},
		"included again":      {node("True", "exclude"), node("True"), false, []timeline.Kind{timeline.NodeIncluded}},
		"removal asked":       {node("True"), node("True", "remove"), false, []timeline.Kind{timeline.NodeRemoveAsked}},
		"removal asked again": {node("True", "remove"), node("True", "remove"), false, nil},
		"gone":                {node("True"), node("True"), true, []timeline.Kind{timeline.NodeGone}},
	} {
		t.Run(name, func(t *testing.T) {
			if diff := cmp.Diff(tc.want, kinds(nodeEvents(tc.before, tc.now, tc.gone))); diff != "" {
				t.Error(diff)
			}
		})
	}
}

func TestMemberEvents(t *testing.T) {
	a := Member{ID: 1, Name: "n-1-aa", Node: "n-1", Leader: true}
	b := Member{ID: 2, Name: "n-2-bb", Node: "n-2", Learner: true}
	unstarted := Member{ID: 2}
	voter := b
	voter.Learner = false
	leader := voter
	leader.Leader = true
	follower := a
	follower.Leader = false
	for name, tc := range map[string]struct {
		before, now []Member
		leader      uint64
		want        []timeline.Kind
	}{
		"first":           {nil, []Member{a}, 0, []timeline.Kind{timeline.MemberAdded, timeline.LeaderChanged}},
		"not yet started": {[]Member{a}, []Member{a, unstarted}, 1, nil},
		"never started":   {[]Member{a, unstarted}, []Member{a}, 1, []timeline.Kind{timeline.UnstartedMemberGone}},
		"started":         {[]Member{a, unstarted}, []Member{a, b}, 1, []timeline.Kind{timeline.MemberAdded}},
		"promoted":        {[]Member{a, b}, []Member{a, voter}, 1, []timeline.Kind{timeline.MemberVoter}},
		"leads":           {[]Member{a, voter}, []Member{follower, leader}, 1, []timeline.Kind{timeline.LeaderChanged}},
		"gone":            {[]Member{follower, leader}, []Member{leader}, 2, []timeline.Kind{timeline.MemberGone}},
	} {
		t.Run(name, func(t *testing.T) {
			if diff := cmp.Diff(tc.want, kinds(memberEvents(tc.before, tc.now, tc.leader))); diff != "" {
				t.Error(diff)
			}
		})
	}
}

func TestNodeOf(t *testing.T) {
	for member, want := range map[string]string{"cp-x7-0a1b2c3d": "cp-x7", "plain": "plain", "": ""} {
		if got := nodeOf(member); got != want {
			t.Errorf("%q: %q", member, got)
		}
	}
}

func TestOnlyALaterContainerIsARestart(t *testing.T) {
	since := func(seconds int64) *corev1.Pod {
		state := corev1.ContainerState{Running: &corev1.ContainerStateRunning{StartedAt: metav1.Unix(seconds, 0)}}
		return &corev1.Pod{
			Spec:   corev1.PodSpec{NodeName: "n"},
			Status: corev1.PodStatus{Phase: corev1.PodRunning, ContainerStatuses: []corev1.ContainerStatus{{State: state}}},
		}
	}
	terminated := corev1.ContainerState{Terminated: &corev1.ContainerStateTerminated{StartedAt: metav1.Unix(2, 0)}}
	ended, waiting := since(2), since(2)
	ended.Status.ContainerStatuses = []corev1.ContainerStatus{{State: terminated}}
	waiting.Status.ContainerStatuses = []corev1.ContainerStatus{{LastTerminationState: terminated}}
	// Restored data have the earlier start.
	for start, want := range map[int64][]timeline.Event{1: nil, 2: nil, 3: {{Kind: timeline.PodRestarted, Node: "n", Object: "/"}}} {
		for name, before := range map[string]*corev1.Pod{"running": since(2), "ended": ended, "waiting": waiting} {
			if diff := cmp.Diff(want, podEvents(before, since(start), false)); diff != "" {
				t.Errorf("%s container, start at %d: %s", name, start, diff)
			}
		}
	}
}

func TestPodEventsCarryTheRevisionOfTheChange(t *testing.T) {
	log := &timeline.Log{}
	tell := record(log, podEvents)
	pod := &corev1.Pod{ObjectMeta: metav1.ObjectMeta{Namespace: "default", Name: "slow"}, Spec: corev1.PodSpec{NodeName: "n"}}
	running := pod.DeepCopy()
	running.Status.Phase = corev1.PodRunning
	ending := running.DeepCopy()
	ending.DeletionTimestamp = &metav1.Time{Time: zero}
	for _, s := range []seen[*corev1.Pod]{
		{now: pod, revision: 3}, {before: pod, now: running, revision: 4}, {before: running, now: ending, revision: 5},
		{before: ending, now: ending, gone: true, revision: 6},
	} {
		tell(s)
	}
	var got []string
	for _, e := range log.Events() {
		got = append(got, fmt.Sprintf("%d %s", e.Revision, e.Kind))
	}
	if diff := cmp.Diff([]string{"4 pod-running", "5 pod-terminating", "6 pod-gone"}, got); diff != "" {
		t.Error(diff)
	}
}

func TestAPodThatARestoreMakesPendingLeavesItsNode(t *testing.T) {
	pending := &corev1.Pod{ObjectMeta: metav1.ObjectMeta{Namespace: "default", Name: "slow"}}
	running := pending.DeepCopy()
	running.Spec.NodeName, running.Status.Phase = "n", corev1.PodRunning
	want := []timeline.Event{{Kind: timeline.PodGone, Node: "n", Object: "default/slow"}}
	if diff := cmp.Diff(want, podEvents(running, pending, false)); diff != "" {
		t.Error(diff)
	}
}

func TestSumPSSFollowsTheTree(t *testing.T) {
	proc := t.TempDir()
	process := func(pid, parent, kb string) {
		dir := filepath.Join(proc, pid)
		if err := os.MkdirAll(dir, 0o755); err != nil {
			t.Fatal(err)
		}
		for name, text := range map[string]string{
			"stat": pid + " (a) b) S " + parent + strings.Repeat(" 1", 40), "smaps_rollup": "head\nRss: 99999 kB\nPss:   " + kb + " kB\nPss_Anon: 1 kB\n",
		} {
			if err := os.WriteFile(filepath.Join(dir, name), []byte(text), 0o644); err != nil {
				t.Fatal(err)
			}
		}
	}
	process("10", "1", "100")
	process("11", "10", "20")
	process("12", "11", "3")
	process("13", "1", "1000")
	if got := sumPSS(proc, []int{10, 12}); got != 123<<10 {
		t.Errorf("sum %d kB, want 123", got>>10)
	}
}
