package fleet

import (
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	. "github.com/onsi/gomega"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/management/record"
	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/plan"
	"github.com/drover-project/drover/test/support/pages"
)

var now = time.Date(2026, 3, 2, 9, 0, 0, 0, time.UTC)

type (
	plane  = controlplanev1.RKE2ControlPlane
	change = func(*plane)
)

func ago(d time.Duration) metav1.Time { return metav1.NewTime(now.Add(-d)) }

// summary returns the summary of a healthy control plane after changes.
func summary(changes ...change) Cluster {
	cp := &plane{ObjectMeta: metav1.ObjectMeta{
		Namespace: "shop", Name: "prod-cp", Generation: 2, CreationTimestamp: ago(day),
		OwnerReferences: []metav1.OwnerReference{{Kind: "Cluster", Name: "prod"}},
	}}
	cp.Spec.Version, cp.Spec.Replicas = "v1.36.3+rke2r1", new(int32(3))
	s := &cp.Status
	s.ObservedGeneration, s.Initialization.ControlPlaneInitialized = 2, new(true)
	s.Replicas, s.ReadyReplicas, s.UpToDateReplicas = new(int32(3)), new(int32(3)), new(int32(3))
	s.Etcd = &controlplanev1.EtcdStatus{FailureTolerance: new(int32(1))}
	s.NewestSnapshot = &controlplanev1.NewestSnapshotStatus{TakenAt: ago(time.Hour)}
	for _, c := range append([]change{condition("Available", "True", "", "")}, changes...) {
		c(cp)
	}
	return clusterAt(cp, now)
}

func condition(kind string, status metav1.ConditionStatus, reason, message string) change {
	return func(cp *plane) {
		meta.SetStatusCondition(&cp.Status.Conditions, metav1.Condition{Type: kind, Status: status, Reason: reason, Message: message, LastTransitionTime: ago(time.Hour)})
	}
}

func reconciling(generation int64, reason, message string) change {
	return func(cp *plane) {
		condition("Reconciling", "True", reason, message)(cp)
		meta.FindStatusCondition(cp.Status.Conditions, "Reconciling").ObservedGeneration = generation
	}
}

func waits(rule string, needsOperator bool) change {
	return func(cp *plane) {
		cp.Status.Waits = append(cp.Status.Waits, controlplanev1.Wait{
			Rule: rule, Message: "wait of " + rule, Since: ago(time.Hour), NeedsOperator: needsOperator, Blockers: []controlplanev1.Blocker{{Kind: "Machine"}},
		})
	}
}

func fails(d time.Duration) change {
	return func(cp *plane) {
		cp.Status.Waits = []controlplanev1.Wait{{Rule: "replace_outdated_server", Message: "Failed to create", Since: ago(d)}}
	}
}

func edited(d time.Duration) change {
	return func(cp *plane) {
		cp.Generation++
		cp.ManagedFields = []metav1.ManagedFieldsEntry{{Time: new(ago(day))}, {Time: new(ago(d))}, {Time: new(ago(0)), Subresource: "status"}}
	}
}

func expires(in time.Duration, replacedBefore *int32) change {
	return func(cp *plane) {
		cp.Status.CertificatesExpireAt, cp.Spec.Rollout.Before.CertificatesExpiryDays = ago(-in), replacedBefore
	}
}

// held adds the planner's own waits, because their advice identifies a hold.
func held(problems ...string) change {
	return func(cp *plane) {
		for _, w := range plan.RolloutHeld(model.Observation{ControlPlane: model.ControlPlane{RolloutHeld: "freeze", Problems: problems}}) {
			cp.Status.Waits = append(cp.Status.Waits, controlplanev1.Wait{
				Rule: "hold_rollout", Message: w.Message, NeedsOperator: w.NeedsOperator, Blockers: []controlplanev1.Blocker{{Unblock: w.Blockers[0].Unblock}},
			})
		}
	}
}

// rotation starts a rotation, and ends the rotation in a phase unless the phase is empty.
func rotation(end record.Phase) change {
	return func(cp *plane) {
		cp.Annotations = map[string]string{controlplanev1.RotationAnnotation: "audit"}
		record.Restores.ListEnd(cp, "audit", "", record.Completed)
		if end != "" {
			record.Rotations.ListEnd(cp, "audit", "Token", end)
		}
	}
}

