package plan

import (
	"fmt"
	"strings"

	"github.com/drover-project/drover/internal/model"
)

// joinProblem is what the infrastructure machine or a Node shows about a new server that has no Node.
type joinProblem struct {
	// what completes "waits for".
	what, unblock string
	// remedies are nil for those of every join.
	remedies []model.WaitRemedy
	// needsOperator is true if waiting does not help.
	needsOperator bool
}

// applyTo returns the wait with the remedies and the urgency of the problem.
func (o joinProblem) applyTo(w model.Wait) model.Wait {
	w.NeedsOperator = w.NeedsOperator || o.needsOperator
	if o.remedies != nil {
		w.Remedies = o.remedies
	}
	return w
}

// problemOf returns the problem of a new server. The second result is false if nothing shows one.
func (v *view) problemOf(m *model.Machine) (joinProblem, bool) {
	switch {
	case m.HostGone().IsYes():
		return joinProblem{}, false
	case m.HasOtherProviderID():
		return v.otherProviderID(m), true
	case m.BootstrapFailed():
		return v.failedBootstrap(m), true
	case !m.InfrastructureReady && m.Host != nil:
		return v.notProvisioned(m), true
	case m.InfrastructureReady && m.UnlinkedNode != nil:
		return missingProviderID(m.UnlinkedNode), true
	default:
		return joinProblem{}, false
	}
}

// startingWait is the wait for a server that starts the cluster. role completes "Machine NAME".
func (v *view) startingWait(m *model.Machine, role string) model.Wait {
	w := v.joiningWait(m, "")
	w.Message = fmt.Sprintf("Machine %s %s; its API server has not responded yet%s", m.Name, role, hostReport(m))
	o, found := v.problemOf(m)
	if found {
		w.Message = fmt.Sprintf("Machine %s %s and waits for %s", m.Name, role, o.what)
	}
	w.Message += startProblems(m)
	_, hasMember := v.MemberOf(m.Name)
	switch {
	case m.HostGone().IsYes() || m.UnlinkedNode != nil || hasMember:
	case m.InfrastructureReady && !found:
		w.Blockers[0].Unblock = "wait; if RKE2 does not start, read " + logsOnHost(m)
		if w.NeedsOperator {
			w.Blockers[0].Unblock += ". Then repair the server, or correct the spec and delete the Machine"
		}
	case m.Host != nil && (m.Host.BootstrapFailed || m.Host.Address != ""):
		// The advice is that of the problem. Some providers report a host as provisioned only after RKE2 has started.
		w.Message += ". If RKE2 does not start, read " + logsOnHost(m)
	}
	return w
}

// logsOnHost lists the logs of a server's start, in the order of the start. RKE2 writes the logs of containerd and of
// the kubelet to files (rancher/rke2: pkg/cli/defaults; k3s-io/k3s: pkg/agent/config). /var/log/pods has those of etcd and
// kube-apiserver.
func logsOnHost(m *model.Machine) string {
	host, files := "the host", "agent/containerd/containerd.log and agent/logs/kubelet.log in RKE2's data directory"
	if m.Host != nil {
		host = hostName(m)
	}
	if m.Host != nil && m.Host.DataDir != "" {
		files = m.Host.DataDir + "/agent/containerd/containerd.log, " + m.Host.DataDir + "/agent/logs/kubelet.log"
	}
	return "on " + host + ": /run/cluster-api/bootstrap.log, journalctl -u rke2-server, " + files + ", /var/log/pods"
}

// startProblems returns what may keep a server from starting as the end of a message, empty for nothing.
func startProblems(m *model.Machine) string {
	if len(m.StartProblems) == 0 {
		return ""
	}
	return "; a possible cause: " + strings.Join(m.StartProblems, "; ")
}

// hostReport returns the text of the infrastructure provider as the end of a message, empty for none.
func hostReport(m *model.Machine) string {
	if m.Host == nil || m.Host.Text == "" {
		return ""
	}
	return "; " + m.Host.Object + " reports: " + m.Host.Text
}

func hostName(m *model.Machine) string {
	if m.Host.Address == "" {
		return "the host"
	}
	return "host " + m.Host.Address
}

func (v *view) failedBootstrap(m *model.Machine) joinProblem {
	o := joinProblem{
		what:     "its bootstrap, which has failed on " + hostName(m) + hostReport(m),
		unblock:  "read /run/cluster-api/bootstrap-failure on " + hostName(m),
		remedies: []model.WaitRemedy{model.RemedyRepairServer, model.RemedyCheckInfrastructure, model.RemedyChangeSpec}, needsOperator: true,
	}
	// A host with a member or a Node has the Machine's own data, which must not be cleaned.
	if _, listed := v.MemberOf(m.Name); !listed && m.UnlinkedNode == nil {
		o.unblock += ". If the failed step is \"look for data of another Machine\", clean the host: a new Machine may get the same host. " +
			"If there is no such file, check the log of the infrastructure provider"
	}
	o.unblock += ". Correct the cause; unless the provider tries again, then run the script again or delete the Machine"
	return o
}

