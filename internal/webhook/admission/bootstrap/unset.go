package bootstrap

import (
	"errors"

	ctrl "sigs.k8s.io/controller-runtime"

	bootstrapv1beta1 "github.com/drover-project/drover/api/bootstrap/v1beta1"
	"github.com/drover-project/drover/internal/webhook/admission/serve"
)

// The webhooks of v1beta1 come before those of v1beta2 by their names, and so see the object of the request.

// +kubebuilder:webhook:verbs=create;update,path=/mutate-bootstrap-cluster-x-k8s-io-v1beta1-rke2config,mutating=true,failurePolicy=fail,matchPolicy=Exact,groups=bootstrap.cluster.x-k8s.io,resources=rke2configs,versions=v1beta1,name=clean.rke2config.bootstrap.cluster.x-k8s.io,sideEffects=None,admissionReviewVersions=v1
// +kubebuilder:webhook:verbs=create;update,path=/mutate-bootstrap-cluster-x-k8s-io-v1beta1-rke2configtemplate,mutating=true,failurePolicy=fail,matchPolicy=Exact,groups=bootstrap.cluster.x-k8s.io,resources=rke2configtemplates,versions=v1beta1,name=clean.rke2configtemplate.bootstrap.cluster.x-k8s.io,sideEffects=None,admissionReviewVersions=v1

// SetupUnsetWithManager registers the webhooks that only remove unset fields.
func SetupUnsetWithManager(mgr ctrl.Manager) error {
	return errors.Join(
		serve.Register(mgr, serve.Kind[*bootstrapv1beta1.RKE2Config]{
			Empty: func() *bootstrapv1beta1.RKE2Config { return &bootstrapv1beta1.RKE2Config{} }, Converted: true,
		}),
		serve.Register(mgr, serve.Kind[*bootstrapv1beta1.RKE2ConfigTemplate]{
			Empty: func() *bootstrapv1beta1.RKE2ConfigTemplate { return &bootstrapv1beta1.RKE2ConfigTemplate{} }, Converted: true,
		}),
	)
}
