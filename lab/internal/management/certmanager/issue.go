package certmanager

import (
	"context"
	"errors"
	"fmt"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/handler"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"
)

// certificateAnnotation names the Certificate of a Secret.
const certificateAnnotation = "cert-manager.io/certificate-name"

// issuer creates the Secret of each Certificate.
type issuer struct {
	client client.Client
	issue  IssueFunc
	// ca verifies all certificates (PEM).
	ca []byte
}

func (i *issuer) setUp(manager ctrl.Manager) error {
	return ctrl.NewControllerManagedBy(manager).
		For(object(certificateKind)).
		Watches(&corev1.Secret{}, handler.EnqueueRequestsFromMapFunc(func(_ context.Context, secret client.Object) []reconcile.Request {
			name := secret.GetAnnotations()[certificateAnnotation]
			if name == "" {
				return nil
			}
			return []reconcile.Request{{NamespacedName: client.ObjectKey{Namespace: secret.GetNamespace(), Name: name}}}
		})).
		Complete(i)
}

func object(kind schema.GroupVersionKind) *unstructured.Unstructured {
	o := &unstructured.Unstructured{}
	o.SetGroupVersionKind(kind)
	return o
}

// Reconcile creates the Secret of a Certificate if the Secret does not exist.
func (i *issuer) Reconcile(ctx context.Context, request reconcile.Request) (reconcile.Result, error) {
	certificate := object(certificateKind)
	if err := i.client.Get(ctx, request.NamespacedName, certificate); err != nil {
		return reconcile.Result{}, client.IgnoreNotFound(err)
	}
	if certificate.GetDeletionTimestamp() != nil {
		return reconcile.Result{}, nil
	}
	err := i.ensure(ctx, certificate)
	return reconcile.Result{}, errors.Join(err, i.tell(ctx, certificate, err))
}

func (i *issuer) ensure(ctx context.Context, certificate *unstructured.Unstructured) error {
	name, _, _ := unstructured.NestedString(certificate.Object, "spec", "secretName")
	if name == "" {
		return errors.New("spec.secretName is missing")
	}
	key := client.ObjectKey{Namespace: certificate.GetNamespace(), Name: name}
	err := i.client.Get(ctx, key, &corev1.Secret{})
	if !apierrors.IsNotFound(err) {
		return err
	}
	if err := i.checkIssuer(ctx, certificate); err != nil {
		return err
	}
	names, _, err := unstructured.NestedStringSlice(certificate.Object, "spec", "dnsNames")
	if err != nil || len(names) == 0 {
		return errors.Join(err, errors.New("spec.dnsNames is missing"))
	}
	cert, privateKey, err := i.issue(names...)
	if err != nil {
		return err
	}
	secret := &corev1.Secret{
		ObjectMeta: metav1.ObjectMeta{
			Namespace: key.Namespace, Name: key.Name,
			Annotations: map[string]string{certificateAnnotation: certificate.GetName()},
		},
		Type: corev1.SecretTypeTLS,
		Data: map[string][]byte{corev1.TLSCertKey: cert, corev1.TLSPrivateKeyKey: privateKey, "ca.crt": i.ca},
	}
	if err := i.client.Create(ctx, secret); err != nil {
		return fmt.Errorf("create Secret %s: %w", key, err)
	}
	return nil
}

// checkIssuer refuses all issuers that are not self-signed.
func (i *issuer) checkIssuer(ctx context.Context, certificate *unstructured.Unstructured) error {
	name, _, _ := unstructured.NestedString(certificate.Object, "spec", "issuerRef", "name")
	if kind, found, _ := unstructured.NestedString(certificate.Object, "spec", "issuerRef", "kind"); found && kind != "Issuer" {
		return fmt.Errorf("the lab has no issuers of kind %s", kind)
	}
	issuer := object(issuerKind)
	if err := i.client.Get(ctx, client.ObjectKey{Namespace: certificate.GetNamespace(), Name: name}, issuer); err != nil {
		return fmt.Errorf("issuer %s: %w", name, err)
	}
	if _, found, _ := unstructured.NestedMap(issuer.Object, "spec", "selfSigned"); !found {
		return fmt.Errorf("issuer %s: the lab has self-signed certificates only", name)
	}
	return nil
}

// tell writes the result into the condition Ready.
func (i *issuer) tell(ctx context.Context, certificate *unstructured.Unstructured, problem error) error {
	condition := map[string]any{"type": "Ready", "status": "True", "reason": "Ready", "message": "The certificate is in its Secret."}
	if problem != nil {
		condition = map[string]any{"type": "Ready", "status": "False", "reason": "Pending", "message": problem.Error()}
	}
	before := certificate.DeepCopy()
	if err := unstructured.SetNestedSlice(certificate.Object, []any{condition}, "status", "conditions"); err != nil {
		return err
	}
	return client.IgnoreNotFound(i.client.Status().Patch(ctx, certificate, client.MergeFrom(before)))
}
