package plan_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/plan"
)

var (
	start            = model.StartRestore{Restore: "back"}
	refusedForQuorum = model.RefuseRestore{Restore: "back", Why: "etcd has quorum, and the cluster needs no restore: for a later outage, create an RKE2Restore with another name"}
)

func unverified(r *model.Restore)    { r.Copy = model.Unknown[bool]("being verified", now) }
func otherCluster(r *model.Restore)  { r.OtherCluster = "0f9a" }
func superseding(r *model.Restore)   { r.Supersedes = "stuck" }
func newerInBucket(r *model.Restore) { r.NewerSnapshot = "hourly-7" }

// ofMember is the restore of the newest member, with what the survivors say.
func ofMember(s model.Survivors) func(*model.Restore) {
	return func(r *model.Restore) {
		survivors := model.Known(s, now)
		r.NewestMember, r.Survivors = true, &survivors
	}
}

// mustSay checks the text of the deciding wait.
func mustSay(t *testing.T, s model.Observation, texts ...string) string {
	t.Helper()
	d := plan.Decide(s)
	if d.Action != nil || len(d.Waits) == 0 {
		t.Fatalf("no wait: %+v", d)
	}
	said := d.Waits[0].Message + "\n" + d.Waits[0].Blockers[0].Unblock
	for _, text := range texts {
		if !strings.Contains(said, text) {
			t.Errorf("%q is missing in:\n%s", text, said)
		}
	}
	return said
}

func TestRestoreOfMember(t *testing.T) {
	lost, led := ofMember(model.Survivors{}), ofMember(model.Survivors{WithLeader: "node-cp-1"})
	unasked := func(r *model.Restore) { r.Survivors.Known = false }
	behind := model.RefuseRestore{Restore: "back", Why: "the etcd member on Node node-cp-2 has newer data than the copy: create an RKE2Restore with another name"}
	run(t, []tcase{
		{name: "quorum is lost", given: healthy(3, membersUnknown, restoring(lost)), action: start},
		{name: "quorum before the data are verified", given: healthy(3, restoring(lost, unverified)), action: refusedForQuorum},
		{name: "quorum despite confirmation", given: healthy(3, restoring(lost, accepted)), action: refusedForQuorum},
		{name: "only a survivor shows the quorum", given: healthy(3, membersUnknown, restoring(led)), action: refusedForQuorum},
		{name: "a survivor is ahead", given: healthy(3, membersUnknown, restoring(ofMember(model.Survivors{Ahead: "node-cp-2"}))), action: behind},
		{name: "the survivors are unknown", given: healthy(3, membersUnknown, restoring(led, unasked)), rule: "remove_former_servers_before_restore", blames: "back"},
		{name: "no refusal after the start", given: healthy(1, restored(1), restoring(led, started)), action: model.CompleteRestore{Restore: "back"}},
		{name: "nor if the record is older than the restored server", given: healthy(1, restored(1), restoring(led)), rule: "remove_former_servers_before_restore"},
		{name: "the bucket has newer data", given: healthy(3, membersUnknown, restoring(lost, newerInBucket)), rule: "accept_loss_before_restore"},
		{name: "whose loss is accepted", given: healthy(3, membersUnknown, restoring(lost, newerInBucket, accepted)), action: start},
		{name: "a superseded restore may have started a server", given: healthy(1, membersUnknown, restoring(lost, superseding)), rule: "accept_loss_before_restore"},
	})
	mustSay(t, healthy(3, membersUnknown, restoring(lost, newerInBucket)), "snapshot hourly-7 has newer data", "spec.acceptLossSince", "spec.source.file: hourly-7")
}

