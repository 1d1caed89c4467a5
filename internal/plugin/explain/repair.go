package explain

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/quorum"
)

// Repair is a problem that only an operator can end on a host, with the steps in their order.
type Repair struct {
	// Machine is empty for a problem of all servers.
	Machine string       `json:"machine,omitzero"`
	Problem string       `json:"problem"`
	Steps   []RepairStep `json:"steps"`
}

// RepairStep is an instruction. Its Command is for a shell, and empty for none.
type RepairStep struct {
	Text    string `json:"text"`
	Command string `json:"command,omitzero"`
}

// Worker is a worker Machine whose host has drifted.
type Worker struct {
	Machine, Node string
	Drift         model.Drift
}

const (
	dropIns   = "/etc/rancher/rke2/config.yaml.d"
	quotaFile = dropIns + "/99-etcd-quota.yaml"
	onHost    = "on the host, run"
	// quotaStep is the unit of a proposed quota, in bytes.
	quotaStep = 64 << 20
)

// repairs returns the Repairs of etcd, servers and workers.
func repairs(in Input) []Repair {
	s := &in.Observation
	var out []Repair
	if s.Etcd.IsFull() {
		out = append(out, fullEtcd(s, in.Quota))
	}
	for _, m := range s.Machines {
		switch d := m.Drift; {
		case d.Address != "" && (d.Twin == "" || d.TwinIsLeftOver):
			out = append(out, Repair{m.Name, d.Problem(m.Name, m.NodeName), movedServer(s, m)})
		case d.Twin != "":
			out = append(out, Repair{m.Name, d.Problem(m.Name, m.NodeName), renamed(d, m.NodeName, "rke2-server", s.ControlPlane.HasMembers())})
		}
	}
	for _, w := range in.Workers {
		out = append(out, w.repair())
	}
	return out
}

// repair returns the steps for a worker. They do not claim that the worker has another address, because some providers
// report outdated addresses. RKE2 chooses the address at each start.
func (w Worker) repair() Repair {
	if w.Drift.Twin != "" {
		return Repair{w.Machine, w.Drift.Problem(w.Machine, w.Node), renamed(w.Drift, w.Node, "rke2-agent", false)}
	}
	return Repair{
		w.Machine,
		"Node " + w.Node + " has stopped reporting at " + w.Drift.PreviousAddress + ", and Machine " + w.Machine + " has the address " + w.Drift.Address,
		[]RepairStep{{"if the host has another address, correct node-ip if it is set, and " + onHost, "systemctl restart rke2-agent"}},
	}
}

// renamed gives a host the name of its Node back. The name already has the suffix of with-node-id.
func renamed(d model.Drift, node, service string, hasMember bool) []RepairStep {
	var steps []RepairStep
	if !d.TwinIsLeftOver {
		steps = append(steps, RepairStep{"keep Node " + node + "; " + onHost, fmt.Sprintf(
			`mkdir -p %[1]s && printf 'node-name: "%[2]s"\nwith-node-id: false\n' >%[1]s/99-node-name.yaml && systemctl restart %[3]s`, dropIns, node, service)})
	}
	remove := RepairStep{"when Node " + node + " is Ready, run against the workload cluster", "kubectl delete node " + d.Twin}
	if hasMember {
		// Both Nodes name the same member (k3s-io/k3s: pkg/etcd, onRemove).
		remove.Text += " (with the label, RKE2 would remove the server's etcd member)"
		remove.Command = "kubectl label node " + d.Twin + " node-role.kubernetes.io/etcd- && " + remove.Command
	}
	return append(steps, remove)
}

