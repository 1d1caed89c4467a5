package main

import (
	"bytes"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	. "github.com/onsi/gomega"
	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"
	clientcmdapi "k8s.io/client-go/tools/clientcmd/api"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/yaml"

	"github.com/drover-project/drover/test/support/apiserver"
)

// laterFields are the fields that a later release of CAPRKE2 adds to agentConfig.
const laterFields = `
later: {type: string}
switch: {type: boolean}
defaulted: {type: string, default: usual}
group: {type: object, properties: {name: {type: string}, tags: {type: object, additionalProperties: {type: string}}}}
cisProfile: {type: string, enum: [cis, cis-2]}
loadBalancerPort: {x-kubernetes-int-or-string: true}
resolvConfPath: {type: string}
`

// beforeMigration is a management cluster with the CRDs of a later release of CAPRKE2.
type beforeMigration struct {
	*testing.T
	Gomega
	api              client.Client
	kubeconfig, file string
}

func newBeforeMigration(t *testing.T) *beforeMigration {
	w := &beforeMigration{T: t, Gomega: NewWithT(t), file: filepath.Join(t.TempDir(), "drover.yaml")}
	crds := apiserver.Drover.Read(t)
	var release []byte
	for _, crd := range crds {
		crd.APIVersion, crd.Kind = "apiextensions.k8s.io/v1", "CustomResourceDefinition"
		ours := crd.DeepCopy()
		// One difference exists only in the version that is not stored.
		delete(ours.Spec.Versions[0].Schema.OpenAPIV3Schema.Properties["spec"].Properties["agentConfig"].Properties, "kubeletPath")
		text, err := yaml.Marshal(ours)
		w.Expect(err).NotTo(HaveOccurred())
		release = slices.Concat(release, []byte("---\n"), text)
		for _, v := range crd.Spec.Versions {
			w.addLaterFields(v.Schema.OpenAPIV3Schema)
		}
		if crd.Spec.Names.Kind == "RKE2ConfigTemplate" {
			crd.Labels = nil
		}
	}
	w.Expect(os.WriteFile(w.file, release, 0o600)).To(Succeed())
	other := apiserver.InfrastructureKind("controlplane.cluster.x-k8s.io", "v1", "RKE2Plan")
	other.Labels = map[string]string{clusterv1.ProviderNameLabel: "control-plane-rke2"}
	server := apiserver.Start(t, apiserver.Options{Kinds: []apiserver.Kinds{apiserver.ClusterAPI}, CRDs: append(crds, other)})
	var err error
	w.api, err = client.New(server.Config, client.Options{})
	w.Expect(err).NotTo(HaveOccurred())
	w.kubeconfig = apiserver.Kubeconfig(t, server.Config, &clientcmdapi.AuthInfo{ClientCertificateData: server.Config.CertData, ClientKeyData: server.Config.KeyData})
	return w
}

func (w *beforeMigration) addLaterFields(s *apiextensionsv1.JSONSchemaProps) {
	for name, field := range s.Properties {
		switch name {
		case "agentConfig":
			var added map[string]apiextensionsv1.JSONSchemaProps
			w.Expect(yaml.UnmarshalStrict([]byte(laterFields), &added)).To(Succeed())
			for name := range added {
				field.Properties[name] = added[name]
			}
		case "files":
			field.Items.Schema.Properties["append"] = apiextensionsv1.JSONSchemaProps{Type: "boolean"}
		}
		w.addLaterFields(&field)
	}
}

// with creates an object for the duration of a test.
func (w *beforeMigration) with(t *testing.T, text string) *unstructured.Unstructured {
	g, object := NewWithT(t), &unstructured.Unstructured{}
	g.Expect(yaml.Unmarshal([]byte(text), object)).To(Succeed())
	object.SetNamespace("default")
	g.Expect(w.api.Create(t.Context(), object, client.FieldValidation("Strict"))).To(Succeed())
	t.Cleanup(func() { g.Expect(w.api.Delete(w.Context(), object)).To(Succeed()) })
	return object
}

func (w *beforeMigration) check(flags ...string) (exit int, output string) {
	c, out := root(), &bytes.Buffer{}
	c.SetOut(out)
	if !slices.Contains(flags, "-f") {
		flags = append(flags, "-f", w.file)
	}
	c.SetArgs(append([]string{"check-migration", "--kubeconfig", w.kubeconfig}, flags...))
	err := c.ExecuteContext(w.Context())
	if code(err) == exitFailure {
		out.WriteString(err.Error())
	}
	return code(err), out.String()
}

func (w *beforeMigration) expect(t *testing.T, exit int, text string, flags ...string) {
	t.Helper()
	if got, out := w.check(flags...); got != exit || !strings.Contains(out, text) || strings.Contains(out, "s3cret") {
		t.Errorf("exit code %d and\n%s\nwant %d and %q, without the value s3cret", got, out, exit, text)
	}
}

