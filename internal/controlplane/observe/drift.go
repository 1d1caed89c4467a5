package observe

import (
	"context"
	"net/netip"
	"net/url"
	"slices"

	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"

	"github.com/drover-project/drover/internal/input/address"
	"github.com/drover-project/drover/internal/management/scope"
	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/quorum"
	"github.com/drover-project/drover/internal/workload"
	"github.com/drover-project/drover/internal/workload/connect"
)

// findDrift marks the servers whose host has another name or address. It sends no request.
func findDrift(s *scope.Scope, w workloadView, observed *model.Observation) {
	members := observed.Etcd.Members.Value
	for i := range observed.Machines {
		m := &observed.Machines[i]
		if m.NodeName == "" {
			continue
		}
		if !m.Deleting {
			m.Drift = workload.TwinOf(s.Machines[m.Name], w.nodes)
		}
		for j := range members {
			if member := &members[j]; member.Machine == m.Name && hasMoved(s.Machines[m.Name], *m, *member) {
				markMoved(m, *member, members)
				discount(member, m.Drift.PreviousAddress)
			}
		}
	}
}

// hasMoved reports whether the host of a member has another address.
func hasMoved(machine *clusterv1.Machine, m model.Machine, member model.Member) bool {
	previous, present := changeOfAddress(member)
	// Users can set the client URL too, so a second sign is needed. A host with another address gets no API server, so
	// its kubelet stops. Its Node stays Ready for about a minute, and a host may boot faster. Then the provider is that sign.
	isReported := slices.ContainsFunc(machine.Status.Addresses, func(a clusterv1.MachineAddress) bool { return address.SameHost(a.Address, previous) })
	hasJustMoved := member.Path == model.ClientPort && !isReported
	return present != "" && (m.KubeletReports().IsNo() || hasJustMoved)
}

// markMoved gives a Machine the two addresses of its member.
func markMoved(m *model.Machine, member model.Member, members []model.Member) {
	m.Drift.PreviousAddress, m.Drift.Address = changeOfAddress(member)
	m.Drift.IsOnlyVoter = !member.Learner && len(quorum.Voters(members)) == 1
}

// discount makes a member with another address unreachable. Such a member may respond and vote, but its peers can't
// dial it. So etcd counts it as down, and refuses a replacement (etcd-io/etcd: etcdserver, mayAddMember).
func discount(member *model.Member, previous string) {
	if member.Responds().IsYes() {
		member.Answers = model.Unknown[bool]("its peers dial the previous address "+previous, member.Answers.At)
		member.Path = ""
	}
}

// findMovedSurvivors reads the member list while no API server responds. etcd runs at a new address, but RKE2 starts no
// API server until the member list has that address (k3s-io/k3s: pkg/etcd, Test). Without an API server there is no
// second sign, so the result only explains the outage.
func findMovedSurvivors(ctx context.Context, survivors connect.Survivors, observed *model.Observation) {
	if len(survivors.Members) == 0 {
		return
	}
	listed, err := survivors.KnownMembers(ctx, survivors.Members[0].Node)
	if err != nil {
		return
	}
	var voters []model.Member
	for _, member := range listed {
		if !member.Learner {
			voters = append(voters, model.Member{ID: member.ID, PeerURLs: member.PeerURLs, ClientURLs: member.ClientURLs})
		}
	}
	for _, survivor := range survivors.Members {
		i := slices.IndexFunc(observed.Machines, func(m model.Machine) bool { return m.NodeName == survivor.Node })
		j := slices.IndexFunc(voters, func(v model.Member) bool { return v.ID == survivor.ID })
		if i < 0 || j < 0 {
			continue
		}
		m := &observed.Machines[i]
		runsAPIServer := m.Components[workload.APIServer].Value
		if _, present := changeOfAddress(voters[j]); present != "" && !runsAPIServer {
			markMoved(m, voters[j], voters)
		}
	}
}

// changeOfAddress returns the address at which a member has joined, and the one at which it has last started. Both are
// empty unless they differ. RKE2 builds both URLs from the address of the host (k3s-io/k3s: pkg/etcd, peerURL and
// clientURL). etcd keeps the peer URL, but publishes the client URL at each start, before it serves a client
// (etcd-io/etcd: etcdserver, publishV3).
func changeOfAddress(member model.Member) (previous, present string) {
	peer, client := onlyAddress(member.PeerURLs), onlyAddress(member.ClientURLs)
	// During a reset, RKE2 publishes the loopback address (k3s-io/k3s: pkg/etcd, advertiseClientURLs).
	namesNoHost := client.IsUnspecified() || client == netip.AddrFrom4([4]byte{127, 0, 0, 1}) || client == netip.IPv6Loopback()
	if !peer.IsValid() || !client.IsValid() || namesNoHost || peer == client {
		return "", ""
	}
	return peer.String(), client.String()
}

// onlyAddress returns the IP address in a list of one URL, as RKE2 writes it. For any other list, the result is invalid.
func onlyAddress(urls []string) netip.Addr {
	if len(urls) != 1 {
		return netip.Addr{}
	}
	parsed, err := url.Parse(urls[0])
	if err != nil {
		return netip.Addr{}
	}
	ip, _ := netip.ParseAddr(parsed.Hostname())
	return ip.Unmap()
}
