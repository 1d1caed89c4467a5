package observe

import (
	"context"
	"net/url"

	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"

	"github.com/drover-project/drover/internal/management/scope"
	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/workload"
	"github.com/drover-project/drover/internal/workload/connect"
)

// findDrift marks the servers whose host has another name or address. It sends no request.
func findDrift(s *scope.Scope, w workloadView, observed *model.Observation) {
	for i := range observed.Machines {
		m := &observed.Machines[i]
		if m.NodeName == "" {
			continue
		}
		if !m.Deleting {
			m.Drift = workload.TwinOf(s.Machines[m.Name], w.nodes)
		}
		for j := range observed.Etcd.Members.Value {
			if member := &observed.Etcd.Members.Value[j]; member.Machine == m.Name && mayHaveMoved(m, member) {
				findMovedMember(s.Machines[m.Name], &m.Drift, member)
			}
		}
	}
}

// mayHaveMoved reports whether nothing shows that the kubelet of a server works. A host with another address gets no API
// server, so beside a working kubelet, the provider has only left out a network. The Node alone does not show that: it
// stays Ready for almost a minute, and a host may boot faster.
func mayHaveMoved(m *model.Machine, member *model.Member) bool {
	respondsPastKubelet := member.Path == model.ClientPort
	return m.KubeletReports().IsNo() || respondsPastKubelet
}

// findMovedMember makes the member of a Machine unreachable if its host has another address. Such a member may respond
// and vote, but its peers can't dial it. So etcd counts it as down, and refuses a replacement (etcd-io/etcd: etcdserver,
// mayAddMember).
func findMovedMember(m *clusterv1.Machine, drift *model.Drift, member *model.Member) {
	previous, address := changeOfAddress(m, member.PeerURLs)
	if address == "" {
		return
	}
	drift.PreviousAddress, drift.Address = previous, address
	if member.Responds().IsYes() {
		member.Answers = model.Unknown[bool]("its peers dial the previous address "+previous, member.Answers.At)
		member.Path = ""
	}
}

// findMovedSurvivors compares the addresses while no API server responds. etcd runs at a new address, but RKE2 starts no
// API server until the member list has that address (k3s-io/k3s: pkg/etcd, Test).
func findMovedSurvivors(ctx context.Context, s *scope.Scope, survivors connect.Survivors, observed *model.Observation) {
	if len(survivors.Members) == 0 {
		return
	}
	listed, err := survivors.KnownMembers(ctx, survivors.Members[0].Node)
	if err != nil {
		return
	}
	peerURLs := map[uint64][]string{}
	for _, member := range listed {
		peerURLs[member.ID] = member.PeerURLs
	}
	for _, survivor := range survivors.Members {
		for i := range observed.Machines {
			if m := &observed.Machines[i]; m.NodeName == survivor.Node && !m.Components[workload.APIServer].Value {
				m.Drift.PreviousAddress, m.Drift.Address = changeOfAddress(s.Machines[m.Name], peerURLs[survivor.ID])
			}
		}
	}
}

// changeOfAddress returns the address of a member and the one that its Machine has instead. Both are empty unless they
// differ. RKE2 gives a member one URL.
func changeOfAddress(m *clusterv1.Machine, peerURLs []string) (previous, address string) {
	if len(peerURLs) != 1 {
		return "", ""
	}
	peer, err := url.Parse(peerURLs[0])
	if err != nil {
		return "", ""
	}
	address = workload.OtherAddress(m, peer.Hostname())
	if address == "" {
		return "", ""
	}
	return peer.Hostname(), address
}
