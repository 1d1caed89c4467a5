package model

import "time"

// Restore is the replacement of a cluster's data by the data of a snapshot, in new
// machines. As long as an Observation has a Restore, no other rule decides about
// servers.
type Restore struct {
	// Name is the name of the RKE2Restore.
	Name string `json:"name"`
	// Source describes the data for messages, as in "snapshot nightly-cp-a-1765950000".
	Source string `json:"source"`
	// TakenAt is the time of the data, zero until the data are verified. All
	// later changes are lost.
	TakenAt time.Time `json:"takenAt,omitzero"`
	// Copy reports whether a verified copy of the data is in the bucket. If the copy
	// does not exist or the bucket can't be read, the Reason is the cause.
	Copy Fact[bool] `json:"copy"`
	// Problem is why new servers can't use the data, with the solution. Empty for
	// none.
	Problem string `json:"problem,omitzero"`
	// LossAccepted is true when the user has confirmed the loss of all changes after
	// TakenAt.
	LossAccepted bool `json:"lossAccepted,omitzero"`
	// NewestMember is true for the data of an etcd member that survived the loss of
	// quorum.
	NewestMember bool `json:"newestMember,omitzero"`
	// Started is true from the moment on that former servers may be deleted. The
	// restore can't be canceled any more.
	Started bool `json:"started,omitzero"`
	// FormerNodes are the Nodes of former servers, which the data contain.
	FormerNodes []string `json:"formerNodes,omitzero"`
}
