package harness

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"maps"
	"slices"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	"sigs.k8s.io/cluster-api/util/conditions"
	"sigs.k8s.io/yaml"
)

// Picture is the state of a cluster at one moment: its objects in the management cluster, and the running machines. The
// keys of all maps are names, so that two pictures can be compared.
type Picture struct {
	// Objects by kind and name.
	Objects map[string]*unstructured.Unstructured
	// booted contains the boot time of each machine.
	booted map[string]string
	// nodes and members are the identities of Nodes and etcd members.
	nodes, members map[string]string
}

// Available reports whether the Cluster is Available.
func (c *Cluster) Available(ctx context.Context) (bool, string, error) {
	cluster := &clusterv1.Cluster{}
	if err := c.Run.Management.Get(ctx, c.Spec.Key(), cluster); err != nil {
		return false, "", err
	}
	condition := conditions.Get(cluster, clusterv1.AvailableCondition)
	if condition == nil {
		return false, "the Cluster says nothing yet", nil
	}
	return condition.Status == metav1.ConditionTrue, OneLine(condition.Message), nil
}

// Settled reports whether the Cluster is available, no condition is unknown, and the expiry date of every server's
// certificate is recorded. Drover reads the certificate of a starting server a minute later.
func (c *Cluster) Settled(ctx context.Context) (bool, string, error) {
	if ok, state, err := c.Available(ctx); err != nil || !ok {
		return false, state, err
	}
	objects, err := ObjectsOf(ctx, c.Run.Management, c.Spec.Name, GraphKinds)
	if err != nil {
		return false, "", err
	}
	var unknown []string
	for key, o := range objects {
		for name, value := range conditionsOf(o) {
			if strings.HasPrefix(value, string(metav1.ConditionUnknown)) {
				unknown = append(unknown, key+": "+name)
			}
		}
		if _, server := o.GetLabels()[clusterv1.MachineControlPlaneLabel]; server && o.GetKind() == "Machine" {
			if expiry, _, _ := unstructured.NestedString(o.Object, "status", "certificatesExpiryDate"); expiry == "" {
				unknown = append(unknown, key+": certificatesExpiryDate")
			}
		}
	}
	slices.Sort(unknown)
	return len(unknown) == 0, strings.Join(unknown, ", "), nil
}

// Picture reads the state from the current management cluster and the workload cluster.
func (c *Cluster) Picture(ctx context.Context) *Picture {
	return &Picture{
		Objects: Must(ObjectsOf(ctx, c.Run.Management, c.Spec.Name, GraphKinds)),
		booted:  c.Run.bootTimes(ctx), nodes: c.NodeIdentities(ctx), members: c.MemberIdentities(ctx),
	}
}

// Each makes a comparable map of the objects.
func (p *Picture) Each(word func(*unstructured.Unstructured) string) map[string]string {
	out := map[string]string{}
	for key, o := range p.Objects {
		out[key] = word(o)
	}
	return out
}

// Names returns the names of the objects as keys with empty values, for Diff.
func (p *Picture) Names() map[string]string {
	return p.Each(func(*unstructured.Unstructured) string { return "" })
}

// Secrets are fingerprints of the types and data of the Secrets, which show changes without the content.
func (p *Picture) Secrets() map[string]string {
	out := map[string]string{}
	for _, o := range p.Objects {
		if o.GroupVersionKind() == SecretKind {
			sum := sha256.Sum256([]byte(Text(Fields{"type": o.Object["type"], "data": o.Object["data"]})))
			out[o.GetName()] = hex.EncodeToString(sum[:8])
		}
	}
	return out
}

// Specs are the objects' labels and specs. That a Cluster is paused belongs to the move.
func (p *Picture) Specs() map[string]string {
	return p.Each(func(o *unstructured.Unstructured) string {
		o = o.DeepCopy()
		unstructured.RemoveNestedField(o.Object, "spec", "paused")
		return Text(Fields{"labels": o.GetLabels(), "spec": o.Object["spec"]})
	})
}