func TestConfirmations(t *testing.T) {
	uninitialized := func(s *model.Observation) { s.ControlPlane.Initialized = false }
	confirmed := func(r *model.Restore) { r.OtherClusterAccepted = true }
	const asks = "accept_loss_before_restore"
	run(t, []tcase{
		{name: "another cluster", given: healthy(3, restoring(accepted, otherCluster)), rule: asks},
		{name: "also without servers", given: healthy(0, uninitialized, membersUnknown, restoring(otherCluster)), rule: asks},
		{name: "one confirmation does not stand for the other", given: healthy(3, restoring(otherCluster, confirmed)), rule: asks},
		{name: "both", given: healthy(3, restoring(accepted, otherCluster, confirmed)), action: start},
		{name: "a first server may run unseen", given: healthy(0, uninitialized, membersUnknown, joining(1), restoring()), rule: asks},
		{name: "so may the server of a superseded restore", given: healthy(0, membersUnknown, joining(1), restoring(superseding)), rule: asks},
		{name: "and so may its copy", given: healthy(0, membersUnknown, restoring(superseding)), rule: asks},
		{name: "which is superseded with confirmation", given: healthy(0, membersUnknown, joining(1), restoring(superseding, accepted)), action: start},
	})
	mustSay(t, healthy(3, restoring(otherCluster)), "spec.acceptLossSince", `spec.acceptOtherCluster to "0f9a"`, "CAs and tokens")
	mustSay(t, healthy(3, restoring(func(r *model.Restore) { r.DataVersion, r.NewVersion = "v1.35.7+rke2r1", "v1.36.3+rke2r2" })),
		"the data have version v1.35.7+rke2r1", "the new servers get version v1.36.3+rke2r2", "spec.restoreVersion")
}

func TestBlockersComeBeforeConfirmation(t *testing.T) {
	for text, c := range map[string]change{
		"would start a second cluster": func(s *model.Observation) { s.ControlPlane.ForeignMachines = []string{"other"} },
		"Machine cp-2 is paused":       machine(2, func(m *model.Machine) { m.Paused = true }),
		"does not exist":               func(s *model.Observation) { s.Cluster.Template = model.Known(false, now) },
		"no control-plane endpoint":    func(s *model.Observation) { s.Cluster.Endpoint = "" },
		"could not be rendered":        func(s *model.Observation) { s.Cluster.BootstrapData = model.Unknown[bool]("timeout", now) },
		"hosts Drover":                 func(s *model.Observation) { s.Restore.Problem = "the cluster hosts Drover" },
		"a server still responds":      func(s *model.Observation) { s.Machines = nil },
		"no start is recorded":         restored(1),
	} {
		for _, s := range []model.Observation{healthy(3, restoring(otherCluster), c), healthy(3, restoring(accepted), c)} {
			mustSay(t, s, text)
			d := plan.Decide(s)
			checkWaits(t, d)
			if w, ok := plan.RestoreProblem(s); !ok || !w.NeedsOperator || w.Message != d.Waits[0].Message {
				t.Errorf("%s: problem %+v, decision %+v", text, w, d)
			}
		}
	}
}

func TestRestoreProblem(t *testing.T) {
	for name, tc := range map[string]struct {
		given model.Observation
		rule  string
	}{
		"no restore":        {healthy(3), ""},
		"only confirmation": {healthy(3, restoring(otherCluster)), ""},
		"started":           {healthy(3, restoring(started)), ""},
		"not verified":      {healthy(3, restoring(unverified)), "verify_data_before_restore"},
		"a refusal":         {healthy(3, restoring(ofMember(model.Survivors{}))), "refuse_needless_restore"},
		"a pause":           {healthy(3, restoring(), func(s *model.Observation) { s.Cluster.Paused = true }), "respect_pause"},
		"all are deleted":   {healthy(3, restoring(), func(s *model.Observation) { s.Cluster.Deleting = true }), "delete_whole_control_plane"},
	} {
		w, ok := plan.RestoreProblem(tc.given)
		if ok != (tc.rule != "") || w.Rule != tc.rule {
			t.Errorf("%s: %+v, %v", name, w, ok)
		}
		if ok {
			checkWaits(t, model.Decision{Waits: []model.Wait{w}})
		}
	}
}

