package compat

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/utils/ptr"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	"sigs.k8s.io/cluster-api/util/contract"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/drover-project/drover/lab/internal/await"
)

// servedTimeout limits the time until the API server serves new kinds.
const servedTimeout = 2 * time.Minute

// stubs are kinds of other projects, such as infrastructure providers, with the versions that the samples use.
type stubs map[schema.GroupKind][]string

// stubKinds returns the kinds of the samples that the API server does not serve. A template also adds the kind of the
// objects that are created from the template.
func stubKinds(samples []*sample, served meta.RESTMapper) stubs {
	found := stubs{}
	var add func(kind schema.GroupVersionKind)
	add = func(kind schema.GroupVersionKind) {
		if _, err := served.RESTMapping(kind.GroupKind()); err != nil && !slices.Contains(found[kind.GroupKind()], kind.Version) {
			found[kind.GroupKind()] = append(found[kind.GroupKind()], kind.Version)
		}
		if made, ok := strings.CutSuffix(kind.Kind, clusterv1.TemplateSuffix); ok {
			add(kind.GroupVersion().WithKind(made))
		}
	}
	for _, s := range samples {
		if s.unreadable != nil {
			continue
		}
		for _, o := range slices.Concat(s.objects, s.added) {
			add(o.GroupVersionKind())
			for _, n := range needs(o) {
				add(n.kind)
			}
		}
	}
	return found
}

// stubCRD defines a kind that accepts every object.
func stubCRD(kind schema.GroupKind, versions []string) *apiextensionsv1.CustomResourceDefinition {
	name := contract.CalculateCRDName(kind.Group, kind.Kind)
	plural, _, _ := strings.Cut(name, ".")
	crd := &apiextensionsv1.CustomResourceDefinition{
		ObjectMeta: metav1.ObjectMeta{
			Name: name,
			// Each version follows Cluster API's contract v1beta2.
			Labels: map[string]string{clusterv1.GroupVersion.String(): strings.Join(versions, "_")},
			// API groups of Kubernetes require this annotation.
			Annotations: map[string]string{apiextensionsv1.KubeAPIApprovedAnnotation: "unapproved, stands in for another API server's"},
		},
		Spec: apiextensionsv1.CustomResourceDefinitionSpec{
			Group: kind.Group,
			Scope: apiextensionsv1.NamespaceScoped,
			Names: apiextensionsv1.CustomResourceDefinitionNames{
				Kind: kind.Kind, ListKind: kind.Kind + "List", Plural: plural, Singular: strings.ToLower(kind.Kind),
			},
		},
	}
	for i, version := range versions {
		crd.Spec.Versions = append(crd.Spec.Versions, apiextensionsv1.CustomResourceDefinitionVersion{
			Name: version, Served: true, Storage: i == 0,
			Subresources: &apiextensionsv1.CustomResourceSubresources{Status: &apiextensionsv1.CustomResourceSubresourceStatus{}},
			Schema: &apiextensionsv1.CustomResourceValidation{OpenAPIV3Schema: &apiextensionsv1.JSONSchemaProps{
				Type: "object", XPreserveUnknownFields: ptr.To(true),
			}},
		})
	}
	return crd
}

// installStubs creates the definitions and waits until all kinds are served.
func installStubs(ctx context.Context, c client.WithWatch, kinds stubs) error {
	ctx, cancel := context.WithTimeout(ctx, servedTimeout)
	defer cancel()
	var names []string
	for kind, versions := range kinds {
		crd := stubCRD(kind, versions)
		if err := c.Create(ctx, crd); err != nil {
			return fmt.Errorf("stub of %s: %w", kind, err)
		}
		names = append(names, crd.Name)
	}
	if _, err := await.Kinds(ctx, c, names...); err != nil {
		return fmt.Errorf("wait for stub kinds to be served: %w", err)
	}
	return nil
}
