// Package quorum answers whether an etcd member may be removed, lost or added
// without a loss of quorum.
//
// Only voters count. A member with an unknown state counts as unhealthy, so that
// the answers are always safe. The rules are those of etcd's strict
// reconfiguration check (etcd 3.6, server/etcdserver), and were verified against
// real members.
package quorum

import (
	"fmt"
	"slices"
	"strings"

	"github.com/drover-project/drover/internal/model"
)

// Verdict is the answer to a question about the membership.
type Verdict struct {
	OK bool
	// Why is the reason with the numbers, as a sentence. Why may be empty if OK is
	// true.
	Why string
	// Members are the members that prevent OK, if any.
	Members []model.Member
}

// Size returns the number of votes that a quorum of n voters needs.
func Size(n int) int { return n/2 + 1 }

// Voters returns the members that count for the quorum, healthy or not.
func Voters(members []model.Member) []model.Member {
	return filter(members, model.Member.Voter)
}

// HealthyVoters returns the voters that are known to be healthy.
func HealthyVoters(members []model.Member) []model.Member {
	return filter(members, model.Member.HealthyVoter)
}

// Has reports whether the members have quorum now.
func Has(members []model.Member) Verdict {
	voters, healthy := count(members, noMember)
	v := Verdict{OK: voters > 0 && healthy >= Size(voters)}
	if !v.OK {
		v.Why = fmt.Sprintf("%d of %d voters are healthy, %d are required", healthy, voters, Size(voters))
		v.Members = unhealthyVoters(members)
	}
	return v
}

// AfterRemoval reports whether the other members have quorum after the removal
// of a member. The last voter can never be removed.
//
// The removal itself requires quorum. A list with a healthy member comes from a
// linearizable read, which proves the quorum: if the other voters are one too few,
// an unreachable member has given the missing vote.
func AfterRemoval(members []model.Member, id uint64) Verdict {
	voters, healthy := count(members, id)
	down := slices.ContainsFunc(members, func(m model.Member) bool { return m.ID == id && m.Answers.Known && !m.Answers.Value })
	if now := Has(members); !now.OK && down {
		now.Why = "a removal requires quorum: " + now.Why
		return now
	}
	if voters == 0 {
		return Verdict{Why: "the member is the last voter, and its removal would delete all data"}
	}
	v := Verdict{OK: healthy >= Size(voters)}
	if !v.OK {
		v.Why = fmt.Sprintf("after the removal, %d of %d voters would be healthy, %d are required", healthy, voters, Size(voters))
		v.Members = unhealthyVoters(without(members, id))
	}
	return v
}

// AfterLoss reports whether the members keep quorum if a member stops without
// having been removed. The answer determines whether Drover may request the
// removal from RKE2, because RKE2 stops and removes the member at the same time.
func AfterLoss(members []model.Member, id uint64) Verdict {
	voters, _ := count(members, noMember)
	_, healthy := count(members, id)
	v := Verdict{OK: healthy >= Size(voters)}
	if !v.OK {
		v.Why = fmt.Sprintf("without the member, %d of %d voters would be healthy, %d are required", healthy, voters, Size(voters))
	}
	return v
}

// AfterJoinAndLoss reports whether the members keep quorum if a new member
// joins, becomes a voter and stops without having been removed. etcd accepts no
// new member while a voter is down, so voters that are down do not count. An
// unreachable voter may be healthy, and counts.
func AfterJoinAndLoss(members []model.Member) Verdict {
	healthy, all := 0, 1
	for _, m := range Voters(members) {
		if m.Healthy() {
			healthy++
		}
		if down := m.Answers.Known && !m.Answers.Value; !down {
			all++
		}
	}
	v := Verdict{OK: healthy >= Size(all)}
	if !v.OK {
		v.Why = fmt.Sprintf("after a join and the loss of the new voter, %d of %d voters would be healthy, %d are required", healthy, all, Size(all))
	}
	return v
}

// Join reports whether etcd accepts another member. etcd rejects new members
// while a voter is down, and a second learner.
func Join(members []model.Member) Verdict {
	if down := unhealthyVoters(members); len(down) > 0 {
		return Verdict{
			Why:     fmt.Sprintf("etcd accepts no new member while a voter is unhealthy: %s", labels(down)),
			Members: down,
		}
	}
	if learners := filter(members, func(m model.Member) bool { return m.Learner }); len(learners) > 0 {
		return Verdict{
			Why:     fmt.Sprintf("etcd accepts only one learner at a time: %s", labels(learners)),
			Members: learners,
		}
	}
	return Verdict{OK: true, Why: "all voters are healthy and no member is joining"}
}

// noMember is an ID that etcd never assigns.
const noMember = 0

// count returns the number of voters and of healthy voters, without one member.
func count(members []model.Member, without uint64) (voters, healthy int) {
	for i := range members {
		if members[i].ID == without || !members[i].Voter() {
			continue
		}
		voters++
		if members[i].Healthy() {
			healthy++
		}
	}
	return voters, healthy
}

func unhealthyVoters(members []model.Member) []model.Member {
	return filter(members, func(m model.Member) bool {
		return m.Voter() && !m.Healthy()
	})
}

func without(members []model.Member, id uint64) []model.Member {
	return filter(members, func(m model.Member) bool { return m.ID != id })
}

func filter(members []model.Member, keep func(model.Member) bool) []model.Member {
	var out []model.Member
	for _, m := range members {
		if keep(m) {
			out = append(out, m)
		}
	}
	return out
}

func labels(members []model.Member) string {
	names := make([]string, 0, len(members))
	for _, m := range members {
		names = append(names, m.Label())
	}
	return strings.Join(names, ", ")
}
