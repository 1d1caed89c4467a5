package charts

import (
	"context"
	"fmt"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"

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
