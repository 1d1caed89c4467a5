package trace_test

import (
	"maps"
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/trace"
)

// texts are all fields of a record that hold text. No field may hold the
// content of a Secret: the texts are names, addresses, versions, fixed words,
// and messages that also stand in conditions and events. A new field has to be
// added here after a check.
var texts = []string{
	"AdvanceRotation.Rotation", "AdvanceRotation.Step",
	"AllowRemediation.Machine", "AnnounceRestart.Machine", "Backup.NewestNode", "Backup.NewestVersion", "Backup.NodesUnread", "Backup.Unadopted",
	"BlockJoins.Machine",
	"Blocker.Kind", "Blocker.Name", "Blocker.Unblock",
	"CallAttempt.Machine", "CallAttempt.Message", "CallAttempt.State", "CallSupervisor.Call", "CallSupervisor.Machine",
	"Change.Message", "Change.Refusal", "Change.State", "Change.Step", "Change.Version",
	"ClosedWindow.Opening",
	"Cluster.CertificateProblem", "Cluster.Endpoint", "Cluster.FailureDomains", "Cluster.Name", "Cluster.PendingVersion", "Cluster.Refusal", "Cluster.RegistrationAddress", "Cluster.TemplateName",
	"CompleteRestore.Restore", "CompleteRotation.Rotation",
	"ControlPlane.Datastore", "ControlPlane.ForeignMachines", "ControlPlane.HeldBy", "ControlPlane.InPlace", "ControlPlane.Name", "ControlPlane.Namespace", "ControlPlane.Problems", "ControlPlane.RolloutHeld", "ControlPlane.Slot", "ControlPlane.UnmanagedServers", "ControlPlane.Version",
	"CreateMachine.FailureDomain", "CreateMachine.Like", "CreateMachine.Purpose", "CreateMachine.Replaces",
	"Decision.Rule", "DecisionRecord.ControlPlane", "DecisionRecord.UID",
	"DeleteMachine.Machine", "DeleteMachine.Why", "DeleteNode.Node",
	"DrainNode.Machine", "Drift.Address", "Drift.PreviousAddress", "Drift.Twin", "DropHooks.Machine",
	"EndChange.Machine", "EndChange.Outcome",
	"EndpointOutage.Problem", "EndpointOutage.Through",
	"Etcd.Leaderless", "Etcd.Path",
	"ExcludeFromLoadBalancers.Machine",
	"Exclusion.Kind", "Exclusion.Message", "Exclusion.Name", "Exclusion.Unblock",
	"Fact.Reason", "FailingCheck.Name", "FailingCheck.Problem",
	"GoingWorker.Machine", "GoingWorker.Step",
	"Health.LastRestart", "Health.Restarts",
	"Hook.Name", "Hook.Owner",
	"HostReport.Address", "HostReport.DataDir", "HostReport.Object", "HostReport.Text",
	"Machine.Addresses", "Machine.Components", "Machine.Detail", "Machine.FailureDomain", "Machine.InheritedNode", "Machine.MirrorRefusal", "Machine.Name", "Machine.NodeName", "Machine.Outdated", "Machine.OutdatedParts",
	"Machine.PendingPods", "Machine.Phase", "Machine.Renewal", "Machine.ReplacementReasons", "Machine.Runs", "Machine.StartProblems", "Machine.UID", "Machine.Version",
	"Member.Alarms", "Member.ClientURLs", "Member.Machine", "Member.Name", "Member.Node", "Member.NodeReady",
	"Member.Path", "Member.PeerURLs", "Member.Version",
	"MoveLeader.FromName", "MoveLeader.ToName",
	"MoveVirtualIP.From", "MoveVirtualIP.To",
	"Node.Ready",
	"PendingChart.Name", "PendingChart.Problem",
	"PrepareChange.Machine", "PrepareWorker.Machine",
	"PreviousNode.Machine", "PreviousNode.Name", "PreviousNode.ResourceVersion", "PreviousNode.Worker",
	"ProtectedPods.Names",
	"RefuseRestore.Restore", "RefuseRestore.Why", "RefuseRotation.Rotation", "RefuseRotation.Why",
	"ReleasePreDrainHook.Machine", "ReleasePreTerminateHook.Machine",
	"Remediation.Machine", "RemediationRequest.Why",
	"RemoveMember.Machine", "RemoveMember.Name", "RemoveMember.Precondition", "RemoveMember.Why",
	"RequestMemberRemoval.Machine",
	"RestartServer.Machine", "RestartWorker.Node",
	"Restore.ChangedSecrets", "Restore.DataVersion", "Restore.Name", "Restore.NewVersion", "Restore.NewerSnapshot", "Restore.OtherCluster", "Restore.PreviousNodes", "Restore.Problem",
	"Restore.Source", "Restore.Supersedes", "Restore.UnconfirmedCluster", "RestoreHooks.Machine",
	"Result.Reason", "Result.State",
	"RolloutSnapshot.Name",
	"RotatingWorkers.Cause", "RotatingWorkers.Node", "RotatingWorkers.Problem", "Rotation.Calls", "Rotation.Name", "Rotation.Refusal", "Rotation.Step", "Rotation.What",
	"SetNodeRef.Machine", "SetNodeRef.Node",
	"StartRestore.Restore",
	"StrandedWorker.JoinURL", "StrandedWorker.JoinedAt", "StrandedWorker.Knows", "StrandedWorker.Machine",
	"Survivors.Ahead", "Survivors.WithLeader",
	"TakeSnapshot.Snapshot",
	"UnlinkedNode.MachineProviderID", "UnlinkedNode.Name", "UnlinkedNode.ProviderID", "UnmatchedNode.Machine", "UnmatchedNode.Name",
	"UpgradeWorkers.Group", "UpgradeWorkers.Version",
	"VirtualIP.Candidates", "VirtualIP.Holder", "VirtualIP.Identity", "VirtualIP.Lease", "VirtualIP.Namespace", "VirtualIP.Problem", "VirtualIP.Term",
	"VirtualIP.Unmanaged",
	"Wait.Cause", "Wait.Machine", "Wait.Message", "Wait.Remedies", "Wait.Rule",
	"WaveHold.ControlPlane", "WaveHold.Message", "WaveHold.Unblock", "Waves.Fleet",
	"WorkerGroup.Kind", "WorkerGroup.Machine", "WorkerGroup.Name", "WorkerGroup.Stage", "WorkerGroup.Unavailable",
	"WorkerQueue.Next", "WorkerWait.Cause", "WorkerWait.Machine", "WorkerWait.Message",
	"WorkerWithoutNode.Machine", "WorkerWithoutNode.Problem", "WorkerWithoutNode.Remedy", "Workers.KeptHost", "Workers.Leftover", "Workers.Unread",
	"WorkloadRollout.Object", "WorkloadRollout.Revision",
}

