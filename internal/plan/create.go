package plan

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/quorum"
)

// create makes a server, or says what prevents the creation.
func (v *view) create(p model.Purpose) (model.Decision, bool) {
	if w, blocked := v.cannotCreate(); blocked {
		return wait(w)
	}
	return do(model.CreateMachine{Purpose: p, FailureDomain: v.nextFailureDomain()})
}

// cannotCreate returns what prevents the creation of a joining server now.
func (v *view) cannotCreate() (model.Wait, bool) {
	if v.ControlPlane.HasMembers() {
		if !v.Etcd.Members.Known {
			return v.unknownMembers("", "no server can join"), true
		}
		if verdict := quorum.Join(v.Etcd.Members.Value); !verdict.OK {
			return v.quorumBlocked("", "no server can join", verdict), true
		}
	} else if w, unread := v.unreadNodesWait("no server is created"); unread {
		return w, true
	}
	return v.cannotReplace()
}

// cannotReplace returns what would still prevent the creation of a joining server
// after an unhealthy one has left. As long as there is something, no server may be
// deleted for the sake of its replacement.
func (v *view) cannotReplace() (model.Wait, bool) {
	if w, risky := v.riskyUpgrade(); risky {
		return w, true
	}
	if w, lower := v.downgrade(); lower {
		return w, true
	}
	return v.missingPrerequisite()
}

// missingPrerequisite returns what every server needs and what does not exist.
func (v *view) missingPrerequisite() (model.Wait, bool) {
	c := &v.Cluster
	switch {
	case !c.InfrastructureReady:
		return model.Wait{
			Cause:    model.CauseWork,
			Message:  "the infrastructure of the Cluster is not provisioned yet",
			Blockers: []model.Blocker{v.clusterBlocker("wait until the infrastructure provider reports the Cluster's infrastructure as provisioned")},
		}, true
	case c.Endpoint == "":
		return model.Wait{
			Cause:    model.CauseWork,
			Message:  "the Cluster has no control-plane endpoint yet",
			Blockers: []model.Blocker{v.clusterBlocker("set spec.controlPlaneEndpoint, or wait for the infrastructure provider to set the endpoint")},
		}, true
	case c.Certificates.Known && !c.Certificates.Value:
		return v.prerequisiteWait(c.CertificateProblem, "correct the Secret"), true
	case !c.Certificates.Known:
		return v.prerequisiteWait("the Secrets of the cluster could not be read: "+c.Certificates.Reason, "wait until the Secrets can be read"), true
	case c.BootstrapData.Known && !c.BootstrapData.Value:
		return v.prerequisiteWait("no bootstrap data can be rendered for a new server: "+c.BootstrapData.Reason, "correct the spec, or what the spec refers to"), true
	case !c.Template.Known:
		return v.templateWait(fmt.Sprintf("infrastructure template %s could not be read: %s", c.TemplateName, c.Template.Reason)), true
	case !c.Template.Value:
		return v.templateWait(fmt.Sprintf("infrastructure template %s does not exist", c.TemplateName)), true
	}
	return model.Wait{}, false
}

func (v *view) prerequisiteWait(message, unblock string) model.Wait {
	return model.Wait{
		Cause: model.CausePrerequisite, Remedies: []model.WaitRemedy{model.RemedyCorrectBlocker},
		Message: message, Blockers: []model.Blocker{v.controlPlaneBlocker(unblock)}, NeedsOperator: true, Recheck: later,
	}
}

func (v *view) templateWait(message string) model.Wait {
	return model.Wait{
		Cause: model.CausePrerequisite, Remedies: []model.WaitRemedy{model.RemedyCorrectBlocker, model.RemedyChangeSpec},
		Message: message,
		Blockers: []model.Blocker{{
			Kind: "infrastructure template", Name: v.Cluster.TemplateName, Since: v.Cluster.Template.At,
			Unblock: "create the template, or correct spec.machineTemplate.spec.infrastructureRef",
		}},
		NeedsOperator: true,
		Recheck:       later,
	}
}

// registrationRefused returns a wait if the registration address refuses
// connections. A timeout is no proof, because the nodes may reach addresses that
// the management cluster can't reach. A refusal may come from a firewall, too. So a
// refusal only keeps a rollout from beginning, and missing servers are still created.
func (v *view) registrationRefused() (model.Wait, bool) {
	if !v.Cluster.Registration.Known || v.Cluster.Registration.Value {
		return model.Wait{}, false
	}
	return model.Wait{
		Cause: model.CausePrerequisite, Remedies: []model.WaitRemedy{model.RemedyReconnect, model.RemedyChangeSpec},
		Message: fmt.Sprintf("no server can join: %s refuses connections, and new servers register there", v.Cluster.RegistrationAddress),
		Blockers: []model.Blocker{{
			Kind: model.BlockerRegistration, Name: v.Cluster.RegistrationAddress, Since: v.Cluster.Registration.At,
			Unblock: "forward port 9345 of the load balancer to the servers, let no firewall reject Drover, or change spec.registrationMethod",
		}},
		NeedsOperator: true,
		Recheck:       later,
	}, true
}

// nextFailureDomain spreads servers: the domain with the fewest up-to-date
// Machines, then the fewest at all, then the first by name.
func (v *view) nextFailureDomain() string {
	if len(v.Cluster.FailureDomains) == 0 {
		return ""
	}
	count := func(domain string, upToDate bool) int {
		n := 0
		for _, m := range v.staying {
			if m.FailureDomain == domain && (m.UpToDate() || !upToDate) {
				n++
			}
		}
		return n
	}
	return slices.MinFunc(v.Cluster.FailureDomains, func(a, b string) int {
		return cmp.Or(cmp.Compare(count(a, true), count(b, true)), cmp.Compare(count(a, false), count(b, false)), cmp.Compare(a, b))
	})
}