func configWith(spec string) string {
	return "{apiVersion: bootstrap.cluster.x-k8s.io/v1beta2, kind: RKE2Config, metadata: {name: a}, spec: " + spec + "}"
}

func TestCheckMigration(t *testing.T) {
	w := newBeforeMigration(t)
	w.expect(t, 0, "Drover's CRDs keep every field that is in use.")
	t.Run("kinds", w.findsFieldsOfAllKinds)
	t.Run("values", w.judgesValues)
	t.Run("other kind", func(t *testing.T) {
		w.with(t, "{apiVersion: controlplane.cluster.x-k8s.io/v1, kind: RKE2Plan, metadata: {name: a}}")
		w.expect(t, exitBlocked, "blocked: RKE2Plan default/a: Drover has no such kind")
		w.expect(t, 0, "warning: RKE2Plan default/a", "--accept-loss", "rke2plans.controlplane.cluster.x-k8s.io")
	})
	t.Run("in place", w.namesTheMode)
	t.Run("update", func(t *testing.T) {
		w.with(t, `{apiVersion: cluster.x-k8s.io/v1beta2, kind: Machine, metadata: {name: m, annotations: {`+clusterv1.UpdateInProgressAnnotation+`: ""}},
			spec: {clusterName: c, bootstrap: {configRef: {apiGroup: bootstrap.cluster.x-k8s.io, kind: RKE2Config, name: m}},
			infrastructureRef: {apiGroup: infrastructure.cluster.x-k8s.io, kind: LabMachine, name: m}}}`)
		w.expect(t, exitInProgress, "inProgress: Machine default/m: An in-place update has not ended")
	})
	t.Run("wrong file", func(t *testing.T) {
		file := filepath.Join(t.TempDir(), "empty.yaml")
		NewWithT(t).Expect(os.WriteFile(file, []byte("{apiVersion: v1, kind: Namespace, metadata: {name: a}}"), 0o600)).To(Succeed())
		w.expect(t, exitFailure, "the file lacks the CRD rke2configs.bootstrap.cluster.x-k8s.io", "-f", file)
	})
	t.Run("versions", w.judgesVersions)
}

func (w *beforeMigration) findsFieldsOfAllKinds(t *testing.T) {
	const (
		agent = "agentConfig: {later: s3cret}"
		plane = agent + ", version: v1.35.1+rke2r1, rolloutStrategy: {type: RollingUpdate}, machineTemplate: "
	)
	for version, machine := range map[string]string{
		"v1beta1": "{infrastructureRef: {apiVersion: a.example/v1, kind: A, name: a}}",
		"v1beta2": "{spec: {infrastructureRef: {apiGroup: a.example, kind: A, name: a}}}",
	} {
		for _, c := range []struct{ group, kind, spec, path string }{
			{"bootstrap", "RKE2Config", agent, "spec"},
			{"bootstrap", "RKE2ConfigTemplate", "template: {spec: {" + agent + "}}", "spec.template.spec"},
			{"controlplane", "RKE2ControlPlane", plane + machine, "spec"},
			{"controlplane", "RKE2ControlPlaneTemplate", "template: {spec: {" + agent + "}}", "spec.template.spec"},
		} {
			t.Run(c.kind+" "+version, func(t *testing.T) {
				w.with(t, "{apiVersion: "+c.group+".cluster.x-k8s.io/"+version+", kind: "+c.kind+", metadata: {name: a}, spec: {"+c.spec+"}}")
				field := c.path + ".agentConfig.later"
				w.expect(t, exitBlocked, "blocked: "+c.kind+" default/a "+field+": Drover has no such field")
				w.expect(t, 0, "warning: "+c.kind+" default/a "+field, "--accept-loss", field)
			})
		}
	}
}

func (w *beforeMigration) judgesValues(t *testing.T) {
	for spec, want := range map[string]struct {
		exit int
		text string
	}{
		"{agentConfig: {resolvConfPath: /a, cisProfile: cis, loadBalancerPort: 1, nodeAnnotations: {a: b}, extraConfig: {a: [b]}}}": {0, "You can migrate"},

		"{agentConfig: {}}":                         {0, "warning: RKE2Config default/a spec.agentConfig.defaulted"},
		"{agentConfig: {group: {name: ''}}}":        {0, "warning: RKE2Config default/a spec.agentConfig.group"},
		"{agentConfig: {kubeletPath: /a}}":          {exitBlocked, "spec.agentConfig.kubeletPath: Drover has no such field"},
		"{agentConfig: {defaulted: s3cret}}":        {exitBlocked, "--accept-loss 'spec.agentConfig.defaulted'"},
		"{agentConfig: {switch: false}}":            {exitBlocked, "spec.agentConfig.switch: Drover has no such field"},
		"{agentConfig: {group: {tags: {a: ''}}}}":   {exitBlocked, "spec.agentConfig.group: Drover has no such field"},
		"{agentConfig: {cisProfile: cis-2}}":        {exitBlocked, `spec.agentConfig.cisProfile: Drover does not accept the value "cis-2".`},
		"{agentConfig: {loadBalancerPort: s3cret}}": {exitBlocked, "spec.agentConfig.loadBalancerPort: The field has another type"},
		"{agentConfig: {resolvConfPath: s3cret}}":   {exitBlocked, "spec.agentConfig.resolvConfPath: Drover does not accept the value."},

		"{files: [{path: /a}, {path: /b, append: true}]}": {exitBlocked, "spec.files[1].append: Drover has no such field"},
	} {
		t.Run(spec, func(t *testing.T) {
			w.with(t, configWith(spec))
			w.expect(t, want.exit, want.text)
		})
	}
	w.with(t, configWith("{agentConfig: {later: a, switch: true}}"))
	w.expect(t, exitBlocked, `"field": "spec.agentConfig.switch"`, "--accept-loss", "spec.agentConfig.later", "-o", "json")
}

