// Package charts finds out whether the charts that come with RKE2 are rolled out. RKE2 writes a HelmChart for each
// chart when a server starts, and its Helm controller installs the chart with a Job (k3s-io/helm-controller).
package charts

import (
	"context"
	"fmt"
	"slices"
	"sync"

	appsv1 "k8s.io/api/apps/v1"
	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/workload"
	"github.com/drover-project/drover/internal/workload/podowner"
)

const (
	// bundledAnnotation is on the HelmCharts of RKE2's own manifests (charts/build-chart.sh of RKE2).
	bundledAnnotation = "helm.cattle.io/chart-url"
	// jobLabel is on the pods of the Helm controller's Jobs.
	jobLabel          = "helmcharts.helm.cattle.io/chart"
	releaseAnnotation = "meta.helm.sh/release-name"
	// The chart of Calico installs an operator, which creates the DaemonSets in a namespace of their own.
	calicoChart, calicoNamespace = "rke2-calico", "calico-system"
)

var chartList = schema.GroupVersionKind{Group: "helm.cattle.io", Version: "v1", Kind: "HelmChartList"}

// mostCharts limits the requests that run at the same time. RKE2 has about 20 charts.
const mostCharts = 200

// Pending returns the first chart that is not rolled out, and what the chart waits for, or nil. Charts that can't be
// read are pending, without a name.
func (r Reader) Pending(ctx context.Context) *model.PendingChart {
	chart, err := r.firstPending(ctx)
	if err != nil {
		return &model.PendingChart{Problem: err.Error()}
	}
	return chart
}

func (r Reader) firstPending(ctx context.Context) (*model.PendingChart, error) {
	ctx, cancel := workload.ForCalls(ctx, 3)
	defer cancel()
	charts, err := r.bundled(ctx)
	if err != nil || len(charts) == 0 {
		return nil, err
	}
	if len(charts) > mostCharts {
		return nil, workload.Refuse("Drover refuses a workload cluster with more than %d charts of RKE2", mostCharts)
	}
	owners, err := r.owners(ctx)
	if err != nil {
		return nil, err
	}
	// A far cluster has no time for one request after the other.
	problems, errs := make([]string, len(charts)), make([]error, len(charts))
	var wg sync.WaitGroup
	for i := range charts {
		wg.Go(func() { problems[i], errs[i] = r.problemOf(ctx, &charts[i], owners) })
	}
	wg.Wait()
	for i := range charts {
		if errs[i] != nil {
			return nil, fmt.Errorf("failed to read the state of HelmChart %s: %w", charts[i].GetName(), errs[i])
		}
		if problems[i] != "" {
			return &model.PendingChart{Name: charts[i].GetName(), Problem: problems[i], PodsLeft: podsLeft(charts, owners)}, nil
		}
	}
	return nil, nil
}

// podsLeft counts the pods of all charts that still have to be updated.
func podsLeft(charts []unstructured.Unstructured, owners []podowner.Owner) (left int) {
	for i := range owners {
		owner := &owners[i]
		if slices.ContainsFunc(charts, func(chart unstructured.Unstructured) bool { return chart.GetName() == chartOf(owner) }) {
			left += int(max(owner.ToUpdate-owner.Updated, 0))
		}
	}
	return left
}

// owners returns the DaemonSets, and those Deployments of RKE2's namespace that are being rolled out. CoreDNS has no
// disruption budget, so a drain during its rollout can evict its last pod.
func (r Reader) owners(ctx context.Context) ([]podowner.Owner, error) {
	sets, deployments := &appsv1.DaemonSetList{}, &appsv1.DeploymentList{}
	if err := r.Client.List(ctx, sets); err != nil {
		return nil, fmt.Errorf("failed to list DaemonSets: %w", err)
	}
	if err := r.Client.List(ctx, deployments, client.InNamespace(workload.SystemNamespace)); err != nil {
		return nil, fmt.Errorf("failed to list Deployments: %w", err)
	}
	var owners []podowner.Owner
	for i := range sets.Items {
		owners = append(owners, podowner.OfDaemonSet(&sets.Items[i]))
	}
	for i := range deployments.Items {
		if owner := podowner.OfDeployment(&deployments.Items[i]); !owner.Paused && (owner.RollsOut || !owner.Observed) {
			owners = append(owners, owner)
		}
	}
	return owners, nil
}

func (r Reader) problemOf(ctx context.Context, chart *unstructured.Unstructured, owners []podowner.Owner) (string, error) {
	problem, blocked, err := r.installation(ctx, chart)
	if problem != "" || err != nil {
		return problem, err
	}
	for i := range owners {
		if chartOf(&owners[i]) != chart.GetName() {
			continue
		}
		if problem, err := r.rollout(ctx, &owners[i]); problem != "" || err != nil {
			return problem + blocked, err
		}
	}
	return "", nil
}

