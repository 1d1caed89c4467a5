package health

import (
	"fmt"
	"math"

	corev1 "k8s.io/api/core/v1"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/workload/podowner"
)

// census counts the pods of an owner.
type census struct {
	// working pods are ready on a Node that is ready.
	working int32
	// seeming pods are listed as ready, but are terminating, or their Node is gone or not ready.
	seeming int32
	// starting and down are the other pods.
	starting, down int32
	// previousDown counts the pods of previous revisions that do not work.
	previousDown int32
	// crashing counts the other pods that do not work, and have a container in a crash loop.
	crashing int32
}

func count(o podowner.Owner, pods []corev1.Pod, nodes readyNodes) census {
	var n census
	for i := range pods {
		pod := &pods[i]
		hasNode, ends := nodes[pod.Spec.NodeName], pod.DeletionTimestamp != nil
		switch ready := podowner.IsReady(pod); {
		case ready && hasNode && !ends:
			n.working++
			continue
		case ready:
			n.seeming++
		case hasNode && podowner.IsStarting(pod):
			n.starting++
		default:
			n.down++
		}
		if o.IsPrevious(pod) {
			n.previousDown++
		} else if hasNode && !ends && RestartsOf(pod).InCrashLoop() {
			n.crashing++
		}
	}
	return n
}

// tolerated returns how many pods may be unavailable. No failure of a new pod is tolerated beside pods of a previous
// revision, because the previous pods would hide that the new revision does not work.
func (n census) tolerated(o podowner.Owner, maxUnavailable int32) int32 {
	if o.Updated > 0 && o.Previous > 0 {
		maxUnavailable = min(maxUnavailable, n.previousDown)
	}
	return min(maxUnavailable, o.Desired-1)
}

// ownerProblem judges a Deployment, StatefulSet or DaemonSet.
func ownerProblem(reported podowner.Owner, pods []corev1.Pod, nodes readyNodes, check controlplanev1.HealthCheck) problem {
	n := count(reported, pods, nodes)
	o, maxUnavailable := reported, check.MaxUnavailable
	// The status may or may not count the seeming pods still.
	o.Available = min(o.Available, max(n.working, o.Available-n.seeming))
	if check.Condition != "" { // the condition decides how many pods suffice, but only for the numbers of the status
		maxUnavailable = max(o.Desired-reported.Available, 0)
	}
	unavailable := o.Desired - o.Available
	rollout := &model.WorkloadRollout{Revision: string(o.UID) + "/" + o.Revision, StepsLeft: o.StepsLeft(), Deadline: o.Deadline}
	switch {
	case !o.Observed:
		rollout.StepsLeft = math.MaxInt32 // the numbers are those of the previous spec
		return problem{text: notObserved, rollout: rollout}
	case o.Desired == 0 && o.Kind == "DaemonSet": // a change may have removed a label of the Nodes
		return problem{text: "matches no Node"}
	case o.Desired == 0:
		return problem{text: "has 0 replicas"}
	case o.PastDeadline:
		return problem{text: "has exceeded its progress deadline, " + stage(o), stuck: true}
	case o.RollsOut && o.Paused:
		return problem{text: "is paused in a rollout, " + stage(o)}
	case o.RollsOut && o.Previous > 0 && unavailable > o.AtOnce+maxUnavailable:
		return problem{text: availability(o, n) + ", fewer than its rollout explains"}
	case o.RollsOut && o.Kind != "Deployment" && n.crashing > 0: // these kinds have no deadline that says so
		return problem{text: "has a new pod in a crash loop, " + stage(o)}
	case o.RollsOut:
		return problem{text: "is rolling out, " + stage(o), rollout: rollout}
	case unavailable <= n.tolerated(o, maxUnavailable):
		return problem{}
	case o.Kind != "Deployment" && n.starting > 0 && n.down+n.seeming == 0:
		// Only the status of a Deployment shows a rollout until the last pod is available.
		return problem{text: availability(o, n), rollout: rollout}
	default:
		return problem{text: availability(o, n)}
	}
}

func stage(o podowner.Owner) string {
	if o.Updated >= o.ToUpdate && o.Previous > 0 {
		return fmt.Sprintf("with %d of %d pods still of a previous revision", o.Previous, o.Previous+o.Updated)
	}
	return fmt.Sprintf("with %d of %d pods up-to-date and %d available", o.Updated, o.Desired, o.Available)
}

func availability(o podowner.Owner, n census) string {
	text := fmt.Sprintf("has %d of %d pods available", o.Available, o.Desired)
	if n.seeming > 0 {
		text += fmt.Sprintf(" (not counting %d terminating or without a ready Node)", n.seeming)
	}
	return text
}