func TestStates(t *testing.T) {
	var (
		rolling   = condition("RollingOut", "True", "", "")
		down      = condition("Available", "False", "NotAvailable", "* etcd has no quorum\n* no server")
		sick      = condition("EtcdClusterHealthy", "False", "NotHealthy", "* Member a has the alarm NOSPACE")
		overdue   = condition("SnapshotRecent", "False", "Overdue", "none for 2 days")
		paused    = condition("Paused", "True", "Paused", "Cluster spec.paused is set to true")
		deleted   = func(cp *plane) { cp.DeletionTimestamp = new(ago(time.Hour)) }
		noStatus  = func(cp *plane) { cp.Status = controlplanev1.RKE2ControlPlaneStatus{} }
		noDetails = func(cp *plane) { cp.Status.Etcd = nil }
	)
	later := metav1.Date(2999, 3, 9, 9, 0, 0, 0, time.UTC)
	seen := map[State]bool{}
	// want is STATE, TOL and MESSAGE.
	for want, changes := range map[[3]string][]change{
		{"ready", "1", ""}: {},
		{"ready", "-", ""}: {noDetails, expires(31*day, nil)},
		{"unavailable!", "1", "etcd has no quorum; no server"}:                                 {down, waits("keep_quorum", true), edited(0)},
		{"unreachable!", "1", "no answer"}:                                                     {condition("Available", "Unknown", "ConnectionDown", "no answer"), rolling},
		{"unknown!", "1", "no list"}:                                                           {condition("Available", "Unknown", "InspectionFailed", "no list")},
		{"unhealthy!", "1", "Member a has the alarm NOSPACE"}:                                  {sick, rolling, waits(plan.WaitForMaintenanceWindow, false)},
		{"unhealthy!", "-", "Member a has the alarm NOSPACE"}:                                  {sick, rolling, held(), noDetails},
		{"unhealthy!", "-", "2 of 3 servers are ready"}:                                        {noDetails, func(cp *plane) { *cp.Status.ReadyReplicas = 2 }},
		{"rolling-out", "1", "wait of join"}:                                                   {sick, rolling, waits("join", false)},
		{"rolling-out", "-", ""}:                                                               {noDetails, func(cp *plane) { *cp.Status.UpToDateReplicas = 2 }},
		{"rolling-out", "1", "Failed to create"}:                                               {rolling, fails(time.Minute)},
		{"blocked!", "1", "Failed to create"}:                                                  {rolling, fails(patience)},
		{"blocked!", "1", "wait of second"}:                                                    {rolling, waits("first", false), waits("second", true)},
		{"blocked!", "1", "too long"}:                                                          {rolling, condition("Stalled", "True", "", "too long")},
		{"blocked!", "1", "no server is replaced for a change: typo"}:                          {rolling, held("typo")},
		{"held!", "1", "rollouts are held: freeze"}:                                            {rolling, held()},
		{"window-closed", "1", "wait of wait_for_maintenance_window"}:                          {rolling, waits(plan.WaitForMaintenanceWindow, false)},
		{"queued", "1", "wait of wait_for_rollout_place"}:                                      {rolling, waits(plan.WaitForRolloutSlot, false)},
		{"rotating", "1", "wait of wait_for_restart"}:                                          {sick, rolling, rotation(""), waits(plan.WaitForRestart, false)},
		{"rotating", "1", ""}:                                                                  {rotation("")},
		{"rotating", "1", "wait of take_snapshot_before_rotation"}:                             {rolling, waits("take_snapshot_before_rotation", false)},
		{"unhealthy!", "1", "a is down"}:                                                       {condition("EtcdClusterHealthy", "False", "", "a is down"), waits(plan.StartRotationWhenSettled, false)},
		{"blocked!", "1", "wait of change_shared_secret_alone"}:                                {rotation(""), waits("change_shared_secret_alone", true)},
		{"waiting", "1", "wait of after_rotation"}:                                             {rotation(record.Completed), waits("after_rotation", false)},
		{"repairing", "1", ""}:                                                                 {sick, condition("Remediating", "True", "", "")},
		{"scaling", "1", ""}:                                                                   {func(cp *plane) { *cp.Spec.Replicas = 5 }},
		{"waiting", "1", "wait of remove_unmatched_member"}:                                    {waits("remove_unmatched_member", false)},
		{"provisioning", "1", ""}:                                                              {down, func(cp *plane) { cp.Status.Initialization.ControlPlaneInitialized = nil }},
		{"restoring", "1", "wait of start_restored_server"}:                                    {down, waits("start_restored_server", false)},
		{"restoring!", "1", "wait of accept_loss_before_restore"}:                              {down, waits(plan.AcceptLossBeforeRestore, true)},
		{"deleting", "1", "Waiting for: a; b"}:                                                 {down, deleted, overdue, condition("Deleting", "True", "", "Waiting for:\n* a\n* b")},
		{"deleting!", "-", "the manager has not reported on the deletion"}:                     {deleted, noStatus},
		{"paused!", "?", "Cluster spec.paused is set to true; pending: a change of the spec"}:  {paused, edited(0)},
		{"paused!", "?", "the deletion waits: Cluster spec.paused is set to true"}:             {paused, deleted},
		{"paused!", "?", "the control plane has the annotation cluster.x-k8s.io/paused"}:       {func(cp *plane) { cp.Annotations = map[string]string{clusterv1.PausedAnnotation: ""} }},
		{"stale", "1", "the manager has not reported on the current spec"}:                     {waits("corrected", true), edited(time.Second)},
		{"stale!", "?", "the manager has not reported on the current spec"}:                    {edited(patience)},
		{"stale!", "-", "the manager has not reported on the current spec"}:                    {noDetails, func(cp *plane) { cp.Status.ObservedGeneration = -1 }},
		{"ready", "1", "spec.rollout.rebootAfter reboots the hosts from 2999-03-09T09:00:00Z"}: {func(cp *plane) { cp.Spec.Rollout.RebootAfter = later }},
		{"ready", "1", "spec.rollout.after replaces the servers from 2999-03-09T09:00:00Z"}:    {func(cp *plane) { cp.Spec.Rollout.After = later }},
		{"ready", "1", "no backup"}:                                                            {func(cp *plane) { cp.Status.NewestSnapshot = nil }},
		{"ready", "1", "the backup dies with the disk of the server"}:                          {func(cp *plane) { cp.Status.NewestSnapshot.OnHost = true }},
		{"provisioning", "-", "creating: not started yet"}:                                     {noStatus, func(cp *plane) { cp.CreationTimestamp = ago(0) }},
		{"unknown!", "-", "no status: check that the manager runs"}:                            {noStatus, condition("Reconciling", "True", "", "")},
		{"unknown!", "-", "no status: no Cluster owns the control plane"}:                      {noStatus, func(cp *plane) { cp.OwnerReferences = nil }},
		{"unhealthy!", "1", "The Node of Machine a is not Ready"}:                              {reconciling(2, "Unhealthy", "The Node of Machine a is not Ready")},
		{"waiting", "1", "Servers: 3 desired"}:                                                 {reconciling(2, "Progressing", "Servers: 3 desired")},
		{"at-risk!", "-", "a snapshot is overdue: none for 2 days"}:                            {noDetails, overdue, reconciling(0, "WaitingForController", "")},
		{"unknown!", "?", "the status is outdated: no Cluster owns the control plane"}:         {func(cp *plane) { cp.OwnerReferences = nil }},
		{"deleting", "1", "wait of delete_whole_control_plane"}:                                {down, waits(plan.DeleteWholeControlPlane, false)},
		{"waiting", "1", "wait of hold_rollout"}:                                               {rolling, waits("hold_rollout", false)},
		{"blocked!", "1", "wait of after_hold"}:                                                {rolling, held(), waits("after_hold", true)},
		{"blocked!", "1", "despite the hold"}:                                                  {rolling, held(), condition("Stalled", "True", "", "despite the hold")},
		{"held!", "1", "wait of respect_pause"}: {rolling, waits("respect_pause", true), func(cp *plane) {
			cp.Status.Waits[0].Blockers[0].Unblock = "remove the annotation cluster.x-k8s.io/paused from the Machine"
		}},
		{"at-risk!", "1", "a snapshot is overdue: none for 2 days"}:                   {overdue},
		{"at-risk!", "1", "snapshots: access denied"}:                                 {condition("SnapshotRecent", "Unknown", "ListingFailed", "access denied")},
		{"at-risk!", "1", "upkeep fails: kubeconfig"}:                                 {condition("UpkeepSucceeded", "False", "", "* kubeconfig")},
		{"at-risk!", "1", "certificates expire on 2026-03-31"}:                        {expires(29*day, nil)},
		{"at-risk!", "1", "certificates expired on 2026-03-01"}:                       {expires(-day, nil)},
		{"at-risk!", "1", "certificates expire on 2026-03-11"}:                        {expires(9*day, new(int32(20)))},
		{"rolling-out", "1", ""}:                                                      {rolling, expires(11*day, new(int32(20)))},
		{"rolling-out!", "1", "wait of join; a snapshot is overdue: none for 2 days"}: {rolling, waits("join", false), overdue},
		{"rolling-out", "0", ""}: {rolling, func(cp *plane) {
			cp.Annotations, *cp.Status.Etcd.FailureTolerance, cp.Status.RolloutsUnlimited = map[string]string{controlplanev1.RolloutPlaceAnnotation: ""}, 0, true
		}},
		{"rolling-out*", "lost", ""}: {rolling, func(cp *plane) {
			cp.Annotations, *cp.Status.Etcd.FailureTolerance = map[string]string{controlplanev1.RolloutPlaceAnnotation: ""}, -1
		}},
	} {
		c := summary(changes...)
		seen[c.State] = true
		if c.NeedsOperator != (c.Runbook != "") {
			t.Errorf("%q has the runbook %q", want, c.Runbook)
		}
		cells := (&Table{}).cells(c, now)
		if got := [3]string{cells[colState], cells[colTolerance], cells[colMessage]}; got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
	g := NewWithT(t)
	page, err := os.ReadFile("../../../docs/reference/commands.md")
	g.Expect(err).NotTo(HaveOccurred())
	g.Expect(seen).To(HaveLen(len(states)))
	for _, s := range states {
		g.Expect(seen).To(HaveKey(s))
		g.Expect(string(page)).To(ContainSubstring("\n| `%s` |", s))
	}
}

func TestRunbooks(t *testing.T) {
	expiring := func(cp *plane) { cp.Status.CertificatesExpireAt = ago(-day) }
	drainStalls := func(cp *plane) {
		cp.Status.Verdict = &controlplanev1.Verdict{
			State: controlplanev1.VerdictNeedsOperator, Cause: controlplanev1.WaitCause(model.CauseDrain), Rule: plan.DrainBeforeMemberRemoval, Runbook: "javascript:",
		}
	}
	for want, changes := range map[string][]change{
		"":                            nil,
		model.RunbookStuckDrain:       {drainStalls, expiring},
		model.RunbookPause:            {drainStalls, condition("Paused", "True", "", "")},
		model.RunbookIndex:            {drainStalls, edited(time.Hour)},
		model.RunbookQuorumLost:       {condition("Available", "False", "", "")},
		model.RunbookUnreachable:      {condition("Available", "Unknown", controlplanev1.ConnectionDownReason, "")},
		model.RunbookForeignHook:      {waits(plan.WaitForForeignHooks, true)},
		model.RunbookSnapshotsMissing: {condition("SnapshotRecent", "False", controlplanev1.SnapshotOverdueReason, "")},
		runbookCertificates:           {expiring},
		runbookUpkeep:                 {condition("UpkeepSucceeded", "False", "", "")},
	} {
		NewWithT(t).Expect(summary(changes...).Runbook).To(Equal(want))
	}
}

func TestTheRunbooksOfWarningsExist(t *testing.T) {
	for _, url := range []string{runbookCertificates, runbookWorkerCertificates, runbookUpkeep} {
		pages.ExpectTarget(t, "../../../docs/"+strings.TrimPrefix(url, model.Manual))
	}
}

func TestNoServerIsUpToDateWithASpecThatIsNotReported(t *testing.T) {
	g := NewWithT(t)
	g.Expect(summary().Replicas.UpToDate).To(HaveValue(BeEquivalentTo(3)))
	g.Expect(summary(edited(0)).Replicas.UpToDate).To(BeNil())
}

func TestThoseThatNeedAnOperatorComeFirst(t *testing.T) {
	want := []Cluster{
		{State: Unavailable, NeedsOperator: true}, {State: Paused, NeedsOperator: true}, {State: Stale},
		{State: Ready, Namespace: "a", Name: "y"}, {State: Ready, Namespace: "a", Name: "z"}, {State: Ready, Namespace: "b", Name: "a"},
	}
	got := slices.Clone(want)
	slices.Reverse(got)
	slices.SortFunc(got, Compare)
	NewWithT(t).Expect(got).To(Equal(want))
}

func TestWorkersThatLagAreNoted(t *testing.T) {
	owner := &clusterv1.Cluster{Status: clusterv1.ClusterStatus{Workers: &clusterv1.WorkersStatus{}}}
	notes := func(runs string) string {
		owner.Status.Workers.Versions = []clusterv1.StatusVersion{{Version: runs}}
		return strings.Join(Describe(owner, summary().Object, now).Notes, "; ")
	}
	got := []string{notes("v1.36.3+rke2r1"), notes("v1.35.6+rke2r2")}
	owner.Status.Conditions = []metav1.Condition{{Type: clusterv1.ClusterWorkerMachinesUpToDateCondition, Status: metav1.ConditionFalse}}
	if got, want := append(got, notes("v1.36.3+rke2r1")), []string{"", "workers run 1.35.6r2", "workers are not up-to-date"}; !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestAStaleStatusCountsFromTheEditOfTheSpec(t *testing.T) {
	wrote := func(d time.Duration, subresource, fields string) metav1.ManagedFieldsEntry {
		return metav1.ManagedFieldsEntry{Time: new(ago(d)), Subresource: subresource, FieldsV1: metav1.NewFieldsV1(fields)}
	}
	const spec, annotation = `{"f:spec":{}}`, `{"f:metadata":{}}`
	reported := wrote(day, "status", `{"f:status":{"f:observedGeneration":{}}}`)
	for name, c := range map[string]struct {
		entries []metav1.ManagedFieldsEntry
		isLate  bool
	}{
		"a new edit":              {[]metav1.ManagedFieldsEntry{reported, wrote(time.Second, "", spec)}, false},
		"an annotation came last": {[]metav1.ManagedFieldsEntry{reported, wrote(time.Hour, "", spec), wrote(time.Second, "", annotation)}, true},
		"scaled":                  {[]metav1.ManagedFieldsEntry{reported, wrote(time.Hour, "scale", spec)}, true},
		"a field was removed":     {[]metav1.ManagedFieldsEntry{reported, wrote(day, "", spec)}, false},
	} {
		got := summary(func(cp *plane) { cp.Generation++; cp.ManagedFields = c.entries })
		NewWithT(t).Expect(got).To(And(HaveField("State", Stale), HaveField("NeedsOperator", c.isLate)), name)
	}
}

func TestARestoredControlPlaneIsNotNew(t *testing.T) {
	got := summary(func(cp *plane) {
		cp.Status, cp.OwnerReferences, cp.CreationTimestamp = controlplanev1.RKE2ControlPlaneStatus{}, nil, ago(0)
		cp.Labels = map[string]string{restoredLabel: "nightly"}
	})
	NewWithT(t).Expect(got).To(And(HaveField("State", Unknown), HaveField("Message", HavePrefix("no status"))))
}

func TestAPauseOfTheClusterShowsBeforeTheCondition(t *testing.T) {
	owner := &clusterv1.Cluster{Spec: clusterv1.ClusterSpec{Paused: new(true)}}
	NewWithT(t).Expect(Describe(owner, summary().Object, now).State).To(Equal(Paused))
}
