package restore

import (
	"context"
	"fmt"
	"time"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/drover-project/drover/lab/internal/scenario/harness"
	"github.com/drover-project/drover/lab/internal/scenario/harness/restores"
	"github.com/drover-project/drover/lab/internal/scenario/timeline"
)

// RollsBack is the scenario restore-rolls-back.
var RollsBack = harness.Scenario{
	Name: "restore-rolls-back",
	Purpose: "A minor upgrade is rolled back with restoreVersion and a snapshot that has a NOSPACE alarm. The first restore is stuck, " +
		"and a second one supersedes it. Data and version are back, and writes succeed.",
	Setup: harness.Setup{S3: true},
	Play:  playRestoreRollsBack,
}

func playRestoreRollsBack(ctx context.Context, r *harness.Run) {
	c := r.Create(ctx, harness.Spec{Name: "back", Servers: 1, Version: harness.VersionOld,
		MaxSurge: 1, DrainSeconds: 30, Backups: restores.KeepBackups(ctx, r)})
	harness.Require(restores.WriteMarker(ctx, c, "before"))
	setAlarm(ctx, c, pb.AlarmRequest_ACTIVATE)
	err := restores.WriteMarker(ctx, c, "full")
	r.Check("etcd", "refuses writes during the alarm", err != nil, "%v", err)
	file := restores.TakeSnapshot(ctx, c, "full", r.WaitFor)
	setAlarm(ctx, c, pb.AlarmRequest_DEACTIVATE)
	harness.Require(restores.WriteMarker(ctx, c, "after"))

	r.Note("upgrading to %s", harness.VersionMinor)
	harness.Create(ctx, r.Management, harness.Object(harness.LabMachineTemplateKind, "minor",
		harness.Fields{"template": harness.Fields{"spec": harness.Fields{"release": harness.VersionMinor}}}))
	c.PatchPlane(ctx, harness.Fields{"version": harness.VersionMinor, "machineTemplate": machineTemplate("minor")})
	c.WaitComplete(ctx, c.Spec.Servers, harness.VersionMinor)

	rollBack := func(name string, change harness.Fields) *restores.Restore {
		spec := restores.FileSource(file)
		spec["restoreVersion"] = true
		order := restores.Create(ctx, r, c.Spec, name, spec)
		order.WaitFor(ctx, "SnapshotVerified", metav1.ConditionTrue)
		r.Note("changing the control plane: %v", change)
		c.PatchPlane(ctx, change)
		order.AcceptLoss(ctx)
		return order
	}
	began := time.Now()
	stuck := rollBack("stuck", harness.Fields{"machineTemplate": machineTemplate(c.Spec.Name + "-servers"), "preRKE2Commands": []any{"exit 1"}})
	r.WaitEvent(ctx, "the server that can't start", timeline.Event{At: began, Kind: timeline.MachineCreated, Version: harness.VersionOld})
	waitBootstrapFailed(ctx, c)
	rollBack("second", harness.Fields{"preRKE2Commands": nil}).ExpectEnd(ctx, "Completed")
	stuck.ExpectEnd(ctx, "Superseded")

	c.WaitComplete(ctx, c.Spec.Servers, harness.VersionOld)
	version := harness.TextAt(harness.Must(c.Plane(ctx, harness.ControlPlaneKind.Version)), "spec", "version")
	r.Check("control plane", "has the version of the data", version == harness.VersionOld, "%s", version)
	restores.CheckKept(ctx, c, "data")
	err = restores.WriteMarker(ctx, c, "restored")
	r.Check("etcd", "accepts writes", err == nil, "error: %v", err)
	c.WaitNodesGone(ctx)
	c.CheckMembers(ctx)
}

func machineTemplate(name string) harness.Fields {
	return harness.Fields{"spec": harness.Fields{"infrastructureRef": harness.Ref(harness.LabMachineTemplateKind, name)}}
}

// setAlarm raises or clears the alarm of a full database at the only member.
func setAlarm(ctx context.Context, c *harness.Cluster, action pb.AlarmRequest_AlarmAction) {
	c.Run.Note("NOSPACE alarm: %s", action)
	ctx, cancel := context.WithTimeout(ctx, time.Minute)
	defer cancel()
	members, _ := c.Members.Current()
	connection := harness.Must(c.Etcd.Client(members[0].Address)).ActiveConnection()
	harness.Must(pb.NewMaintenanceClient(connection).Alarm(ctx, &pb.AlarmRequest{Action: action, MemberID: members[0].ID, Alarm: pb.AlarmType_NOSPACE}))
}

// waitBootstrapFailed waits until the bootstrap script of the only server has failed.
func waitBootstrapFailed(ctx context.Context, c *harness.Cluster) {
	harness.Require(c.Run.WaitFor(ctx, "the bootstrap to fail", func(ctx context.Context) (bool, string, error) {
		machines, err := c.Servers(ctx)
		if err != nil || len(machines) != 1 {
			return false, fmt.Sprintf("%d servers", len(machines)), err
		}
		script, err := c.Run.Condition(ctx, harness.Object(harness.LabMachineKind, machines[0].Spec.InfrastructureRef.Name, nil), harness.ExecCondition)
		return script.Reason == "BootstrapFailed", script.Reason, err
	}))
}
