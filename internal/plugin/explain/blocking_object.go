package explain

import (
	"strings"
	"time"

	"github.com/drover-project/drover/internal/model"
)

// BlockingObject is an object that blocks a Machine, beyond what an Observation holds: a
// pod that is not evicted, a volume that is still attached, a finalizer. No
// decision depends on these objects.
type BlockingObject struct {
	// Machine is the Machine that is blocked.
	Machine string `json:"machine"`
	// Kind and Name identify the object, as in "Pod" "shop/cart-0".
	Kind string `json:"kind"`
	Name string `json:"name"`
	// Why is the reason for which the object blocks the Machine.
	Why string `json:"why"`
	// Since is when the object began to block, zero if unknown.
	Since time.Time `json:"since,omitzero"`
	// Stuck is true when an operator or another controller has to act.
	Stuck bool `json:"stuck,omitzero"`
	// Unblock is what makes the object stop blocking.
	Unblock string `json:"unblock"`

	// isSentence is true if Why names its own subject.
	isSentence bool
}

// firstStuck returns the kind and name of the first object that is Stuck, empty for none.
func firstStuck(objects []BlockingObject) string {
	for _, o := range objects {
		if o.Stuck {
			return o.Kind + " " + o.Name
		}
	}
	return ""
}

// foreignHooks returns the foreign hooks that the Machine controller waits for.
func foreignHooks(s model.Observation) []BlockingObject {
	var out []BlockingObject
	for _, m := range s.Machines {
		switch {
		case !m.Deleting:
		case m.Phase == model.PhaseWaitingForPreDrain:
			out = append(out, hookBlockingObjects(m, "pre-drain.delete.hook.machine.cluster.x-k8s.io", m.ForeignPreDrain)...)
		case m.Phase == model.PhaseWaitingForPreTerm:
			out = append(out, hookBlockingObjects(m, "pre-terminate.delete.hook.machine.cluster.x-k8s.io", m.ForeignPreTerminate)...)
		}
	}
	return out
}

func hookBlockingObjects(m model.Machine, prefix string, hooks []model.Hook) []BlockingObject {
	var out []BlockingObject
	for _, h := range hooks {
		owner := "the value names no owner"
		if h.Owner != "" {
			owner = "the owner is " + h.Owner
		}
		out = append(out, BlockingObject{
			Machine: m.Name, Kind: "annotation", Name: prefix + "/" + h.Name, Why: "a foreign deletion hook; " + owner,
			Since: m.PhaseSince, Stuck: true, Unblock: "the owner removes the annotation",
		})
	}
	return out
}

// Denied is a request that an API server refused because of a missing
// permission.
type Denied struct {
	// Cluster is "management" or "workload".
	Cluster string `json:"cluster"`
	Verb    string `json:"verb"`
	// Group is the API group, empty for the core group.
	Group string `json:"group,omitzero"`
	// Resource is the plural, with its subresource after a slash.
	Resource string `json:"resource"`
	// Namespace is empty for a cluster-scoped resource, and for all namespaces.
	Namespace string `json:"namespace,omitzero"`
	// Names are the requested objects, sorted. Empty for a list.
	Names []string `json:"names,omitzero"`
}

// Rule returns the RBAC rule that would permit the request, in one line of
// YAML.
func (d Denied) Rule() string {
	var b strings.Builder
	b.WriteString(`{apiGroups: ["` + d.Group + `"], resources: ["` + d.Resource + `"], verbs: ["` + d.Verb + `"]`)
	if len(d.Names) > 0 {
		b.WriteString(`, resourceNames: ["` + strings.Join(d.Names, `", "`) + `"]`)
	}
	return b.String() + "}"
}

// Where returns the cluster and namespace of the request.
func (d Denied) Where() string {
	if d.Namespace == "" {
		return "the " + d.Cluster + " cluster"
	}
	return "namespace " + d.Namespace + " of the " + d.Cluster + " cluster"
}
