package rollout

import (
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/lab/internal/scenario/harness"
	"github.com/drover-project/drover/lab/internal/scenario/timeline"
)

// awaitBlocker waits until all later waves wait for a canary with a message that has a part, and returns one message.
func (f *wavedFleet) awaitBlocker(ctx context.Context, part string) (message string) {
	isCanary := func(b controlplanev1.Blocker) bool {
		return slices.ContainsFunc(f.canaries(), func(c *harness.Cluster) bool { return b.Name == harness.Namespace+"/"+c.Spec.Name })
	}
	for _, c := range f.later() {
		c.WaitNone(ctx, c.Spec.Name+" to name a canary", func(ctx context.Context) []string {
			if v := verdictOf(ctx, c); v.State != controlplanev1.VerdictWaiting || !strings.Contains(v.Message, part) {
				return []string{fmt.Sprintf("%s: %s", v.State, v.Message)}
			}
			for _, w := range c.TypedPlane(ctx).Status.Waits {
				message = w.Message
				if slices.ContainsFunc(w.Blockers, isCanary) {
					return nil
				}
			}
			return []string{message}
		})
	}
	return message
}

// checkBroken records that the change has broken the workload of the canaries, and nothing else.
func (f *wavedFleet) checkBroken(ctx context.Context) {
	isReady := func(c corev1.NodeCondition) bool {
		return c.Type == corev1.NodeReady && c.Status == corev1.ConditionTrue
	}
	for _, c := range f.canaries() {
		nodes := &corev1.NodeList{}
		harness.Require(c.Workload.List(ctx, nodes))
		works := slices.ContainsFunc(nodes.Items[0].Status.Conditions, isReady) && reports(ctx, c, controlplanev1.ControlPlaneComponentsHealthyCondition)
		content, shopReady := f.content(ctx, c), isShopReady(ctx, c)
		f.r.Check(c.Spec.Name, "has the change, a Ready server and a broken workload", content == badContent && works && !shopReady,
			"content %s, server ready %t, workload ready %t", content, works, shopReady)
	}
}

// checkStopped records that no later cluster gets a rollout slot or the change, and that each names the cause.
func (f *wavedFleet) checkStopped(ctx context.Context, when, cause string) {
	looks, faults := f.r.Watch(ctx, openAfter, func(ctx context.Context) (faults []string, err error) {
		err = harness.Attempt(func() {
			for _, c := range f.later() {
				if c.HasSlot(ctx) {
					faults = append(faults, c.Spec.Name+" has a rollout slot")
				}
			}
		})
		return faults, err
	})
	for _, c := range f.later() {
		if content := f.content(ctx, c); content != firstContent {
			faults = append(faults, c.Spec.Name+" has the content "+content)
		}
	}
	f.r.CheckNone("fleet", "no later wave has the change "+when, faults, "%d looks in %s", looks, openAfter)
	if len(faults) > 0 {
		harness.Require(fmt.Errorf("the barrier has opened: %v", faults))
	}
	f.r.Step("%s", f.awaitBlocker(ctx, cause))
}

// checkStatus records what `kubectl drover status` shows about the stopped fleet.
func (f *wavedFleet) checkStatus(ctx context.Context) {
	f.awaitOperator(ctx, "stop_later_waves")
	status := f.r.Plugin(ctx, f.servers[f.later()[0]])
	table, code := status("status -A")
	f.r.Step("kubectl drover status -A\n%s", table)
	var list struct {
		Clusters []struct {
			Name          string
			Wave          int
			NeedsOperator bool
		}
	}
	output, _ := status("status -A -o json")
	harness.Require(json.NewDecoder(strings.NewReader(output)).Decode(&list), "read the output of status:", harness.Shorten(output))
	const want = "[{site-c 0 true} {site-d 0 true} {site-b 1 false} {site-a 2 false}]"
	f.r.Check("kubectl drover status", "shows the waves, and only the canaries need an operator",
		fmt.Sprint(list.Clusters) == want && strings.Contains(table, " WAVE ") && code == 4, "%v, exit code %d", list.Clusters, code)
}

// rollOutGoodChange records that a good change reaches all clusters, wave by wave.
func (f *wavedFleet) rollOutGoodChange(ctx context.Context) {
	f.r.Note("giving all clusters a good change")
	began := time.Now()
	f.set(ctx, f.all(), goodContent)
	// A slot is taken before firstWith, and released after seenWith. So a slow look can only lengthen the measured time.
	seenWith, firstWith := map[*harness.Cluster]time.Time{}, map[*harness.Cluster]time.Time{}
	f.canaries()[0].WaitNone(ctx, "the good change in all clusters", func(ctx context.Context) (open []string) {
		for _, c := range f.all() {
			asked := time.Now()
			if c.HasSlot(ctx) {
				seenWith[c] = asked
				if firstWith[c].IsZero() {
					firstWith[c] = time.Now()
				}
			}
			if v := verdictOf(ctx, c); v.State != controlplanev1.VerdictSettled {
				open = append(open, fmt.Sprintf("%s is %s under %s", c.Spec.Name, v.State, v.Rule))
			}
		}
		return open
	})
	f.r.Figure(timeline.Took("good change of three waves", time.Since(began)))
	for i := 1; i < len(f.waves); i++ {
		var pauses []time.Duration
		for _, earlier := range f.waves[i-1] {
			for _, c := range f.waves[i] {
				pauses = append(pauses, firstWith[c].Sub(seenWith[earlier]))
			}
		}
		seen := len(firstWith) == len(f.all())
		f.r.Check("fleet", fmt.Sprintf("wave %d begins at least the soak time after the end of wave %d", i, i-1),
			seen && slices.Min(pauses) >= soakTime, "%s", slices.Min(pauses).Round(time.Second))
	}
	f.awaitSettled(ctx, goodContent)
}

// replacedSince lists the Machines that were created after a time.
func (f *wavedFleet) replacedSince(since time.Time) (names []string) {
	for _, e := range f.r.Log.Events() {
		if e.Kind == timeline.MachineCreated && e.At.After(since) {
			names = append(names, e.Machine)
		}
	}
	return names
}
