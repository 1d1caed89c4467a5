package reporttest

import (
	"slices"
	"time"

	"github.com/drover-project/drover/internal/model"
)

// The versions of up-to-date and of outdated servers.
const (
	Version    = "v1.36.3+rke2r1"
	OldVersion = "v1.35.6+rke2r1"
)

// Healthy returns a settled control plane with a server for each name.
func Healthy(now time.Time, namespace, cluster string, servers ...string) *Plane {
	yes := model.Known(true, now)
	p := New(model.Observation{
		Now:          now,
		ControlPlane: model.ControlPlane{Namespace: namespace, Name: cluster + "-cp", Replicas: len(servers), MaxSurge: 1, Version: Version, Initialized: true},
		Cluster:      model.Cluster{Name: cluster, InfrastructureReady: true, Endpoint: "192.0.2.1:6443", Template: yes, Certificates: yes, BootstrapData: yes},
		Etcd:         model.Etcd{Path: model.PortForward, Members: model.Known([]model.Member{}, now)},
	})
	for _, name := range servers {
		p.Join(p.Create(name))
	}
	p.Etcd.Members.Value[len(servers)-1].Leader = true
	return p
}

// Create adds a Machine whose host runs. The pointer is valid until the next call.
func (p *Plane) Create(name string) *model.Machine {
	p.Machines = append(p.Machines, model.Machine{
		Name: name, UID: name, Created: p.Now, Version: Version, PreDrainHook: true, PreTerminateHook: true, InfrastructureReady: true, NodeAbsent: true,
	})
	return &p.Machines[len(p.Machines)-1]
}

// Join makes a Machine a healthy server.
func (p *Plane) Join(m *model.Machine) {
	yes := model.Known(true, p.Now)
	m.NodeName = m.Name
	m.NodeAbsent = false
	m.UnhealthyFor = 0
	m.UnreachableFor = 0
	m.Node = model.Known(model.Node{Exists: true, Ready: model.ConditionTrue}, p.Now)
	m.Components = map[string]model.Fact[bool]{"kube-apiserver": yes, "kube-controller-manager": yes, "kube-scheduler": yes, "etcd": yes}
	members := &p.Etcd.Members.Value
	*members = append(*members, model.Member{ID: uint64(len(*members) + 1), Name: m.Name + "-5f1c0a9e", Machine: m.Name, Answers: yes, NodeReady: model.ConditionTrue})
}

// Outdate gives the first n servers an older version.
func (p *Plane) Outdate(n int) {
	for i := range n {
		p.Machines[i].Version = OldVersion
		p.Machines[i].Outdated = []string{"version " + OldVersion + ", desired " + Version}
	}
}

// Replace lets a new server join, and deletes the first server up to a phase after the pre-drain hook.
func (p *Plane) Replace(replacement string, phase model.Phase) *model.Machine {
	p.Join(p.Create(replacement))
	m := &p.Machines[0]
	m.Deleting = true
	m.Phase = phase
	m.PreDrainHook = false
	if phase.PastHooks() {
		m.PreTerminateHook = false
		p.Etcd.Members.Value = p.Etcd.Members.Value[1:]
	}
	return m
}

// Disconnect makes the workload cluster unreachable, until the result is called.
func (p *Plane) Disconnect() (reconnect func()) {
	const why = "no connection to the workload cluster"
	etcd := p.Etcd
	machines := slices.Clone(p.Machines)
	p.Etcd = model.Etcd{Members: model.Unknown[[]model.Member](why, p.Now)}
	for i := range p.Machines {
		m := &p.Machines[i]
		m.Node = model.Unknown[model.Node](why, p.Now)
		m.Components = map[string]model.Fact[bool]{"kube-apiserver": model.Unknown[bool](why, p.Now)}
		m.NodeAbsent = false
		m.Remaining = nil
	}
	return func() {
		p.Etcd = etcd
		p.Machines = machines
	}
}