// Status returns the status of the objects without values that depend on time.
func (p *Picture) Status() map[string]string {
	return p.Each(func(o *unstructured.Unstructured) string {
		status, _, _ := unstructured.NestedMap(o.Object, "status")
		for _, field := range []string{"observedGeneration", "lastUpdated", "deprecated"} {
			delete(status, field)
		}
		delete(status, "conditions")
		return Text(Fields{"conditions": conditionsOf(o), "status": status})
	})
}

// conditionsOf returns status and reason of an object's conditions, without lagging conditions.
func conditionsOf(o *unstructured.Unstructured) map[string]string {
	list, _, _ := unstructured.NestedSlice(o.Object, "status", "conditions")
	out := map[string]string{}
	for _, item := range list {
		if c, ok := item.(Fields); ok && !lagging(o.GetKind(), c["type"]) {
			out[fmt.Sprint(c["type"])] = fmt.Sprintf("%v %v", c["status"], c["reason"])
		}
	}
	return out
}

// lagging reports whether a condition may be older than the object by a whole sync period of Cluster API: the
// MachineDeployment controller computes the condition from Machines, but reconciles only when a MachineSet changes.
func lagging(kind string, condition any) bool {
	return kind == "MachineDeployment" && (condition == clusterv1.MachineDeploymentMachinesReadyCondition || condition == clusterv1.MachineDeploymentMachinesUpToDateCondition)
}

// Owners names the owners of each object.
func (p *Picture) Owners() map[string]string {
	return p.Each(func(o *unstructured.Unstructured) string {
		var out []string
		for _, owner := range o.GetOwnerReferences() {
			out = append(out, fmt.Sprintf("%s %s, controller %t", owner.Kind, owner.Name, owner.Controller != nil && *owner.Controller))
		}
		slices.Sort(out)
		return strings.Join(out, "\n")
	})
}

// References returns the number of owner references of all objects.
func (p *Picture) References() int {
	n := 0
	for _, o := range p.Objects {
		n += len(o.GetOwnerReferences())
	}
	return n
}

// Dangling lists the owner references whose object is not in the picture.
func (p *Picture) Dangling() []string {
	known := map[types.UID]string{}
	for key, o := range p.Objects {
		known[o.GetUID()] = key
	}
	var out []string
	for key, o := range p.Objects {
		for _, owner := range o.GetOwnerReferences() {
			if known[owner.UID] != owner.Kind+" "+owner.Name {
				out = append(out, fmt.Sprintf("%s names %s %s", key, owner.Kind, owner.Name))
			}
		}
	}
	slices.Sort(out)
	return out
}

// Census counts the objects by kind.
func (p *Picture) Census() string {
	count := map[string]int{}
	for _, o := range p.Objects {
		count[o.GetKind()]++
	}
	var out []string
	for _, kind := range slices.Sorted(maps.Keys(count)) {
		out = append(out, fmt.Sprintf("%d %s", count[kind], kind))
	}
	return strings.Join(out, ", ")
}

// Text returns a value as YAML.
func Text(value any) string {
	data, err := yaml.Marshal(value)
	if err != nil {
		return err.Error() // what came from JSON can be written as YAML
	}
	return string(data)
}

// JudgeWorld compares what is outside of the management clusters.
func (c *Cluster) JudgeWorld(before, after *Picture) {
	r := c.Run
	r.CheckNone("lab", "no machine was booted or ended", Diff(before.booted, after.booted),
		"%d machines run since they were booted", len(after.booted))
	r.CheckNone("workload cluster", "the Nodes are the same objects", Diff(before.nodes, after.nodes), "%d Nodes", len(after.nodes))
	r.CheckNone("etcd", "the member list is the same", Diff(before.members, after.members), "%d members", len(after.members))
}
