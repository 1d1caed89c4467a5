package migration

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"

	appsv1 "k8s.io/api/apps/v1"
	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/runtime"
	kinds "k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/utils/ptr"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/drover-project/drover/internal/plugin/manifest"
)

type (
	definition = apiextensionsv1.CustomResourceDefinition
	version    = apiextensionsv1.CustomResourceDefinitionVersion
)

// pageSize keeps each answer small enough for the deadline of a call.
const pageSize = 200

var definitionKind = apiextensionsv1.SchemeGroupVersion.WithKind("CustomResourceDefinition")

// shared are the CRDs that both projects have.
var shared = []string{
	"rke2configs.bootstrap.cluster.x-k8s.io", "rke2configtemplates.bootstrap.cluster.x-k8s.io",
	"rke2controlplanes.controlplane.cluster.x-k8s.io", "rke2controlplanetemplates.controlplane.cluster.x-k8s.io",
}

// Definitions are the CRDs of a release of Drover, by name.
type Definitions map[string]*definition

// DefinitionsIn returns the CRDs of a manifest. The error names a CRD of Drover that is missing.
func DefinitionsIn(m manifest.Manifest) (Definitions, error) {
	out := Definitions{}
	for i := range m {
		if m[i].GroupVersionKind() != definitionKind {
			continue
		}
		if err := out.add(&m[i].Unstructured); err != nil {
			return nil, err
		}
	}
	for _, name := range shared {
		if out[name] == nil {
			return nil, fmt.Errorf("the file lacks the CRD %s: use drover.yaml of the release", name)
		}
	}
	return out, nil
}

func (d Definitions) add(object *unstructured.Unstructured) error {
	crd := &definition{}
	if err := runtime.DefaultUnstructuredConverter.FromUnstructured(object.Object, crd); err != nil {
		return fmt.Errorf("failed to decode the CRD %s: %w", object.GetName(), err)
	}
	d[crd.Name] = crd
	return nil
}

// survey is a management cluster before the migration.
type survey struct {
	client    client.Reader
	installed Definitions
	// managers are the Deployments of CAPRKE2 that are meant to run.
	managers []appsv1.Deployment
}

// Check compares the installed CRDs with Drover's, and returns the differences that are in use. accepted are values of
// Finding.Loss. Check fails if it can't read the CRDs or the Deployments, or if CAPRKE2's CRDs are not installed.
func Check(ctx context.Context, c client.Reader, ours Definitions, accepted []string) (Report, error) {
	s := &survey{client: c, installed: Definitions{}}
	if err := s.read(ctx); err != nil {
		return Report{}, err
	}
	var findings []Finding
	for _, name := range slices.Sorted(maps.Keys(s.installed)) {
		if ours[name] == nil {
			findings = append(findings, s.otherKind(ctx, s.installed[name])...)
		} else {
			findings = append(findings, s.compare(ctx, ours[name], s.installed[name])...)
		}
	}
	return newReport(slices.Concat(findings, s.inPlace(ctx), s.updating(ctx)), accepted), nil
}

func (s *survey) read(ctx context.Context) error {
	selector, err := labels.Parse(clusterv1.ProviderNameLabel + " in (bootstrap-rke2,control-plane-rke2)")
	if err != nil {
		return err
	}
	ofProviders := client.MatchingLabelsSelector{Selector: selector}
	if err := s.each(ctx, definitionKind, s.installed.add, ofProviders); err != nil {
		return err
	}
	for _, name := range shared {
		if s.installed[name] != nil {
			continue
		}
		// An installer may have left out the label.
		if err := s.each(ctx, definitionKind, s.installed.add, client.MatchingFields{"metadata.name": name}); err != nil {
			return err
		}
	}
	if len(s.installed) == 0 {
		return errors.New("the cluster has no CRD of CAPRKE2: check the context of kubectl")
	}
	deployments := &appsv1.DeploymentList{}
	if err := s.client.List(ctx, deployments, ofProviders); err != nil {
		return fmt.Errorf("failed to list the Deployments: %w", err)
	}
	s.managers = slices.DeleteFunc(deployments.Items, func(d appsv1.Deployment) bool {
		return BelongsToDrover(d.Labels) || d.DeletionTimestamp != nil || ptr.Deref(d.Spec.Replicas, 1) == 0
	})
	return nil
}

// BelongsToDrover reports whether labels are those of an object of Drover's manifests.
func BelongsToDrover(set map[string]string) bool { return set["app.kubernetes.io/part-of"] == "drover" }

