// Package blocker finds the objects that block the deletion or the drain of a Machine: pods
// that are not evicted, volumes that are still attached, finalizers. No
// decision depends on them.
package blocker

import (
	"context"
	"time"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/drover-project/drover/internal/management/scope"
	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/plan"
	"github.com/drover-project/drover/internal/plugin/explain"
	"github.com/drover-project/drover/internal/workload"
)

// patience is how long the deletion of a host may take before its remains are marked.
var patience = plan.Of(plan.WaitForHostDeletion).Patience

// Finder finds the objects that block a Machine.
type Finder struct {
	// Client reads the management cluster.
	Client client.Reader
	// Workload is the workload cluster, nil if unreachable.
	Workload *workload.Cluster
}

// Find returns the objects that block a Machine in the current phase of its deletion, or in the drain before its
// restart. The errors are about objects that could not be read.
func (f Finder) Find(ctx context.Context, s *scope.Scope, observed model.Observation) ([]explain.BlockingObject, []error) {
	var out []explain.BlockingObject
	var errs []error
	for _, m := range observed.Machines {
		if !Concerns(m) {
			continue
		}
		found, err := f.ofMachine(ctx, s, m, observed.Now)
		if err != nil {
			errs = append(errs, err)
		}
		out = append(out, found...)
	}
	return out, errs
}

// Concerns reports whether Find looks at a Machine.
func Concerns(m model.Machine) bool {
	drainsForRestart := m.Change != nil && m.Change.Step == model.StepDrain && m.Change.State == model.ChangeRunning
	return m.Deleting || drainsForRestart
}

func (f Finder) ofMachine(ctx context.Context, s *scope.Scope, m model.Machine, now time.Time) ([]explain.BlockingObject, error) {
	switch {
	case isBeingDrained(m) && f.Workload != nil:
		return f.pods(ctx, s, m, now)
	case m.Phase == model.PhaseWaitingForVolumes && f.Workload != nil && m.NodeName != "":
		return f.volumes(ctx, m)
	case m.Phase.PastHooks():
		return remains(s, m, now), nil
	default:
		return nil, nil
	}
}

// volumes returns the volumes that are attached to the Machine's Node.
func (f Finder) volumes(ctx context.Context, m model.Machine) ([]explain.BlockingObject, error) {
	attached, err := f.Workload.VolumeAttachments(ctx, m.NodeName)
	if err != nil {
		return nil, err
	}
	var out []explain.BlockingObject
	for _, a := range attached {
		o := explain.BlockingObject{
			Machine: m.Name, Kind: "VolumeAttachment", Name: a.Name, Since: a.CreationTimestamp.Time,
			Why: "a volume is still attached by " + a.Spec.Attacher, Unblock: "wait until the storage driver has detached the volume",
		}
		if volume := a.Spec.Source.PersistentVolumeName; volume != nil {
			o.Why = "PersistentVolume " + *volume + " is still attached by " + a.Spec.Attacher
			if claim := f.Workload.ClaimOf(ctx, *volume); claim != "" {
				o.Why += ", for claim " + claim
			}
		}
		if e := a.Status.DetachError; e != nil {
			o.Stuck = true
			o.Since = e.Time.Time
			o.Why = o.Why + ": " + e.Message
		}
		out = append(out, o)
	}
	return out, nil
}

// remains returns the objects that the Machine controller waits for after the
// hooks: the infrastructure machine, the bootstrap config, and foreign
// finalizers.
func remains(s *scope.Scope, m model.Machine, now time.Time) []explain.BlockingObject {
	var out []explain.BlockingObject
	if infra := s.Infrastructure[m.Name]; infra.Object != nil {
		out = append(out, infrastructure(m.Name, infra.Object, now)...)
	}
	if config := s.Configs[m.Name]; config != nil && !config.DeletionTimestamp.IsZero() {
		out = append(out, finalizers(m.Name, "RKE2Config", config, now)...)
	}
	if machine := s.Machines[m.Name]; machine != nil {
		out = append(out, finalizers(m.Name, "Machine", machine, now)...)
	}
	return out
}

func finalizers(machine, kind string, obj client.Object, now time.Time) []explain.BlockingObject {
	var out []explain.BlockingObject
	for _, f := range obj.GetFinalizers() {
		if f == clusterv1.MachineFinalizer {
			continue
		}
		o := explain.BlockingObject{
			Machine: machine, Kind: kind, Name: obj.GetNamespace() + "/" + obj.GetName(), Why: "finalizer " + f,
			Unblock: "remove the finalizer if its owner is gone",
		}
		if at := obj.GetDeletionTimestamp(); at != nil {
			o.Since = at.Time
			o.Stuck = now.Sub(at.Time) > patience
		}
		out = append(out, o)
	}
	return out
}

func infrastructure(machine string, obj *unstructured.Unstructured, now time.Time) []explain.BlockingObject {
	kind, name := obj.GetKind(), obj.GetNamespace()+"/"+obj.GetName()
	if obj.GetDeletionTimestamp() == nil {
		return []explain.BlockingObject{{Machine: machine, Kind: kind, Name: name, Why: "is not deleted yet", Unblock: "wait until the Machine controller deletes the object"}}
	}
	out := finalizers(machine, kind, obj, now)
	for _, c := range conditions(obj) {
		text := "condition " + c.kind + " is " + c.status
		for _, more := range []string{c.reason, c.message} {
			if more != "" {
				text += ": " + more
			}
		}
		out = append(out, explain.BlockingObject{
			Machine: machine, Kind: kind, Name: name, Why: text, Since: c.since, Stuck: now.Sub(obj.GetDeletionTimestamp().Time) > patience,
			Unblock: "wait until the infrastructure provider has destroyed the host",
		})
	}
	return out
}

type condition struct {
	kind, status, reason, message string
	since                         time.Time
}

// conditions returns the conditions of an infrastructure machine that are about
// its deletion: Ready if not true, and Deleting if true.
func conditions(obj *unstructured.Unstructured) []condition {
	var out []condition
	list, _, _ := unstructured.NestedSlice(obj.Object, "status", "conditions")
	for _, item := range list {
		fields, ok := item.(map[string]any)
		if !ok {
			continue
		}
		text := func(key string) string {
			value, _ := fields[key].(string)
			return value
		}
		c := condition{kind: text("type"), status: text("status"), reason: text("reason"), message: text("message")}
		c.since, _ = time.Parse(time.RFC3339, text("lastTransitionTime"))
		notReady := c.kind == "Ready" && c.status != "True"
		deleting := c.kind == "Deleting" && c.status == "True"
		if notReady || deleting {
			out = append(out, c)
		}
	}
	return out
}
