package controlplane

import (
	"errors"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	ctrl "sigs.k8s.io/controller-runtime"

	controlplanev1beta1 "github.com/drover-project/drover/api/controlplane/v1beta1"
	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/management/desired"
	"github.com/drover-project/drover/internal/management/keys"
	"github.com/drover-project/drover/internal/webhook/admission/bootstrap"
	"github.com/drover-project/drover/internal/webhook/admission/finding"
	"github.com/drover-project/drover/internal/webhook/admission/serve"
)

// +kubebuilder:webhook:verbs=create;update,path=/mutate-controlplane-cluster-x-k8s-io-v1beta2-rke2snapshot,mutating=true,failurePolicy=fail,matchPolicy=Equivalent,groups=controlplane.cluster.x-k8s.io,resources=rke2snapshots,versions=v1beta2,name=default.rke2snapshot.controlplane.cluster.x-k8s.io,sideEffects=None,admissionReviewVersions=v1
// +kubebuilder:webhook:verbs=create;update,path=/mutate-controlplane-cluster-x-k8s-io-v1beta2-rke2restore,mutating=true,failurePolicy=fail,matchPolicy=Equivalent,groups=controlplane.cluster.x-k8s.io,resources=rke2restores,versions=v1beta2,name=default.rke2restore.controlplane.cluster.x-k8s.io,sideEffects=None,admissionReviewVersions=v1
// +kubebuilder:webhook:verbs=create;update,path=/mutate-controlplane-cluster-x-k8s-io-v1beta2-rke2rotation,mutating=true,failurePolicy=fail,matchPolicy=Equivalent,groups=controlplane.cluster.x-k8s.io,resources=rke2rotations,versions=v1beta2,name=default.rke2rotation.controlplane.cluster.x-k8s.io,sideEffects=None,admissionReviewVersions=v1

// The webhooks of v1beta1 come before those of v1beta2 by their names, and so see the object of the request.

// +kubebuilder:webhook:verbs=create;update,path=/mutate-controlplane-cluster-x-k8s-io-v1beta1-rke2controlplane,mutating=true,failurePolicy=fail,matchPolicy=Exact,groups=controlplane.cluster.x-k8s.io,resources=rke2controlplanes,versions=v1beta1,name=clean.rke2controlplane.controlplane.cluster.x-k8s.io,sideEffects=None,admissionReviewVersions=v1
// +kubebuilder:webhook:verbs=create;update,path=/mutate-controlplane-cluster-x-k8s-io-v1beta1-rke2controlplanetemplate,mutating=true,failurePolicy=fail,matchPolicy=Exact,groups=controlplane.cluster.x-k8s.io,resources=rke2controlplanetemplates,versions=v1beta1,name=clean.rke2controlplanetemplate.controlplane.cluster.x-k8s.io,sideEffects=None,admissionReviewVersions=v1

// SetupUnsetWithManager registers the webhooks that remove unset fields and set no defaults.
func SetupUnsetWithManager(mgr ctrl.Manager) error {
	return errors.Join(
		serve.Register(mgr, serve.Kind[*controlplanev1beta1.RKE2ControlPlane]{
			Empty: func() *controlplanev1beta1.RKE2ControlPlane { return &controlplanev1beta1.RKE2ControlPlane{} }, Converted: true,
			// Only the webhook of the request's version can give up the ownership of a formatted value.
			Keep: func(stored, object *controlplanev1beta1.RKE2ControlPlane) finding.List {
				return bootstrap.FormatUserData(&stored.Spec.RKE2ConfigSpec, &object.Spec.RKE2ConfigSpec, desired.Adopted(stored))
			},
		}),
		serve.Register(mgr, serve.Kind[*controlplanev1beta1.RKE2ControlPlaneTemplate]{
			Empty: func() *controlplanev1beta1.RKE2ControlPlaneTemplate {
				return &controlplanev1beta1.RKE2ControlPlaneTemplate{}
			}, Converted: true,
		}),
		serve.Register(mgr, serve.Kind[*controlplanev1.RKE2Snapshot]{
			Empty: func() *controlplanev1.RKE2Snapshot { return &controlplanev1.RKE2Snapshot{} },
			// A manifest with an empty file may be applied again after Drover has set the file.
			Unowned: []string{"file"},
			Keep: func(stored, object *controlplanev1.RKE2Snapshot) finding.List {
				if object.Spec.File == "" {
					object.Spec.File = stored.Spec.File
				}
				return operationKeys(stored, object, keys.Snapshot)
			},
		}),
		serve.Register(mgr, serve.Kind[*controlplanev1.RKE2Restore]{
			Empty: func() *controlplanev1.RKE2Restore { return &controlplanev1.RKE2Restore{} },
			Keep: func(stored, object *controlplanev1.RKE2Restore) finding.List {
				return operationKeys(stored, object, keys.Restore)
			},
		}),
		serve.Register(mgr, serve.Kind[*controlplanev1.RKE2Rotation]{
			Empty: func() *controlplanev1.RKE2Rotation { return &controlplanev1.RKE2Rotation{} },
			Keep: func(stored, object *controlplanev1.RKE2Rotation) finding.List {
				return operationKeys(stored, object, keys.Rotation)
			},
		}))
}

// operationKeys warns about the labels and annotations of an operation, which has no validating webhook.
func operationKeys(stored, object metav1.Object, kind keys.Kind) finding.List {
	var l finding.List
	l.WarnAboutKeys(append(keys.OfOperation(object, kind), keys.EditedRecords(stored, object, kind)...))
	return l
}
