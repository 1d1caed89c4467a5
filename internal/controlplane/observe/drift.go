package observe

import (
	"context"
	"net/url"
	"slices"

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
		// A host with another address gets no API server. So if the kubelet reports, the provider has only left out a network.
		if m.KubeletReports().IsNo() {
			findMovedMember(s.Machines[m.Name], &m.Drift, observed.Etcd.Members.Value)
		}
	}
}

// findMovedMember makes the member of a Machine unreachable if its host has another address. Such a member may respond
// and vote, but its peers can't dial it. So etcd counts it as down, and refuses a replacement (etcd-io/etcd: etcdserver,
// mayAddMember).
func findMovedMember(m *clusterv1.Machine, drift *model.Drift, members []model.Member) {
	i := slices.IndexFunc(members, func(member model.Member) bool { return member.Machine == m.Name })
	if i < 0 {
		return
	}
	member := &members[i]
	drift.PreviousAddress, drift.Address = changeOfAddress(m, member.PeerURLs)
	if drift.Address != "" && member.Responds().IsYes() {
		member.Answers = model.Unknown[bool]("its peers dial the previous address "+drift.PreviousAddress, member.Answers.At)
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
