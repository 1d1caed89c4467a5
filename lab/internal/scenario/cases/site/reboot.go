package site

import (
	"context"
	"slices"
	"strings"
	"time"

	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/lab/internal/scenario/harness"
	"github.com/drover-project/drover/lab/internal/scenario/harness/changes"
	"github.com/drover-project/drover/lab/internal/scenario/timeline"
)

// RebootThree is the scenario reboot-three.
var RebootThree = harness.Scenario{
	Name: "reboot-three",
	Purpose: "Three servers and a worker reboot in order, while Drover is killed after each step. One host stays off: the rollout " +
		"stops, and the MachineHealthCheck replaces nothing. Each host boots once.",
	Setup:  harness.Setup{PowerLosses: true},
	Plugin: true,
	Play:   playRebootThree,
}

func playRebootThree(ctx context.Context, r *harness.Run) {
	c := changes.StartInPlace(ctx, r, harness.Spec{Name: "reboots", Servers: 3, Workers: 1, MaxSurge: 1, NodeGraceSeconds: 30}, 0)
	hosts, began := countBoots(ctx, c), time.Now()
	c.PatchPlane(ctx, harness.HealthTimeout(2*changes.ShortHealthSeconds))
	c.WithKills(ctx, "reboot", func() {
		hosts.ask(ctx)
		r.WaitEvent(ctx, "the first host to go down", timeline.Event{At: began, Kind: timeline.ProgramDown, Object: "kube-apiserver"})
		lost := hosts.switching(ctx)
		powerOff(ctx, c, lost)
		hosts.cut, hosts.cutAt = lost.Name, time.Now()
		c.CheckWaits(ctx, lost.Name)
		c.CheckMachines(ctx, "are the same while a host is off", hosts.identities)
		c.PatchPlane(ctx, harness.HealthTimeout(nil))
		powerOn(ctx, c, lost)
		hosts.await(ctx)
	})
	hosts.check(ctx, 1)
	c.CheckDrained(ctx, began)
	most := timeline.MostDown(r.Log.Events())
	r.Check("cluster", "one Node at a time was down", most == 1, "at most %d at once", most)
	c.CheckNothingLeft(ctx)
	c.End(ctx, "Three servers and a worker reboot")
}

// RebootSingle is the scenario reboot-single.
var RebootSingle = harness.Scenario{
	Name: "reboot-single",
	Purpose: "The only server and its worker reboot, while Drover is killed after each step. For a second request, the server loses " +
		"power before its reboot. Each host boots once for each request, also if its Machine forgets the reboot.",
	Setup:     harness.Setup{PowerLosses: true},
	Plugin:    true,
	OneServer: true,
	Play:      playRebootSingle,
}

func playRebootSingle(ctx context.Context, r *harness.Run) {
	c, server := startSingle(ctx, r, harness.Spec{Name: "reboot", Version: harness.VersionOld, MaxSurge: 1})
	hosts := countBoots(ctx, c)
	c.WithKills(ctx, "reboot", func() {
		hosts.ask(ctx)
		hosts.await(ctx)
	})
	hosts.check(ctx, 1)

	r.Note("removing the records of the reboots")
	for i := range hosts.all {
		c.Annotate(ctx, &hosts.all[i], controlplanev1.RebootedAfterAnnotation, nil)
	}
	hosts.await(ctx)
	hosts.check(ctx, 1)

	began := time.Now()
	hosts.ask(ctx)
	r.WaitEvent(ctx, "the next reboot", timeline.Event{At: began, Kind: timeline.ChangeStep, Object: timeline.StepAnnounce})
	powerOff(ctx, c, server)
	powerOn(ctx, c, server)
	hosts.await(ctx)
	hosts.check(ctx, 2)
	c.CheckNothingLeft(ctx)
	c.End(ctx, "The only server and its worker reboot")
}

// bootCounter makes each host note its boots, so that the count depends on nothing that Drover reports.
type bootCounter struct {
	*changes.InPlace
	all        []clusterv1.Machine
	identities map[string]string
	plugin     func(string) (string, int)
	// cut is the Machine whose host has lost power in its reboot, at the time cutAt.
	cut   string
	cutAt time.Time
}

const countingUnit = `cat >/etc/systemd/system/count-boots.service <<'UNIT'
[Service]
Type=oneshot
ExecStart=/bin/sh -c "date -u -Ins >>/var/log/boots"
[Install]
WantedBy=multi-user.target
UNIT
: >/var/log/boots && sync /etc/systemd/system/count-boots.service && systemctl enable count-boots.service`

func countBoots(ctx context.Context, c *changes.InPlace) *bootCounter {
	b := &bootCounter{InPlace: c, all: slices.Concat(harness.Must(c.Servers(ctx)), c.Workers(ctx)), identities: harness.Must(c.MachineIdentities(ctx))}
	for i := range b.all {
		onHost(ctx, c, &b.all[i], countingUnit)
	}
	b.plugin = c.Run.Plugin(ctx, b.all[0].Spec.InfrastructureRef.Name)
	return b
}

func (b *bootCounter) ask(ctx context.Context) {
	output, code := b.plugin("reboot " + b.Spec.Name + " --yes -n " + harness.Namespace)
	b.Run.Check("reboot", "sets the time", code == 0 && !b.TypedPlane(ctx).Spec.Rollout.RebootAfter.IsZero(), "%s", harness.OneLine(output))
}

// switching returns the server whose host reboots.
func (b *bootCounter) switching(ctx context.Context) *clusterv1.Machine {
	servers := harness.Must(b.Servers(ctx))
	return &servers[slices.IndexFunc(servers, func(m clusterv1.Machine) bool { return changes.IsSwitching(&m) })]
}

// await waits until all Machines record the request.
func (b *bootCounter) await(ctx context.Context) {
	asked := b.TypedPlane(ctx).Spec.Rollout.RebootAfter.UTC().Format(time.RFC3339)
	for _, host := range b.all {
		b.WaitNone(ctx, "the reboot of "+host.Name, func(ctx context.Context) (left []string) {
			for _, m := range harness.Must(b.ListMachines(ctx)) {
				if m.Name == host.Name && m.Annotations[controlplanev1.RebootedAfterAnnotation] != asked {
					left = append(left, harness.Text(b.TypedPlane(ctx).Status.Waits))
				}
			}
			return left
		})
	}
	b.WaitComplete(ctx, b.Spec.Servers, b.Spec.Version)
}

// check records the number of boots of each host, and that the worker came last.
func (b *bootCounter) check(ctx context.Context, want int) {
	var latest []string
	for i, m := range b.all {
		boots := strings.Fields(onHost(ctx, b.InPlace, &b.all[i], "cat /var/log/boots"))
		// The power can fail just after the boot has begun. The scenario itself has then caused the next boot.
		if m.Name == b.cut && len(boots) > 1 && harness.Must(time.Parse(time.RFC3339, boots[0])).Before(b.cutAt) {
			boots = boots[1:]
		}
		b.Run.Check(m.Name, "has booted once for each request", len(boots) == want, "%d boots, %d requests", len(boots), want)
		latest = append(latest, slices.Max(append(boots, "")))
	}
	b.Run.Check("worker", "has rebooted after the servers", slices.Max(latest) == latest[len(latest)-1], "%v", latest)
}
