package scenario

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
	templateUsers = "- name: ops\n  shell: /bin/sh\n"
	patchedUsers  = "- name: patched\n  shell: /bin/sh\n"
)

const (
	// touchAnnotation is an annotation of servers that shows which change the provider has seen.
	touchAnnotation = "lab.cluster.x-k8s.io/touched"
	// rolloutTime is how long a scenario watches for a rollout after the provider has seen a change.
	rolloutTime = 30 * time.Second
)

func bystanderSpec() Spec {
	return Spec{
		Name: "class", Servers: 1, Workers: 1, Version: versionOld, MaxSurge: 1, DrainSeconds: 300, APICheck: true,
		Users: templateUsers, PatchedUsers: patchedUsers,
	}
}

// createBystander creates the objects of a cluster without probes, and does not wait.
func (r *Run) createBystander(ctx context.Context, s Spec) *Cluster {
	r.Note("creating cluster %s of a ClusterClass, with user data in the templates and in a patch", s.Name)
	create(ctx, r.Management, s.classObjects()...)
	return &Cluster{r: r, Spec: s}
}

// waitBystander waits until the cluster is available, with a Node for the server and for the worker of each class.
func (c *Cluster) waitBystander(ctx context.Context) {
	require(c.r.WaitFor(ctx, "cluster "+c.Spec.Name, func(ctx context.Context) (bool, string, error) {
		machines, err := c.machines(ctx)
		ready := 0
		for i := range machines {
			if conditions.IsTrue(&machines[i], clusterv1.MachineReadyCondition) {
				ready++
			}
		}
		if desired := c.Spec.Servers + 2*c.Spec.Workers; err != nil || ready != desired {
			return false, count("ready Machines", ready, desired), err
		}
		return c.available(ctx)
	}))
}

// applyAgain writes the user data of the control plane as the user's manifest has them.
func (c *Cluster) applyAgain(ctx context.Context) {
	c.r.Note("applying the user data of control plane %s again", c.Spec.Name)
	c.PatchPlane(ctx, fields{"agentConfig": Spec{Users: templateUsers}.agentConfig()})
}

// touch sets an annotation for the servers, and waits until every server has the annotation. Then the provider, and the
// topology controller of a bystander, have reconciled the current spec.
func (c *Cluster) touch(ctx context.Context, value string) {
	change := annotation(touchAnnotation, value)
	// The webhooks of a manager that has just started may not answer yet.
	require(c.r.WaitFor(ctx, "an annotation on the servers of "+c.Spec.Name, func(ctx context.Context) (bool, string, error) {
		if err := attempt(func() {
			if c.Spec.PatchedUsers == "" {
				c.PatchPlane(ctx, fields{"machineTemplate": change})
			} else {
				patch(ctx, c.r.Management, object(clusterKind, c.Spec.Name, nil), fields{"spec": fields{"topology": fields{"controlPlane": change}}})
			}
		}); err != nil {
			return false, "", err
		}
		servers, err := c.servers(ctx)
		for _, m := range servers {
			if m.Annotations[touchAnnotation] != value && m.DeletionTimestamp.IsZero() {
				return false, "not yet on " + m.Name, nil
			}
		}
		return true, "", err
	}))
}

// replaceable returns the identities of the Machines and bootstrap templates of the clusters. The topology controller
// replaces a template before the workers.
func (r *Run) replaceable(ctx context.Context, clusters ...*Cluster) (map[string]string, error) {
	objects, err := objectsOf(ctx, r.Management, "", []schema.GroupVersionKind{machineKind, configTemplateKind})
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
	err := r.Management.List(ctx, list, client.InNamespace(namespace))
	var out []string
	for i := range list.Items {
		if m := &list.Items[i]; conditions.IsFalse(m, clusterv1.MachineUpToDateCondition) {
			out = append(out, m.Name+" is outdated: "+oneLine(conditions.GetMessage(m, clusterv1.MachineUpToDateCondition)))
		}
	}
	return out, err
}

// checkNothingReplaced makes the managers reconcile the clusters, and records that no Machine is outdated or replaced.
// before is the result of replaceable.
func (r *Run) checkNothingReplaced(ctx context.Context, when string, before map[string]string, clusters ...*Cluster) {
	for _, c := range clusters {
		c.touch(ctx, strings.ReplaceAll(when, " ", "-"))
	}
	looks, faults := r.watch(ctx, rolloutTime, func(ctx context.Context) ([]string, error) {
		now, err := r.replaceable(ctx, clusters...)
		if err != nil {
			return nil, err
		}
		outdated, err := r.outdated(ctx)
		return append(outdated, diff(before, now)...), err
	})
	r.checkNone("machines", "none is outdated or replaced "+when, faults, "%d Machines and templates, %d looks", len(before), looks)
}
