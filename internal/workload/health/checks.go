// Package health reads the evidence that a change works: the health checks of a rollout, and restarts of containers.
package health

import (
	"context"
	"fmt"
	"slices"

	"golang.org/x/sync/semaphore"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/util/sets"
	"sigs.k8s.io/controller-runtime/pkg/client"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/workload"
	"github.com/drover-project/drover/internal/workload/podowner"
)

const (
	// mostObjects is the maximum number of objects that one check selects.
	mostObjects = 50
	// podsAtOnce is the number of pods that are requested at the same time. Until a page is decoded, its pods are
	// complete, and the first pages of 30 DaemonSets would exceed the limit for replies.
	// With a much lower number, a far cluster runs out of time.
	podsAtOnce = 8 * workload.PageSize
)

// Read returns the checks that are not known to hold, and the restarts in the pods of all checks.
func Read(ctx context.Context, c client.Reader, checks []controlplanev1.HealthCheck) ([]model.FailingCheck, Restarts) {
	ctx, cancel := workload.ForCalls(ctx, 3)
	defer cancel()
	objects, unread := make([][]object, len(checks)), make([]string, len(checks))
	requested := semaphore.NewWeighted(podsAtOnce)
	inParallel(len(checks), func(i int) { objects[i], unread[i] = read(ctx, c, checks[i], requested) })
	var restarts Restarts
	names := sets.New[string]()
	for _, o := range slices.Concat(objects...) {
		for i := range o.pods {
			restarts = append(restarts, RestartsOf(&o.pods[i])...)
			names.Insert(o.pods[i].Spec.NodeName)
		}
	}
	nodes, err := readNodes(ctx, c, names.Delete("").UnsortedList())
	var out []model.FailingCheck
	for i, check := range checks {
		result := model.FailingCheck{Problem: unread[i]}
		switch {
		case unread[i] != "":
		case err != nil && check.SelectsPodOwners():
			result.Problem = fmt.Sprintf("the Nodes of the pods can't be read: %v", err)
		default:
			result = judge(objects[i], check, nodes)
		}
		if result.Problem != "" {
			result.Name = check.Name
			result.Problem = model.Stable(result.Problem)
			out = append(out, result)
		}
	}
	return out, restarts
}

// judge describes the worst problem of the objects, so that the rollout of one object hides no failure of another.
func judge(objects []object, check controlplanev1.HealthCheck, nodes readyNodes) model.FailingCheck {
	var out model.FailingCheck
	var rollouts []model.WorkloadRollout
	worst := healthy
	for _, o := range objects {
		p := o.problem(check, nodes)
		if p.rank() > worst {
			worst = p.rank()
			out.Problem = describe(o.Unstructured) + " " + p.text
		}
		if p.rollout != nil {
			p.rollout.Object = describe(o.Unstructured)
			rollouts = append(rollouts, *p.rollout)
		}
	}
	out.Progressing = worst == progressing
	out.Stuck = worst == stuck
	if out.Progressing {
		out.Rollouts = rollouts
	}
	return out
}

// read returns the objects of a check with their pods, or else why they are not known.
func read(ctx context.Context, c client.Reader, check controlplanev1.HealthCheck, requested *semaphore.Weighted) ([]object, string) {
	items, unread := selected(ctx, c, check)
	objects, errs := make([]object, len(items)), make([]error, len(items))
	inParallel(len(items), func(i int) {
		objects[i].Unstructured = &items[i]
		if check.SelectsPodOwners() {
			errs[i] = objects[i].readPods(ctx, c, requested)
		}
	})
	for i, err := range errs {
		if err != nil {
			return nil, fmt.Sprintf("the pods of %s can't be read: %v", describe(&items[i]), err)
		}
	}
	return objects, unread
}

// selected returns the objects of a check. A typing error must not pass, so there is at least one.
func selected(ctx context.Context, c client.Reader, check controlplanev1.HealthCheck) (objects []unstructured.Unstructured, problem string) {
	options, wanted := []client.ListOption{client.InNamespace(check.Namespace), client.Limit(mostObjects + 1)}, check.Kind
	if check.ObjectName != "" {
		options = append(options, client.MatchingFields{"metadata.name": check.ObjectName})
		wanted = wanted + " " + check.ObjectName
	}
	if check.Selector != nil {
		selector, err := metav1.LabelSelectorAsSelector(check.Selector)
		if err != nil {
			return nil, "the selector is invalid: " + err.Error()
		}
		options = append(options, client.MatchingLabelsSelector{Selector: selector})
		if !selector.Empty() {
			wanted += " with the labels " + selector.String()
		}
	}
	if check.Namespace != "" {
		wanted += " in namespace " + check.Namespace
	}
	list := &unstructured.UnstructuredList{}
	list.SetAPIVersion(check.APIVersionOrDefault())
	list.SetKind(check.Kind + "List")
	switch err := c.List(ctx, list, options...); {
	case meta.IsNoMatchError(err), apierrors.IsNotFound(err):
		return nil, fmt.Sprintf("the workload cluster has no kind %s in %s", check.Kind, check.APIVersionOrDefault())
	case err != nil:
		return nil, fmt.Sprintf("%s can't be read: %v", wanted, err)
	case len(list.Items) == 0:
		return nil, "there is no " + wanted
	case len(list.Items) > mostObjects:
		return nil, fmt.Sprintf("the check selects more than %d objects: use a narrower selector", mostObjects)
	default:
		return list.Items, ""
	}
}

func (o *object) readPods(ctx context.Context, c client.Reader, requested *semaphore.Weighted) error {
	owner, err := podowner.Of(o.Unstructured)
	if err != nil {
		return err
	}
	expected := int64(min(max(owner.Desired, 1), workload.PageSize))
	if err := requested.Acquire(ctx, expected); err != nil {
		return err
	}
	defer requested.Release(expected)
	pods, err := podowner.Pods(ctx, c, owner.Namespace, owner.Selector)
	o.pods = slices.DeleteFunc(pods, func(pod corev1.Pod) bool { return !owner.Owns(&pod) })
	o.owner = owner.WithPods(o.pods)
	return err
}

func describe(object *unstructured.Unstructured) string {
	if object.GetNamespace() == "" {
		return object.GetKind() + " " + object.GetName()
	}
	return fmt.Sprintf("%s %s/%s", object.GetKind(), object.GetNamespace(), object.GetName())
}
