// Package health reads the evidence that a change works: the health checks of a rollout, and restarts of containers.
package health

import (
	"context"
	"fmt"
	"sync"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/controller-runtime/pkg/client"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/workload"
)

const (
	// mostObjects is the maximum number of objects that one check selects.
	mostObjects = 50
	// mostPods is the number of pods of one object whose restarts count.
	mostPods = 200
)

// Read returns the checks that are not known to hold, and the restarts in the pods of the other checks.
func Read(ctx context.Context, c client.Reader, checks []controlplanev1.HealthCheck) ([]model.FailingCheck, Restarts) {
	ctx, cancel := workload.ForCalls(ctx, 2)
	defer cancel()
	problems, restarts := make([]string, len(checks)), make([]Restarts, len(checks))
	// A far cluster has no time for one request after the other.
	var wg sync.WaitGroup
	for i, check := range checks {
		wg.Go(func() { problems[i], restarts[i] = read(ctx, c, check) })
	}
	wg.Wait()
	var failing []model.FailingCheck
	var all Restarts
	for i, check := range checks {
		if all = append(all, restarts[i]...); problems[i] != "" {
			failing = append(failing, model.FailingCheck{Name: check.Name, Problem: model.Stable(problems[i])})
		}
	}
	return failing, all
}

func read(ctx context.Context, c client.Reader, check controlplanev1.HealthCheck) (problem string, restarts Restarts) {
	objects, problem := selected(ctx, c, check)
	if problem != "" {
		return problem, nil
	}
	for i := range objects {
		if problem := problemOf(&objects[i], check); problem != "" {
			return describe(&objects[i]) + " " + problem, nil
		}
	}
	if !check.SelectsPodOwners() {
		return "", nil
	}
	found, errs := make([]Restarts, len(objects)), make([]error, len(objects))
	var wg sync.WaitGroup
	for i := range objects {
		wg.Go(func() { found[i], errs[i] = restartsOfPods(ctx, c, &objects[i]) })
	}
	wg.Wait()
	for i := range objects {
		if errs[i] != nil {
			return fmt.Sprintf("the pods of %s can't be read: %v", describe(&objects[i]), errs[i]), nil
		}
		restarts = append(restarts, found[i]...)
	}
	return "", restarts
}

// selected returns the objects of a check. A typing error must not pass, so there is at least one.
func selected(ctx context.Context, c client.Reader, check controlplanev1.HealthCheck) (objects []unstructured.Unstructured, problem string) {
	options, wanted := []client.ListOption{client.InNamespace(check.Namespace), client.Limit(mostObjects + 1)}, check.Kind
	if check.ObjectName != "" {
		options, wanted = append(options, client.MatchingFields{"metadata.name": check.ObjectName}), wanted+" "+check.ObjectName
	}
	if check.Selector != nil {
		selector, err := metav1.LabelSelectorAsSelector(check.Selector)
		if err != nil {
			return nil, "the selector is invalid: " + err.Error()
		}
		if options = append(options, client.MatchingLabelsSelector{Selector: selector}); !selector.Empty() {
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

func restartsOfPods(ctx context.Context, c client.Reader, object *unstructured.Unstructured) (Restarts, error) {
	owner, err := podOwnerOf(object)
	if err != nil {
		return nil, err
	}
	selector, err := metav1.LabelSelectorAsSelector(&owner.Spec.Selector)
	if err != nil {
		return nil, err
	}
	pods := &corev1.PodList{}
	if err := c.List(ctx, pods, client.InNamespace(object.GetNamespace()), client.MatchingLabelsSelector{Selector: selector}, client.Limit(mostPods)); err != nil {
		return nil, err
	}
	var out Restarts
	for i := range pods.Items {
		out = append(out, RestartsOf(&pods.Items[i])...)
	}
	return out, nil
}

func describe(object *unstructured.Unstructured) string {
	if object.GetNamespace() == "" {
		return object.GetKind() + " " + object.GetName()
	}
	return fmt.Sprintf("%s %s/%s", object.GetKind(), object.GetNamespace(), object.GetName())
}
