package environment

import "github.com/drover-project/drover/internal/model"

// Survivors is what the members say when Drover asks them before the restore of a member.
type Survivors uint8

// The answers.
const (
	// SurvivorsAgree: no member that runs has a leader, or newer data than the copy.
	SurvivorsAgree Survivors = iota
	SurvivorHasLeader
	SurvivorIsAhead
	SurvivorsUnknown
)

// lookAtRestore hides the server of a restore that is to be superseded, and whose Node a restored server has.
func lookAtRestore(w World, v View) View {
	v.Survivors = w.survivors()
	if w.Operation.Supersedes {
		v.Operation.PreviousNodes = false
		v.Operation.CopyGone = false
		for i := range v.Servers {
			v.Servers[i].Restored = false
		}
	}
	for i := range v.Servers {
		if s := &v.Servers[i]; s.Restored {
			s.Inherited = false
		}
	}
	return v
}

func restoreObservation(v View) model.Operation {
	o := v.Operation
	text := func(set bool, text string) string {
		if set {
			return text
		}
		return ""
	}
	r := &model.Restore{
		Name: "prod-1", Source: "snapshot nightly", TakenAt: Now.Add(-longAgo), LossAccepted: o.LossAccepted, Started: o.Stage == Started, NewestMember: o.FromMember,
		OtherCluster: text(o.OtherCluster, "other-cluster"), OtherClusterAccepted: o.OtherClusterAccepted, NewerSnapshot: text(o.NewerSnapshot, "hourly"),
		Supersedes: text(o.Supersedes, "prod-0"), Copy: model.Known(true, Now),
	}
	r.OnHost = o.OnHost
	if o.OnHost && v.WorkloadUnknown {
		r.WithoutAPIFor = longAgo // before, the planner only waits
	}
	switch {
	case o.StorageAway:
		r.Copy = model.Unknown[bool]("the bucket is unreachable", Now)
	case o.Stage == Unverified:
		r.Copy = model.Unknown[bool]("the data are being verified", Now)
	case o.CopyGone:
		r.Copy = model.Fact[bool]{Known: true, Reason: "the copy is no longer in the bucket", At: Now}
	}
	if o.FromMember {
		r.Survivors = &model.Fact[model.Survivors]{
			Known: v.Survivors != SurvivorsUnknown, Reason: text(v.Survivors == SurvivorsUnknown, "no connection"), At: Now,
			Value: model.Survivors{WithLeader: text(v.Survivors == SurvivorHasLeader, "survivor"), Ahead: text(v.Survivors == SurvivorIsAhead, "survivor")},
		}
	}
	if o.PreviousNodes && !v.WorkloadUnknown {
		r.PreviousNodes = []string{"former-node"}
	}
	return model.Operation{Restore: r}
}

// restoreOf returns what an Observation shows of a restore. If the copy is missing after its verification, the bucket
// counts as unreachable.
func restoreOf(current model.Operation) Operation {
	r := current.Restore
	if r == nil {
		return Operation{}
	}
	verified := r.Copy.Known && r.Copy.Value
	if r.Started {
		return Operation{Kind: Restore, Stage: Started, OnHost: r.OnHost, StorageAway: !verified, PreviousNodes: len(r.PreviousNodes) > 0}
	}
	o := Operation{
		Kind: Restore, OnHost: r.OnHost, LossAccepted: r.LossAccepted, FromMember: r.NewestMember, Supersedes: r.Supersedes != "", NewerSnapshot: r.NewerSnapshot != "",
		OtherCluster: r.OtherCluster != "" && !r.NewestMember,
	}
	o.OtherClusterAccepted = o.OtherCluster && r.OtherClusterAccepted
	if verified || o.Supersedes {
		o.Stage = Verified
		o.StorageAway = !verified
	}
	return o
}
