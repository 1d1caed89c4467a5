package restore

// A Cluster that is created again does not know which restores have ended. An RKE2Restore that was left in Git would run
// again, with its old consent.

import (
	"slices"

	"github.com/drover-project/drover/internal/management/desired"
	"github.com/drover-project/drover/internal/management/record"
	"github.com/drover-project/drover/internal/management/scope"
	"github.com/drover-project/drover/internal/snapshot/file"
)

// hasDoubtfulConfirmation reports whether a request has a consent before Drover has asked, for a file that an earlier
// Cluster may have restored. A consent that is added later answers the question of this Cluster.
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
	case desired.SnapshotPrefix(cp) == "": // adopted, or older than prefixes, so never created again by this release
		return desired.IsForeignFile(cp, name)
	default:
		hasMachine := slices.ContainsFunc(nodes, func(n file.Node) bool { return s.Machines[n.Machine] != nil })
		return !hasMachine && !desired.HasOwnPrefix(cp, name)
	}
}

// isForThisCluster reports whether the consent of the scope's verified restore counts for the Cluster.
func isForThisCluster(s *scope.Scope) bool {
	if uid := spec(s.Operation).ClusterUID; uid != "" {
		return uid == string(s.Cluster.UID)
	}
	return !s.Operation.Record.DoubtfulConfirmation
}
