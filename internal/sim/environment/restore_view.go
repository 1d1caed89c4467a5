package environment

import "github.com/drover-project/drover/internal/model"

func restoreObservation(v View) model.Operation {
	o := v.Operation
	r := &model.Restore{
		Name: "prod-1", Source: "snapshot nightly", TakenAt: Now.Add(-longAgo), LossAccepted: o.LossAccepted, Started: o.Stage == Started, NewestMember: o.FromMember,
		Copy: model.Known(true, Now),
	}
	if o.Stage == Unverified {
		r.Copy = model.Unknown[bool]("the data are being verified", Now)
	}
	if o.StorageAway {
		r.Copy = model.Unknown[bool]("the bucket is unreachable", Now)
	}
	if o.FormerNodes && !v.WorkloadUnknown {
		r.FormerNodes = []string{"former-node"}
	}
	return model.Operation{Restore: r}
}

func restoreSighting(slot model.Operation) Operation {
	r := slot.Restore
	if r == nil {
		return Operation{}
	}
	verified := r.Copy.Known && r.Copy.Value
	o := Operation{Kind: Restore, FormerNodes: len(r.FormerNodes) > 0}
	if r.Started {
		o.Stage, o.StorageAway = Started, !verified
		return o
	}
	if verified {
		o.Stage = Verified
	}
	o.LossAccepted, o.FromMember = r.LossAccepted, r.NewestMember
	return o
}
