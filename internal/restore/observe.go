package restore

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	"sigs.k8s.io/controller-runtime/pkg/client"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/management/record"
	"github.com/drover-project/drover/internal/management/scope"
	"github.com/drover-project/drover/internal/management/secrets"
	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/snapshot/bucket"
	"github.com/drover-project/drover/internal/snapshot/storage"
	"github.com/drover-project/drover/internal/workload"
	"github.com/drover-project/drover/internal/workload/membership"
)

// BeingVerified is the reason why the copy is unknown until the record is written.
const BeingVerified = "the data are being verified"

// lookTimeout is the timeout for one look at the bucket or at the members.
const lookTimeout = 5 * time.Second

// Observer observes restores.
type Observer struct {
	// Secrets reads the Secrets of the cluster.
	Secrets client.Reader
	// Storage opens the bucket. Nil means that the bucket is not checked.
	Storage *storage.Storage
	// Members asks the etcd members directly. Nil means that they are not asked.
	Members Members
	// ManagementCA contains the CAs of the management cluster's API
	// server in PEM format. Empty if unknown.
	ManagementCA []byte
	// DryRun tries the writes that follow the start of a verified restore. Nil means that they are not tried.
	DryRun func(context.Context, *scope.Scope) error
	Now    func() time.Time
}

// Observe returns the Restore of the scope, nil for none. nodes are the Nodes of servers.
func (o Observer) Observe(ctx context.Context, s *scope.Scope, nodes map[string]*corev1.Node) *model.Restore {
	op := s.Operation
	if !op.Is(record.Restores) {
		return nil
	}
	out := &model.Restore{Name: op.Name, Source: "an etcd snapshot", Started: op.Phase() == record.Started, Problem: o.problem(ctx, s)}
	source := op.Source()
	if name, isFile := record.FileOf(source); isFile {
		out.Source = "snapshot " + name
		out.OnHost = isOnHost(s)
	} else if source == record.NewestMember {
		out.NewestMember = true
		out.Source = "the newest etcd member"
	}
	if r := op.Record; r != nil {
		out.TakenAt = r.TakenAt
		out.OtherCluster = r.OtherCluster
		out.NewerSnapshot = r.NewerSnapshot
		out.ChangedSecrets = r.ChangedSecrets
		out.NewerMayBeTrial = NewerMayBeTrial(s.ControlPlane, r)
		out.LossAccepted = confirmation(op).LossSince.Equal(r.TakenAt)
		if out.LossAccepted && !out.Started && !isForThisCluster(s) {
			out.LossAccepted = false
			out.UnconfirmedCluster = string(s.Cluster.UID)
		}
		out.OtherClusterAccepted = r.OtherCluster != "" && (out.Started || confirmation(op).OtherCluster == r.OtherCluster)
		if next := NewVersion(s); r.Version != "" && r.Version != next {
			out.DataVersion = r.Version
			out.NewVersion = next
		}
	}
	if op.Supersedes != nil {
		out.Supersedes = op.Supersedes.Name
	}
	started := restoredNode(s, nodes)
	out.PreviousNodes = previousNodes(s, nodes, started)
	out.Copy = model.Known(true, o.Now())
	if started == "" {
		out.Copy = o.copyOfData(ctx, s)
	}
	if out.NewestMember && !out.Started && o.Members != nil {
		out.Survivors = new(o.survivors(ctx, s))
	}
	// Without a template, no server can be tried. The planner waits for the template.
	if op.Phase() == record.Verified && o.DryRun != nil && s.Template.Object != nil {
		out.Writes = new(o.writes(ctx, s))
	}
	return out
}

// isOnHost reports whether the data of a file have to come from the host. A cluster without a server waits for its bucket.
func isOnHost(s *scope.Scope) bool {
	if r := s.Operation.Record; r != nil {
		return r.HostPath != ""
	}
	server := s.ControlPlane.Spec.ServerConfig
	hasNoBucket := server.Etcd.BackupConfig.S3 == nil && server.ExternalDatastoreSecret == nil
	return hasNoBucket && len(s.Machines) > 0 && s.InitializedOnRecord()
}

// writes reports whether the management cluster admits the writes of the restore.
func (o Observer) writes(ctx context.Context, s *scope.Scope) model.Fact[bool] {
	switch err := o.DryRun(ctx, s); {
	case err == nil:
		return model.Known(true, o.Now())
	case secrets.IsDenied(err):
		return model.Fact[bool]{Known: true, Reason: err.Error(), At: o.Now()}
	default:
		return model.Unknown[bool](err.Error(), o.Now())
	}
}

// spec returns the spec of the RKE2Restore, empty if the object was deleted.
func spec(op *record.Operation) controlplanev1.RKE2RestoreSpec {
	if r, ok := op.Request.Object.(*controlplanev1.RKE2Restore); ok {
		return r.Spec
	}
	return controlplanev1.RKE2RestoreSpec{}
}

