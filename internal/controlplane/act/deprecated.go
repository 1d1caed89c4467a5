package act

// This file keeps what earlier releases wrote. docs/compatibility.md lists the names.

import (
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// formerRemovalEvent is recorded beside the event RequestMemberRemoval.
const formerRemovalEvent = "AskForMemberRemoval"

// removalRequestedAtAnnotation is an annotation of a Node that Drover writes and never reads.
const removalRequestedAtAnnotation = "rke2.controlplane.cluster.x-k8s.io/member-removal-requested-at"

// noteTime sets an annotation to the current time.
func (a *Actor) noteTime(node *corev1.Node, annotation string) {
	metav1.SetMetaDataAnnotation(&node.ObjectMeta, annotation, a.Now().UTC().Format(time.RFC3339))
}
