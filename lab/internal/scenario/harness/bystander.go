package harness

import (
	"context"
	"fmt"
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/runtime/schema"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	"sigs.k8s.io/cluster-api/util/conditions"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// A bystander is a cluster of a ClusterClass that must not notice a change of the provider. The topology controller
// applies the templates again and again, and replaces Machines if the new provider's admission gives another result.

// Values of additionalUserData.data.users, as users write them. The admission of CAPRKE2 stores them in another form.
const (
	TemplateUsers = "- name: ops\n  shell: /bin/sh\n"
	patchedUsers  = "- name: patched\n  shell: /bin/sh\n"
)

const (
	// touchAnnotation is an annotation of servers that shows which change the provider has seen.
	touchAnnotation = "lab.cluster.x-k8s.io/touched"
	// rolloutTime is how long a scenario watches for a rollout after the provider has seen a change.
	rolloutTime = 30 * time.Second
)

// BystanderSpec returns the spec of a bystander: one server and one worker, both with user data.
func BystanderSpec() Spec {
	return Spec{
		Name: "class", Servers: 1, Workers: 1, Version: VersionOld, MaxSurge: 1, DrainSeconds: 300, APICheck: true,
		Users: TemplateUsers, PatchedUsers: patchedUsers,
	}
}

// CreateBystander creates the objects of a cluster without probes, and does not wait.
func (r *Run) CreateBystander(ctx context.Context, s Spec) *Cluster {
	r.Note("creating cluster %s of a ClusterClass, with user data in the templates and in a patch", s.Name)
	Create(ctx, r.Management, s.ClassObjects()...)
	return &Cluster{Run: r, Spec: s}
}

// WaitBystander waits until the cluster is available, with a Node for the server and for the worker of each class.
func (c *Cluster) WaitBystander(ctx context.Context) {
	Require(c.Run.WaitFor(ctx, "cluster "+c.Spec.Name, func(ctx context.Context) (bool, string, error) {
		machines, err := c.ListMachines(ctx)
		ready := 0
		for i := range machines {
			if conditions.IsTrue(&machines[i], clusterv1.MachineReadyCondition) {
				ready++
			}
		}
		if desired := c.Spec.Servers + 2*c.Spec.Workers; err != nil || ready != desired {
			return false, Count("ready Machines", ready, desired), err
		}
		return c.Available(ctx)
	}))
}

// ApplyAgain writes the user data of the control plane as the user's manifest has them.
func (c *Cluster) ApplyAgain(ctx context.Context) {
	c.Run.Note("applying the user data of control plane %s again", c.Spec.Name)
	c.PatchPlane(ctx, Fields{"agentConfig": Spec{Users: TemplateUsers}.AgentConfig()})
}

// Touch sets an annotation for the servers, and waits until every server has the annotation. Then the provider, and the
// topology controller of a bystander, have reconciled the current spec.
func (c *Cluster) Touch(ctx context.Context, value string) {
	change := Annotation(touchAnnotation, value)
	// The webhooks of a manager that has just started may not answer yet.
	Require(c.Run.WaitFor(ctx, "an annotation on the servers of "+c.Spec.Name, func(ctx context.Context) (bool, string, error) {
		if err := Attempt(func() {
			if c.Spec.PatchedUsers == "" {
				c.PatchPlane(ctx, Fields{"machineTemplate": change})
			} else {
				Patch(ctx, c.Run.Management, Object(ClusterKind, c.Spec.Name, nil), Fields{"spec": Fields{"topology": Fields{"controlPlane": change}}})
			}
		}); err != nil {
			return false, "", err
		}
		servers, err := c.Servers(ctx)
		for _, m := range servers {
			if m.Annotations[touchAnnotation] != value && m.DeletionTimestamp.IsZero() {
				return false, "not yet on " + m.Name, nil
			}
		}
		return true, "", err
	}))
}

// Replaceable returns the identities of the Machines and bootstrap templates of the clusters. The topology controller
// replaces a template before the workers.
func (r *Run) Replaceable(ctx context.Context, clusters ...*Cluster) (map[string]string, error) {
	objects, err := ObjectsOf(ctx, r.Management, "", []schema.GroupVersionKind{MachineKind, ConfigTemplateKind})
	out := map[string]string{}
	for key, o := range objects {
		for _, c := range clusters {
			if o.GetLabels()[clusterv1.ClusterNameLabel] == c.Spec.Name {
				out[key] = fmt.Sprintf("%s, deleted %t", o.GetUID(), o.GetDeletionTimestamp() != nil)
			}
		}
	}
	return out, err
}

// outdated lists the Machines of all clusters that are not reported as up-to-date.
func (r *Run) outdated(ctx context.Context) ([]string, error) {
	list := &clusterv1.MachineList{}
	err := r.Management.List(ctx, list, client.InNamespace(Namespace))
	var out []string
	for i := range list.Items {
		if m := &list.Items[i]; conditions.IsFalse(m, clusterv1.MachineUpToDateCondition) {
			out = append(out, m.Name+" is outdated: "+OneLine(conditions.GetMessage(m, clusterv1.MachineUpToDateCondition)))
		}
	}
	return out, err
}

// CheckNothingReplaced makes the managers reconcile the clusters, and records that no Machine is outdated or replaced.
// before is the result of replaceable.
func (r *Run) CheckNothingReplaced(ctx context.Context, when string, before map[string]string, clusters ...*Cluster) {
	for _, c := range clusters {
		c.Touch(ctx, strings.ReplaceAll(when, " ", "-"))
	}
	looks, faults := r.Watch(ctx, rolloutTime, func(ctx context.Context) ([]string, error) {
		now, err := r.Replaceable(ctx, clusters...)
		if err != nil {
			return nil, err
		}
		outdated, err := r.outdated(ctx)
		return append(outdated, Diff(before, now)...), err
	})
	r.CheckNone("machines", "none is outdated or replaced "+when, faults, "%d Machines and templates, %d looks", len(before), looks)
}
