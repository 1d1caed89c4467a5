package doctor

import (
	"context"
	"slices"
	"strings"
	"time"

	admissionv1 "k8s.io/api/admissionregistration/v1"
	"k8s.io/apiextensions-apiserver/pkg/apihelpers"
	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"sigs.k8s.io/controller-runtime/pkg/client"

	bootstrapv1 "github.com/drover-project/drover/api/bootstrap/v1beta2"
	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/plugin/check"
	"github.com/drover-project/drover/internal/plugin/migration"
)

var (
	configs       = schema.GroupResource{Group: bootstrapv1.GroupVersion.Group, Resource: "rke2configs"}
	controlPlanes = schema.GroupResource{Group: controlplanev1.GroupVersion.Group, Resource: "rke2controlplanes"}
)

// resources are all resources of Drover.
var resources = []schema.GroupResource{
	configs,
	{Group: bootstrapv1.GroupVersion.Group, Resource: "rke2configtemplates"},
	controlPlanes,
	{Group: controlplanev1.GroupVersion.Group, Resource: "rke2controlplanetemplates"},
	{Group: controlplanev1.GroupVersion.Group, Resource: "rke2restores"},
	{Group: controlplanev1.GroupVersion.Group, Resource: "rke2rotations"},
	{Group: controlplanev1.GroupVersion.Group, Resource: "rke2snapshots"},
}

const (
	applyAll      = "apply all manifests of the release"
	probeInterval = time.Second
)

func (i *installation) definitions(ctx context.Context) []check.Finding {
	var missing, foreign, unready []string
	for _, r := range resources {
		crd := &apiextensionsv1.CustomResourceDefinition{}
		switch err := i.Client.Get(ctx, client.ObjectKey{Name: r.String()}, crd); {
		case apierrors.IsNotFound(err):
			missing = append(missing, r.Resource)
		case err != nil:
			return unknown("get CustomResourceDefinitions", err)
		case !migration.BelongsToDrover(crd.Labels):
			foreign = append(foreign, r.Resource)
		case !apihelpers.IsCRDConditionTrue(crd, apiextensionsv1.Established), !crd.DeletionTimestamp.IsZero():
			unready = append(unready, r.Resource)
		}
	}
	var findings []check.Finding
	add := func(names []string, advice, problem string) {
		if len(names) > 0 {
			findings = append(findings, found(check.Blocked, advice, "%s: %s", problem, strings.Join(names, ", "))...)
		}
	}
	add(missing, applyAll, "missing")
	add(foreign, seeMigration, "not from Drover, so fields of Drover are dropped")
	add(unready, "read the conditions of the CRD", "not established, or being deleted")
	return orElse(findings, passed("%d CRDs of Drover are established", len(resources)))
}

// webhooks looks at the registration first, because a dry run also passes without any webhook.
func (i *installation) webhooks(ctx context.Context) []check.Finding {
	list := &admissionv1.ValidatingWebhookConfigurationList{}
	if err := i.Client.List(ctx, list); err != nil {
		return unknown("list ValidatingWebhookConfigurations", err)
	}
	var findings []check.Finding
	for _, r := range []schema.GroupResource{configs, controlPlanes} {
		isRegistered := func(c admissionv1.ValidatingWebhookConfiguration) bool {
			return migration.BelongsToDrover(c.Labels) && validates(c, r)
		}
		if !slices.ContainsFunc(list.Items, isRegistered) {
			findings = append(findings, found(check.Blocked, applyAll, "no webhook of Drover validates %s", r.Resource)...)
		}
	}
	findings = append(findings, i.awaitWebhooks(ctx)...)
	return orElse(slices.Compact(findings), passed("both managers admit and convert objects"))
}

// awaitWebhooks repeats the dry runs while one fails. Just after an installation, a manager can be available before
// cert-manager has told the API server which CA to trust.
func (i *installation) awaitWebhooks(ctx context.Context) []check.Finding {
	patience, cancel := context.WithTimeout(ctx, i.Patience)
	defer cancel()
	for {
		findings := i.probeAll(ctx)
		hasFailed := slices.ContainsFunc(findings, func(f check.Finding) bool { return f.Result == check.Blocked })
		if !hasFailed || patience.Err() != nil {
			return findings
		}
		select {
		case <-patience.Done():
			return findings
		case <-time.After(probeInterval):
		}
	}
}

func (i *installation) probeAll(ctx context.Context) []check.Finding {
	var findings []check.Finding
	for _, kind := range []schema.GroupKind{
		{Group: bootstrapv1.GroupVersion.Group, Kind: "RKE2ConfigTemplate"}, {Group: controlplanev1.GroupVersion.Group, Kind: "RKE2ControlPlaneTemplate"},
	} {
		problem := i.probe(ctx, kind.WithVersion("v1beta2"))
		if problem == nil {
			problem = i.probe(ctx, kind.WithVersion("v1beta1"))
		}
		findings = append(findings, problem...)
	}
	return findings
}

func validates(c admissionv1.ValidatingWebhookConfiguration, r schema.GroupResource) bool {
	return slices.ContainsFunc(c.Webhooks, func(w admissionv1.ValidatingWebhook) bool {
		return slices.ContainsFunc(w.Rules, func(rule admissionv1.RuleWithOperations) bool {
			return slices.Contains(rule.APIGroups, r.Group) && slices.Contains(rule.Resources, r.Resource)
		})
	})
}

// probe creates an empty template in a dry run. In v1beta1, the request also needs the conversion.
func (i *installation) probe(ctx context.Context, kind schema.GroupVersionKind) []check.Finding {
	object := &unstructured.Unstructured{Object: map[string]any{"spec": map[string]any{"template": map[string]any{"spec": map[string]any{}}}}}
	object.SetGroupVersionKind(kind)
	object.SetNamespace(i.Namespace)
	object.SetGenerateName("drover-doctor-")
	switch err := i.Client.Create(ctx, object, client.DryRunAll); {
	case err == nil:
		return nil
	case meta.IsNoMatchError(err):
		return found(check.Unknown, "", "no dry run is possible without the CRDs")
	case apierrors.IsForbidden(err), apierrors.IsNotFound(err):
		return found(check.Unknown, "choose a namespace with -n in which you may create templates", "the dry run in namespace %s is refused: %v", i.Namespace, err)
	default:
		return found(check.Blocked, "check the managers, and open port 9443 ("+model.Manual+"support.md#to-the-managers)",
			"the dry run of an %s in %s fails: %v", kind.Kind, kind.Version, err)
	}
}