func TestEveryTextIsKnown(t *testing.T) {
	found := map[string]bool{}
	collect(t, reflect.TypeFor[trace.DecisionRecord](), "Record", found)
	for _, a := range model.Actions() {
		collect(t, reflect.TypeOf(a), "", found)
	}
	if got := slices.Sorted(maps.Keys(found)); !slices.Equal(got, texts) {
		t.Errorf("the fields with text are\n%s\nand known are\n%s", strings.Join(got, "\n"), strings.Join(texts, "\n"))
	}
}

// collect finds the text fields of a type, and refuses types with any content.
func collect(t *testing.T, of reflect.Type, field string, found map[string]bool) {
	switch of.Kind() {
	case reflect.String:
		found[field] = true
	case reflect.Struct:
		if of.PkgPath() == "time" {
			return
		}
		name, _, _ := strings.Cut(of.Name(), "[")
		for f := range of.Fields() {
			collect(t, f.Type, name+"."+f.Name, found)
		}
	case reflect.Pointer:
		collect(t, of.Elem(), field, found)
	case reflect.Slice:
		if of.Elem().Kind() == reflect.Uint8 && of.Elem() != reflect.TypeFor[model.RestartPurpose]() {
			t.Errorf("%s holds bytes", field)
		}
		collect(t, of.Elem(), field, found)
	case reflect.Map:
		collect(t, of.Key(), field, found)
		collect(t, of.Elem(), field, found)
	case reflect.Interface:
		if of != reflect.TypeFor[model.Action]() {
			t.Errorf("%s may hold anything", field)
		}
	case reflect.Bool, reflect.Int, reflect.Int64, reflect.Uint8, reflect.Uint64:
	default:
		t.Errorf("%s is of the kind %s", field, of.Kind())
	}
}
