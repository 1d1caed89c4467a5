package restore

import (
	"cmp"
	"context"
	"fmt"
	"strconv"

	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	"sigs.k8s.io/cluster-api/util/annotations"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/management/desired"
	"github.com/drover-project/drover/internal/management/record"
	"github.com/drover-project/drover/internal/management/scope"
	"github.com/drover-project/drover/internal/management/secrets"
	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/render"
	"github.com/drover-project/drover/internal/version"
)

// problem returns why the restore could not finish, with the solution. Empty for no problem.
func (o Observer) problem(ctx context.Context, s *scope.Scope) string {
	if s.ControlPlane.Spec.ServerConfig.ExternalDatastoreSecret != nil {
		return "the control plane has an external datastore, which contains the data: restore the datastore"
	}
	if object := s.Operation.Request.Object; object != nil && annotations.HasPaused(object) {
		return "the RKE2Restore is paused: remove its annotation " + clusterv1.PausedAnnotation
	}
	if o.ManagesItself(ctx, s) {
		if isOnHost(s) {
			return "the cluster is its own management cluster, so the restore would also replace its own record: " +
				"restore the snapshot on the host by hand (" + model.Manual + "operate/without-bucket.md)"
		}
		return "the cluster is its own management cluster, so no new server could be created after the deletion of the servers: " +
			"restore the cluster from another management cluster"
	}
	if s.Operation.Record == nil {
		return ""
	}
	return cmp.Or(versionProblem(s), quotaProblem(s.ControlPlane, s.Operation.Record.CopyBytes))
}

// ManagesItself reports whether the cluster is its own management cluster. A Secret that can't be read stops each
// operation as a missing certificate.
func (o Observer) ManagesItself(ctx context.Context, s *scope.Scope) bool {
	own, err := secrets.LookupCA(ctx, o.Secrets, s.ClusterKey(), secrets.ServerCA)
	return err == nil && containsCA(o.ManagementCA, own.Cert)
}

// setsVersion reports whether the start of the restore will set the version of the control
// plane.
func setsVersion(op *record.Operation) bool {
	return op.Phase() == record.Verified && spec(op).RestoreVersion
}

// restoresVersion reports whether the restored server gets the version of the data.
func restoresVersion(op *record.Operation) bool {
	if op.Phase() == record.Started {
		return op.Record.RestoresVersion
	}
	return setsVersion(op)
}

// NewVersion returns the version that the restored server gets.
func NewVersion(s *scope.Scope) string {
	if restoresVersion(s.Operation) {
		return cmp.Or(s.Operation.Record.Version, s.ControlPlane.Spec.Version)
	}
	if names := s.Names(); s.Operation.RestoresOnHost() && len(names) > 0 {
		return desired.RunningVersion(s.Machines[names[0]]) // a pending upgrade comes after the restore
	}
	return s.ControlPlane.Spec.Version
}

// HostVersion returns the version of the only Machine after a restore on its host.
func HostVersion(s *scope.Scope) string {
	if names := s.Names(); !restoresVersion(s.Operation) && len(names) > 0 {
		return s.Machines[names[0]].Spec.Version
	}
	return NewVersion(s)
}

// ControlPlane returns a copy of the control plane with the version that the start of the restore sets.
func ControlPlane(s *scope.Scope) *controlplanev1.RKE2ControlPlane {
	cp := s.ControlPlane.DeepCopy()
	if restoresVersion(s.Operation) {
		cp.Spec.Version = NewVersion(s)
	}
	return cp
}

// versionProblem checks that the new servers can read the data. A server reads the data of the
// same or the previous minor version.
func versionProblem(s *scope.Scope) string {
	has := s.Operation.Record.Version
	switch topology := s.Cluster.Spec.Topology.Version; {
	case setsVersion(s.Operation) && has == "":
		return "the data do not contain the version of a server: remove spec.restoreVersion of the RKE2Restore"
	case setsVersion(s.Operation) && topology != "" && topology != has:
		return fmt.Sprintf("the topology of the Cluster would undo version %s: set spec.topology.version of the Cluster to %s", has, has)
	}
	data, err := version.Parse(has)
	next, nextErr := version.Parse(NewVersion(s))
	if err != nil || nextErr != nil {
		return ""
	}
	if !version.IsDowngrade(data, next) && !version.SkipsMinor(data, next) {
		return ""
	}
	advice := "set spec.restoreVersion of the RKE2Restore"
	if s.Operation.Phase() == record.Started {
		advice = "set spec.version of the control plane to " + has
	}
	return fmt.Sprintf("servers with version %s can't use data of version %s: %s", next, data, advice)
}

const (
	// defaultQuota is etcd's default of quota-backend-bytes, which RKE2 does not change.
	defaultQuota = 2 << 30
	// headroom is the part of the quota that must stay free for the writes of the first start.
	headroom = 20
)

// Quota returns etcd's quota in bytes according to the spec, negative for none.
func Quota(cp *controlplanev1.RKE2ControlPlane) int64 {
	config := render.Effective(render.Input{Role: render.FirstServer, Config: cp.Spec.RKE2ConfigSpec, Server: cp.Spec.ServerConfig})
	argument, _ := config.Argument("etcd-arg", "quota-backend-bytes")
	if quota, err := strconv.ParseInt(argument.Text, 10, 64); err == nil && quota != 0 {
		return quota
	}
	return defaultQuota
}

// quotaProblem checks that etcd accepts writes to a database of a size. Above its quota, etcd
// raises the alarm NOSPACE, and RKE2 never finishes the reset.
func quotaProblem(cp *controlplanev1.RKE2ControlPlane, size int64) string {
	quota := Quota(cp)
	if quota < 0 || size <= quota-quota/headroom {
		return ""
	}
	return fmt.Sprintf("the data have %d bytes, and etcd's quota of %d bytes leaves no room: "+
		"add quota-backend-bytes=%d to spec.serverConfig.etcd.customConfig.extraArgs of the control plane", size, quota, 2*size)
}
