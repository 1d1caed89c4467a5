package compat

import (
	"context"
	"fmt"
	"strings"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/util/wait"
	"k8s.io/utils/ptr"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	"sigs.k8s.io/cluster-api/util/conditions"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// Groups and versions of Drover's kinds. The lab treats the kinds as unstructured objects, like the kinds of any
// provider.
const (
	bootstrapGroup    = "bootstrap.cluster.x-k8s.io"
	controlPlaneGroup = "controlplane.cluster.x-k8s.io"
	newVersion        = "v1beta2"
	oldVersion        = "v1beta1"
)

var (
	controlPlaneKind = schema.GroupVersionKind{Group: controlPlaneGroup, Version: newVersion, Kind: "RKE2ControlPlane"}
	configKind       = schema.GroupVersionKind{Group: bootstrapGroup, Version: newVersion, Kind: "RKE2Config"}
	// watchedKinds are the kinds with settings of users.
	watchedKinds = []schema.GroupVersionKind{
		controlPlaneKind, configKind,
		{Group: bootstrapGroup, Version: newVersion, Kind: "RKE2ConfigTemplate"},
		{Group: controlPlaneGroup, Version: newVersion, Kind: "RKE2ControlPlaneTemplate"},
	}
)

// pausedKinds are the kinds whose controllers confirm a pause.
var pausedKinds = []schema.GroupVersionKind{
	controlPlaneKind,
	clusterv1.GroupVersion.WithKind(clusterv1.ClusterKind),
	clusterv1.GroupVersion.WithKind("MachineDeployment"),
	clusterv1.GroupVersion.WithKind("MachineSet"),
	clusterv1.GroupVersion.WithKind("Machine"),
}

const (
	// pollPeriod is the time between two checks of a condition.
	pollPeriod = 500 * time.Millisecond
	// removeTimeout limits the deletion of an object, which takes some seconds for a running machine.
	removeTimeout = 10 * time.Minute
)

// waitFor polls until look returns "". Otherwise look returns what is missing. An error also counts as missing, because
// the object may not exist yet.
func waitFor(ctx context.Context, what string, limit time.Duration, look func(context.Context) (missing string, err error)) error {
	last := "nothing was seen"
	err := wait.PollUntilContextTimeout(ctx, pollPeriod, limit, true, func(ctx context.Context) (bool, error) {
		missing, err := look(ctx)
		switch {
		case err == nil:
			last = missing
		case ctx.Err() == nil: // otherwise the last result is more useful than the timeout
			last = err.Error()
		}
		return err == nil && missing == "", nil
	})
	if err != nil {
		return fmt.Errorf("waited %s for %s: %s: %w", limit, what, last, err)
	}
	return nil
}

// remove deletes an object, and waits until the object no longer exists.
func (c *check) remove(ctx context.Context, o client.Object) error {
	if err := c.client.Delete(ctx, o); err != nil {
		return fmt.Errorf("delete %s: %w", o.GetName(), err)
	}
	return waitFor(ctx, "the deletion of "+o.GetName(), removeTimeout, func(ctx context.Context) (string, error) {
		err := c.client.Get(ctx, client.ObjectKeyFromObject(o), o.DeepCopyObject().(client.Object))
		if apierrors.IsNotFound(err) {
			return "", nil
		}
		return "it still exists", err
	})
}

// list returns all objects of a kind in the sample's namespace.
func (c *check) list(ctx context.Context, kind schema.GroupVersionKind) ([]unstructured.Unstructured, error) {
	list := &unstructured.UnstructuredList{}
	list.SetGroupVersionKind(kind.GroupVersion().WithKind(kind.Kind + "List"))
	if err := c.client.List(ctx, list, client.InNamespace(c.sample.name)); err != nil {
		return nil, fmt.Errorf("list %s: %w", kind.Kind, err)
	}
	return list.Items, nil
}

// machinesWith returns the Machines in the sample's namespace that have all these labels.
func (c *check) machinesWith(ctx context.Context, labels ...string) ([]clusterv1.Machine, error) {
	list := &clusterv1.MachineList{}
	if err := c.client.List(ctx, list, client.InNamespace(c.sample.name), client.HasLabels(labels)); err != nil {
		return nil, fmt.Errorf("list Machines: %w", err)
	}
	return list.Items, nil
}

// specs returns the spec of each object of the watched kinds.
func (c *check) specs(ctx context.Context) (map[string]any, error) {
	found := map[string]any{}
	for _, kind := range watchedKinds {
		objects, err := c.list(ctx, kind)
		if err != nil {
			return nil, err
		}
		for i := range objects {
			found[describe(&objects[i])] = objects[i].Object["spec"]
		}
	}
	return found, nil
}

// conditionOf returns a condition of an object of any kind. If the object does not have the condition, the result is
// empty.
func conditionOf(o *unstructured.Unstructured, kind string) metav1.Condition {
	found, _ := conditions.UnstructuredGet(o, kind)
	return ptr.Deref(found, metav1.Condition{})
}

// messages joins the messages of all conditions.
func messages(o *unstructured.Unstructured) string {
	all, _ := conditions.UnstructuredGetAll(o)
	var said []string
	for _, c := range all {
		if c.Message != "" {
			said = append(said, c.Type+": "+oneLine(c.Message))
		}
	}
	return strings.Join(said, "; ")
}
