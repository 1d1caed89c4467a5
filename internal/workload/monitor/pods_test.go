package monitor

import (
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

func pod(name string, ready corev1.ConditionStatus) *corev1.Pod {
	return &corev1.Pod{
		ObjectMeta: metav1.ObjectMeta{Name: name},
		Status:     corev1.PodStatus{Phase: corev1.PodRunning, Conditions: []corev1.PodCondition{{Type: corev1.PodReady, Status: ready}}},
	}
}

func TestChangesOfPods(t *testing.T) {
	healthy, unhealthy, other := pod("a", corev1.ConditionTrue), pod("a", corev1.ConditionFalse), pod("b", corev1.ConditionTrue)
	detail, stopped := healthy.DeepCopy(), unhealthy.DeepCopy()
	detail.Status.PodIP, stopped.Status.Phase = "10.0.0.1", corev1.PodFailed
	relist := func(p *pods, object any) error { return p.Replace([]any{object}, "") }
	for name, test := range map[string]struct {
		first, then *corev1.Pod
		event       func(*pods, any) error
		want        int
	}{
		"healthy from the start":        {healthy, detail, (*pods).Update, 0},
		"unhealthy from the start":      {unhealthy, unhealthy, (*pods).Update, 1},
		"becomes unhealthy":             {healthy, unhealthy, (*pods).Update, 1},
		"becomes healthy":               {unhealthy, healthy, (*pods).Update, 2},
		"stops":                         {unhealthy, stopped, (*pods).Update, 2},
		"is created":                    {healthy, other, (*pods).Add, 1},
		"is deleted":                    {healthy, healthy, (*pods).Delete, 1},
		"is equal in the next list":     {healthy, detail, relist, 0},
		"is replaced between two lists": {healthy, other, relist, 1},
	} {
		changes := 0
		p := &pods{changed: func() { changes++ }}
		if relist(p, test.first) != nil || test.event(p, test.then) != nil || changes != test.want {
			t.Errorf("%s: %d changes, want %d", name, changes, test.want)
		}
	}
}
