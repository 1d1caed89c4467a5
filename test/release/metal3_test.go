package release

import (
	"testing"

	. "github.com/onsi/gomega"
	authorizationv1 "k8s.io/api/authorization/v1"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
)

// servesMetal3 asks the API server what the manager of Metal3's provider may do. That manager gets the control plane
// of a deleted server without a cache, so it neither lists nor watches.
func (i installed) servesMetal3(t *testing.T) {
	const manager = "system:serviceaccount:capm3-system:capm3-manager"
	g := NewWithT(t)
	allowed := func(user, verb, resource string) bool {
		review := &authorizationv1.SubjectAccessReview{Spec: authorizationv1.SubjectAccessReviewSpec{
			User: user,
			ResourceAttributes: &authorizationv1.ResourceAttributes{
				Namespace: "default", Verb: verb, Group: controlplanev1.GroupVersion.Group, Resource: resource,
			},
		}}
		g.Expect(i.kube.Create(t.Context(), review)).To(Succeed())
		return review.Status.Allowed
	}
	g.Expect(allowed(manager, "get", "rke2controlplanes")).To(BeTrue())
	for _, verb := range []string{"list", "watch", "create", "update", "patch", "delete"} {
		g.Expect(allowed(manager, verb, "rke2controlplanes")).To(BeFalse(), verb)
	}
	g.Expect(allowed(manager, "get", "rke2controlplanetemplates")).To(BeFalse())
	g.Expect(allowed("system:serviceaccount:capm3-system:default", "get", "rke2controlplanes")).To(BeFalse())
}
