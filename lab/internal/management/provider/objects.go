package provider

import (
	"cmp"
	"encoding/base64"
	"fmt"
	"io/fs"
	"os"
	"slices"
	"strings"

	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/utils/ptr"

	"github.com/drover-project/drover/lab/internal/management/manifest"
)

// CRDs returns the CustomResourceDefinitions of the provider. Conversion uses the provider's processes at address, and
// caBundle (PEM) verifies their certificates.
func (p *Provider) CRDs(address string, caBundle []byte) ([]*apiextensionsv1.CustomResourceDefinition, error) {
	crds, err := ReadCRDs(os.DirFS(p.dir), "crds/*.yaml")
	if err != nil {
		return nil, fmt.Errorf("provider %s: %w", p.Name, err)
	}
	for _, crd := range crds {
		if err := p.setConversion(crd, address, caBundle); err != nil {
			return nil, fmt.Errorf("provider %s: %s: %w", p.Name, crd.Name, err)
		}
	}
	return crds, nil
}

// setConversion configures conversion like the kustomize patches of a provider: the process of a group converts kinds
// with several versions.
func (p *Provider) setConversion(crd *apiextensionsv1.CustomResourceDefinition, address string, caBundle []byte) error {
	if len(crd.Spec.Versions) < 2 {
		crd.Spec.Conversion = nil
		return nil
	}
	webhook := p.webhook(func(w *Webhook) bool { return slices.Contains(w.ConversionGroups, crd.Spec.Group) })
	if webhook == nil {
		if c := crd.Spec.Conversion; c != nil && c.Strategy == apiextensionsv1.WebhookConverter {
			return fmt.Errorf("it wants a conversion webhook, but no process has %s in webhook.conversionGroups", crd.Spec.Group)
		}
		return nil
	}
	crd.Spec.Conversion = &apiextensionsv1.CustomResourceConversion{
		Strategy: apiextensionsv1.WebhookConverter,
		Webhook: &apiextensionsv1.WebhookConversion{
			ConversionReviewVersions: []string{"v1"},
			ClientConfig:             &apiextensionsv1.WebhookClientConfig{URL: ptr.To(webhook.url(address, "/convert")), CABundle: caBundle},
		},
	}
	return nil
}

// webhook returns the first webhook server for which is returns true, nil for none.
func (p *Provider) webhook(is func(*Webhook) bool) *Webhook {
	for _, process := range p.Processes {
		if process.Webhook != nil && is(process.Webhook) {
			return process.Webhook
		}
	}
	return nil
}

func (w *Webhook) url(address, path string) string {
	return fmt.Sprintf("https://%s:%d%s", address, w.Port, path)
}

// Webhooks returns the configurations of the provider's admission webhooks with the address of its process. As with
// kustomize, the name of the provider precedes each name. Configurations with the same name are merged.
func (p *Provider) Webhooks(address string, caBundle []byte) ([]*unstructured.Unstructured, error) {
	objects, err := manifest.Read(os.DirFS(p.dir), "webhooks/*.yaml")
	if err != nil {
		return nil, fmt.Errorf("provider %s: %w", p.Name, err)
	}
	server := p.webhook(func(w *Webhook) bool { return w.Admission })
	if server == nil && len(objects) > 0 {
		return nil, fmt.Errorf("provider %s has webhooks, but no process has webhook.admission: true", p.Name)
	}
	var out []*unstructured.Unstructured
	for _, config := range objects {
		if !strings.HasSuffix(config.GetKind(), "WebhookConfiguration") {
			return nil, fmt.Errorf("provider %s: %s does not belong into webhooks/", p.Name, config)
		}
		webhooks, _, err := unstructured.NestedSlice(config.Object, "webhooks")
		if err != nil {
			return nil, fmt.Errorf("provider %s: %s: %w", p.Name, config, err)
		}
		for _, webhook := range webhooks {
			webhook := webhook.(map[string]any)
			path, _, _ := unstructured.NestedString(webhook, "clientConfig", "service", "path")
			webhook["clientConfig"] = map[string]any{"url": server.url(address, cmp.Or(path, "/")), "caBundle": base64.StdEncoding.EncodeToString(caBundle)}
		}
		config.SetName(p.Name + "-" + config.GetName())
		i := slices.IndexFunc(out, func(o *unstructured.Unstructured) bool {
			return o.GetKind() == config.GetKind() && o.GetName() == config.GetName()
		})
		if i < 0 {
			config.Object["webhooks"] = webhooks
			out = append(out, config.Unstructured)
		} else {
			out[i].Object["webhooks"] = append(out[i].Object["webhooks"].([]any), webhooks...)
		}
	}
	return out, nil
}

// Permissions returns the objects that give the provider's ServiceAccounts their permissions.
func (p *Provider) Permissions() ([]manifest.Object, error) {
	objects, err := manifest.Read(os.DirFS(p.dir), "rbac/*.yaml")
	if err != nil {
		return nil, fmt.Errorf("provider %s: %w", p.Name, err)
	}
	return objects, nil
}

// ReadCRDs reads the CustomResourceDefinitions of all files that match pattern.
func ReadCRDs(files fs.FS, pattern string) ([]*apiextensionsv1.CustomResourceDefinition, error) {
	objects, err := manifest.Read(files, pattern)
	if err != nil {
		return nil, err
	}
	var crds []*apiextensionsv1.CustomResourceDefinition
	for _, o := range objects {
		if o.GroupVersionKind() != apiextensionsv1.SchemeGroupVersion.WithKind("CustomResourceDefinition") {
			return nil, fmt.Errorf("%s is not a %s CustomResourceDefinition", o, apiextensionsv1.SchemeGroupVersion)
		}
		crd := &apiextensionsv1.CustomResourceDefinition{}
		if err := runtime.DefaultUnstructuredConverter.FromUnstructured(o.Object, crd); err != nil {
			return nil, fmt.Errorf("%s: %w", o, err)
		}
		crds = append(crds, crd)
	}
	return crds, nil
}
