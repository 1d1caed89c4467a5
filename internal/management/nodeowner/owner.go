// Package nodeowner finds the Machine that a Node belongs to, for servers and workers (ADR 37). Hosts are used again, so
// neither the name nor the provider ID of a Node tells that.
package nodeowner

import (
	"cmp"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
)

// PasswordSuffix follows the name of a Node in the name of its password Secret. With the password, a node proves that the
// name belongs to the node, and RKE2 rejects a new host with the same name (k3s-io/k3s: pkg/nodepassword).
const PasswordSuffix = ".node-password.rke2"

// Marked returns the Machine that Drover has written on a Node, empty for none: a worker when it has joined, and a server
// when it leaves. No later Machine overwrites these marks.
func Marked(node metav1.Object) string {
	marks := node.GetAnnotations()
	return cmp.Or(marks[controlplanev1.FirstMachineAnnotation], marks[controlplanev1.LeavingMachineAnnotation])
}

// Last returns the last Machine for which Cluster API has found a Node, empty for none.
func Last(node metav1.Object) string { return node.GetAnnotations()[clusterv1.MachineAnnotation] }

// Of returns the name of the Machine that a Node belongs to. The result is empty for a Node that has joined by hand, or
// for a MachinePool without Machines.
func Of(node metav1.Object) string { return cmp.Or(Marked(node), Last(node)) }

// IsAnother reports whether a Node is known to belong to another Machine.
func IsAnother(node metav1.Object, machine string) bool {
	owner := Of(node)
	return owner != "" && owner != machine
}

// IsNamedAfter reports whether the name and the provider ID of a Node both contain the name of a Machine. If that name
// is random, no other Machine gets the Node.
func IsNamedAfter(machine, node, providerID string) bool {
	return strings.Contains(node, machine) && strings.Contains(providerID, machine)
}
