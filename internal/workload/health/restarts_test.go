package health_test

import (
	"testing"
	"time"

	. "github.com/onsi/gomega"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/drover-project/drover/internal/workload/health"
)

func TestTheRestartsOfABootAreNotNamed(t *testing.T) {
	booted := time.Date(2026, 1, 2, 3, 4, 5, 0, time.UTC)
	for _, c := range []struct {
		ended            time.Duration
		isReady, isNamed bool
	}{{-time.Minute, true, false}, {10 * time.Second, true, false}, {10 * time.Second, false, true}, {5 * time.Minute, true, true}} {
		last := &corev1.ContainerStateTerminated{Reason: "Error", ExitCode: 1, FinishedAt: metav1.NewTime(booted.Add(c.ended))}
		restarts := health.RestartsOf(&corev1.Pod{Status: corev1.PodStatus{
			StartTime:         new(metav1.NewTime(booted.Add(-time.Hour))),
			Conditions:        []corev1.PodCondition{{Type: corev1.PodReadyToStartContainers, LastTransitionTime: metav1.NewTime(booted)}},
			ContainerStatuses: []corev1.ContainerStatus{{Ready: c.isReady, RestartCount: 4, LastTerminationState: corev1.ContainerState{Terminated: last}}},
		}})
		g := NewWithT(t)
		g.Expect(restarts.Last() != "").To(Equal(c.isNamed), "%+v", c)
		g.Expect(restarts.Counts()).To(HaveLen(1), "each restart ends a time of health")
	}
}
