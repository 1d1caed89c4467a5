package act

// This file keeps what earlier releases wrote. docs/compatibility.md lists the names.

import (
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// previousRemovalEvent reports that RKE2 was asked to remove an etcd member. The event is deprecated, and is recorded
// beside RequestMemberRemoval.
//
// Normal event on: RKE2ControlPlane.
const previousRemovalEvent = "AskForMemberRemoval"

// removalRequestedAtAnnotation is deprecated, and Drover never reads it. The value is the time at which Drover
// requested the removal of the etcd member. See docs/compatibility.md.
//
// Set by Drover on: Node.
const removalRequestedAtAnnotation = "rke2.controlplane.cluster.x-k8s.io/member-removal-requested-at"

// noteTime sets an annotation to the current time.
func (a *Actor) noteTime(node *corev1.Node, annotation string) {
	metav1.SetMetaDataAnnotation(&node.ObjectMeta, annotation, a.Now().UTC().Format(time.RFC3339))
}