func TestStartedRestoreNamesTheWayOut(t *testing.T) {
	for name, s := range map[string]model.Observation{
		"the copy is gone":        healthy(0, restoring(started, func(r *model.Restore) { r.Copy = model.Known(false, now) })),
		"the bucket is away":      healthy(0, restoring(started, unverified)),
		"the data do not fit":     healthy(0, restoring(started, func(r *model.Restore) { r.Problem = "set spec.version" })),
		"the server never starts": healthy(0, membersUnknown, restoring(started), joining(1), restored(1)),
		"etcd does not respond":   healthy(1, membersUnknown, restoring(started), restored(1)),
	} {
		if said := mustSay(t, s, "create another RKE2Restore"); strings.Contains(said, "delete the RKE2Restore") {
			t.Errorf("%s: %s", name, said)
		}
	}
}

func TestAdviceFitsTheRestore(t *testing.T) {
	missing := func(r *model.Restore) { r.Copy = model.Known(false, now) }
	mustSay(t, healthy(3, restoring(missing)), "delete the RKE2Restore and create it with the right spec.source", "kubectl get rke2snapshots", "credentials")
	if said := mustSay(t, healthy(3, membersUnknown, restoring(missing, ofMember(model.Survivors{}))), "correct what"); strings.Contains(said, "rke2snapshots") {
		t.Errorf("a member has no file: %s", said)
	}
	mustSay(t, healthy(3, membersUnknown, restoring()), "spec.source.newestMember")
	rule := plan.Of(plan.AcceptLossBeforeRestore)
	if said := mustSay(t, healthy(3, restoring())) + rule.Why + fmt.Sprint(rule.Options); strings.Contains(said, "quorum") || strings.Contains(said, "another cluster") {
		t.Errorf("the own snapshot of a healthy cluster: %s", said)
	}
	if w, _ := plan.RestoreProblem(healthy(3, restoring(ofMember(model.Survivors{})))); !strings.HasSuffix(w.Message, "the cluster needs no restore") {
		t.Errorf("a dry run: %s", w.Message)
	}
}

func TestNewerSnapshotThanTheFile(t *testing.T) {
	isNew := func(s *model.Observation) { s.ControlPlane.Initialized = false }
	leftOver := func(r *model.Restore) { r.UnconfirmedCluster = "7c1e" }
	run(t, []tcase{
		{name: "no server is left", given: healthy(0, membersUnknown, restoring(newerInBucket)), rule: "accept_loss_before_restore"},
		{name: "the loss is accepted", given: healthy(0, membersUnknown, restoring(newerInBucket, accepted)), action: start},
		{name: "an old restore of the newest file loses nothing", given: healthy(0, membersUnknown, isNew, restoring(leftOver)), action: start},
	})
	mustSay(t, healthy(1, restoring(leftOver)), `set spec.clusterUID to "7c1e"`, "from Git")
	mustSay(t, healthy(0, membersUnknown, isNew, restoring(newerInBucket)), "spec.source.file: hourly-7", "before you delete this one")
}

func TestDryRunOfTheWrites(t *testing.T) {
	writes := func(f model.Fact[bool]) func(*model.Restore) { return func(r *model.Restore) { r.Writes = &f } }
	denied := healthy(3, restoring(accepted, writes(model.Fact[bool]{Known: true, Reason: "denied by the site"})))
	unknown := healthy(3, restoring(accepted, writes(model.Unknown[bool]("the webhook does not respond", now))))
	run(t, []tcase{{name: "admitted", given: healthy(3, restoring(accepted, writes(model.Known(true, now)))), action: start}})
	mustSay(t, denied, "denied by the site", "allow the write")
	mustSay(t, unknown, "the webhook does not respond")
	if !plan.Decide(denied).Waits[0].NeedsOperator || plan.Decide(unknown).Waits[0].NeedsOperator {
		t.Error("only a refusal needs an operator")
	}
}
