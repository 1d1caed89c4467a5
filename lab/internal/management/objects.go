package management

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"

	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/types"
	clientgoscheme "k8s.io/client-go/kubernetes/scheme"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/util/retry"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/controller/controllerutil"

	"github.com/drover-project/drover/lab/api/crds"
	"github.com/drover-project/drover/lab/internal/await"
	"github.com/drover-project/drover/lab/internal/management/provider"
)

// LabCRDs returns the kinds of the lab's infrastructure provider.
func LabCRDs() ([]*apiextensionsv1.CustomResourceDefinition, error) {
	found, err := provider.ReadCRDs(crds.Files, "*.yaml")
	if err != nil {
		return nil, fmt.Errorf("the lab's own kinds: %w", err)
	}
	return found, nil
}

// InstallKinds creates the custom resource definitions of all providers, and returns when the API server serves every
// kind. Webhooks are configured only for the providers whose processes start now. For other providers, call
// PassToProvider later.
func (p *Plane) InstallKinds(ctx context.Context, now ...*provider.Provider) error {
	ctx, cancel := context.WithTimeout(ctx, stepTimeout)
	defer cancel()
	c, err := installClient(p.rest)
	if err != nil {
		return err
	}
	definitions, err := LabCRDs()
	if err != nil {
		return err
	}
	for _, which := range p.config.Providers {
		found, err := which.CRDs(p.address(), p.ca.pem())
		if err != nil {
			return err
		}
		for _, crd := range found {
			if !slices.Contains(now, which) {
				// The objects are served in the stored form.
				crd.Spec.Conversion = nil
			}
		}
		definitions = append(definitions, found...)
	}
	var names []string
	for _, crd := range definitions {
		if err := c.Create(ctx, crd); err != nil {
			return fmt.Errorf("install kind %s: %w", crd.Name, err)
		}
		names = append(names, crd.Name)
	}
	for _, which := range now {
		if err := p.createWebhooks(ctx, c, which); err != nil {
			return err
		}
	}
	_, err = await.Kinds(ctx, c, names...)
	return err
}

// PassToProvider configures the admission and conversion webhooks of a provider. Its processes must already respond.
func (p *Plane) PassToProvider(ctx context.Context, which *provider.Provider) error {
	ctx, cancel := context.WithTimeout(ctx, stepTimeout)
	defer cancel()
	c, err := installClient(p.rest)
	if err != nil {
		return err
	}
	definitions, err := which.CRDs(p.address(), p.ca.pem())
	if err != nil {
		return err
	}
	for _, crd := range definitions {
		if crd.Spec.Conversion == nil {
			continue
		}
		patch, err := json.Marshal(map[string]any{"spec": map[string]any{"conversion": crd.Spec.Conversion}})
		if err == nil {
			// On a busy computer, the API server can time out while it checks a large schema.
			err = retry.OnError(retry.DefaultBackoff, apierrors.IsTimeout, func() error {
				return c.Patch(ctx, crd, client.RawPatch(types.MergePatchType, patch))
			})
		}
		if err != nil {
			return fmt.Errorf("set the conversion of %s: %w", crd.Name, err)
		}
	}
	return p.createWebhooks(ctx, c, which)
}

// Upgrade replaces the kinds and webhook configurations of a stopped provider by those of the next one.
// Start the next provider afterwards, and call PassToProvider.
func (p *Plane) Upgrade(ctx context.Context, old, next *provider.Provider) error {
	if err := p.applyKinds(ctx, next); err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(ctx, stepTimeout)
	defer cancel()
	c, err := installClient(p.rest)
	if err != nil {
		return err
	}
	return p.replaceWebhooks(ctx, c, old, next)
}

// applyKinds creates or changes the kinds of a provider, and returns when the API server serves them.
func (p *Plane) applyKinds(ctx context.Context, which *provider.Provider) error {
	ctx, cancel := context.WithTimeout(ctx, stepTimeout)
	defer cancel()
	c, err := installClient(p.rest)
	if err != nil {
		return err
	}
	definitions, err := which.CRDs(p.address(), p.ca.pem())
	if err != nil {
		return err
	}
	var names []string
	for _, crd := range definitions {
		stored := &apiextensionsv1.CustomResourceDefinition{ObjectMeta: metav1.ObjectMeta{Name: crd.Name}}
		if _, err := controllerutil.CreateOrPatch(ctx, c, stored, func() error {
			stored.Labels, stored.Spec = crd.Labels, crd.Spec
			return nil
		}); err != nil {
			return fmt.Errorf("apply kind %s: %w", crd.Name, err)
		}
		names = append(names, crd.Name)
	}
	_, err = await.Kinds(ctx, c, names...)
	return err
}

// replaceWebhooks changes configurations in place, so that no request passes without admission meanwhile.
func (p *Plane) replaceWebhooks(ctx context.Context, c client.Client, old, next *provider.Provider) error {
	before, err := old.Webhooks(p.address(), p.ca.pem())
	if err != nil {
		return err
	}
	after, err := next.Webhooks(p.address(), p.ca.pem())
	if err != nil {
		return err
	}
	for _, config := range before {
		i := slices.IndexFunc(after, func(o *unstructured.Unstructured) bool {
			return o.GetKind() == config.GetKind() && o.GetName() == config.GetName()
		})
		if i < 0 {
			err = c.Delete(ctx, config)
		} else {
			err = c.Patch(ctx, after[i], client.Merge)
		}
		if client.IgnoreNotFound(err) != nil {
			return fmt.Errorf("replace webhooks %s: %w", config.GetName(), err)
		}
	}
	return nil
}

// createWebhooks creates the webhook configurations of a provider, which exist after a restart of the provider.
func (p *Plane) createWebhooks(ctx context.Context, c client.Client, which *provider.Provider) error {
	webhooks, err := which.Webhooks(p.address(), p.ca.pem())
	if err != nil {
		return err
	}
	for _, config := range webhooks {
		if err := client.IgnoreAlreadyExists(c.Create(ctx, config)); err != nil {
			return fmt.Errorf("install webhooks %s: %w", config.GetName(), err)
		}
	}
	return nil
}

func installClient(config *rest.Config) (client.WithWatch, error) {
	scheme := runtime.NewScheme()
	if err := errors.Join(clientgoscheme.AddToScheme(scheme), apiextensionsv1.AddToScheme(scheme)); err != nil {
		return nil, fmt.Errorf("install kinds: %w", err)
	}
	c, err := client.NewWithWatch(config, client.Options{Scheme: scheme})
	if err != nil {
		return nil, fmt.Errorf("install kinds: %w", err)
	}
	return c, nil
}
