package health

import (
	"cmp"
	"crypto/sha256"
	"fmt"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"

	"github.com/drover-project/drover/internal/model"
)

// Restarts are containers that have restarted.
type Restarts []Restart

// Restart is a container that has restarted.
type Restart struct {
	// Count is the number of restarts.
	Count int32
	// id identifies the container.
	id string
	// text is empty for a restart that belongs to the start of the host or of the pod.
	text string
	// ended is by the clock of the Node, and only orders messages.
	ended time.Time
}

// RestartsOf returns the containers of a pod that have restarted.
func RestartsOf(pod *corev1.Pod) Restarts {
	var out Restarts
	for _, c := range slices.Concat(pod.Status.InitContainerStatuses, pod.Status.ContainerStatuses) {
		if c.RestartCount == 0 {
			continue
		}
		r := Restart{Count: c.RestartCount, id: fmt.Sprint(pod.UID, "/", c.Name)}
		detail := fmt.Sprintf("restart %d", c.RestartCount)
		if last := c.LastTerminationState.Terminated; last != nil {
			r.ended = last.FinishedAt.Time
			detail += fmt.Sprintf(", %s with exit code %d", last.Reason, last.ExitCode)
		}
		if !endedAtStart(pod, c) {
			r.text = fmt.Sprintf("container %s of pod %s/%s (%s)", c.Name, pod.Namespace, pod.Name, detail)
		}
		out = append(out, r)
	}
	return out
}

// startTime is how long the programs of a starting server may end, because they can't reach etcd or the API server yet.
const startTime = time.Minute

// endedAtStart reports whether a container works, and has last ended with a reboot or in the start of its pod. A boot
// gives each pod a new sandbox, and the kubelet a static pod a new start time. All times are those of the Node.
func endedAtStart(pod *corev1.Pod, c corev1.ContainerStatus) bool {
	last, started := c.LastTerminationState.Terminated, ptr.Deref(pod.Status.StartTime, metav1.Time{}).Time
	for _, condition := range pod.Status.Conditions {
		if condition.Type == corev1.PodReadyToStartContainers && condition.LastTransitionTime.After(started) {
			started = condition.LastTransitionTime.Time
		}
	}
	if last == nil || started.IsZero() {
		return false
	}
	return c.Ready && last.FinishedAt.Time.Before(started.Add(startTime))
}

// InCrashLoop reports whether a container has restarted so often that it may be in a crash loop.
func (r Restarts) InCrashLoop() bool {
	return slices.ContainsFunc(r, func(restart Restart) bool { return restart.Count >= model.CrashLoopRestarts })
}

// Counts returns the number of restarts of each container.
func (r Restarts) Counts() map[string]int {
	counts := make(map[string]int, len(r))
	for _, restart := range r {
		counts[restart.id] = int(restart.Count)
	}
	return counts
}

// Digest returns a text that changes with each restart.
func (r Restarts) Digest() string {
	return fmt.Sprintf("%x", sha256.Sum256(fmt.Append(nil, r.Counts()))) // fmt sorts the keys
}

// Last describes the latest restart that no start explains, empty for none.
func (r Restarts) Last() string {
	r = slices.DeleteFunc(slices.Clone(r), func(restart Restart) bool { return restart.text == "" })
	if len(r) == 0 {
		return ""
	}
	return slices.MaxFunc(r, func(a, b Restart) int { return cmp.Or(a.ended.Compare(b.ended), cmp.Compare(a.text, b.text)) }).text
}
