package observe

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	"sigs.k8s.io/cluster-api/util/conditions"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/backup/bucket"
	"github.com/drover-project/drover/internal/management/scope"
	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/version"
	"github.com/drover-project/drover/internal/workload"
	"github.com/drover-project/drover/internal/workload/membership"
)

// storageTimeout is the timeout for one look at the bucket.
const storageTimeout = 5 * time.Second

// restore returns the Restore of the scope, nil for none.
func (o *Observer) restore(ctx context.Context, s *scope.Scope, w workloadView) *model.Restore {
	r := s.Restore
	if r == nil {
		return nil
	}
	out := &model.Restore{Name: r.Name, Source: "an etcd snapshot", Started: r.Started, Problem: restoreProblem(s)}
	if r.Object != nil {
		if out.NewestMember = r.Object.Spec.Source.NewestMember != nil; out.NewestMember {
			out.Source = "the newest etcd member"
		} else {
			out.Source = "snapshot " + r.Object.Spec.Source.File
		}
	}
	if r.Record != nil {
		out.TakenAt = r.Record.TakenAt
		out.LossAccepted = r.Object != nil && r.Object.Spec.AcceptLossSince.Time.Equal(out.TakenAt)
	}
	started := restoredNode(s, w)
	out.FormerNodes = formerNodes(w, started)
	if out.Copy = model.Known(true, o.Now()); started == "" {
		out.Copy = o.copyOfData(ctx, s)
	}
	return out
}

// copyOfData reports whether the verified copy of the data is in the bucket. A known
// false value needs an operator.
func (o *Observer) copyOfData(ctx context.Context, s *scope.Scope) model.Fact[bool] {
	record := s.Restore.Record
	if record == nil {
		// The condition is only the reason of the missing record.
		if c := conditions.Get(s.Restore.Object, controlplanev1.SnapshotVerifiedCondition); c != nil && c.Reason == controlplanev1.VerificationFailedReason {
			return unhealthy(c.Message, o.Now())
		}
		return model.Unknown[bool]("the data are being verified", o.Now())
	}
	if o.Storage == nil {
		return model.Known(true, o.Now())
	}
	ctx, cancel := context.WithTimeout(ctx, storageTimeout)
	defer cancel()
	b, err := o.Storage.Open(ctx, s.ControlPlane)
	if err == nil {
		_, err = b.Stat(ctx, record.Copy)
	}
	switch {
	case errors.Is(err, bucket.ErrNotFound):
		return unhealthy(fmt.Sprintf("the verified copy %s is no longer in the bucket; delete Secret %s-restore to verify the data again", record.Copy, s.Restore.Name), o.Now())
	case err != nil:
		return model.Unknown[bool](err.Error(), o.Now())
	default:
		return model.Known(true, o.Now())
	}
}

// restoreProblem returns why new servers can't use the data, empty for no problem. A
// server reads the data of the same or the previous minor version.
func restoreProblem(s *scope.Scope) string {
	if s.ControlPlane.Spec.ServerConfig.ExternalDatastoreSecret != nil {
		return "the control plane has an external datastore, which contains the data: restore the datastore"
	}
	if s.Restore.Record == nil {
		return ""
	}
	data, err := version.Parse(s.Restore.Record.Version)
	desired, desiredErr := version.Parse(s.ControlPlane.Spec.Version)
	if err != nil || desiredErr != nil || !version.IsDowngrade(data, desired) && !version.SkipsMinor(data, desired) {
		return ""
	}
	return fmt.Sprintf("servers with version %s can't use data of version %s: set spec.version of the control plane to %s", desired, data, data)
}

// removesFormerServers reports whether a restore is deleting the former servers.
func removesFormerServers(s *scope.Scope) bool {
	if s.Restore == nil || !s.Restore.Started || len(s.Machines) == 0 {
		return false
	}
	for _, m := range s.Machines {
		if isRestored(s, m) {
			return false
		}
	}
	return true
}

// isRestored reports whether a Machine starts with the data of the current restore.
func isRestored(s *scope.Scope, m *clusterv1.Machine) bool {
	return s.Restore != nil && m.Annotations[controlplanev1.RestoreAnnotation] == s.Restore.Name
}

// restoredNode returns the name of the restored server's Node, empty until the Node
// exists.
func restoredNode(s *scope.Scope, w workloadView) string {
	for _, m := range s.Machines {
		if isRestored(s, m) {
			if node := membership.NodeOf(m, w.nodes); node != nil {
				return node.Name
			}
		}
	}
	return ""
}

// formerNodes returns the Nodes of servers other than the restored one. While that
// is unknown, the result is empty: the deletion of its Node would remove the server.
func formerNodes(w workloadView, restored string) []string {
	var out []string
	for name, node := range w.nodes {
		if restored != "" && name != restored && workload.IsServer(node) && node.DeletionTimestamp.IsZero() {
			out = append(out, name)
		}
	}
	slices.Sort(out)
	return out
}
