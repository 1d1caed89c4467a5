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
		if m.Deleting || m.NodeName == "" {
			continue
		}
		m.Drift = workload.TwinOf(s.Machines[m.Name], w.nodes)
		apiServer := m.Components[workload.APIServer]
		if member, listed := observed.MemberOf(m.Name); listed && !apiServer.Value {
			m.Drift.PreviousAddress, m.Drift.Address = changeOfAddress(s.Machines[m.Name], member.PeerURLs)
		}
	}
}

// findMovedMembers makes each member unreachable whose host has another address, also if its Machine is being deleted.
// Such a member may respond and vote, but its peers can't dial it. So etcd counts it as down, and refuses a replacement
// (etcd-io/etcd: etcdserver, mayAddMember). The host gets no API server. So if the kubelet reports, or has yet to
// register, the provider may only have left out a network.
func findMovedMembers(s *scope.Scope, observed *model.Observation) {
	for i := range observed.Etcd.Members.Value {
		member := &observed.Etcd.Members.Value[i]
		m, _ := observed.MachineByName(member.Machine)
		kubeletHasStopped := m.NodeName != "" && m.KubeletReports().IsNo()
		if !kubeletHasStopped || !member.Responds().IsYes() {
			continue
		}
		if previous, _ := changeOfAddress(s.Machines[m.Name], member.PeerURLs); previous != "" {
			member.Answers = model.Unknown[bool]("its peers dial the previous address "+previous, member.Answers.At)
			member.Path = ""
		}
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
			if m := &observed.Machines[i]; m.NodeName == survivor.Node && !m.Deleting && !m.Components[workload.APIServer].Value {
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
