package model

import (
	"fmt"
	"strings"
	"time"
)

// Restore is the replacement of a cluster's data by the data of a snapshot, in new
// machines or on the host of the only server.
type Restore struct {
	// Name is the name of the RKE2Restore.
	Name string `json:"name"`
	// Source describes the data for messages, as in "snapshot nightly-cp-a-1765950000".
	Source string `json:"source"`
	// OnHost is true if there is no bucket, so that the only server has to restore a snapshot from its own disk.
	OnHost bool `json:"onHost,omitzero"`
	// WithoutAPIFor is how long Drover has not reached the workload cluster, for a restore OnHost.
	WithoutAPIFor time.Duration `json:"withoutAPIForNanoseconds,omitzero"`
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
	// OtherCluster is the ID of the cluster that the data belong to, empty for the
	// cluster's own data. OtherClusterAccepted is true when the user has confirmed the ID.
	OtherCluster         string `json:"otherCluster,omitzero"`
	OtherClusterAccepted bool   `json:"otherClusterAccepted,omitzero"`
	// NewerSnapshot is a snapshot in the bucket that is newer than the data, empty for
	// none.
	NewerSnapshot string `json:"newerSnapshot,omitzero"`
	// NewerMayBeTrial is true if another Cluster has written NewerSnapshot.
	NewerMayBeTrial bool `json:"newerMayBeTrial,omitzero"`
	// UnconfirmedCluster is the UID of the Cluster if the user may have confirmed the loss
	// for another Cluster of the same name. LossAccepted is false then.
	UnconfirmedCluster string `json:"unconfirmedCluster,omitzero"`
	// ChangedSecrets are the names of the Secrets that get other values from the data.
	ChangedSecrets []string `json:"changedSecrets,omitzero"`
	// Writes reports whether the management cluster admits a dry run of the writes that
	// follow the start. The Reason is the refusal. Nil if the writes were not tried.
	Writes *Fact[bool] `json:"writes,omitzero"`
	// Survivors is what the etcd members say when they are asked directly. They are asked
	// only for NewestMember before the start. Otherwise Survivors is nil.
	Survivors *Fact[Survivors] `json:"survivors,omitzero"`
	// GoingWorker has to go before the restored server is created. It is nil for none, and while a server has a Machine.
	GoingWorker *GoingWorker `json:"goingWorker,omitzero"`
	// DataVersion is the RKE2 release of the data, and NewVersion that of the new servers.
	// Both are empty unless they differ.
	DataVersion string `json:"dataVersion,omitzero"`
	NewVersion  string `json:"newVersion,omitzero"`
	// Supersedes is the name of a started operation that ends when this restore starts,
	// empty for none. The servers of that operation are previous servers.
	Supersedes string `json:"supersedes,omitzero"`
	// Started is true from the moment on that previous servers may be deleted. The
	// restore can't be canceled any more.
	Started bool `json:"started,omitzero"`
	// PreviousNodes are the Nodes of previous servers, which the data contain.
	PreviousNodes []string `json:"formerNodes,omitzero"`
}

// TrialWarning is the warning about a newer snapshot that another Cluster has written.
const TrialWarning = "The newer snapshot has the prefix of another Cluster. Restore that file only if that Cluster has replaced the original, and was no trial beside it"

// DescribeNewerSnapshot returns how NewerSnapshot relates to the data.
func (r Restore) DescribeNewerSnapshot() string {
	if r.NewestMember {
		return "snapshot " + r.NewerSnapshot + " has newer data than the member"
	}
	if r.OnHost {
		return "the host has the newer snapshot " + r.NewerSnapshot
	}
	return "the bucket has the newer snapshot " + r.NewerSnapshot
}

// SecretsWarning returns what the user has to know about the Secrets that a restore changes, empty for no Secret.
func SecretsWarning(changed []string) string {
	if len(changed) == 0 {
		return ""
	}
	return fmt.Sprintf("The restore writes the tokens and CAs of the data to these Secrets: %s. "+
		"If Git, Vault or another tool writes one of them, stop the tool first, and give the tool the restored value afterwards", strings.Join(changed, ", "))
}

// Survivors describes the etcd members that respond. Members that do not respond prove
// nothing.
type Survivors struct {
	// WithLeader is the Node of a member that knows a leader, empty for none.
	WithLeader string `json:"withLeader,omitzero"`
	// Ahead is the Node of a member with newer data than the verified copy, empty for none.
	Ahead string `json:"ahead,omitzero"`
}

// GoingWorker is a deleted worker that gives up its host, and whose Node Cluster API may still delete.
type GoingWorker struct {
	Machine string `json:"machine"`
	Paused  bool   `json:"paused,omitzero"`
	// Step is what the deletion waits for, or why its host can't be read. Empty if unknown.
	Step string `json:"step,omitzero"`
}