// movedServer returns the way out for a server with another address. A reset keeps the data, and gives the only member
// the address of its host (k3s-io/k3s: pkg/etcd, Reset). RKE2 refuses a reset while "server" is set.
func movedServer(s *model.Observation, m model.Machine) []RepairStep {
	back := RepairStep{Text: `continue only if journalctl -u rke2-server shows "not a member of the etcd cluster"; ` +
		"if you can, give the host the address " + m.Drift.PreviousAddress + " back, and restart rke2-server"}
	member, _ := s.MemberOf(m.Name)
	// A worker does not learn an address that a server gets while no server responds.
	workers := RepairStep{Text: "give each worker that joined at " + m.Drift.PreviousAddress + " the server https://" + inURL(m.Drift.Address) +
		":9345 (" + model.Manual + "operate/registration.md#a-worker-does-not-come-back)"}
	canLeave := s.Etcd.Members.Known && quorum.AfterRemoval(s.Etcd.Members.Value, member.ID).OK
	state := quorum.StateOf(*s)
	switch {
	case strings.HasPrefix(s.Cluster.Endpoint, inURL(m.Drift.PreviousAddress)+":"):
		return []RepairStep{back, {Text: "there is no other way, because that address is the control-plane endpoint"}}
	case m.Drift.IsOnlyVoter:
		return []RepairStep{back, {
			"otherwise, keep the Machine, and move etcd with its data to the new address: " + onHost,
			"systemctl stop rke2-server && { umask 022; rke2 server --cluster-reset --server=; systemctl start rke2-server; }",
		}, workers}
	case canLeave && m.Deleting:
		return []RepairStep{{Text: "wait: the other servers have the data. As for a failed host, Drover removes the member after " +
			model.FailureAfter.String() + ", and then the replacement joins"}}
	case canLeave:
		return []RepairStep{back, {Text: "otherwise, delete Machine " + m.Name + ": the other servers have the data, and Drover replaces the server"}}
	case !state.Confirmed && !state.Lost:
		return []RepairStep{back, {Text: "otherwise, keep all Machines, and make the cluster reachable first (" + model.Manual +
			"operate/unreachable.md): the next step depends on the other members, which Drover can't read now"}}
	default:
		return []RepairStep{back, {Text: "otherwise, keep all Machines, and repair the other servers that are down; only if they do not " +
			"return, reset etcd by hand (" + model.Manual + "operate/quorum-lost.md#3-reset-etcd-by-hand)"}}
	}
}

// inURL returns an IP address with brackets if it is IPv6. Package address is not pure, so it can't be used here.
func inURL(address string) string {
	if strings.Contains(address, ":") {
		return "[" + address + "]"
	}
	return address
}

// fullEtcd raises the quota without a write to etcd. At each start, RKE2 defragments its member and disarms that member's
// alarm (k3s-io/k3s: pkg/etcd, Test). The first start may still reach the previous etcd, which raises the alarm again.
// RKE2 may not become ready while another member has the alarm, so the command does not wait. Without an alarm,
// Drover restarts the servers, and a restart by hand could cost the quorum.
func fullEtcd(s *model.Observation, desired int64) Repair {
	largest := slices.MaxFunc(s.Etcd.Members.Value, func(a, b model.Member) int { return cmp.Compare(a.Database.SizeBytes, b.Database.SizeBytes) }).Database
	quota := desired
	if hasRoom := desired < 0 || desired > largest.SizeBytes+largest.SizeBytes/4; !hasRoom {
		quota = (2*largest.SizeBytes + quotaStep - 1) / quotaStep * quotaStep
	}
	argument := fmt.Sprintf("quota-backend-bytes=%d", quota)
	inSpec := "add " + argument + " to spec.serverConfig.etcd.customConfig.extraArgs; "
	if quota == desired {
		inSpec = ""
	}
	return Repair{
		Problem: fmt.Sprintf("etcd is full: the database has %d MiB, with %d MiB in use, and Drover can't apply a change without writes",
			largest.SizeBytes>>20, largest.InUseBytes>>20),
		Steps: []RepairStep{
			{"on each server, run", fmt.Sprintf("mkdir -p %s && echo 'etcd-arg+: [%s]' >%s", dropIns, argument, quotaFile)},
			{"while a member has the alarm, run on its server, and wait two minutes", "systemctl restart --no-block rke2-server"},
			{inSpec + "when all servers are up-to-date, run on each server", "rm -f " + quotaFile},
		},
	}
}

func (e Explanation) writeRepairs(p *page) {
	for _, r := range atMost(p, mostBlockingObjects, e.Repairs) {
		p.line(headCause, "%s", r.Problem)
		heading := headWayOut
		for n, step := range r.Steps {
			p.line(heading, "%d. %s", n+1, step.Text)
			heading = ""
			if step.Command != "" {
				p.line("", "$ %s", step.Command)
			}
		}
	}
}
