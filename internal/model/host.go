package model

// HostReport is what the infrastructure machine reports about a host that has no Node yet, or that is being deleted.
// The report chooses no action. It only says what a wait is about, and whether an operator is needed.
type HostReport struct {
	// Object is the kind and name of the infrastructure machine.
	Object string `json:"object"`
	// Text is the provider's own text in one short line, empty if the provider reports no problem and no step.
	Text string `json:"text,omitzero"`
	// BootstrapFailed is true while the provider reports that its last attempt at the bootstrap has failed.
	BootstrapFailed bool `json:"bootstrapFailed,omitzero"`
	// Address is an address of the host, empty if unknown.
	Address string `json:"address,omitzero"`
	// DataDir is the directory of RKE2's state and logs on the host, empty if unknown.
	DataDir string `json:"dataDir,omitzero"`
}

// UnlinkedNode is a Node that runs on the host of a Machine, but lacks the Machine's provider ID. The Machine
// controller finds Nodes only by that ID. Like a HostReport, an UnlinkedNode chooses no action.
type UnlinkedNode struct {
	Name string `json:"name"`
	// ProviderID is that of the Node, empty for none. Only an empty ID can be changed.
	ProviderID string `json:"providerID,omitzero"`
	// MachineProviderID is empty until the infrastructure provider has reported the host.
	MachineProviderID string `json:"machineProviderID,omitzero"`
	// Uninitialized is true while the Node has the taint with which its kubelet waits for a cloud controller.
	Uninitialized bool `json:"uninitialized,omitzero"`
	// FromRKE2 is true if the ID has the form that RKE2's own cloud controller sets, and the spec does not disable
	// that controller.
	FromRKE2 bool `json:"fromRKE2,omitzero"`
	// KubeletArgument is true if the spec has the kubelet argument provider-id.
	KubeletArgument bool `json:"kubeletArgument,omitzero"`
}

// BootstrapFailed reports whether a Machine has no Node, and its infrastructure provider reports a failed bootstrap.
func (m Machine) BootstrapFailed() bool {
	return m.NodeName == "" && m.Host != nil && m.Host.BootstrapFailed
}

// HasOtherProviderID reports whether the Node on the Machine's host can never become the Machine's Node.
func (m Machine) HasOtherProviderID() bool {
	n := m.UnlinkedNode
	return n != nil && n.ProviderID != "" && n.MachineProviderID != ""
}
