package plan

import (
	"cmp"
	"slices"

	"github.com/drover-project/drover/internal/model"
)

// MoveVirtualIP is the name of the rule below.
const MoveVirtualIP = "move_virtual_ip"

// moveVirtualIP gives the address of kube-vip to another server as soon as its holder is the next to leave or to
// restart. The rule never waits, and comes before the rules that do: the address may return at any step.
var moveVirtualIP = Rule{
	Name:           MoveVirtualIP,
	Activity:       Removing,
	SubjectRunbook: model.RunbookVirtualIP,
	Why:            "kube-vip keeps the address on a server whose API server is gone, as long as kube-vip reaches the API through another server.",
	Step:           LoadBalancers,
	Next:           "the other server adds the address, and the previous server drops the address",
	Options:        []Option{noAction},
	priority:       essential,
	decide: func(v *view) (model.Decision, bool) {
		for _, m := range []*model.Machine{v.restarting, v.leaver} {
			if !v.holdsVirtualIP(m) || m.Paused || v.Cluster.VirtualIP.Returns >= maxReturns {
				continue
			}
			if heirs := v.heirsOf(m); len(heirs) > 0 {
				return do(model.MoveVirtualIP{From: m.Name, To: heirs[v.Cluster.VirtualIP.Returns%len(heirs)].Name})
			}
		}
		return pass()
	},
}

// heirsOf returns the servers that can take the virtual IP, the best one first. Another deleted server is an heir only
// if the holder can't wait for a replacement.
func (v *view) heirsOf(holder *model.Machine) []*model.Machine {
	canWait := v.stageOf(holder) == beforeDrain && holder.ServesAPI().MayBe()
	var out []*model.Machine
	for _, m := range v.machines {
		member, listed := v.MemberOf(m.Name)
		hasData := (listed && member.HealthyVoter()) || !v.ControlPlane.HasMembers()
		works := m.ServesAPI().IsYes() && !v.removalIsUnderWay(m) && hasData
		leavesLater := m != v.leaver && v.stageOf(m) == beforeDrain
		stays := !m.Deleting || (leavesLater && !canWait)
		isCandidate := m != holder && !m.Restarting() && v.Cluster.VirtualIP.Candidates[m.Name] != ""
		if isCandidate && works && stays {
			out = append(out, m)
		}
	}
	slices.SortStableFunc(out, func(a, b *model.Machine) int { return cmp.Compare(v.heirRank(a), v.heirRank(b)) })
	return out
}