// confirmation returns what the user has confirmed.
func confirmation(op *record.Operation) record.Confirmation {
	out := record.Confirmation{LossSince: spec(op).AcceptLossSince.UTC(), OtherCluster: spec(op).AcceptOtherCluster}
	if op.Resumes && op.Supersedes == nil && out == (record.Confirmation{}) {
		return op.Record.Confirmation
	}
	return out
}

// survivors asks the members, because servers may have come back since the data were copied.
func (o Observer) survivors(ctx context.Context, s *scope.Scope) model.Fact[model.Survivors] {
	found, err := o.Members.Survivors(ctx, s)
	if err != nil {
		return model.Unknown[model.Survivors](err.Error(), o.Now())
	}
	out := model.Survivors{WithLeader: withLeader(found)}
	for _, member := range found.Members {
		if r := s.Operation.Record; r != nil && member.Revision > r.Revision {
			out.Ahead = member.Node
		}
	}
	return model.Known(out, o.Now())
}

// copyOfData reports whether the verified copy of the data is in the bucket. A known
// false value needs an operator.
func (o Observer) copyOfData(ctx context.Context, s *scope.Scope) model.Fact[bool] {
	op := s.Operation
	missing := func(reason string) model.Fact[bool] {
		return model.Fact[bool]{Known: true, Reason: reason, At: o.Now()}
	}
	switch {
	case op.Record == nil && op.Request.Failure != "":
		return missing(op.Request.Failure) // the condition only explains why there is no record
	case op.Record == nil:
		return model.Unknown[bool](BeingVerified, o.Now())
	case o.Storage == nil, op.RestoresOnHost(): // a host checks its copy itself
		return model.Known(true, o.Now())
	}
	err := lookInTurn(ctx, *o.Storage, s.ControlPlane, op.Record)
	switch {
	case errors.Is(err, bucket.ErrNotFound) && op.Phase() == record.Started:
		return missing(fmt.Sprintf("the verified copy %s is no longer in the bucket", op.Record.Copy))
	case errors.Is(err, bucket.ErrNotFound):
		return model.Unknown[bool]("the verified copy is no longer in the bucket, and the data are verified again", o.Now())
	case err != nil:
		return model.Unknown[bool](err.Error(), o.Now())
	default:
		return model.Known(true, o.Now())
	}
}

// LookForCopy returns nil if the prepared copy is in the bucket, and bucket.ErrNotFound if it
// is not.
func LookForCopy(ctx context.Context, buckets storage.Storage, cp *controlplanev1.RKE2ControlPlane, rec *record.Record) error {
	ctx, cancel := context.WithTimeout(ctx, lookTimeout)
	defer cancel()
	b, err := buckets.StoreAt(ctx, cp, rec.HostPath != "")
	if err == nil {
		_, err = b.Stat(ctx, rec.Copy)
	}
	return err
}

// RemovesPreviousServers reports whether a restore is deleting the previous servers.
func RemovesPreviousServers(s *scope.Scope) bool {
	return hasStarted(s) && len(s.Machines) > 0 && !hasRestoredServer(s)
}

// hasStarted reports whether a restore into new machines has started.
func hasStarted(s *scope.Scope) bool {
	return s.Operation.Is(record.Restores) && s.Operation.Phase() == record.Started && !s.Operation.RestoresOnHost()
}

// hasRestoredServer reports whether the server of the current restore exists. No previous server is left then.
func hasRestoredServer(s *scope.Scope) bool {
	return len(s.Machines.Filter(func(m *clusterv1.Machine) bool { return IsRestored(s, m) })) > 0
}

// IsRestored reports whether a Machine starts with the data of the current restore.
func IsRestored(s *scope.Scope, m *clusterv1.Machine) bool {
	return hasStarted(s) && m.Annotations[controlplanev1.RestoreAnnotation] == s.Operation.Name
}

// restoredNode returns the name of the restored server's Node, empty until the Node
// exists.
func restoredNode(s *scope.Scope, nodes map[string]*corev1.Node) string {
	for _, m := range s.Machines {
		if node := membership.NodeOf(m, nodes); node != nil && IsRestored(s, m) {
			return node.Name
		}
	}
	return ""
}

// previousNodes returns the Nodes of servers that have no Machine. While the Node of the
// restored server is unknown, the result is empty: its deletion would remove the server.
func previousNodes(s *scope.Scope, nodes map[string]*corev1.Node, restored string) []string {
	if restored == "" {
		return nil
	}
	current := map[string]bool{}
	for _, m := range slices.Concat(s.Machines.UnsortedList(), s.Foreign.UnsortedList()) {
		if node := membership.NodeOf(m, nodes); node != nil {
			current[node.Name] = true
		}
	}
	var out []string
	for name, node := range nodes {
		if !current[name] && workload.IsServer(node) && node.DeletionTimestamp.IsZero() {
			out = append(out, name)
		}
	}
	slices.Sort(out)
	return out
}
