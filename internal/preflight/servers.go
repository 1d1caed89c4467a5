package preflight

import (
	"slices"

	"k8s.io/utils/ptr"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	"sigs.k8s.io/cluster-api/util/collections"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/management/desired"
	"github.com/drover-project/drover/internal/management/record"
	"github.com/drover-project/drover/internal/management/scope"
	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/restart"
	"github.com/drover-project/drover/internal/version"
)

// server is all that this package reads of a control-plane Machine.
type server struct {
	// runs is the version on the host.
	runs string
	// changes is true while the server joins, leaves or restarts.
	changes bool
}

func serverOf(m *clusterv1.Machine) server {
	joins, leaves := !m.Status.NodeRef.IsDefined(), !desired.Stays(m)
	return server{runs: desired.RunningVersion(m), changes: joins || leaves || restarts(m)}
}

func restarts(m *clusterv1.Machine) bool {
	r, recorded := restart.RecordOf(m)
	if !recorded {
		return restart.LostRecord(m)
	}
	return model.Machine{Change: &model.Change{Step: r.Step}}.Restarting()
}

// waitingFrom returns the oldest release that a server runs. The second result is true if the spec has a version that a
// server has yet to get, and no server changes.
func waitingFrom(cp *controlplanev1.RKE2ControlPlane, machines collections.Machines) (version.Version, bool) {
	// A surplus server is the begun replacement of another one.
	if !isInService(cp) || len(machines) == 0 || len(machines) > int(ptr.Deref(cp.Spec.Replicas, 1)) {
		return version.Version{}, false
	}
	var running []version.Version
	for _, m := range machines {
		s := serverOf(m)
		runs, known := version.OfKubernetes(s.runs)
		if s.changes || !known {
			return version.Version{}, false
		}
		running = append(running, runs)
	}
	target, known := version.OfKubernetes(cp.Spec.Version)
	// For Cluster API, a lower rke2rN is an upgrade too.
	isPending := func(runs version.Version) bool { return runs != target && !version.IsDowngrade(runs, target) }
	return slices.MinFunc(running, version.Version.Compare), known && slices.ContainsFunc(running, isPending)
}

// isInService reports whether a control plane has started, and is neither restored nor deleted.
func isInService(cp *controlplanev1.RKE2ControlPlane) bool {
	return scope.Initialized(cp) && record.Restores.Running(cp) == "" && cp.DeletionTimestamp.IsZero()
}

// mayJoin reports whether no server runs an older release than the workers of a MachineSet. That is stricter than the
// skew policy of Kubernetes: a release that waits must not reach the workers first. A worker whose version is no
// release may install the release of the control plane's spec.
func mayJoin(set *clusterv1.MachineSet, oldest version.Version) bool {
	workers, err := version.Parse(set.Spec.Template.Spec.Version)
	return err == nil && workers.Compare(oldest) <= 0
}
