package observe

import (
	"context"
	"net/url"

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
			comparePeerURLs(s, m, member.PeerURLs)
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
				comparePeerURLs(s, m, peerURLs[survivor.ID])
			}
		}
	}
}

// comparePeerURLs records that a Machine lacks the address of its member. RKE2 gives a member one URL.
func comparePeerURLs(s *scope.Scope, m *model.Machine, peerURLs []string) {
	if len(peerURLs) != 1 {
		return
	}
	peer, err := url.Parse(peerURLs[0])
	if err != nil {
		return
	}
	if other := workload.OtherAddress(s.Machines[m.Name], peer.Hostname()); other != "" {
		m.Drift.PreviousAddress, m.Drift.Address = peer.Hostname(), other
	}
}
