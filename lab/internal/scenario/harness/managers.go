package harness

import (
	"context"
	"errors"
	"fmt"
	"net"
	"net/url"
	"slices"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/drover-project/drover/lab/internal/host/control"
	"github.com/drover-project/drover/lab/internal/scenario/probe"
)

// SecondPlane is the name of the management cluster to which the cluster is moved.
const SecondPlane = "second"

// diagnosticsPort is the port of the metrics of the provider under test (lab/providers/drover/provider.yaml).
const diagnosticsPort = "9451"

// coreNamespace is the namespace of Cluster API's manager in a management cluster with nodes.
const coreNamespace = "capi-system"

// RestartCore restarts Cluster API's manager. The topology controller then forgets which templates were up-to-date.
func (r *Run) RestartCore(ctx context.Context) {
	r.Note("restarting the manager of Cluster API")
	if r.Installed == nil {
		Require(r.Lab.RestartCore(ctx), "restart Cluster API")
		return
	}
	old := &corev1.PodList{}
	Require(r.Management.List(ctx, old, client.InNamespace(coreNamespace)), "list the pods of Cluster API")
	for _, pod := range old.Items {
		Require(client.IgnoreNotFound(r.Management.Delete(ctx, &pod)), "delete pod", pod.Name)
	}
	r.waitNewManager(ctx, coreNamespace, func(pod *corev1.Pod) bool { return pod.DeletionTimestamp == nil })
}

// waitNewManager waits until the only pod of a namespace is new and ready, and until the webhooks answer.
func (r *Run) waitNewManager(ctx context.Context, namespace string, isNew func(*corev1.Pod) bool) (pod *corev1.Pod) {
	Require(r.WaitFor(ctx, "the new pod in "+namespace, func(ctx context.Context) (bool, string, error) {
		pods := &corev1.PodList{}
		if err := r.Management.List(ctx, pods, client.InNamespace(namespace)); err != nil || len(pods.Items) != 1 {
			return false, fmt.Sprintf("%d pods", len(pods.Items)), err
		}
		pod = &pods.Items[0]
		ready := slices.ContainsFunc(pod.Status.ContainerStatuses, func(s corev1.ContainerStatus) bool { return s.Ready })
		return ready && isNew(pod), pod.Name + " is not ready", nil
	}))
	r.WaitWebhooks(ctx)
	return pod
}

// WaitWebhooks waits until the webhooks of Cluster API and of both providers answer, which can be later than their
// Deployments are available. A refusal is an answer, and a provider of other kinds is not asked.
func (r *Run) WaitWebhooks(ctx context.Context) {
	s := Spec{Name: "dry-run", Servers: 1, Version: VersionOld, MaxSurge: 1}
	Require(r.WaitFor(ctx, "the webhooks of the providers", func(ctx context.Context) (bool, string, error) {
		for _, o := range []client.Object{s.ClusterObject(), s.PlaneObject(), s.workerConfig()} {
			err := r.Management.Create(ctx, o, client.DryRunAll)
			if err != nil && !apierrors.IsInvalid(err) && !apierrors.IsForbidden(err) && !meta.IsNoMatchError(err) {
				return false, "", err
			}
		}
		return true, "", nil
	}))
}

// KillManager kills and starts the manager each time that next returns, until the steps are done, and returns the number of
// kills. next may change the request.
func (r *Run) KillManager(ctx context.Context, request *control.StartRequest, next func(ctx context.Context, kills int) error, steps func()) (kills int) {
	killing, stop := context.WithCancel(ctx)
	done := make(chan error, 1)
	go func() {
		for ; next(killing, kills) == nil; kills++ {
			// What has begun is brought to its end, so that a manager runs in the end.
			if err := r.RestartManager(context.WithoutCancel(ctx), *request); err != nil {
				done <- err
				return
			}
		}
		done <- nil
	}()
	err := Attempt(steps)
	stop()
	Require(errors.Join(err, <-done))
	return kills
}

// RestartManager stops the manager and starts the manager with the request.
func (r *Run) RestartManager(ctx context.Context, request control.StartRequest) error {
	if err := r.Lab.StopProvider(ctx); err != nil {
		return fmt.Errorf("end the manager: %w", err)
	}
	if err := r.Lab.StartProvider(ctx, request); err != nil {
		return fmt.Errorf("start the manager again: %w", err)
	}
	return nil
}

// AddManagement starts the second management cluster.
func (r *Run) AddManagement(ctx context.Context) client.WithWatch {
	r.Note("starting a second management cluster")
	config, err := r.Lab.AddManagement(ctx, SecondPlane)
	Require(err, "start management cluster", SecondPlane)
	return Must(client.NewWithWatch(config, client.Options{Scheme: Scheme}))
}

// ManagerActivity returns the provider's counters for the management cluster.
func (r *Run) ManagerActivity(ctx context.Context) (probe.Activity, error) {
	management, err := url.Parse(r.Lab.Management().Host)
	if err != nil {
		return probe.Activity{}, fmt.Errorf("address of the management cluster: %w", err)
	}
	return probe.ReadActivity(ctx, r.Lab.DialContext, net.JoinHostPort(management.Hostname(), diagnosticsPort), management.Host)
}
