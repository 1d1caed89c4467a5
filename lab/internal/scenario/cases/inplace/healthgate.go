package inplace

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/drover-project/drover/lab/internal/host/control"
	"github.com/drover-project/drover/lab/internal/scenario/harness"
	"github.com/drover-project/drover/lab/internal/scenario/harness/changes"
	"github.com/drover-project/drover/lab/internal/scenario/timeline"
)

// HealthGate is the scenario health-gate.
var HealthGate = harness.Scenario{
	Name: "health-gate",
	Purpose: "A change leaves three servers Ready, and lets a checked workload crash. Only one server gets the change, also after a " +
		"restart of Drover. The revert does not wait, and a good change reaches all.",
	Play: playHealthGate,
}

const (
	fatalSetting, goodSetting changes.Setting = 1, 2
	// gateTime is the minimum time of health, and the timeout.
	gateTime = 20 * time.Second
)

// fragile has a pod on each server, which crashes while the host has the fatal setting.
func fragile(servers int) *appsv1.Deployment {
	script := fmt.Sprintf("trap 'exit 0' TERM; until grep -qsx %d %s; do sleep 1; done; exit 1", fatalSetting, harness.SettingFile)
	return harness.Deployment("fragile", servers, script, corev1.PodSpec{
		Tolerations: []corev1.Toleration{{Operator: corev1.TolerationOpExists}},
		Affinity: &corev1.Affinity{PodAntiAffinity: &corev1.PodAntiAffinity{RequiredDuringSchedulingIgnoredDuringExecution: []corev1.PodAffinityTerm{{
			LabelSelector: &metav1.LabelSelector{MatchLabels: map[string]string{"app": "fragile"}}, TopologyKey: corev1.LabelHostname,
		}}}},
	})
}

func playHealthGate(ctx context.Context, r *harness.Run) {
	c := changes.StartInPlace(ctx, r, harness.Spec{Name: "gate", Servers: 3, MaxSurge: 1, InPlace: changes.Prefer}, 0)
	restarts := func(since time.Time) int {
		return timeline.Count(r.Log.Events(), since, func(e timeline.Event) bool { return e.Begins(timeline.StepSwitch) })
	}
	r.Note("adding a health check for a Deployment that does not exist yet")
	c.PatchPlane(ctx, harness.Fields{"rollout": harness.Fields{
		"minHealthySeconds": gateTime.Seconds(), "healthCheckTimeoutSeconds": gateTime.Seconds(),
		"healthChecks": []any{harness.Fields{"name": "fragile", "kind": "Deployment", "namespace": harness.Namespace, "objectName": "fragile"}},
	}})
	began := time.Now()
	c.Ask(ctx, changes.HostState{Version: harness.VersionOld, Setting: fatalSetting})
	before := c.AwaitWait(ctx, "wait_for_health_checks")
	r.Check("control plane", "begins no server while the check fails", restarts(began) == 0 && !c.HasSlot(ctx) &&
		strings.HasSuffix(before.Message, "there is no Deployment fragile in namespace "+harness.Namespace), "%s", before.Message)

	harness.Create(ctx, c.Workload, fragile(c.Spec.Servers))
	c.WaitNone(ctx, "the first restart", func(context.Context) []string {
		if restarts(began) == 0 {
			return []string{"none yet"}
		}
		return nil
	})
	stuck := c.WaitForOperator(ctx, "has 2 of 3 pods available")
	harness.Require(r.RestartManager(ctx, control.StartRequest{}))
	_, faults := r.Watch(ctx, 2*gateTime, func(ctx context.Context) ([]string, error) {
		if n := restarts(began); n != 1 || !c.HasSlot(ctx) {
			return []string{fmt.Sprintf("%d restarts, slot %t", n, c.HasSlot(ctx))}, nil
		}
		return nil, nil
	})
	r.CheckNone("control plane", "stops after one server, and keeps its slot", faults, "%s", stuck.Message)

	r.Note("reverting the change")
	c.PatchPlane(ctx, harness.Fields{"serverConfig": harness.Fields{"serviceNodePortRange": nil}, "files": nil})
	c.Reach(ctx, changes.HostState{Version: harness.VersionOld})
	c.AwaitFreeSlot(ctx)
	r.Check("control plane", "the revert restarts one server", restarts(began) == 2, "%d restarts since the change", restarts(began))

	began = time.Now()
	good := changes.HostState{Version: harness.VersionOld, Setting: goodSetting}
	c.Ask(ctx, good)
	c.Reach(ctx, good)
	c.AwaitFreeSlot(ctx)
	checkPauses(c, began)
	c.CheckNothingLeft(ctx)
	c.End(ctx, "A health check stops a change after one server")
}

// checkPauses records that the minimum time of health has passed after each restart, and until now.
func checkPauses(c *changes.InPlace, since time.Time) {
	var switches []time.Time
	for _, e := range c.Run.Log.Events() {
		if e.Begins(timeline.StepSwitch) && e.At.After(since) {
			switches = append(switches, e.At)
		}
	}
	var pauses []time.Duration
	for i, next := range append(switches[1:len(switches):len(switches)], time.Now()) {
		pauses = append(pauses, next.Sub(switches[i]).Round(time.Second))
	}
	c.Run.Check("control plane", "waits for lasting health after each server", len(pauses) == c.Spec.Servers && slices.Min(pauses) >= gateTime, "%v", pauses)
}
