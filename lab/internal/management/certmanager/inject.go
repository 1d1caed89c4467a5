package certmanager

import (
	"context"
	"strings"
	"time"

	admissionv1 "k8s.io/api/admissionregistration/v1"
	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"
)

const (
	// injectAnnotation names the Certificate (NAMESPACE/NAME) whose CA is written into the object.
	injectAnnotation = "cert-manager.io/inject-ca-from"
	// certificateRetry is the time between two checks whether this Certificate exists.
	certificateRetry = time.Second
)

// injectable are the kinds whose objects can contain a CA.
var injectable = []schema.GroupVersionKind{
	admissionv1.SchemeGroupVersion.WithKind("MutatingWebhookConfiguration"),
	admissionv1.SchemeGroupVersion.WithKind("ValidatingWebhookConfiguration"),
	apiextensionsv1.SchemeGroupVersion.WithKind("CustomResourceDefinition"),
}

// injector writes the CA into the objects of one kind.
type injector struct {
	client client.Client
	kind   schema.GroupVersionKind
	ca     string // PEM in base64
}

// Reconcile writes the CA into one object.
func (i *injector) Reconcile(ctx context.Context, request reconcile.Request) (reconcile.Result, error) {
	o := object(i.kind)
	if err := i.client.Get(ctx, request.NamespacedName, o); err != nil {
		return reconcile.Result{}, client.IgnoreNotFound(err)
	}
	from, wanted := o.GetAnnotations()[injectAnnotation]
	if !wanted || o.GetDeletionTimestamp() != nil {
		return reconcile.Result{}, nil
	}
	namespace, name, _ := strings.Cut(from, "/")
	err := i.client.Get(ctx, client.ObjectKey{Namespace: namespace, Name: name}, object(certificateKind))
	if apierrors.IsNotFound(err) {
		return reconcile.Result{RequeueAfter: certificateRetry}, nil
	}
	if err != nil {
		return reconcile.Result{}, err
	}
	before := o.DeepCopy()
	if err := i.inject(o); err != nil {
		return reconcile.Result{}, err
	}
	return reconcile.Result{}, client.IgnoreNotFound(i.client.Patch(ctx, o, client.MergeFrom(before)))
}

func (i *injector) inject(o *unstructured.Unstructured) error {
	webhooks, _, err := unstructured.NestedSlice(o.Object, "webhooks")
	if err != nil {
		return err
	}
	for _, webhook := range webhooks {
		if err := unstructured.SetNestedField(webhook.(map[string]any), i.ca, "clientConfig", "caBundle"); err != nil {
			return err
		}
	}
	if len(webhooks) > 0 {
		return unstructured.SetNestedSlice(o.Object, webhooks, "webhooks")
	}
	conversion := []string{"spec", "conversion", "webhook", "clientConfig"}
	if _, converts, err := unstructured.NestedMap(o.Object, conversion...); err != nil || !converts {
		return err
	}
	return unstructured.SetNestedField(o.Object, i.ca, append(conversion, "caBundle")...)
}
