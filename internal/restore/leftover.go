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
	return isFile && !confirmation(&record.Operation{Request: q}).LossSince.IsZero() && mayPredateCluster(s, name, nodes)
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
