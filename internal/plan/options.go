package plan

import (
	"slices"

	"github.com/drover-project/drover/internal/model"
)

// Option is something that an operator can do to end a wait sooner.
type Option struct {
	text string
	// deletion is the rest of the text, which advises to delete a Machine. Only a wait knows whether that is safe.
	deletion string
	// applies is nil for an option of every control plane.
	applies func(*model.Observation) bool
}

// String returns the whole text, whatever the situation.
func (o Option) String() string { return o.text + o.deletion }

// The options that apply only to some control planes.
var (
	noAction    = Option{text: "no action is needed", applies: func(*model.Observation) bool { return false }}
	setSpecBack = Option{text: "if a change of the spec is the cause, set the spec back", applies: (*model.Observation).HasOutdated}
	correctSpec = Option{text: "correct the spec", applies: func(s *model.Observation) bool { return len(s.ControlPlane.Problems) > 0 }}

	checkJoiner = Option{
		text:     "check the joining Machine: the bootstrap log (/run/cluster-api/bootstrap.log, journalctl -u rke2-server) and port 9345 of the registration address",
		deletion: "; if the server never joins, delete the Machine: another one is created, and may get the same host",
		applies: func(s *model.Observation) bool {
			v := newView(s)
			_, joins := v.joining()
			return joins && !v.membersAreUnknown()
		},
	}
	useNoSurge = Option{
		text: "if no host is free, add one, or set rolloutStrategy.rollingUpdate.maxSurge to 0",
		applies: func(s *model.Observation) bool {
			lacksHost := func(m model.Machine) bool { return !m.Deleting && !m.InfrastructureReady }
			isSurplus := s.ControlPlane.MaxSurge > 0 && len(s.Machines) > s.ControlPlane.Replicas
			return isSurplus && s.ControlPlane.Replicas >= 3 && slices.ContainsFunc(s.Machines, lacksHost)
		},
	}
	replaceUnreachable = Option{
		text: "to let Drover replace an unreachable server, set spec.remediation.unreachableSeconds",
		applies: func(s *model.Observation) bool {
			isUnreachable := func(m model.Machine) bool { return s.Unreachable(&m).IsYes() }
			return s.ControlPlane.Remediation.UnreachableLimit == 0 && len(s.Machines) > 1 && slices.ContainsFunc(s.Machines, isUnreachable)
		},
	}
	skipExclusion = Option{
		text:    `to skip this step, set the annotation rke2.controlplane.cluster.x-k8s.io/load-balancer-exclusion: "false" on the control plane`,
		applies: func(s *model.Observation) bool { return s.ControlPlane.ExcludeFromLoadBalancers },
	}
	endHold = Option{
		text:    "end the hold: kubectl drover resume CLUSTER",
		applies: func(s *model.Observation) bool { return s.ControlPlane.RolloutHeld != "" },
	}
	awaitTopology = Option{
		text:    "a rollout that the Cluster's topology holds begins when the topology raises the version of the control plane",
		applies: func(s *model.Observation) bool { return s.Cluster.PendingVersion != "" },
	}
	useReplacement = Option{
		text: "to replace the servers instead, set spec.rollout.inPlace.mode to Never",
		applies: func(s *model.Observation) bool {
			// A new server would get the change that a host has reverted.
			return s.ControlPlane.InPlace != model.InPlaceNever && s.Rotation == nil && newView(s).reverted() == nil
		},
	}
)

// OptionsFor returns the Options that an operator can use in a situation. For the zero Observation, those are the
// Options that always apply. They advise a deletion only if the wait needs an operator, and MayEndByDeletion.
func (r Rule) OptionsFor(s model.Observation, w model.Wait) []string {
	var out []string
	for _, o := range r.Options {
		if !w.NeedsOperator || !MayEndByDeletion(w) {
			o.deletion = ""
		}
		if text := o.String(); text != "" && (o.applies == nil || o.applies(&s)) {
			out = append(out, text)
		}
	}
	return out
}

// MayEndByDeletion reports whether the advice for a wait may be to delete a Machine. Another Machine can always try a
// join again.
func MayEndByDeletion(w model.Wait) bool {
	return w.Cause == model.CauseJoin || w.Offers(model.RemedyDeleteMachine) || w.Offers(model.RemedyRepairWorker)
}

// provideAccess says how Drover gets access to the etcd members of a cluster of
// the legacy kind.
var provideAccess = "give Drover the CAs of etcd (" + model.Manual + "operate/external-datastore.md, clusters of the legacy kind)"

// accessOptions are what an operator can do while Drover has no access to etcd.
var accessOptions = []Option{
	{text: "allow connections from the management cluster to port 9345 of the servers: Drover requests etcd's CAs from the servers at least every 10 minutes"},
	{text: "or create the Secrets <cluster>-etcd and <cluster>-peer-etcd with the CAs (" + model.Manual + "operate/external-datastore.md)"},
}
