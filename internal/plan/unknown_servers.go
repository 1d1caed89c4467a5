package plan

import (
	"fmt"
	"slices"
	"strings"

	"github.com/drover-project/drover/internal/model"
)

const deleteEmptyMachine = "delete the Machine if it has no server with data that you need"

// unknownServer is a server of the cluster that has no Machine of the control plane.
type unknownServer struct {
	kind, name string
	// member is the name of the etcd member, empty for none.
	member string
	// runs is false for a server that gives no sign of life, and may come back.
	runs bool
	// mayPass is true while a Machine may still turn out to be that of the server, or the Node may be about to fall silent.
	mayPass bool
}

// unknownServers returns all servers without a Machine, including those that the user has declared as unmanaged.
func (v *view) unknownServers() []unknownServer {
	var out []unknownServer
	for _, name := range v.ControlPlane.ForeignMachines {
		out = append(out, unknownServer{kind: "Machine", name: name, runs: true})
	}
	for i := range v.Etcd.Members.Value {
		if m := &v.Etcd.Members.Value[i]; m.Machine == "" && m.Started() {
			out = append(out, v.serverOfMember(m))
		}
	}
	// Without members, only the provider ID links a Node to its Machine, and a new Node may lack that ID.
	joining := 0
	if len(v.UnmatchedNodes) > 0 {
		joining = v.CountMachines(func(m model.Machine) bool { return mayTakeNode(&m) })
	}
	for _, n := range v.UnmatchedNodes {
		if n.Machine == "" && joining > 0 {
			joining--
			continue
		}
		out = append(out, unknownServer{kind: "Node", name: n.Name, runs: true, mayPass: n.For < model.FailureAfter})
	}
	return out
}

func (v *view) serverOfMember(m *model.Member) unknownServer {
	out := unknownServer{kind: "Node", name: m.Node, member: m.Name}
	if m.Node == "" {
		out.kind = model.BlockerMember
		out.name = m.Name
	}
	responds := m.Leader || m.Responds().IsYes()
	out.runs = responds || m.NodeReady == model.ConditionTrue
	out.mayPass = m.UnmatchedFor < UnmatchedGrace && (!responds || slices.ContainsFunc(v.machines, mayTakeNode))
	return out
}

// runningServers returns the unknownServers that give a sign of life.
func (v *view) runningServers() []unknownServer {
	return slices.DeleteFunc(v.unknownServers(), func(s unknownServer) bool { return !s.runs })
}

// unaccounted returns the servers that the user has not declared as unmanaged.
func (v *view) unaccounted(servers []unknownServer) []unknownServer {
	declared := v.ControlPlane.UnmanagedServers
	return slices.DeleteFunc(servers, func(s unknownServer) bool {
		return slices.Contains(declared, s.name) || slices.Contains(declared, s.member)
	})
}

// describeServers returns a sentence about servers without a Machine.
func describeServers(servers []unknownServer) string {
	var names []string
	for _, s := range servers {
		names = append(names, s.kind+" "+s.name)
	}
	if len(servers) == 1 {
		return names[0] + " is a server that the control plane does not own"
	}
	return strings.Join(names, ", ") + " are servers that the control plane does not own"
}

// unknownServersWait is the wait for servers without a Machine. what is the consequence.
func unknownServersWait(servers []unknownServer, what string) model.Wait {
	w := model.Wait{Cause: model.CauseWork, Message: describeServers(servers) + ": " + what, Recheck: shortly}
	for _, s := range servers {
		w.Blockers = append(w.Blockers, s.blocker())
	}
	if slices.ContainsFunc(servers, func(s unknownServer) bool { return !s.mayPass }) {
		return forOperator(w, model.CausePrerequisite, model.RemedyCorrectBlocker)
	}
	for i := range w.Blockers {
		w.Blockers[i].Unblock = "wait until a Machine has the server, or the server has stopped"
	}
	return w
}

func (s unknownServer) blocker() model.Blocker {
	way := "restore its Machine from a newer backup"
	if s.kind == "Machine" {
		way = "make the control plane its controller (metadata.ownerReferences), " + deleteEmptyMachine
	}
	return model.Blocker{Kind: s.kind, Name: s.name, Unblock: fmt.Sprintf(
		"%s, or add %s to the annotation rke2.controlplane.cluster.x-k8s.io/unmanaged-servers of the control plane", way, s.name)}
}

// otherServerRuns returns the wait of a server that would start a cluster. Unmanaged servers count too.
func (v *view) otherServerRuns(what string) (model.Wait, bool) {
	servers := v.runningServers()
	if len(servers) == 0 {
		return model.Wait{}, false
	}
	w := unknownServersWait(servers, what)
	for i, s := range servers {
		w.Blockers[i].Unblock = "stop the server only if you do not need its data; otherwise give the server a Machine of the control plane"
		if s.kind == "Machine" {
			w.Blockers[i].Unblock = "make the control plane its controller (metadata.ownerReferences), or " + deleteEmptyMachine
		}
	}
	return w, true
}
