package servingcert

import (
	"bytes"
	"context"
	"errors"
	"fmt"

	admissionv1 "k8s.io/api/admissionregistration/v1"
	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/drover-project/drover/internal/management/optimistic"
)

// inject updates the CA bundles of all webhook configurations and CRDs. A
// failure does not stop the other updates.
func (k *keeper) inject(ctx context.Context, trust []byte) error {
	var errs []error
	for _, name := range k.options.Mutating {
		errs = append(errs, k.injectInto(ctx, &admissionv1.MutatingWebhookConfiguration{}, name, trust))
	}
	for _, name := range k.options.Validating {
		errs = append(errs, k.injectInto(ctx, &admissionv1.ValidatingWebhookConfiguration{}, name, trust))
	}
	for _, name := range k.options.Converted {
		errs = append(errs, k.injectInto(ctx, &apiextensionsv1.CustomResourceDefinition{}, name, trust))
	}
	return errors.Join(errs...)
}

func (k *keeper) injectInto(ctx context.Context, caller client.Object, name string, trust []byte) error {
	err := retryOnConflict(func() error {
		if err := k.client.Get(ctx, client.ObjectKey{Name: name}, caller); err != nil {
			return err
		}
		before, ok := caller.DeepCopyObject().(client.Object)
		if !ok || !setTrust(caller, trust) {
			return nil
		}
		// A merge patch replaces the list of webhooks, so the object must not have
		// changed since the read.
		return k.client.Patch(ctx, caller, optimistic.From(before))
	})
	if err != nil {
		return fmt.Errorf("failed to set the CA bundle of %T %s: %w", caller, name, err)
	}
	return nil
}

// setTrust sets the CA bundles of an object and reports whether the object has
// changed. CRDs without a conversion webhook are not changed.
func setTrust(caller client.Object, trust []byte) bool {
	changed := false
	set := func(bundle *[]byte) {
		if !bytes.Equal(*bundle, trust) {
			*bundle = trust
			changed = true
		}
	}
	switch caller := caller.(type) {
	case *admissionv1.MutatingWebhookConfiguration:
		for i := range caller.Webhooks {
			set(&caller.Webhooks[i].ClientConfig.CABundle)
		}
	case *admissionv1.ValidatingWebhookConfiguration:
		for i := range caller.Webhooks {
			set(&caller.Webhooks[i].ClientConfig.CABundle)
		}
	case *apiextensionsv1.CustomResourceDefinition:
		if c := caller.Spec.Conversion; c != nil && c.Webhook != nil && c.Webhook.ClientConfig != nil {
			set(&c.Webhook.ClientConfig.CABundle)
		}
	}
	return changed
}