// each visits the objects of a kind in all namespaces.
func (s *survey) each(ctx context.Context, kind kinds.GroupVersionKind, visit func(*unstructured.Unstructured) error, options ...client.ListOption) error {
	for next := ""; ; {
		list := &unstructured.UnstructuredList{}
		list.SetGroupVersionKind(kind.GroupVersion().WithKind(kind.Kind + "List"))
		if err := s.client.List(ctx, list, append([]client.ListOption{client.Limit(pageSize), client.Continue(next)}, options...)...); err != nil {
			return fmt.Errorf("failed to list %s in %s: %w", kind.Kind, kind.Version, err)
		}
		for i := range list.Items {
			if err := visit(&list.Items[i]); err != nil {
				return err
			}
		}
		next = list.GetContinue()
		if next == "" {
			return nil
		}
	}
}

// find returns the findings about the objects of a kind, and the reason why not all objects were read.
func (s *survey) find(ctx context.Context, kind kinds.GroupVersionKind, judge func(*unstructured.Unstructured) []Finding) ([]Finding, error) {
	var found []Finding
	err := s.each(ctx, kind, func(object *unstructured.Unstructured) error {
		found = append(found, judge(object)...)
		return nil
	})
	return found, err
}

// orUnknown adds a finding if a kind was not read.
func orUnknown(found []Finding, kind string, err error) []Finding {
	if err == nil {
		return found
	}
	return append(found, Finding{Result: Unknown, Object: kind, Message: err.Error()})
}

// compare returns the findings about one CRD.
func (s *survey) compare(ctx context.Context, ours, installed *definition) []Finding {
	var found []Finding
	for i := range installed.Spec.Versions {
		theirs := &installed.Spec.Versions[i]
		at := slices.IndexFunc(ours.Spec.Versions, func(v version) bool { return v.Name == theirs.Name })
		report := func(result Result, format string) {
			found = append(found, Finding{Result: result, Object: named("CRD", "", installed.Name), Message: fmt.Sprintf(format, theirs.Name)})
		}
		switch {
		case at < 0 && slices.Contains(installed.Status.StoredVersions, theirs.Name):
			report(Blocked, "Objects may be stored in %s (status.storedVersions), and Drover does not have this version.")
		case !theirs.Served:
		case at < 0:
			report(Warning, "Drover does not serve %s. Change the manifests that use this version.")
		default:
			found = append(found, s.compareVersion(ctx, installed, settingsOf(&ours.Spec.Versions[at]), theirs)...)
		}
	}
	return found
}

// compareVersion reads the objects only if the schemas differ, because a read may need CAPRKE2's conversion webhook.
func (s *survey) compareVersion(ctx context.Context, crd *definition, ours *schema, v *version) []Finding {
	installed := settingsOf(v)
	if covers(ours, installed) {
		return nil
	}
	found, err := s.find(ctx, kindOf(crd, v), func(o *unstructured.Unstructured) []Finding { return losses(o, ours, installed) })
	if err != nil && !v.Storage && len(s.managers) == 0 {
		// An interrupted replacement must be able to go on. The storage version shows what the objects contain.
		return append(found, Finding{
			Result: Warning, Object: crd.Spec.Names.Kind,
			Message: fmt.Sprintf("%s was not compared, because no manager of CAPRKE2 runs to convert the objects.", v.Name),
		})
	}
	return orUnknown(found, crd.Spec.Names.Kind, err)
}

// otherKind returns a finding for each object of a kind that only CAPRKE2 has.
func (s *survey) otherKind(ctx context.Context, crd *definition) []Finding {
	at := slices.IndexFunc(crd.Spec.Versions, func(v version) bool { return v.Storage })
	found, err := s.find(ctx, kindOf(crd, &crd.Spec.Versions[at]), func(o *unstructured.Unstructured) []Finding {
		return []Finding{{
			Result: Blocked, Object: named(o.GetKind(), o.GetNamespace(), o.GetName()), Loss: crd.Name,
			Message: "Drover has no such kind, so the object would have no effect.",
		}}
	})
	return orUnknown(found, crd.Spec.Names.Kind, err)
}

func kindOf(crd *definition, v *version) kinds.GroupVersionKind {
	return kinds.GroupVersionKind{Group: crd.Spec.Group, Version: v.Name, Kind: crd.Spec.Names.Kind}
}