func managerWith(args string) string {
	return `{apiVersion: apps/v1, kind: Deployment, metadata: {name: manager, labels: {cluster.x-k8s.io/provider: control-plane-rke2}},
		spec: {selector: {matchLabels: {a: b}}, template: {metadata: {labels: {a: b}}, spec: {containers: [{name: a, image: a, args: ` + args + `}]}}}}`
}

func (w *beforeMigration) namesTheMode(t *testing.T) {
	const mode, silent = "Drover replaces the servers at the next upgrade, unless spec.rollout.inPlace.mode", "keep every field"
	for args, want := range map[string]string{
		`["--feature-gates=InPlaceUpdates=true"]`:                                         mode,
		`["--feature-gates", "MachinePool=true, InPlaceUpdates=1"]`:                       mode,
		`["--feature-gates=AllAlpha=true"]`:                                               mode,
		`["--feature-gates=InPlaceUpdates=false,AllAlpha=true"]`:                          silent,
		`["--feature-gates=InPlaceUpdates=true", "--feature-gates=InPlaceUpdates=false"]`: silent,
	} {
		t.Run(args, func(t *testing.T) {
			w.with(t, managerWith(args))
			w.expect(t, 0, want)
		})
	}
	extension := w.with(t, `{apiVersion: runtime.cluster.x-k8s.io/v1beta2, kind: ExtensionConfig, metadata: {name: rke2}, spec: {clientConfig: {service: {name: a, namespace: a}}}}`)
	w.expect(t, 0, silent)
	const status = `{"status":{"handlers":[{"name":"a","requestHook":{"apiVersion":"hooks.runtime.cluster.x-k8s.io/v1alpha1","hook":"UpdateMachine"}}]}}`
	NewWithT(t).Expect(w.api.Status().Patch(t.Context(), extension, client.RawPatch(types.MergePatchType, []byte(status)))).To(Succeed())
	w.expect(t, 0, "ExtensionConfig rke2: Drover does not call this extension for in-place updates. "+mode)
}

// judgesVersions leaves the CRD of RKE2Configs changed.
func (w *beforeMigration) judgesVersions(t *testing.T) {
	g, crd := NewWithT(t), &unstructured.Unstructured{}
	crd.SetGroupVersionKind(apiextensionsv1.SchemeGroupVersion.WithKind("CustomResourceDefinition"))
	crd.SetName("rke2configs.bootstrap.cluster.x-k8s.io")
	patch := func(text string) {
		g.Expect(w.api.Patch(t.Context(), crd, client.RawPatch(types.JSONPatchType, []byte(text)))).To(Succeed())
	}
	w.with(t, configWith("{agentConfig: {}}"))

	// The Service of the webhook does not exist.
	patch(`[{"op":"replace","path":"/spec/conversion","value":{"strategy":"Webhook","webhook":{"conversionReviewVersions":["v1"],
		"clientConfig":{"service":{"namespace":"default","name":"none"}}}}}]`)
	g.Eventually(func() string { _, out := w.check(); return out }).WithTimeout(2 * time.Minute).Should(And(
		ContainSubstring("v1beta1 was not compared, because no manager of CAPRKE2 runs"), ContainSubstring("You can migrate")))
	t.Run("a manager should convert", func(t *testing.T) {
		w.with(t, managerWith("[]"))
		w.expect(t, exitUnknown, "unknown: RKE2Config: failed to list RKE2Config in v1beta1")
	})

	patch(`[{"op":"replace","path":"/spec/conversion","value":{"strategy":"None"}},
		{"op":"add","path":"/spec/versions/-","value":{"name":"v1","served":true,"storage":false,"schema":{"openAPIV3Schema":{"type":"object"}}}}]`)
	w.expect(t, 0, "Drover does not serve v1.")
	patch(`[{"op":"replace","path":"/spec/versions/1/storage","value":false},{"op":"replace","path":"/spec/versions/2/storage","value":true}]`)
	w.expect(t, exitBlocked, "Objects may be stored in v1 (status.storedVersions)")
}
