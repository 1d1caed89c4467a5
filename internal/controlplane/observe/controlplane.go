package observe

import (
	"fmt"
	"maps"
	"slices"
	"time"

	"k8s.io/utils/ptr"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/input/address"
	"github.com/drover-project/drover/internal/management/desired"
	"github.com/drover-project/drover/internal/management/scope"
	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/version"
	admission "github.com/drover-project/drover/internal/webhook/admission/controlplane"
)

// loadBalancerSettle is how long a load balancer may take to remove a labelled
// Node. Cloud controllers reconcile every few seconds.
const loadBalancerSettle = 5 * time.Second

func controlPlane(s *scope.Scope) model.ControlPlane {
	cp := s.ControlPlane
	held, heldBy := desired.Hold(cp)
	return model.ControlPlane{
		Namespace:                cp.Namespace,
		Name:                     cp.Name,
		Replicas:                 int(max(1, cp.Spec.ReplicasOrDefault())),
		MaxSurge:                 int(cp.Spec.MaxSurgeOrDefault()),
		Version:                  cp.Spec.Version,
		InPlace:                  inPlaceMode(cp),
		ForeignMachines:          slices.Sorted(maps.Keys(s.Foreign)),
		UnmanagedServers:         desired.ListedIn(cp, controlplanev1.UnmanagedServersAnnotation),
		RolloutHeld:              held,
		HeldBy:                   heldBy,
		Deleting:                 !cp.DeletionTimestamp.IsZero(),
		Initialized:              s.InitializedOnRecord(),
		Datastore:                datastore(s),
		ExcludeFromLoadBalancers: cp.Annotations[controlplanev1.LoadBalancerExclusionAnnotation] != "false",
		LoadBalancerSettle:       loadBalancerSettle,
		Remediation:              remediationPolicy(cp),
	}
}

// datastore returns the kind of the datastore.
func datastore(s *scope.Scope) model.Datastore {
	switch {
	case s.EtcdInaccessible:
		return model.Inaccessible
	case s.ControlPlane.Spec.ServerConfig.ExternalDatastoreSecret != nil:
		return model.External
	default:
		return model.Embedded
	}
}

// problems returns errors in the spec that block the replacement of healthy
// servers. Objects that another provider or an older release stored can have
// such errors.
func problems(cp *controlplanev1.RKE2ControlPlane, observed *model.Observation) []string {
	var out []string
	if t := cp.Spec.RolloutTypeOrDefault(); t != controlplanev1.RollingUpdateStrategyType {
		out = append(out, fmt.Sprintf("the type %q of the rollout strategy is unknown: set the type to RollingUpdate or remove the field", t))
	}
	mode := inPlaceMode(cp)
	needsReplacement := func(m model.Machine) bool { return len(m.ReplacementReasons) > 0 }
	fallsBackToReplacement := mode == model.InPlacePrefer && slices.ContainsFunc(observed.Machines, needsReplacement)
	changesNoServer := observed.HasWorkAfterChanges() && !observed.HasOutdated()
	replaces := (mode == model.InPlaceNever && !changesNoServer) || fallsBackToReplacement
	if replaces && cp.Spec.MaxSurgeOrDefault() == 0 && cp.Spec.ReplicasOrDefault() == 1 {
		out = append(out, "maxSurge of the rollout strategy is 0, and the replacement of the only server would delete all data: "+
			"set maxSurge to 1, and provide a second host for the rollout")
	}
	// Without a surge, a healthy server leaves before its replacement shows that it can't start.
	if cp.Spec.MaxSurgeOrDefault() == 0 {
		for _, err := range admission.FatalValues(cp) {
			out = append(out, err.Error())
		}
	}
	return out
}

func cluster(s *scope.Scope, at time.Time) model.Cluster {
	c := s.Cluster
	out := model.Cluster{
		Name:                c.Name,
		Deleting:            !c.DeletionTimestamp.IsZero(),
		Paused:              s.Paused(),
		InfrastructureReady: ptr.Deref(c.Status.Initialization.InfrastructureProvisioned, false),
		Template:            templateFact(s.Template, at),
		PendingVersion:      pendingVersion(s),
		TemplateName:        s.Template.Ref.Kind + "/" + s.Template.Ref.Name,
		Registration:        model.Unknown[bool]("not checked: no server is about to join", at),
		BootstrapData:       model.Unknown[bool]("not rendered: no server is to be created or replaced", at),
	}
	if _, err := version.Parse(s.ControlPlane.Spec.Version); err != nil {
		out.BootstrapData = unhealthy(fmt.Sprintf("spec.version %q: %v", s.ControlPlane.Spec.Version, err), at)
	}
	if c.Spec.ControlPlaneEndpoint.IsValid() {
		out.Endpoint = address.WithPort(c.Spec.ControlPlaneEndpoint.Host, int(c.Spec.ControlPlaneEndpoint.Port))
	}
	for _, domain := range c.Status.FailureDomains {
		if ptr.Deref(domain.ControlPlane, false) {
			out.FailureDomains = append(out.FailureDomains, domain.Name)
		}
	}
	slices.Sort(out.FailureDomains)
	return out
}

func templateFact(e scope.External, at time.Time) model.Fact[bool] {
	if e.Err != nil {
		return model.Unknown[bool](e.Err.Error(), at)
	}
	return model.Known(!e.Missing, at)
}
