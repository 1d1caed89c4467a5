package clustertest

import (
	"context"
	"fmt"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// Quote begins the text of a refusal of QuotingAdmission.
const Quote = "the site refuses"

// QuotingAdmission is a client that refuses each write of a Secret, and quotes the data as an admission policy can.
type QuotingAdmission struct{ client.Client }

// Create implements client.Writer.
func (a QuotingAdmission) Create(ctx context.Context, object client.Object, opts ...client.CreateOption) error {
	return admit(object, func() error { return a.Client.Create(ctx, object, opts...) })
}

// Update implements client.Writer.
func (a QuotingAdmission) Update(ctx context.Context, object client.Object, opts ...client.UpdateOption) error {
	return admit(object, func() error { return a.Client.Update(ctx, object, opts...) })
}

// Patch implements client.Writer.
func (a QuotingAdmission) Patch(ctx context.Context, object client.Object, patch client.Patch, opts ...client.PatchOption) error {
	return admit(object, func() error { return a.Client.Patch(ctx, object, patch, opts...) })
}

func admit(object client.Object, write func() error) error {
	if secret, ok := object.(*corev1.Secret); ok {
		return apierrors.NewForbidden(corev1.Resource("secrets"), secret.Name, fmt.Errorf("%s %s", Quote, secret.Data))
	}
	return write()
}
