package health

import (
	"testing"

	corev1 "k8s.io/api/core/v1"
)

func TestAFailedContainerIsNamed(t *testing.T) {
	waiting := func(reason string) corev1.ContainerStatus {
		return corev1.ContainerStatus{State: corev1.ContainerState{Waiting: &corev1.ContainerStateWaiting{Reason: reason}}}
	}
	crashed := corev1.ContainerStatus{RestartCount: 2, State: corev1.ContainerState{Terminated: &corev1.ContainerStateTerminated{ExitCode: 1}}}
	for _, c := range []struct {
		status corev1.ContainerStatus
		want   string
	}{
		{waiting("CrashLoopBackOff"), " (pod web-1: CrashLoopBackOff)"}, {crashed, " (pod web-1: CrashLoopBackOff)"},
		{waiting("ImagePullBackOff"), " (pod web-1: ImagePullBackOff)"}, {waiting("ContainerCreating"), ""}, {corev1.ContainerStatus{RestartCount: 2}, ""},
	} {
		pod := corev1.Pod{Status: corev1.PodStatus{ContainerStatuses: []corev1.ContainerStatus{c.status}}}
		pod.Name = "web-1"
		if got := failedContainer([]corev1.Pod{pod}); got != c.want {
			t.Errorf("got %q, want %q", got, c.want)
		}
	}
}
