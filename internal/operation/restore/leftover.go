package restore

// A Cluster that is created again does not know which restores have ended. An RKE2Restore that was left in Git would run
// again, with its old consent.

import (
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/drover-project/drover/internal/management/desired"
	"github.com/drover-project/drover/internal/management/scope"
	"github.com/drover-project/drover/internal/operation"
)

// hasDoubtfulConsent reports whether a request has a consent before Drover has asked, for a file that an earlier
// Cluster may have restored. A consent that is added later answers the question of this Cluster.
func hasDoubtfulConsent(s *scope.Scope, q operation.Request) bool {
	name, isFile := operation.FileOf(q.Source)
	return isFile && !consent(&operation.Operation{Request: q}).LossSince.IsZero() && mayPredateCluster(s, name)
}

// mayPredateCluster reports whether a file may be older than the Cluster object. Prefixes show that, without a clock.
func mayPredateCluster(s *scope.Scope, file string) bool {
	cp := s.ControlPlane
	switch {
	case !s.InitializedOnRecord(), len(s.Machines) == 0 && desired.HasCopiedPrefix(cp):
		return true
	case metav1.HasAnnotation(cp.ObjectMeta, desired.InheritedDataAnnotation):
		return !desired.HasOwnPrefix(cp, file)
	default:
		return desired.IsForeignFile(cp, file)
	}
}

// isForThisCluster reports whether the consent of the scope's verified restore counts for the Cluster.
func isForThisCluster(s *scope.Scope) bool {
	if uid := spec(s.Operation).ClusterUID; uid != "" {
		return uid == string(s.Cluster.UID)
	}
	return !s.Operation.Record.DoubtfulConsent
}
