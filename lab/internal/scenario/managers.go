package scenario

import (
	"context"
	"fmt"
	"slices"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// coreNamespace is the namespace of Cluster API's manager in a management cluster with nodes.
const coreNamespace = "capi-system"

// restartCore restarts Cluster API's manager. The topology controller then forgets which templates were up-to-date.
func (r *Run) restartCore(ctx context.Context) {
	r.Note("restarting the manager of Cluster API")
	if r.installed == nil {
		require(r.Lab.RestartCore(ctx), "restart Cluster API")
		return
	}
	old := &corev1.PodList{}
	require(r.Management.List(ctx, old, client.InNamespace(coreNamespace)), "list the pods of Cluster API")
	for _, pod := range old.Items {
		require(client.IgnoreNotFound(r.Management.Delete(ctx, &pod)), "delete pod", pod.Name)
	}
	require(r.WaitFor(ctx, "the new pod of Cluster API", func(ctx context.Context) (bool, string, error) {
		pods := &corev1.PodList{}
		if err := r.Management.List(ctx, pods, client.InNamespace(coreNamespace)); err != nil || len(pods.Items) != 1 {
			return false, fmt.Sprintf("%d pods", len(pods.Items)), err
		}
		pod := pods.Items[0]
		ready := slices.ContainsFunc(pod.Status.ContainerStatuses, func(s corev1.ContainerStatus) bool { return s.Ready })
		return ready && pod.DeletionTimestamp == nil, pod.Name + " is not ready", nil
	}))
	r.waitWebhooks(ctx)
}

// waitWebhooks waits until the webhooks of Cluster API and of both providers answer, which can be later than their
// Deployments are available. A refusal is an answer, and a provider of other kinds is not asked.
func (r *Run) waitWebhooks(ctx context.Context) {
	s := Spec{Name: "dry-run", Servers: 1, Version: versionOld, MaxSurge: 1}
	require(r.WaitFor(ctx, "the webhooks of the providers", func(ctx context.Context) (bool, string, error) {
		for _, o := range []client.Object{s.cluster(), s.controlPlane(), s.workerConfig()} {
			err := r.Management.Create(ctx, o, client.DryRunAll)
			if err != nil && !apierrors.IsInvalid(err) && !apierrors.IsForbidden(err) && !meta.IsNoMatchError(err) {
				return false, "", err
			}
		}
		return true, "", nil
	}))
}
