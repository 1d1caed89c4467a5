package templates

import (
	"encoding/json"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	jsonpatch "github.com/evanphx/json-patch/v5"
	"github.com/go-logr/logr"
	. "github.com/onsi/gomega"
	corev1 "k8s.io/api/core/v1"
	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	"sigs.k8s.io/cluster-api/controllers/external"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/envtest"
	logf "sigs.k8s.io/controller-runtime/pkg/log"

	"github.com/drover-project/drover/test/support/apiserver"
	"github.com/drover-project/drover/test/support/need"
)

const (
	// fromModules contains the CRDs of the providers that are Go modules (`make provider-crds`).
	fromModules = "../../bin/provider-crds"
	// crdsVariable names a directory with more CRDs, which take precedence.
	crdsVariable = "PROVIDER_CRDS"
	// installLimit is a timeout for busy computers.
	installLimit = 5 * time.Minute
)

// providerCRDs returns the CRDs of all infrastructure providers at hand.
func providerCRDs(t *testing.T) map[schema.GroupKind]*apiextensionsv1.CustomResourceDefinition {
	t.Helper()
	crds := apiserver.Laboratory.Read(t)
	for _, directory := range []string{fromModules, os.Getenv(crdsVariable)} {
		if directory == "" {
			continue
		}
		options := &envtest.CRDInstallOptions{Paths: []string{directory}, ErrorIfPathMissing: true}
		if err := envtest.ReadCRDFiles(options); err != nil {
			t.Fatalf("failed to read the CRDs in %s; run `make provider-crds`, or correct %s: %v", directory, crdsVariable, err)
		}
		crds = append(crds, options.CRDs...)
	}
	byKind := map[schema.GroupKind]*apiextensionsv1.CustomResourceDefinition{}
	for _, crd := range crds {
		// A release names its conversion webhook, which does not run here. An object is validated in its own version.
		crd.Spec.Conversion = nil
		byKind[schema.GroupKind{Group: crd.Spec.Group, Kind: crd.Spec.Names.Kind}] = crd
	}
	return byKind
}

// The API server gets the objects of each template, and the objects that controllers later make of them.
func TestTemplatesPassTheCRDsOfTheirProviders(t *testing.T) {
	logf.SetLogger(logr.Discard())
	g := NewWithT(t)
	files, err := filepath.Glob(filepath.Join(folder, "*"))
	g.Expect(err).NotTo(HaveOccurred())
	g.Expect(files).NotTo(BeEmpty())
	crds := providerCRDs(t)
	server := apiserver.Start(t, apiserver.Options{Kinds: []apiserver.Kinds{apiserver.ClusterAPI, apiserver.Drover}})
	scheme, err := apiserver.Scheme()
	g.Expect(err).NotTo(HaveOccurred())
	kube, err := server.Client(scheme)
	g.Expect(err).NotTo(HaveOccurred())
	strict := client.WithFieldValidation(client.NewDryRunClient(kube), metav1.FieldValidationStrict)

	for _, file := range files {
		name := filepath.Base(file)
		t.Run(name, func(t *testing.T) {
			all := read(t, name)
			applyPatches(t, all)
			all = slices.Concat(all, clones(t, all), all.manifests(t))
			needed := map[schema.GroupKind]*apiextensionsv1.CustomResourceDefinition{}
			for _, object := range all {
				if kind := object.GroupVersionKind().GroupKind(); kind.Group == clusterv1.GroupVersionInfrastructure.Group {
					if name == ssh {
						need.Capability(t, crds[kind] != nil, "the CRDs of k0smotron (make template-test "+crdsVariable+"=DIR)")
					}
					NewWithT(t).Expect(crds).To(HaveKey(kind), "no module has this CRD")
					needed[kind] = crds[kind].DeepCopy()
				}
			}
			_, err := envtest.InstallCRDs(server.Config, envtest.CRDInstallOptions{CRDs: slices.Collect(maps.Values(needed)), MaxTime: installLimit})
			NewWithT(t).Expect(err).NotTo(HaveOccurred())
			for _, object := range all {
				if object.GetNamespace() == "" {
					object.SetNamespace(namespace)
				}
				if err := strict.Create(t.Context(), &object); err != nil {
					t.Errorf("%s %s: %v", object.GetKind(), object.GetName(), err)
				}
			}
		})
	}
}

// clones returns an object of each template, as Cluster API and Drover create it. Its CRD can have other rules.
func clones(t *testing.T, all objects) objects {
	t.Helper()
	var made objects
	for _, template := range all {
		// The topology controller adds required fields to a control plane, and a Metal3DataTemplate has no spec.template.
		if field(template.Object, "spec", "template") == nil || template.GetKind() == "RKE2ControlPlaneTemplate" {
			continue
		}
		if !strings.HasSuffix(template.GetKind(), clusterv1.TemplateSuffix) {
			continue
		}
		clone, err := external.GenerateTemplate(&external.GenerateTemplateInput{
			Template: &template, TemplateRef: &corev1.ObjectReference{Name: template.GetName()}, Namespace: namespace, ClusterName: "demo",
		})
		NewWithT(t).Expect(err).NotTo(HaveOccurred())
		made = append(made, *clone)
	}
	return made
}

// applyPatches applies the patches of a ClusterClass to its templates, with the defaults of the variables.
func applyPatches(t *testing.T, all objects) {
	t.Helper()
	if len(all.ofKind("ClusterClass")) == 0 {
		return
	}
	class := only[clusterv1.ClusterClass](t, all, "ClusterClass")
	defaults := map[string]*apiextensionsv1.JSON{}
	for _, variable := range class.Spec.Variables {
		defaults[variable.Name] = variable.Schema.OpenAPIV3Schema.Default
	}
	for _, patch := range class.Spec.Patches {
		for _, definition := range patch.Definitions {
			NewWithT(t).Expect(all.ofKind(definition.Selector.Kind)).NotTo(BeEmpty(), "patch %s selects nothing", patch.Name)
			for i := range all {
				if all[i].GetKind() == definition.Selector.Kind {
					applyPatch(t, &all[i], definition.JSONPatches, defaults)
				}
			}
		}
	}
}

func applyPatch(t *testing.T, object *unstructured.Unstructured, steps []clusterv1.JSONPatch, defaults map[string]*apiextensionsv1.JSON) {
	t.Helper()
	g := NewWithT(t)
	steps = slices.Clone(steps)
	for i := range steps {
		if from := steps[i].ValueFrom; from != nil {
			steps[i].Value = defaults[from.Variable]
		}
	}
	text, err := json.Marshal(steps)
	g.Expect(err).NotTo(HaveOccurred())
	patch, err := jsonpatch.DecodePatch(text)
	g.Expect(err).NotTo(HaveOccurred())
	data, err := object.MarshalJSON()
	g.Expect(err).NotTo(HaveOccurred())
	data, err = patch.Apply(data)
	g.Expect(err).NotTo(HaveOccurred())
	g.Expect(object.UnmarshalJSON(data)).To(Succeed())
}
