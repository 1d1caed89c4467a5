package model

// PreviousNode is the Node of a server whose Machine no longer exists, and that no other server has taken. The Machine
// controller tries to delete a Node for 10 seconds, unless the Machine has a longer nodeDeletionTimeoutSeconds.
type PreviousNode struct {
	Name string `json:"name"`
	// ResourceVersion is the precondition of the deletion. It is empty while the kubelet reports.
	ResourceVersion string `json:"resourceVersion,omitzero"`
	// Machine is the name of the server's deleted Machine, empty if unknown.
	Machine string `json:"machine,omitzero"`
	// Reports is true while the Ready condition is not Unknown: a kubelet runs, or has run until a minute ago.
	Reports bool `json:"reports,omitzero"`
	// Deleting is true from the deletion timestamp on. Finalizers keep the Node until a server runs RKE2's controllers.
	Deleting bool `json:"deleting,omitzero"`
	// Worker is the name of the worker Machine that has taken the Node. Only the traces of earlier releases have one.
	Worker string `json:"worker,omitzero"`
}

// InheritanceProblem returns a sentence about the InheritedNode, empty if the Machine has none.
func (m *Machine) InheritanceProblem() string {
	if m.InheritedNode == "" {
		return ""
	}
	return "Machine " + m.Name + " has inherited Node " + m.InheritedNode + " from a removed Machine with the same name or provider ID"
}
