package restore

// A Cluster that is created again does not know which restores have ended. An RKE2Restore that was left in Git would run
// again, with its old confirmation.

import (
	"slices"

	"github.com/drover-project/drover/internal/management/desired"
	"github.com/drover-project/drover/internal/management/record"
	"github.com/drover-project/drover/internal/management/scope"
	"github.com/drover-project/drover/internal/snapshot/file"
)

// hasDoubtfulConfirmation reports whether an RKE2Restore is already confirmed while its data are verified, and names a
// file that an earlier Cluster may have restored. Such a confirmation may be left from that Cluster, so it only counts
// with spec.clusterUID. A confirmation that is added after the verification is meant for this Cluster.
func hasDoubtfulConfirmation(s *scope.Scope, q record.Request, nodes []file.Node) bool {
	name, isFile := record.FileOf(q.Source)
	isConfirmed := isFile && !confirmation(&record.Operation{Request: q}).LossSince.IsZero()
	return isConfirmed && (mayPredateCluster(s, name, nodes) || wasVerifiedAsAnother(s.Operation, q))
}

// wasVerifiedAsAnother reports whether the request is a copy of one that was verified before. The original may have
// run since a backup of the management cluster.
func wasVerifiedAsAnother(o *record.Operation, q record.Request) bool {
	if !o.Is(record.Restores) || o.Name != q.Object.GetName() || o.Stored == nil {
		return false
	}
	return o.Stored.Phase == record.Verified && o.Stored.Request != q.Object.GetUID()
}

// mayPredateCluster reports whether a file may be older than the Cluster object. Without a clock, two things prove the
// opposite: the prefix of this Cluster in the name, and one of its Machines in the data.
func mayPredateCluster(s *scope.Scope, name string, nodes []file.Node) bool {
	cp := s.ControlPlane
	switch {
	case !s.InitializedOnRecord(), len(s.Machines) == 0 && desired.HasCopiedPrefix(cp):
		return true
	case desired.SnapshotPrefix(cp) == "":
		// Every Cluster that this release creates has a prefix. This one is older, or adopted, so it was not created again.
		return desired.IsForeignFile(cp, name)
	default:
		hasMachine := slices.ContainsFunc(nodes, func(n file.Node) bool { return s.Machines[n.Machine] != nil })
		return !hasMachine && !desired.HasOwnPrefix(cp, name)
	}
}

// isForThisCluster reports whether the confirmation of the scope's verified restore counts for the Cluster.
func isForThisCluster(s *scope.Scope) bool {
	if uid := spec(s.Operation).ClusterUID; uid != "" {
		return uid == string(s.Cluster.UID)
	}
	return !s.Operation.Record.DoubtfulConfirmation
}
