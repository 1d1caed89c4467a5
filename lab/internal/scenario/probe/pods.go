package probe

import (
	"context"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/drover-project/drover/lab/internal/scenario/timeline"
)

// FollowPods follows more pods than those of FollowWorkload, until ctx ends.
func FollowPods(ctx context.Context, c client.WithWatch, log *timeline.Log, which ...client.ListOption) {
	go follow(ctx, c, &corev1.PodList{}, record(log, podEvents), which...)
}
