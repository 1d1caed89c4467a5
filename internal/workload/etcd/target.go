package etcd

import "strings"

// machinePrefix cannot be part of the name of a Node.
const machinePrefix = "machine/"

// MachineTarget returns what the calls of a Cluster accept instead of a node, for the
// member of a Machine without a Node. Only the Machine's addresses lead to that member.
func MachineTarget(name string) string { return machinePrefix + name }

// IsMachineTarget reports whether a target is a result of MachineTarget.
func IsMachineTarget(target string) bool { return strings.HasPrefix(target, machinePrefix) }

// Describe returns the name of a target's member for messages: "etcd on node NAME" or
// "etcd of Machine NAME".
func Describe(target string) string {
	if name, ok := strings.CutPrefix(target, machinePrefix); ok {
		return "etcd of Machine " + name
	}
	return "etcd on node " + target
}
