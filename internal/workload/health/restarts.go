package health

import (
	"cmp"
	"crypto/sha256"
	"fmt"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/drover-project/drover/internal/model"
)

// Restarts are containers that have restarted.
type Restarts []Restart

// Restart is a container that has restarted.
type Restart struct {
	// Count is the number of restarts.
	Count int32
	// id identifies the container.
	id   string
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
		r.text = fmt.Sprintf("container %s of pod %s/%s (%s)", c.Name, pod.Namespace, pod.Name, detail)
		out = append(out, r)
	}
	return out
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

// Last describes the latest restart, empty for none.
func (r Restarts) Last() string {
	if len(r) == 0 {
		return ""
	}
	return slices.MaxFunc(r, func(a, b Restart) int { return cmp.Or(a.ended.Compare(b.ended), cmp.Compare(a.text, b.text)) }).text
}
