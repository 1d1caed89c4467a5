package environment

import (
	"slices"
	"time"

	"github.com/drover-project/drover/internal/model"
)

// Endpoint is how the control-plane endpoint leads to servers. The zero Endpoint leads to any API server that works.
type Endpoint struct {
	// DropsDeleted is true for a load balancer that drops a Machine when its deletion begins.
	DropsDeleted bool
	// VirtualIP is true if kube-vip keeps the address on one server, as long as its host is up.
	VirtualIP bool
	// Shared is true after a move of the virtual IP, until the previous holder has dropped the address.
	Shared bool
}

// VisibleEndpoint is what Drover sees of an Endpoint, while a server leaves or restarts.
type VisibleEndpoint struct{ Down, VirtualIP, Shared bool }

// endpointDown reports whether the endpoint leads to no API server that works, although others may work.
func (w *World) endpointDown() bool {
	if w.Endpoint == (Endpoint{}) || !w.Initialized {
		return false
	}
	return !slices.ContainsFunc(w.Servers[:], func(s Server) bool {
		leadsHere := (w.Endpoint.DropsDeleted && s.Machine == Staying) || s.HoldsAddress
		return leadsHere && s.healthyVoter() && s.Defect != NoAPIServer
	})
}

// hasDetour reports whether Drover reads the cluster at the address of a server if the endpoint is down.
func (w *World) hasDetour() bool { return w.ClientPorts && w.triesDetour() }

func (w *World) triesDetour() bool {
	return slices.ContainsFunc(w.Servers[:], func(s Server) bool {
		return s.Machine == Deleting || records[s.Record].Step == model.StepSwitch
	})
}

// lookAtEndpoint completes a View.
func (w *World) lookAtEndpoint(v *View) {
	if w.Endpoint == (Endpoint{}) {
		return
	}
	if w.endpointDown() {
		v.Endpoint.Down = w.triesDetour()
		if !w.hasDetour() {
			v.EtcdUnknown = true
			v.WorkloadUnknown = true
		}
	}
	mayStop := func(s Server) bool { return s.Machine == Deleting || s.Record.restarting() }
	if w.Endpoint.VirtualIP && slices.ContainsFunc(w.Servers[:], mayStop) {
		v.Endpoint.VirtualIP = true
		v.Endpoint.Shared = w.Endpoint.Shared
	}
}

// endpoint adds the Endpoint to an Observation.
func (v *View) endpoint(c *model.Cluster, n *Names) {
	if v.Endpoint.Down {
		c.EndpointOutage = &model.EndpointOutage{For: longAgo, Through: "a server"}
		if v.WorkloadUnknown {
			c.EndpointOutage = &model.EndpointOutage{For: longAgo, Problem: "no response in time"}
		}
	}
	if !v.Endpoint.VirtualIP || v.WorkloadUnknown {
		return
	}
	c.VirtualIP = &model.VirtualIP{Namespace: "kube-system", Lease: "plndr-cp-lock", Renewed: true, Duration: 5 * time.Second, HeldFor: longAgo}
	c.VirtualIP.Candidates = map[string]string{}
	if v.Endpoint.Shared {
		c.VirtualIP.HeldFor = momentAgo
	}
	for i, state := range &v.Servers {
		if s := state.Server; s.Machine != NoMachine && s.HoldsAddress {
			c.VirtualIP.Holder = n.Machine[i]
		} else if s.Machine != NoMachine && s.Node != NoNode {
			c.VirtualIP.Candidates[n.Machine[i]] = n.Machine[i]
		}
	}
}

// endpointSteps appends the steps of kube-vip. Any server may win the election, also one without an API server.
func endpointSteps(out []Step, w *World) []Step {
	if w.Endpoint.Shared {
		out = add(out, AddressDropped, -1)
	}
	isHolder := func(s Server) bool { return s.HoldsAddress && s.Host == Up }
	if !w.Endpoint.VirtualIP || !w.Quorum() || slices.ContainsFunc(w.Servers[:], isHolder) {
		return out
	}
	for i, s := range &w.Servers {
		if s.Host == Up && s.Node != NoNode {
			out = add(out, AddressTaken, int8(i))
		}
	}
	return out
}

func (w *World) giveAddress(to *Server) {
	for i := range w.Servers {
		w.Servers[i].HoldsAddress = false
	}
	to.HoldsAddress = true
}

func (w *World) moveVirtualIP(from, to int) outcome {
	if !w.Endpoint.VirtualIP {
		return outcome{done: true} // a replay does not follow the address
	}
	if !w.Quorum() || !w.Servers[from].HoldsAddress || !w.Servers[to].Exists() {
		return outcome{}
	}
	w.giveAddress(&w.Servers[to])
	w.Endpoint.Shared = true
	return outcome{done: true}
}

// The breaches of I37.
const (
	endpointTaken = "I37: a server stops or is deleted while the control-plane endpoint needs the server"
	blindDrain    = "I37: a drain begins while the control-plane endpoint is down"
)

// endpointBreach checks I37 in the World before an action.
func (w *World) endpointBreach(verb Verb, on int) string {
	deletesAllServers := w.WholeDeleted || w.Operation.deletesServers()
	if w.Endpoint == (Endpoint{}) || on < 0 || deletesAllServers {
		return ""
	}
	s := w.Servers[on]
	if !w.nodeHealthy(s) || s.Removal != NotRequested {
		return ""
	}
	after := *w
	after.Servers[on] = Server{}
	hasAddress := s.HoldsAddress || w.Endpoint.Shared
	hasHeir := slices.ContainsFunc(after.Servers[:], func(other Server) bool {
		return other.Machine == Staying && w.nodeHealthy(other)
	})
	machines, staying := w.machines()
	// While another Machine is being deleted, even the last backend may be deleted: it can be a failed replacement that
	// holds the only host for the next replacement (docs/safety.md).
	mustKeepBackend := w.Endpoint.DropsDeleted && machines == staying
	isLastBackend := mustKeepBackend && !w.endpointDown() && after.endpointDown()
	removesMember := verb == RequestRemoval || verb == RemoveMember
	restartsWithoutMove := verb == RestartServer && hasHeir
	switch {
	case verb == Delete && isLastBackend:
		return endpointTaken
	case hasAddress && (removesMember || restartsWithoutMove):
		return endpointTaken
	case verb == ReleasePreDrain && w.endpointDown():
		return blindDrain
	default:
		return ""
	}
}
