package charts

import (
	"cmp"
	"context"
	"fmt"
	"strconv"
	"strings"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/drover-project/drover/internal/workload"
)

// Names returns the names of the HelmCharts in kube-system.
func (r Reader) Names(ctx context.Context) ([]string, error) {
	ctx, cancel := workload.ForCalls(ctx, 2)
	defer cancel()
	charts, err := r.all(ctx)
	var names []string
	for i := range charts {
		names = append(names, charts[i].GetName())
	}
	return names, err
}

// ForeignCRDs returns the names of the CRDs that no chart of RKE2 has installed.
func (r Reader) ForeignCRDs(ctx context.Context) ([]string, error) {
	ctx, cancel := workload.ForCalls(ctx, 2)
	defer cancel()
	list := &metav1.PartialObjectMetadataList{}
	list.SetGroupVersionKind(schema.GroupVersionKind{Group: "apiextensions.k8s.io", Version: "v1", Kind: "CustomResourceDefinitionList"})
	if err := r.Client.List(ctx, list); err != nil {
		return nil, fmt.Errorf("failed to list CRDs: %w", err)
	}
	var names []string
	for i := range list.Items {
		if crd := &list.Items[i]; !strings.HasPrefix(crd.Annotations[releaseAnnotation], "rke2-") {
			names = append(names, crd.Name)
		}
	}
	return names, nil
}

// deployed is the status of a revision that Helm has applied completely.
const deployed = "deployed"

// helmStatus returns the status of the newest revision of a chart, "" for none. Helm keeps each revision in a Secret,
// and writes none if it refuses the version of Kubernetes.
func (r Reader) helmStatus(ctx context.Context, chart *unstructured.Unstructured) (string, error) {
	target, _, _ := unstructured.NestedString(chart.Object, "spec", "targetNamespace")
	records := &metav1.PartialObjectMetadataList{}
	records.SetGroupVersionKind(corev1.SchemeGroupVersion.WithKind("SecretList"))
	ofChart := client.MatchingLabels{"owner": "helm", "name": chart.GetName()}
	if err := r.Client.List(ctx, records, client.InNamespace(cmp.Or(target, chart.GetNamespace())), ofChart); err != nil {
		return "", fmt.Errorf("failed to list Helm's records: %w", err)
	}
	newest, status := 0, ""
	for i := range records.Items {
		labels := records.Items[i].Labels
		if revision, err := strconv.Atoi(labels["version"]); err == nil && revision > newest {
			newest, status = revision, labels["status"]
		}
	}
	return status, nil
}
