package model

import (
	"fmt"
	"strings"
)

// ProtectedPods are the pods on a Node that a PodDisruptionBudget does not allow to end.
type ProtectedPods struct {
	// Count is the number of pods.
	Count int `json:"count,omitzero"`
	// Names are the first of these pods, as namespace/name.
	Names []string `json:"names,omitzero"`
	// Unknown is true if the pods or the budgets could not be read.
	Unknown bool `json:"unknown,omitzero"`
}

// Limits for the names of pods in a record, and in a text. The note of an event has at most 1,024 bytes.
const (
	mostProtectedPods = 10
	longestPodList    = 400
)

// Protect returns the ProtectedPods with the names.
func Protect(names []string) ProtectedPods {
	return ProtectedPods{Count: len(names), Names: names[:min(len(names), mostProtectedPods)]}
}

// String returns the pods as the object of a sentence.
func (p ProtectedPods) String() string {
	if p.Unknown {
		return "pods that could not be read, and that a PDB may protect"
	}
	names := p.Names
	for len(names) > 1 && len(strings.Join(names, ", ")) > longestPodList {
		names = names[:len(names)-1]
	}
	list := strings.Join(names, ", ")
	if more := p.Count - len(names); more > 0 {
		list += fmt.Sprintf(" and %d more", more)
	}
	if p.Count == 1 {
		return "1 pod that a PDB protects (" + list + ")"
	}
	return fmt.Sprintf("%d pods that a PDB protects (%s)", p.Count, list)
}
