// Package fieldowner finds the tool that would set a field back, such as Flux, Argo CD or Helm.
package fieldowner

import (
	"cmp"
	"encoding/json"
	"slices"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
)

// topologyManager is the field manager of Cluster API's topology controller.
const topologyManager = "capi-topology"

// Of returns the place from which a tool applies an object or sets its field, empty for none.
func Of(o metav1.Object, path ...string) string { return cmp.Or(sourceOf(o), OfField(o, path...)) }

// tools are the field managers that set a field back, although they write without server-side apply.
var tools = []string{"helm", "helm-controller", "kustomize-controller", "argocd-controller", "argocd-application-controller", "fleetagent", "Terraform"}

// sourceOf returns the place from which a tool applies an object, empty if no tool has marked the object. The marks count
// more than field managers: after a change by hand, kubectl manages a field, and the tool still sets the field back.
func sourceOf(o metav1.Object) string {
	const kustomize, helm = "kustomize.toolkit.fluxcd.io/", "helm.toolkit.fluxcd.io/"
	labels, annotations := o.GetLabels(), o.GetAnnotations()
	value := func(key string) string { return cmp.Or(annotations[key], labels[key]) }
	isLeftAlone := strings.EqualFold(value(kustomize+"reconcile"), "disabled") || slices.Contains([]string{"ignore", "ifnotpresent"}, strings.ToLower(value(kustomize+"ssa")))
	switch {
	case labels[helm+"name"] != "":
		return "the values of Flux's HelmRelease " + labels[helm+"namespace"] + "/" + labels[helm+"name"]
	case labels[kustomize+"name"] != "" && !isLeftAlone:
		return "Git, at the source of Flux's Kustomization " + labels[kustomize+"namespace"] + "/" + labels[kustomize+"name"]
	case value("argocd.argoproj.io/tracking-id") != "" || labels["argocd.argoproj.io/instance"] != "":
		application, _, _ := strings.Cut(cmp.Or(value("argocd.argoproj.io/tracking-id"), labels["argocd.argoproj.io/instance"]), ":")
		return "Git, at the source of Argo CD's Application " + application
	case annotations["meta.helm.sh/release-name"] != "":
		return "the values of the Helm release " + annotations["meta.helm.sh/release-namespace"] + "/" + annotations["meta.helm.sh/release-name"]
	default:
		return ""
	}
}

// OfField returns where a tool gets a field that it has set, empty if only people have set the field.
func OfField(o metav1.Object, path ...string) string {
	for _, entry := range o.GetManagedFields() {
		isPerson := strings.HasPrefix(entry.Manager, "kubectl")
		isTool := slices.Contains(tools, entry.Manager) || (entry.Operation == metav1.ManagedFieldsOperationApply && !isPerson)
		switch {
		case !isTool || !manages(entry, path):
		case entry.Manager == topologyManager:
			return "the topology of the Cluster, or its ClusterClass"
		default:
			return cmp.Or(sourceOf(o), "the source of the tool "+entry.Manager)
		}
	}
	return ""
}

func manages(entry metav1.ManagedFieldsEntry, path []string) bool {
	var fields map[string]any
	if entry.FieldsV1 == nil || json.Unmarshal(entry.FieldsV1.GetRawBytes(), &fields) != nil {
		return false
	}
	keys := make([]string, len(path))
	for i, name := range path {
		keys[i] = "f:" + name
	}
	_, found, _ := unstructured.NestedFieldNoCopy(fields, keys...)
	return found
}

// Only returns the entries that manage a field, without their other fields. A cache keeps no more.
func Only(entries []metav1.ManagedFieldsEntry, path ...string) []metav1.ManagedFieldsEntry {
	fields := "{}"
	for _, name := range slices.Backward(path) {
		fields = `{"f:` + name + `":` + fields + "}"
	}
	var out []metav1.ManagedFieldsEntry
	for _, entry := range entries {
		if manages(entry, path) {
			entry.FieldsV1 = metav1.NewFieldsV1(fields)
			out = append(out, entry)
		}
	}
	return out
}
