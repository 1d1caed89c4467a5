package plan

import (
	"slices"

	"github.com/drover-project/drover/internal/model"
)

// The options that apply only to some control planes.
const (
	noAction           = "no action is needed"
	setSpecBack        = "if a change of the spec is the cause, set the spec back"
	useNoSurge         = "if no host is free, add one, or set rolloutStrategy.rollingUpdate.maxSurge to 0"
	replaceUnreachable = "to let Drover replace an unreachable server, set spec.remediation.unreachableSeconds"
	skipExclusion      = `to skip this step, set the annotation rke2.controlplane.cluster.x-k8s.io/load-balancer-exclusion: "false" on the control plane`
	endHold            = "end the hold: kubectl drover resume CLUSTER"
	awaitTopology      = "a rollout that the Cluster's topology holds begins when the topology raises the version of the control plane"
	correctSpec        = "correct the spec"
	checkJoiner        = "check the joining Machine: the bootstrap log (/run/cluster-api/bootstrap.log, journalctl -u rke2-server) and port 9345 of the registration address; " +
		"if the server never joins, delete the Machine: another one is created, and may get the same host"
	useReplacement = "to replace the servers instead, set spec.rollout.inPlace.mode to Never"
)

var conditions = map[string]func(*model.Observation) bool{
	noAction:    func(*model.Observation) bool { return false },
	setSpecBack: (*model.Observation).HasOutdated,
	checkJoiner: func(s *model.Observation) bool {
		v := newView(s)
		_, joins := v.joining()
		return joins && !v.membersAreUnknown()
	},
	useNoSurge: func(s *model.Observation) bool {
		lacksHost := func(m model.Machine) bool { return !m.Deleting && !m.InfrastructureReady }
		isSurplus := s.ControlPlane.MaxSurge > 0 && len(s.Machines) > s.ControlPlane.Replicas
		return isSurplus && s.ControlPlane.Replicas >= 3 && slices.ContainsFunc(s.Machines, lacksHost)
	},
	replaceUnreachable: func(s *model.Observation) bool {
		isUnreachable := func(m model.Machine) bool { return s.Unreachable(&m) }
		return s.ControlPlane.Remediation.UnreachableLimit == 0 && len(s.Machines) > 1 && slices.ContainsFunc(s.Machines, isUnreachable)
	},
	skipExclusion: func(s *model.Observation) bool { return s.ControlPlane.ExcludeFromLoadBalancers },
	endHold:       func(s *model.Observation) bool { return s.ControlPlane.RolloutHeld != "" },
	awaitTopology: func(s *model.Observation) bool { return s.Cluster.PendingVersion != "" },
	correctSpec:   func(s *model.Observation) bool { return len(s.ControlPlane.Problems) > 0 },
	useReplacement: func(s *model.Observation) bool {
		return s.ControlPlane.InPlace != model.InPlaceNever && s.Rotation == nil
	},
}

// OptionsFor returns the Options that an operator can use in a situation. For the zero value, those are the Options that
// always apply.
func (r Rule) OptionsFor(s model.Observation) []string {
	return slices.DeleteFunc(slices.Clone(r.Options), func(option string) bool {
		applies, isConditional := conditions[option]
		return isConditional && !applies(&s)
	})
}
