package plan

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/drover-project/drover/internal/model"
)

func (v *view) deleteSurplus(m *model.Machine) (model.Decision, bool) {
	why := "there are more servers than desired"
	if v.isReplaced(m) {
		why = outdatedReason(m)
	}
	return do(model.DeleteMachine{Machine: m.Name, Why: why})
}

func outdatedReason(m *model.Machine) string {
	return "the Machine is outdated: " + strings.Join(m.Outdated, ", ")
}

// nextToDelete returns the server that leaves next: unhealthy servers that need no
// repair first, then outdated servers with the annotation delete-machine, other servers with the annotation,
// outdated servers, and all others. Among them, a server in the failure domain
// with the most servers comes first, then the oldest. With the mode Require, a rollout
// loses its youngest server, which takes back a surge. Nil if all staying Machines are paused.
func (v *view) nextToDelete() *model.Machine {
	candidates := slices.DeleteFunc(slices.Clone(v.staying), func(m *model.Machine) bool { return m.Paused })
	if len(candidates) == 0 {
		return nil
	}
	age := 1
	if v.ControlPlane.InPlace == model.InPlaceRequire && len(v.differing()) > 0 {
		age = -1
	}
	return slices.MinFunc(candidates, func(a, b *model.Machine) int {
		return cmp.Or(
			cmp.Compare(v.deletionRank(a), v.deletionRank(b)),
			cmp.Compare(v.serversInDomainOf(b), v.serversInDomainOf(a)),
			age*a.Created.Compare(b.Created),
			cmp.Compare(a.Name, b.Name),
		)
	})
}

func (v *view) deletionRank(m *model.Machine) int {
	switch {
	case v.isRepairedByChange(m):
		return v.cost(m) - 4 // below all other ranks
	case m.DeletionPriority && !m.UpToDate():
		return 0
	case m.DeletionPriority:
		return 1
	case v.isReplaced(m):
		return 2
	case !m.UpToDate() && v.ControlPlane.InPlace != model.InPlaceRequire:
		return 3
	default:
		return 4
	}
}

// serversInDomainOf returns the number of servers in the Machine's failure
// domain. A domain that the cluster no longer has counts as the domain with the
// most servers.
func (v *view) serversInDomainOf(m *model.Machine) int {
	if len(v.Cluster.FailureDomains) > 0 && !slices.Contains(v.Cluster.FailureDomains, m.FailureDomain) {
		return len(v.machines) + 1
	}
	n := 0
	for _, other := range v.staying {
		if other.FailureDomain == m.FailureDomain {
			n++
		}
	}
	return n
}

func (v *view) lastMachines() model.Wait {
	w := model.Wait{
		Cause: model.CauseHostDeletion, Remedies: []model.WaitRemedy{model.RemedyCheckInfrastructure},
		Message: fmt.Sprintf("%d control-plane Machines are being deleted", len(v.machines)),
	}
	if len(v.machines) == 1 {
		w.Message = "1 control-plane Machine is being deleted"
	}
	if !slices.ContainsFunc(v.machines, func(m *model.Machine) bool { return len(awaitedHooks(m)) == 0 }) {
		w.Message += fmt.Sprintf("; Machine %s waits for foreign hooks: %s", v.machines[0].Name, hookNames(awaitedHooks(v.machines[0])))
		w = forOperator(w, model.CauseForeignHook, model.RemedyCorrectBlocker)
	}
	if i := slices.IndexFunc(v.machines, func(m *model.Machine) bool { return m.Phase.PastHooks() && hostReport(m) != "" }); i >= 0 {
		w.Message += hostReport(v.machines[i])
	}
	if slices.ContainsFunc(v.machines, func(m *model.Machine) bool { return m.Host != nil }) {
		w.Recheck = later // no watch reports the texts of an infrastructure machine
	}
	for _, m := range v.machines {
		unblock := "wait until the infrastructure provider has deleted the host and the hooks of others are gone"
		if len(awaitedHooks(m)) > 0 {
			unblock = "wait until the owners of the hooks remove the annotations"
		}
		if m.Paused {
			unblock = "the Machine is paused: remove the annotation cluster.x-k8s.io/paused"
			w.NeedsOperator = true
			w = w.Because(model.CauseHold, model.RemedyResume)
		}
		w.Blockers = append(w.Blockers, machineBlocker(m, unblock))
	}
	return w
}

// awaitedHooks returns the foreign hooks for which the Machine controller waits now.
func awaitedHooks(m *model.Machine) []model.Hook {
	switch m.Phase {
	case model.PhaseWaitingForPreDrain:
		return m.ForeignPreDrain
	case model.PhaseWaitingForPreTerm:
		return m.ForeignPreTerminate
	default:
		return nil
	}
}

// removeWithoutDrain deletes Machines at once, and waits until they are gone.
func (v *view) removeWithoutDrain(machines []*model.Machine, why string) (model.Decision, bool) {
	for _, m := range machines {
		if !m.Deleting && !m.Paused {
			return do(model.DeleteMachine{Machine: m.Name, Why: why})
		}
	}
	for _, m := range machines {
		if (m.PreDrainHook || m.PreTerminateHook) && !m.Paused {
			return do(model.ReleasePreTerminateHook{Machine: m.Name})
		}
	}
	return wait(v.lastMachines())
}

func (v *view) replaceOutdated() (model.Decision, bool) {
	if !v.replacesAny() {
		return pass()
	}
	if w, blocked := v.cannotReplace(); blocked {
		return wait(w)
	}
	m := v.nextToDelete()
	if w, refused := v.registrationRefused(); refused && (!m.Superseded || !v.isRepairedByChange(m)) {
		return wait(w)
	}
	if v.ControlPlane.MaxSurge > 0 && (v.acceptsJoin() || !v.isRepairedByChange(m)) {
		return v.create(model.Surge)
	}
	if data := v.Cluster.BootstrapData; !data.Known {
		return wait(v.prerequisiteWait("the bootstrap data of the replacement could not be rendered: "+data.Reason, "wait until everything that the spec refers to can be read"))
	}
	if v.chartsHold(m) {
		return wait(v.chartWait())
	}
	return do(model.DeleteMachine{Machine: m.Name, Why: outdatedReason(m)})
}

// DepartureOrder returns the names of the staying Machines that are to be
// replaced or deleted, in order. The order can change while servers are created
// and deleted.
func DepartureOrder(s model.Observation) []string {
	v := newView(&s)
	v.staying = slices.Clone(v.staying)
	surplus := len(v.staying) - v.ControlPlane.Replicas
	var out []string
	for surplus > 0 || v.replacesAny() {
		m := v.nextToDelete()
		if m == nil {
			break
		}
		if surplus > 0 || v.isReplaced(m) {
			out = append(out, m.Name)
			surplus--
		}
		v.staying = slices.DeleteFunc(v.staying, func(other *model.Machine) bool { return other == m })
	}
	return out
}
