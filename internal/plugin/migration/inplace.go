package migration

import (
	"context"
	"slices"
	"strconv"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	runtimev1 "sigs.k8s.io/cluster-api/api/runtime/v1beta2"

	"github.com/drover-project/drover/internal/model"
)

var setTheMode = "Drover replaces the servers at the next upgrade, unless spec.rollout.inPlace.mode of the RKE2ControlPlane is Prefer or Require. " +
	"Set the mode after you have replaced the providers, and before you end the pause (" + model.Manual + "operate/in-place.md)."

// inPlace warns if CAPRKE2 updates servers in place. CAPRKE2 needs a feature gate and a runtime extension for that, and
// has no field which Drover could read after the migration.
func (s *survey) inPlace(ctx context.Context) []Finding {
	var found []Finding
	for _, d := range s.managers {
		if slices.ContainsFunc(d.Spec.Template.Spec.Containers, enablesInPlaceUpdates) {
			found = append(found, Finding{
				Result: Warning, Object: named("Deployment", d.Namespace, d.Name),
				Message: "CAPRKE2 runs with the feature gate InPlaceUpdates. " + setTheMode,
			})
		}
	}
	kind := runtimev1.GroupVersion.WithKind("ExtensionConfig")
	extensions, err := s.find(ctx, kind, func(o *unstructured.Unstructured) []Finding {
		if BelongsToDrover(o.GetLabels()) || !updatesMachines(o) {
			return nil
		}
		return []Finding{{
			Result: Warning, Object: named(kind.Kind, "", o.GetName()),
			Message: "Drover does not call this extension for in-place updates. " + setTheMode +
				" For workers, replace the extension by Drover's (" + model.Manual + "operate/in-place-workers.md).",
		}}
	})
	if meta.IsNoMatchError(err) {
		return found
	}
	return orUnknown(append(found, extensions...), kind.Kind, err)
}

// enablesInPlaceUpdates reads the flag --feature-gates as package featuregate does: the last value of a gate counts,
// and a gate's own value takes precedence over AllAlpha.
func enablesInPlaceUpdates(c corev1.Container) bool {
	gates := map[string]bool{}
	args := slices.Concat(c.Command, c.Args)
	for i, arg := range args {
		list, isGates := strings.CutPrefix(arg, "--feature-gates=")
		if !isGates && (i == 0 || args[i-1] != "--feature-gates") {
			continue
		}
		for gate := range strings.SplitSeq(list, ",") {
			name, value, _ := strings.Cut(gate, "=")
			gates[strings.TrimSpace(name)], _ = strconv.ParseBool(strings.TrimSpace(value)) // no manager starts with an invalid value
		}
	}
	if enabled, isSet := gates["InPlaceUpdates"]; isSet {
		return enabled
	}
	return gates["AllAlpha"]
}

func updatesMachines(extension *unstructured.Unstructured) bool {
	handlers, _, _ := unstructured.NestedSlice(extension.Object, "status", "handlers")
	return slices.ContainsFunc(handlers, func(handler any) bool {
		fields, _ := handler.(map[string]any)
		hook, _, _ := unstructured.NestedString(fields, "requestHook", "hook")
		return hook == "UpdateMachine"
	})
}

// updating returns the Machines in an in-place update. CAPRKE2 writes the desired state to the objects of a Machine
// before the host has changed, in several writes that Drover does not complete.
func (s *survey) updating(ctx context.Context) []Finding {
	kind := clusterv1.GroupVersion.WithKind("Machine")
	found, err := s.find(ctx, kind, func(o *unstructured.Unstructured) []Finding {
		_, isUpdating := o.GetAnnotations()[clusterv1.UpdateInProgressAnnotation]
		if config, _, _ := unstructured.NestedString(o.Object, "spec", "bootstrap", "configRef", "kind"); !isUpdating || config != "RKE2Config" {
			return nil
		}
		return []Finding{{
			Result: InProgress, Object: named(kind.Kind, o.GetNamespace(), o.GetName()),
			Message: "An in-place update has not ended, and Drover would not complete the update. End the pause, and wait for the rollout. " +
				"If the update has failed, delete the Machine.",
		}}
	})
	return orUnknown(found, kind.Kind, err)
}
