package scenario

import (
	"context"
	"fmt"
	"time"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/drover-project/drover/lab/internal/scenario/timeline"
)

// versionMinor is a release of the next minor version.
const versionMinor = "v1.37.0+rke2r1"

var restoreRollsBack = Scenario{
	Name: "restore-rolls-back",
	Purpose: "A minor upgrade is rolled back with a snapshot that has a NOSPACE alarm. The first restore is stuck, and a second " +
		"one supersedes it. Data and version are back, and writes succeed.",
	setup: Setup{S3: true},
	play:  playRestoreRollsBack,
}

func playRestoreRollsBack(ctx context.Context, r *Run) {
	c := r.Create(ctx, Spec{Name: "back", Servers: 1, Version: versionOld, MaxSurge: 1, DrainSeconds: 30, Backups: r.keepBackups(ctx)})
	require(c.write(ctx, "before"))
	c.setAlarm(ctx, pb.AlarmRequest_ACTIVATE)
	err := c.write(ctx, "full")
	r.Check("etcd", "refuses writes during the alarm", err != nil, "%v", err)
	file := c.takeSnapshot(ctx, "full", r.WaitFor)
	c.setAlarm(ctx, pb.AlarmRequest_DEACTIVATE)
	require(c.write(ctx, "after"))

	r.Note("upgrading to %s", versionMinor)
	create(ctx, r.Management, object(labMachineTemplateKind, "minor", fields{"template": fields{"spec": fields{"release": versionMinor}}}))
	c.PatchPlane(ctx, fields{"version": versionMinor, "machineTemplate": machineTemplate("minor")})
	c.WaitComplete(ctx, c.Spec.Servers, versionMinor)

	rollBack := func(name string, change fields) *restore {
		spec := fileSource(file)
		spec["restoreVersion"] = true
		order := r.restore(ctx, c.Spec, name, spec)
		order.waitFor(ctx, "SnapshotVerified", metav1.ConditionTrue)
		r.Note("changing the control plane: %v", change)
		c.PatchPlane(ctx, change)
		order.acceptLoss(ctx)
		return order
	}
	began := time.Now()
	stuck := rollBack("stuck", fields{"machineTemplate": machineTemplate(c.Spec.Name + "-servers"), "preRKE2Commands": []any{"exit 1"}})
	r.waitEvent(ctx, "the server that can't start", timeline.Event{At: began, Kind: timeline.MachineCreated, Version: versionOld})
	c.waitBootstrapFailed(ctx)
	rollBack("second", fields{"preRKE2Commands": nil}).expectEnd(ctx, "Completed")
	stuck.expectEnd(ctx, "Superseded")

	c.WaitComplete(ctx, c.Spec.Servers, versionOld)
	version := textAt(must(c.plane(ctx, controlPlaneKind.Version)), "spec", "version")
	r.Check("control plane", "has the version of the data", version == versionOld, "%s", version)
	c.checkKept(ctx, "data")
	err = c.write(ctx, "restored")
	r.Check("etcd", "accepts writes", err == nil, "error: %v", err)
	c.WaitNodesGone(ctx)
	c.CheckMembers(ctx)
}

func machineTemplate(name string) fields {
	return fields{"spec": fields{"infrastructureRef": ref(labMachineTemplateKind, name)}}
}

// setAlarm raises or clears the alarm of a full database at the only member.
func (c *Cluster) setAlarm(ctx context.Context, action pb.AlarmRequest_AlarmAction) {
	c.r.Note("NOSPACE alarm: %s", action)
	ctx, cancel := context.WithTimeout(ctx, time.Minute)
	defer cancel()
	members, _ := c.Members.Current()
	connection := must(c.Etcd.Client(members[0].Address)).ActiveConnection()
	must(pb.NewMaintenanceClient(connection).Alarm(ctx, &pb.AlarmRequest{Action: action, MemberID: members[0].ID, Alarm: pb.AlarmType_NOSPACE}))
}

// waitBootstrapFailed waits until the bootstrap script of the only server has failed.
func (c *Cluster) waitBootstrapFailed(ctx context.Context) {
	require(c.r.WaitFor(ctx, "the bootstrap to fail", func(ctx context.Context) (bool, string, error) {
		machines, err := c.servers(ctx)
		if err != nil || len(machines) != 1 {
			return false, fmt.Sprintf("%d servers", len(machines)), err
		}
		script, err := c.r.condition(ctx, object(labMachineKind, machines[0].Spec.InfrastructureRef.Name, nil), execCondition)
		return script.Reason == "BootstrapFailed", script.Reason, err
	}))
}
