package report

import (
	"slices"
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"

	"github.com/drover-project/drover/internal/input/shorten"
	"github.com/drover-project/drover/internal/model"
)

func yes(kind, reason, message string) metav1.Condition {
	return metav1.Condition{Type: kind, Status: metav1.ConditionTrue, Reason: reason, Message: message}
}

func no(kind, reason, message string) metav1.Condition {
	return metav1.Condition{Type: kind, Status: metav1.ConditionFalse, Reason: reason, Message: message}
}

func unknown(kind, reason, message string) metav1.Condition {
	return metav1.Condition{Type: kind, Status: metav1.ConditionUnknown, Reason: reason, Message: message}
}

func find(conditions []metav1.Condition, kind string) (metav1.Condition, bool) {
	if c := meta.FindStatusCondition(conditions, kind); c != nil {
		return *c, true
	}
	return metav1.Condition{}, false
}

func is(conditions []metav1.Condition, kind string, status metav1.ConditionStatus) bool {
	c, ok := find(conditions, kind)
	return ok && c.Status == status
}

// maxMessage is the maximum length of a condition's message.
const maxMessage = 32768

// set adds or replaces a condition. LastTransitionTime changes only with the
// status, unless the condition has its own time.
func set(conditions *[]metav1.Condition, c metav1.Condition, generation int64, now time.Time) {
	c.Message = shorten.To(maxMessage, model.Stable(c.Message))
	c.ObservedGeneration = generation
	own := c.LastTransitionTime
	// The API stores whole seconds.
	c.LastTransitionTime = metav1.NewTime(now.Truncate(time.Second))
	meta.SetStatusCondition(conditions, c)
	if !own.IsZero() {
		meta.FindStatusCondition(*conditions, c.Type).LastTransitionTime = metav1.NewTime(own.Truncate(time.Second))
	}
}

func remove(conditions []metav1.Condition, kind string) []metav1.Condition {
	return slices.DeleteFunc(conditions, func(c metav1.Condition) bool { return c.Type == kind })
}

// list formats items as a bulleted list, like Cluster API's own messages.
func list(items []string) string {
	lines := make([]string, 0, len(items))
	for _, item := range items {
		lines = append(lines, "* "+item)
	}
	return strings.Join(lines, "\n")
}

// withConditions returns shallow copies of the Machines with the given conditions.
func withConditions(machines []*clusterv1.Machine, conditions map[string][]metav1.Condition, now time.Time) []*clusterv1.Machine {
	out := make([]*clusterv1.Machine, 0, len(machines))
	for _, m := range machines {
		m = new(*m)
		m.Status.Conditions = slices.Clone(m.Status.Conditions)
		for _, c := range conditions[m.Name] {
			set(&m.Status.Conditions, c, m.Generation, now)
		}
		out = append(out, m)
	}
	return out
}
