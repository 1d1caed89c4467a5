package manifest

import (
	"context"
	"errors"
	"fmt"

	jsonpatch "github.com/evanphx/json-patch/v5"
	authorizationv1 "k8s.io/api/authorization/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/jsonmergepatch"
	"k8s.io/client-go/dynamic"
	authorizationclient "k8s.io/client-go/kubernetes/typed/authorization/v1"
	"k8s.io/client-go/rest"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
)

const controlPlanes = "rke2controlplanes"

// DryRun sends the patch of kubectl apply as a dry run, and returns why the API server refuses the patch: for the schema,
// its rules, a webhook or a policy. override is a merge patch that takes precedence over the manifest. An error means
// that the answer is unknown, for example without the permission to patch.
func (m Manifest) DryRun(ctx context.Context, config *rest.Config, stored *controlplanev1.RKE2ControlPlane, override []byte) ([]string, error) {
	object, err := m.controlPlane(stored)
	if err != nil {
		return nil, err
	}
	config = rest.CopyConfig(config)
	config.WarningHandler = rest.NoWarnings{}
	config.WarningHandlerWithContext = nil
	if err := mayPatch(ctx, config, stored); err != nil {
		return nil, err
	}
	c, err := dynamic.NewForConfig(config)
	if err != nil {
		return nil, err
	}
	objects := c.Resource(object.GroupVersionKind().GroupVersion().WithResource(controlPlanes)).Namespace(stored.Namespace)
	current, err := objects.Get(ctx, stored.Name, metav1.GetOptions{})
	if err != nil {
		return nil, err
	}
	object.SetNamespace(stored.Namespace)
	patch, err := applyPatch(object, current, override)
	if err != nil {
		return nil, err
	}
	_, err = objects.Patch(ctx, stored.Name, types.MergePatchType, patch, metav1.PatchOptions{DryRun: []string{metav1.DryRunAll}})
	if apierrors.IsInvalid(err) || apierrors.IsBadRequest(err) || apierrors.IsForbidden(err) || apierrors.IsConflict(err) {
		return reasons(err), nil
	}
	return nil, err
}

// mayPatch asks first, because a webhook that refuses an object also answers Forbidden.
func mayPatch(ctx context.Context, config *rest.Config, stored *controlplanev1.RKE2ControlPlane) error {
	c, err := authorizationclient.NewForConfig(config)
	if err != nil {
		return err
	}
	review, err := c.SelfSubjectAccessReviews().Create(ctx, &authorizationv1.SelfSubjectAccessReview{
		Spec: authorizationv1.SelfSubjectAccessReviewSpec{ResourceAttributes: &authorizationv1.ResourceAttributes{
			Verb: "patch", Group: controlplanev1.GroupVersion.Group, Resource: controlPlanes, Namespace: stored.Namespace, Name: stored.Name,
		}},
	}, metav1.CreateOptions{})
	if err == nil && !review.Status.Allowed {
		return fmt.Errorf("a dry run needs the permission to patch RKE2ControlPlane %s", stored.Name)
	}
	return err
}

func applyPatch(object, current *unstructured.Unstructured, override []byte) ([]byte, error) {
	modified, errModified := object.MarshalJSON()
	before, errBefore := current.MarshalJSON()
	if err := errors.Join(errModified, errBefore); err != nil {
		return nil, err
	}
	patch, err := jsonmergepatch.CreateThreeWayJSONMergePatch([]byte(current.GetAnnotations()[corev1.LastAppliedConfigAnnotation]), modified, before)
	if err != nil {
		return nil, err
	}
	return jsonpatch.MergeMergePatches(patch, override)
}

// reasons returns one text for each cause of a refusal.
func reasons(err error) []string {
	var out []string
	var status apierrors.APIStatus
	if errors.As(err, &status) && status.Status().Details != nil {
		for _, cause := range status.Status().Details.Causes {
			// A cause without a field repeats the message, or says that the API server has skipped further rules.
			if cause.Field != "" && cause.Field != "<nil>" {
				out = append(out, cause.Field+": "+cause.Message)
			}
		}
	}
	if len(out) == 0 {
		return []string{err.Error()}
	}
	return out
}
