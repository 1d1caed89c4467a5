package doctor

import (
	"cmp"
	"context"
	"fmt"
	"strings"

	appsv1 "k8s.io/api/apps/v1"
	authorizationv1 "k8s.io/api/authorization/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"

	"github.com/drover-project/drover/internal/plugin/check"
)

var definitions = schema.GroupResource{Group: "apiextensions.k8s.io", Resource: "customresourcedefinitions"}

// needs are the permissions that an infrastructure provider needs for RKE2ControlPlanes, and that its own role lacks.
var needs = []struct {
	// provider is a part of the label of clusterctl.
	provider  string
	verbs     []string
	resources []schema.GroupResource
	effect    string
}{
	{"metal3", []string{"get"}, []schema.GroupResource{controlPlanes}, "the deletion of a server may never end"},
	{"k0smotron", []string{"get", "list", "watch"}, []schema.GroupResource{definitions, controlPlanes}, "no Node gets a provider ID"},
}

func (i *installation) permissions(ctx context.Context) []check.Finding {
	if i.unread != nil {
		return unknown(listDeployments, i.unread)
	}
	var findings []check.Finding
	var names []string
	for _, d := range i.withProvider(func(provider string) bool { return strings.HasPrefix(provider, "infrastructure-") }) {
		provider := d.Labels[clusterv1.ProviderNameLabel]
		names = append(names, provider)
		for _, need := range needs {
			if !strings.Contains(provider, need.provider) {
				continue
			}
			denied, err := i.denied(ctx, d, need.verbs, need.resources)
			if err != nil {
				return unknown("create SubjectAccessReviews", err)
			}
			if denied != "" {
				findings = append(findings, found(check.Blocked, grant(d, need.provider, need.verbs, need.resources), "%s may not %s, so %s", provider, denied, need.effect)...)
			}
		}
	}
	if len(names) == 0 {
		return found(check.Skipped, "", "no Deployment has the label of an infrastructure provider")
	}
	return orElse(findings, passed("no missing permission is known for %s", strings.Join(names, ", ")))
}

func accountOf(d appsv1.Deployment) string {
	return d.Namespace + ":" + cmp.Or(d.Spec.Template.Spec.ServiceAccountName, "default")
}

// denied returns the first verb and resource that the pods of a Deployment may not use, empty for none.
func (i *installation) denied(ctx context.Context, d appsv1.Deployment, verbs []string, resources []schema.GroupResource) (string, error) {
	for _, r := range resources {
		for _, verb := range verbs {
			review := &authorizationv1.SubjectAccessReview{Spec: authorizationv1.SubjectAccessReviewSpec{
				User:               "system:serviceaccount:" + accountOf(d),
				Groups:             []string{"system:serviceaccounts", "system:serviceaccounts:" + d.Namespace, "system:authenticated"},
				ResourceAttributes: &authorizationv1.ResourceAttributes{Verb: verb, Group: r.Group, Resource: r.Resource},
			}}
			if err := i.Client.Create(ctx, review); err != nil {
				return "", err
			}
			if !review.Status.Allowed {
				return verb + " " + r.Resource, nil
			}
		}
	}
	return "", nil
}

// grant returns the commands that give the permissions.
func grant(d appsv1.Deployment, provider string, verbs []string, resources []schema.GroupResource) string {
	var names []string
	for _, r := range resources {
		names = append(names, r.Resource)
	}
	return fmt.Sprintf("run: kubectl create clusterrole %[1]s-rke2 --verb=%s --resource=%s && kubectl create clusterrolebinding %[1]s-rke2 --clusterrole=%[1]s-rke2 --serviceaccount=%[4]s",
		provider, strings.Join(verbs, ","), strings.Join(names, ","), accountOf(d))
}
