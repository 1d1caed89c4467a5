package secretwrite

import (
	"context"
	"errors"
	"testing"

	. "github.com/onsi/gomega"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

type refusing struct {
	client.Writer
	err error
}

func (r refusing) Create(context.Context, client.Object, ...client.CreateOption) error { return r.err }
func (r refusing) Delete(context.Context, client.Object, ...client.DeleteOption) error { return r.err }

// The messages are those of Kubernetes 1.36.
func TestRefusalNamesItsAuthorAndNoData(t *testing.T) {
	const data = "s3cret"
	forbidden := func(text string) error {
		return apierrors.NewForbidden(corev1.Resource("secrets"), "a", errors.New(text))
	}
	denied := func(code int32, reason metav1.StatusReason) error {
		return &apierrors.StatusError{ErrStatus: metav1.Status{
			Code: code, Reason: reason, Message: `admission webhook "no.example.com" denied the request: failed calling webhook "` + data + `"`,
		}}
	}
	for _, c := range []struct {
		refusal error
		want    string
	}{
		{apierrors.NewInternalError(errors.New(`failed calling webhook "down.example.com": received ` + data)), "can't call the webhook down.example.com:"},
		{denied(400, ""), "the webhook no.example.com refuses"},
		{denied(409, metav1.StatusReasonConflict), "the webhook no.example.com refuses"},
		{forbidden("ValidatingAdmissionPolicy 'strict' with binding 'b' denied request: " + data), "ValidatingAdmissionPolicy strict refuses"},
		{forbidden("policy 'adds' with binding 'b' denied request: " + data), "MutatingAdmissionPolicy adds refuses"},
		{forbidden("exceeded quota: few, requested: secrets=1"), "ResourceQuota few refuses"},
		{forbidden(`the data are: admission webhook "` + data + `"`), "status 403; kubectl shows"},
	} {
		g, api := NewWithT(t), refusing{err: c.refusal}
		for _, err := range []error{Create(t.Context(), api, &corev1.Secret{}), Delete(t.Context(), api, &corev1.Secret{})} {
			g.Expect(err).To(MatchError(And(ContainSubstring(c.want), Not(ContainSubstring(data)))))
			g.Expect(err).To(MatchError(c.refusal), "callers read the status")
		}
	}
}
