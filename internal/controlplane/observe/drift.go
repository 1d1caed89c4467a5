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
	"github.com/drover-project/drover/internal/workload/etcd"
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
			if members[j].Machine == m.Name {
				findMovedMember(s.Machines[m.Name], m, &members[j], len(quorum.Voters(members)))
			}
		}
	}
}

// findMovedMember makes the member of a Machine unreachable if its host has another address. Such a member may respond
// and vote, but its peers can't dial it. So etcd counts it as down, and refuses a replacement (etcd-io/etcd: etcdserver,
// mayAddMember).
func findMovedMember(machine *clusterv1.Machine, m *model.Machine, member *model.Member, voters int) {
	previous, present := changeOfAddress(member.PeerURLs, member.ClientURLs)
	if present == "" {
		return
	}
	// Users can set the client URL too, so a second sign is needed. A host with another address gets no API server, so
	// its kubelet stops. Its Node stays Ready for about a minute, and a host may boot faster. Then the provider is that sign.
	isReported := slices.ContainsFunc(machine.Status.Addresses, func(a clusterv1.MachineAddress) bool { return address.SameHost(a.Address, previous) })
	hasJustMoved := member.Path == model.ClientPort && !isReported
	if !m.KubeletReports().IsNo() && !hasJustMoved {
		return
	}
	m.Drift.PreviousAddress, m.Drift.Address, m.Drift.IsOnlyVoter = previous, present, voters == 1 && !member.Learner
	if member.Responds().IsYes() {
		member.Answers = model.Unknown[bool]("its peers dial the previous address "+previous, member.Answers.At)
		member.Path = ""
	}
}

// findMovedSurvivors reads the member list while no API server responds. etcd runs at a new address, but RKE2 starts no
// API server until the member list has that address (k3s-io/k3s: pkg/etcd, Test).
func findMovedSurvivors(ctx context.Context, survivors connect.Survivors, observed *model.Observation) {
	if len(survivors.Members) == 0 {
		return
	}
	listed, err := survivors.KnownMembers(ctx, survivors.Members[0].Node)
	if err != nil {
		return
	}
	voters := map[uint64]etcd.Member{}
	for _, member := range listed {
		if !member.Learner {
			voters[member.ID] = member
		}
	}
	for _, survivor := range survivors.Members {
		previous, present := changeOfAddress(voters[survivor.ID].PeerURLs, voters[survivor.ID].ClientURLs)
		i := slices.IndexFunc(observed.Machines, func(m model.Machine) bool { return m.NodeName == survivor.Node })
		if present == "" || i < 0 {
			continue
		}
		if m := &observed.Machines[i]; !m.Components[workload.APIServer].Value {
			m.Drift.PreviousAddress, m.Drift.Address, m.Drift.IsOnlyVoter = previous, present, len(voters) == 1
		}
	}
}

// changeOfAddress returns the address at which a member has joined, and the one at which it has last started. Both are
// empty unless they differ. RKE2 builds both URLs from the address of the host (k3s-io/k3s: pkg/etcd, peerURL and
// clientURL). etcd keeps the peer URL, but publishes the client URL at each start, before it serves a client
// (etcd-io/etcd: etcdserver, publishV3).
func changeOfAddress(peerURLs, clientURLs []string) (previous, present string) {
	peer, client := onlyAddress(peerURLs), onlyAddress(clientURLs)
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
