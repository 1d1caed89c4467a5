package soak

import (
	"context"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"

	"github.com/drover-project/drover/lab/internal/host/control"
	"github.com/drover-project/drover/lab/internal/scenario/harness"
	"github.com/drover-project/drover/lab/internal/scenario/harness/restores"
	"github.com/drover-project/drover/lab/internal/scenario/timeline"
)

// siteOperations are what a site without a spare host or a bucket needs.
var siteOperations = []operation{
	{name: "reboot-all", weight: 10, do: (*operator).rebootAll},
	{name: "restore-on-host", arguments: []string{"manager", "power"}, weight: 10, do: (*operator).restoreOnHost,
		fits: without("break-workload", "fail-worker"),
		useful: func(in intent, _ string) bool {
			return in["scale"] == "1" && !in.has("pause", "hold", "bad", "protect")
		}},
}

// site is what the operator remembers of these steps.
type site struct {
	// bootIDs contains the boot ID of each Machine at the last request for a reboot, nil without a request.
	bootIDs map[string]string
	lost    restores.Losses
}

func coversSite(steps []step, servers int) bool {
	return contains(steps, "reboot-all") && (servers > 1 || contains(steps, "restore-on-host"))
}

func (o *operator) bootID(ctx context.Context, m *clusterv1.Machine) (string, error) {
	return o.Run.Script(ctx, m.Spec.InfrastructureRef.Name, "cat /proc/sys/kernel/random/boot_id")
}

// rebootAll leaves out of its proof the hosts that are off, and those of the last second.
func (o *operator) rebootAll(ctx context.Context, _ string) {
	o.bootIDs = map[string]string{}
	for _, m := range harness.Must(o.ListMachines(ctx)) {
		if id, err := o.bootID(ctx, &m); err == nil {
			o.bootIDs[m.Name] = id
		}
	}
	o.sleep(ctx, "1s")
	o.setRebootAfter(ctx, time.Now().UTC().Format(time.RFC3339))
}

func (o *operator) setRebootAfter(ctx context.Context, at any) {
	o.setPlane(ctx, harness.Fields{"spec": harness.Fields{"rollout": harness.Fields{"rebootAfter": at}}})
}

func (o *operator) notRebooted(ctx context.Context) (out []string) {
	for _, m := range harness.Must(o.ListMachines(ctx)) {
		if before, isDue := o.bootIDs[m.Name]; isDue && before == harness.Must(o.bootID(ctx, &m)) {
			out = append(out, "the host of "+m.Name+" has not rebooted")
		}
	}
	return out
}

func (o *operator) restoreOnHost(ctx context.Context, fault string) {
	// A host that boots shows no progress for longer than a lull.
	o.poll(ctx, func(ctx context.Context) bool { return len(o.differences(ctx)) == 0 || o.quiet(o.acted) > o.stall/2 })
	if o.Spec.Servers != 1 || len(o.differences(ctx)) > 0 {
		o.skipped++
		o.Run.Note("the step is skipped: the cluster is no idle single server")
		return
	}
	o.Run.Log.Append(timeline.Event{Kind: timeline.HarmlessStep, Object: "restore-on-host"})
	resumeCheck := o.suspendCheck()
	began := time.Now()
	o.snapshot(ctx, "")
	order := o.ask(ctx, o.nextName("restore"), o.newestFile, "")
	order.WaitFor(ctx, "SnapshotVerified", metav1.ConditionTrue)
	o.acted = time.Now()
	o.Members.AllowReset(true)
	defer o.Members.AllowReset(false)
	order.AcceptLoss(ctx)
	o.expect(ctx, "down")
	if fault == "manager" {
		o.restart(ctx, "")
	} else {
		m := &harness.Must(o.Servers(ctx))[0]
		o.Run.Log.Append(timeline.Event{Kind: timeline.FaultBegan, Machine: m.Name, Node: m.Status.NodeRef.Name, Object: fault})
		o.Disturb(ctx, m, control.Kill)
		o.endFault(ctx, m, control.Boot)
	}
	order.ExpectEnd(ctx, "Completed")
	o.lost.Add(began)
	o.wait(ctx, settled)
	o.checkLost(ctx, order.Object.GetName())
	resumeCheck(ctx)
}
