package model

import (
	"fmt"
	"time"
)

// EndpointOutage is a control-plane endpoint that does not respond while a server leaves or restarts.
type EndpointOutage struct {
	// For is how long Drover has observed the outage without interruption, by Drover's own clock.
	For time.Duration `json:"forNanoseconds,omitzero"`
	// Through is the Machine at whose own address the workload cluster was read, empty for none.
	Through string `json:"through,omitzero"`
	// Problem is why no server responded at its own address.
	Problem string `json:"problem,omitzero"`
}

// VirtualIP is an address that kube-vip keeps on the server that holds a Lease. The
// holder keeps the address without an API server of its own.
type VirtualIP struct {
	// Problem is why the Lease or the pods of kube-vip could not be read. All other fields are then empty.
	Problem string `json:"problem,omitzero"`
	// Namespace and Lease identify the Lease.
	Namespace string `json:"namespace,omitzero"`
	Lease     string `json:"lease,omitzero"`
	// Identity is how the holder calls itself in the Lease, empty for no holder.
	Identity string `json:"identity,omitzero"`
	// Holder is the Machine that holds the Lease, empty unless the Identity fits exactly one server.
	Holder string `json:"holder,omitzero"`
	// HeldFor is how long Drover has seen this holder, by Drover's own clock.
	HeldFor time.Duration `json:"heldForNanoseconds,omitzero"`
	// Term differs for each acquisition of the Lease.
	Term string `json:"term,omitzero"`
	// Renewed is true if the holder has renewed the Lease, and therefore has the address.
	Renewed bool `json:"renewed,omitzero"`
	// Duration is the duration of the Lease. A previous holder drops the address within this time.
	Duration time.Duration `json:"durationNanoseconds,omitzero"`
	// Unmanaged are the Machines on which no controller creates the pod again after a drain.
	Unmanaged []string `json:"unmanaged,omitzero"`
	// Returns is how often the Lease has returned to the holder after Drover had moved the Lease away.
	Returns int `json:"returns,omitzero"`
	// Candidates are the Machines on which kube-vip runs, with their identities in the Lease. An identity is
	// empty if unknown, as always without a Holder.
	Candidates map[string]string `json:"candidates,omitzero"`
}

// MoveVirtualIP gives the Lease of kube-vip to another server.
type MoveVirtualIP struct {
	From string `json:"from"`
	To   string `json:"to"`
}

// Describe implements Action.
func (a MoveVirtualIP) Describe() string {
	return fmt.Sprintf("move the virtual IP from Machine %s to Machine %s", a.From, a.To)
}