func (v *view) notProvisioned(m *model.Machine) joinProblem {
	o := joinProblem{
		what:     "its infrastructure to be provisioned" + hostReport(m),
		unblock:  "wait for the infrastructure provider, or correct what " + m.Host.Object + " reports; if a change of the spec is the cause, set the spec back",
		remedies: []model.WaitRemedy{model.RemedyCheckInfrastructure, model.RemedyChangeSpec},
	}
	if m.Host.Text == "" {
		o.what += "; " + m.Host.Object + " reports no reason"
		o.unblock = "wait for the infrastructure provider, or check its log; some providers report a host only after its bootstrap (/run/cluster-api/bootstrap.log on " +
			hostName(m) + ")"
	}
	// Metal3 provisions a Machine only after a look at the provider ID of its Node.
	if n := m.UnlinkedNode; n != nil && n.FromRKE2 {
		o.what += "; " + nodeProviderID(n)
		o.unblock = "wait for the infrastructure provider; if the provider refuses the Node's ID, " + v.providerIDAdvice(m)
	}
	if worker := v.Workers.KeptHost; worker != "" && m.Restored && m.UnlinkedNode == nil {
		o.what += "; the deleted worker " + worker + " keeps its host until the restore has ended (if no host is free: " +
			model.RunbookWorkerKeepsHost + ")"
	}
	return o
}

func (v *view) otherProviderID(m *model.Machine) joinProblem {
	return joinProblem{
		what:     "a Node with the provider ID " + m.UnlinkedNode.MachineProviderID + ", but " + nodeProviderID(m.UnlinkedNode),
		unblock:  "the provider ID of a Node can't change: " + v.providerIDAdvice(m),
		remedies: []model.WaitRemedy{model.RemedyChangeSpec, model.RemedyDeleteMachine}, needsOperator: true,
	}
}

func nodeProviderID(n *model.UnlinkedNode) string {
	text := "Node " + n.Name + " on its host has the provider ID " + n.ProviderID
	if n.FromRKE2 && !n.KubeletArgument {
		text += " from RKE2's cloud controller"
	}
	return text
}

// providerIDAdvice says how the next server gets the right provider ID. All servers must agree on whether RKE2's cloud
// controller runs, so only a new cluster can disable the controller. An ID from the kubelet takes precedence.
func (v *view) providerIDAdvice(m *model.Machine) string {
	const setArgument = "add provider-id to agentConfig.kubelet.extraArgs"
	replace := ", and delete the Machine"
	if v.isOnlyVoter(m) && !m.Restored {
		replace += ": a new server on another host then takes over the data"
	}
	isNewCluster := len(v.machines) == 1 && !m.Restored
	switch n := m.UnlinkedNode; {
	case n.KubeletArgument && !m.UpToDate():
		return "check the kubelet argument provider-id in the current spec" + replace
	case n.KubeletArgument:
		return "correct the kubelet argument provider-id" + replace
	case n.FromRKE2 && isNewCluster:
		return "if you need no data of the cluster, create the cluster again with cloudController in serverConfig.disableComponents.kubernetesComponents. Otherwise " +
			setArgument + replace
	case n.FromRKE2:
		return setArgument + replace + "; serverConfig.disableComponents can turn cloudController off only for a new cluster"
	default:
		return "correct the cloud controller or the kubelet configuration that has set the ID" + replace
	}
}

// missingProviderID is for a Node without an ID, which a cloud controller or the infrastructure provider may still set.
func missingProviderID(n *model.UnlinkedNode) joinProblem {
	o := joinProblem{
		what: "Node " + n.Name + " to get the provider ID " + n.MachineProviderID + ": the Node has none",
		unblock: "wait until the infrastructure provider sets the ID. If the provider sets none, set spec.providerID of the Node yourself, " +
			"and let the kubelet argument provider-id set the ID on later servers",
	}
	switch {
	case n.Uninitialized:
		o.what += ", and no cloud controller has initialized the Node"
		o.unblock = "wait for the cloud controller manager, or check that its pod runs and read its log"
	case n.KubeletArgument:
		o.unblock = "set spec.providerID of the Node yourself, and check the value of the kubelet argument provider-id for later servers"
	}
	o.unblock += "; if the host no longer runs, delete the Machine"
	return o
}