// all returns the HelmCharts in kube-system.
func (r Reader) all(ctx context.Context) ([]unstructured.Unstructured, error) {
	list := &unstructured.UnstructuredList{}
	list.SetGroupVersionKind(chartList)
	err := r.Client.List(ctx, list, client.InNamespace(workload.SystemNamespace))
	if err != nil && !meta.IsNoMatchError(err) && !apierrors.IsNotFound(err) {
		return nil, fmt.Errorf("failed to list HelmCharts: %w", err)
	}
	return list.Items, nil
}

// bundled returns the HelmCharts of RKE2 that count.
func (r Reader) bundled(ctx context.Context) ([]unstructured.Unstructured, error) {
	charts, err := r.all(ctx)
	return slices.DeleteFunc(charts, func(chart unstructured.Unstructured) bool {
		return chart.GetAnnotations()[bundledAnnotation] == "" || chart.GetDeletionTimestamp() != nil || slices.Contains(r.Ignored, chart.GetName())
	}), err
}

func chartOf(owner *podowner.Owner) string {
	if owner.Namespace == calicoNamespace {
		return calicoChart
	}
	return owner.Annotations[releaseAnnotation]
}

// installation returns why the present content of a chart is not installed, "" if it is or if no wait would help. blocked
// is the end of a sentence about a Job that needs a newer server: that Job may be the user's repair of a rollout.
func (r Reader) installation(ctx context.Context, chart *unstructured.Unstructured) (problem, blocked string, err error) {
	// Until the controller has copied new content into the ConfigMap, the Job is that of the previous content.
	content, _, _ := unstructured.NestedString(chart.Object, "spec", "chartContent")
	copied := &corev1.ConfigMap{}
	key := client.ObjectKey{Namespace: chart.GetNamespace(), Name: "chart-content-" + chart.GetName()}
	if err := r.Client.Get(ctx, key, copied); client.IgnoreNotFound(err) != nil {
		return "", "", err
	}
	if copied.Data[chart.GetName()+".tgz.base64"] != content {
		return "the Helm controller of RKE2 has not begun to install the chart", "", nil
	}
	job := &batchv1.Job{}
	key.Name = "helm-install-" + chart.GetName()
	if err := r.Client.Get(ctx, key, job); apierrors.IsNotFound(err) {
		return "Job " + key.String() + " does not exist", "", nil
	} else if err != nil {
		return "", "", err
	}
	return r.outcome(ctx, chart, job)
}

// outcome is installation for a Job of the present content.
func (r Reader) outcome(ctx context.Context, chart *unstructured.Unstructured, job *batchv1.Job) (problem, blocked string, err error) {
	name := "Job " + client.ObjectKeyFromObject(job).String()
	status, err := r.helmStatus(ctx, chart)
	if err != nil {
		return "", "", err
	}
	if job.Status.Succeeded > 0 {
		// The script of the Job also ends without an error after Helm has failed (entry of k3s-io/klipper-helm).
		switch status {
		case deployed:
			return "", "", nil
		case "":
			return name + " has ended, but Helm has no deployed release of the chart", "", nil
		default:
			return fmt.Sprintf("%s has ended, but Helm's newest release of the chart has the status %q", name, status), "", nil
		}
	}
	pods, err := r.podsOf(ctx, job.Namespace, job.Spec.Selector)
	switch {
	case err != nil:
		return "", "", err
	case !pods.allExcused():
		return name + " has not completed" + pods.problem, "", nil
	case !pods.mayNeedNewerServer:
		return "", "", nil
	case status != deployed:
		return name + " has failed, and Helm has no deployed release of the chart", "", nil
	default:
		// Only the log says why Helm has failed. The cause does not matter, because the cluster still has the previous chart.
		return "", "; " + name + " can't change the chart while it asks a server with the previous release", nil
	}
}

// rollout returns why a DaemonSet or Deployment is not rolled out, "" if it is.
func (r Reader) rollout(ctx context.Context, owner *podowner.Owner) (string, error) {
	name := owner.Kind + " " + owner.Namespace + "/" + owner.Name
	if !owner.Observed {
		return "the rollout of " + name + " has not begun", nil
	}
	if owner.Done() >= owner.Desired && !owner.RollsOut {
		return "", nil
	}
	// An excused pod uses up maxUnavailable, so the other pods may never be updated.
	pods, err := r.podsOf(ctx, owner.Namespace, owner.Selector)
	if err != nil || pods.allExcused() {
		return "", err
	}
	return fmt.Sprintf("%s has %d of %d pods up-to-date and available%s", name, owner.Done(), owner.Desired, pods.problem), nil
}
