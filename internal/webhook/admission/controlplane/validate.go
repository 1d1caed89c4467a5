package controlplane

import (
	"k8s.io/apimachinery/pkg/util/validation/field"
	"k8s.io/utils/ptr"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/input/crossnamespace"
	"github.com/drover-project/drover/internal/render"
	"github.com/drover-project/drover/internal/version"
	"github.com/drover-project/drover/internal/webhook/admission/bootstrap"
	"github.com/drover-project/drover/internal/webhook/admission/finding"
	"github.com/drover-project/drover/internal/webhook/admission/reference"
)

var specPath = field.NewPath("spec")

// Validate validates a control plane. stored is the object before an update, nil
// for a new object. crossNamespace are the other namespaces that may be referenced.
func Validate(stored, object *controlplanev1.RKE2ControlPlane, crossNamespace crossnamespace.Allowed) finding.List {
	found := check(object, crossNamespace)
	if stored == nil {
		changeOfMetadata(&found, &controlplanev1.RKE2ControlPlane{}, object)
		found.Add(OfRelease(nil, object))
		return found
	}
	found = found.Ratchet(func() finding.List { return check(stored, crossNamespace) })
	changeOfVersion(&found, stored, object)
	found.Add(OfRelease(stored, object))
	changeInAirGap(&found, stored, object)
	changeOfAgreement(&found, stored, object)
	changeOfMetadata(&found, stored, object)
	changeOfMirrors(&found, stored, object)
	return found
}

// check validates a control plane independent of the update.
func check(cp *controlplanev1.RKE2ControlPlane, crossNamespace crossnamespace.Allowed) finding.List {
	common := settingsOf(&cp.Spec)
	release, err := version.Parse(cp.Spec.Version)
	l := common.check(specPath, release, reference.Policy{Namespace: cp.Namespace, CrossNamespace: crossNamespace})
	if !cp.Spec.MachineTemplate.Spec.InfrastructureRef.IsDefined() {
		l.Refuse(field.Required(specPath.Child("machineTemplate", "spec", "infrastructureRef"), infrastructureRefRequired))
	}
	if cp.Spec.Version == "" {
		l.Refuse(field.Required(specPath.Child("version"), versionRequired))
	} else if err != nil {
		l.Refuse(field.Invalid(specPath.Child("version"), cp.Spec.Version,
			"not an RKE2 release: use vX.Y.Z+rke2rN, for example v1.36.3+rke2r1, or a pre-release such as v1.36.0-rc2+rke2r1"))
	}
	if cp.Spec.ReplicasOrDefault() > 1 {
		bootstrap.SharedAddresses(&l, specPath, common.config, common.server, common.registrationAddress)
	}
	size(&l, &cp.Spec)
	annotations(&l, cp)
	return l
}

// FatalValues returns the values with which no server can start. Only a stored control plane can have such values.
func FatalValues(cp *controlplanev1.RKE2ControlPlane) field.ErrorList {
	release, _ := version.Parse(cp.Spec.Version) // check reports the error
	machine := render.Input{Role: render.JoiningServer, Shared: true, Version: release, Config: cp.Spec.RKE2ConfigSpec, Server: cp.Spec.ServerConfig}
	return bootstrap.Values(specPath, &machine, false).Errors
}

// FatalForFirstServer returns the values and conflicts with which a new cluster can't start. In contrast to admission, the
// caller knows the Cluster.
func FatalForFirstServer(cp *controlplanev1.RKE2ControlPlane, first *render.Input) field.ErrorList {
	return append(FatalValues(cp), bootstrap.Conflicts(specPath, first, false).Errors...)
}

// size validates the number of servers and the fields that depend on the number.
func size(l *finding.List, spec *controlplanev1.RKE2ControlPlaneSpec) {
	path, n := specPath.Child("replicas"), spec.ReplicasOrDefault()
	embedded := spec.ServerConfig.ExternalDatastoreSecret == nil
	switch {
	case n < 1:
		l.Refuse(field.Invalid(path, n, replicasTooFew))
	case n%2 == 0 && embedded:
		l.Warn(path, "%d servers tolerate no more failures than %d, because etcd needs more than half of its members: use %d or %d",
			n, n-1, n-1, n+1)
	}
	mode := spec.Rollout.InPlace.Mode
	if n == 2 && embedded && mode.Enabled() {
		l.Warn(specPath.Child("rollout", "inPlace", "mode"), "no server is changed in place, because the restart of one of 2 etcd members costs the quorum: use 1 or 3 replicas")
	}
	if n == 2 && embedded && !spec.Rollout.RebootAfter.IsZero() {
		l.Warn(specPath.Child("rollout", "rebootAfter"), "no host reboots, because the reboot of one of 2 etcd members costs the quorum: use 1 or 3 replicas")
	}
	changesInPlace := mode == controlplanev1.InPlaceRequire || (n == 1 && mode.Enabled())
	if spec.MaxSurgeOrDefault() > 0 || n > 2 || changesInPlace {
		return
	}
	strategy := specPath.Child("rolloutStrategy")
	if maxSurge(spec.Rollout.Strategy) != nil {
		strategy = specPath.Child("rollout", "strategy")
	}
	if n == 2 {
		l.Warn(maxSurgePath(strategy), "while one of 2 servers is replaced, the failure of the other server stops the cluster: use 1 if an additional host is available")
		return
	}
	l.Warn(maxSurgePath(strategy), "a rollout never replaces the only server, because all data would be lost: "+
		"before you change the version or settings, set rollout.inPlace.mode, or set 1 and provide a second host for the rollout")
}

// initialized reports whether the first server has started. The annotation
// contains this information after a move to another management cluster, which
// does not preserve the status.
func initialized(cp *controlplanev1.RKE2ControlPlane) bool {
	return ptr.Deref(cp.Status.Initialization.ControlPlaneInitialized, false) || cp.Annotations[controlplanev1.InitializedAnnotation] == "true"
}
