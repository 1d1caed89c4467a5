package doctor

import (
	"context"
	"slices"
	"strings"

	admissionv1 "k8s.io/api/admissionregistration/v1"
	corev1 "k8s.io/api/core/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/drover-project/drover/internal/plugin/check"
	"github.com/drover-project/drover/internal/plugin/explain"
	"github.com/drover-project/drover/internal/plugin/migration"
)

// kubeconfigPolicy is the name of both objects in config/kubeconfig-policy.
const kubeconfigPolicy = "rke2-control-plane-kubeconfig"

// sharingChecks are the settings of docs/multi-tenancy.md. What is open is a warning.
var sharingChecks = []examination{
	{explain.Term{Name: "user-roles", Meaning: "The roles view, edit and admin of Kubernetes get no rights from Drover."}, (*installation).userRoles},
	{explain.Term{Name: "cloud-role", Meaning: "The manager uses its cloud role at most for namespaces that are named in full."}, (*installation).cloudRole},
	{explain.Term{Name: "references", Meaning: "Specs can't reference the Secrets of all namespaces."}, (*installation).references},
	{explain.Term{Name: "fleets", Meaning: "Waves and rollout slots are off, or count for each fleet."}, (*installation).fleets},
	{explain.Term{Name: "extension", Meaning: "The runtime extension is off, or has a client CA."}, (*installation).extension},
	{explain.Term{Name: "kubeconfig", Meaning: "Drover's policy restricts the writers of the Secrets CLUSTER-kubeconfig."}, (*installation).kubeconfig},
}

var controlPlaneProvider = ourProviders[1:]

// aggregationLabels end with the name of the role that gets the rights.
var aggregationLabels = []string{
	"rbac.authorization.k8s.io/aggregate-to-view", "rbac.authorization.k8s.io/aggregate-to-edit", "rbac.authorization.k8s.io/aggregate-to-admin",
}

func (i *installation) userRoles(ctx context.Context) []check.Finding {
	list := &rbacv1.ClusterRoleList{}
	if err := i.Client.List(ctx, list); err != nil {
		return unknown("list ClusterRoles", err)
	}
	var open []string
	for _, label := range aggregationLabels {
		aggregates := func(role rbacv1.ClusterRole) bool {
			return migration.BelongsToDrover(role.Labels) && role.Labels[label] == "true"
		}
		if slices.ContainsFunc(list.Items, aggregates) {
			open = append(open, label[strings.LastIndex(label, "-")+1:])
		}
	}
	if len(open) == 0 {
		return passed("the roles view, edit and admin get no rights from Drover")
	}
	return found(check.Warning, "set the chart value aggregateRoles, or DROVER_AGGREGATE_ROLES, to false",
		"these roles include rights for Drover's kinds: %s", strings.Join(open, ", "))
}

func (i *installation) cloudRole(context.Context) []check.Finding {
	return i.eachManager(controlPlaneProvider, func(m managerFlags) []check.Finding {
		for _, pattern := range m.cloudRole {
			if namespace, _, _ := strings.Cut(pattern, "/"); strings.ContainsAny(namespace, "*?[") {
				return found(check.Warning, "set --allow-cloud-role to none, or to a bucket for each namespace",
					"with --allow-cloud-role=%s, all matching namespaces use the manager's cloud role", pattern)
			}
		}
		return passed("the manager runs with --allow-cloud-role=%s", strings.Join(m.cloudRole, ","))
	})
}

func (i *installation) references(context.Context) []check.Finding {
	return i.eachManager(ourProviders, func(m managerFlags) []check.Finding {
		switch {
		case m.references.IsAll():
			return found(check.Warning, "name the shared namespaces, as in --allow-cross-namespace-references=shared",
				"every spec can reference the Secrets of all namespaces")
		case len(m.references) > 0:
			return passed("every spec can reference only its own namespace, and %s", m.references)
		default:
			return passed("every spec can reference only its own namespace")
		}
	})
}

func (i *installation) fleets(ctx context.Context) []check.Finding {
	return i.eachManager(controlPlaneProvider, func(m managerFlags) []check.Finding {
		switch {
		case m.rollouts == 0 && m.soak == 0:
			return passed("waves and rollout slots are off")
		case m.namespace != "":
			return passed("the manager watches only namespace %s", m.namespace)
		case m.fleetLabel != "":
			return i.fleetLabel(ctx, m.fleetLabel)
		default:
			return found(check.Warning, "set the chart value fleetLabel, or DROVER_FLEET_LABEL",
				"all namespaces share the waves and rollout slots, so one team can hold up all others")
		}
	})
}

// fleetLabel shows a mistyped label, which separates a team's canaries from its other clusters.
func (i *installation) fleetLabel(ctx context.Context, label string) []check.Finding {
	list := &corev1.NamespaceList{}
	if err := i.Client.List(ctx, list, client.HasLabels{label}); err != nil {
		return unknown("list Namespaces", err)
	}
	labeled := slices.DeleteFunc(list.Items, func(n corev1.Namespace) bool { return n.Labels[label] == "" })
	if len(labeled) == 0 {
		return passed("no Namespace has the label %s, so each namespace is a fleet of its own", label)
	}
	return passed("the label %s names the fleet of %s; each other namespace is a fleet of its own", label, explain.Plural(len(labeled), "Namespace"))
}

func (i *installation) extension(context.Context) []check.Finding {
	return i.eachManager(controlPlaneProvider, func(m managerFlags) []check.Finding {
		switch {
		case !m.extension, m.webhookPort == 0:
			return passed("the runtime extension is off")
		case m.clientCA != "":
			return passed("the runtime extension needs a client certificate")
		default:
			return found(check.Warning, "set --runtime-extension=false, or --runtime-extension-client-ca-file",
				"the runtime extension describes the workers of all namespaces to every caller")
		}
	})
}

func (i *installation) kubeconfig(ctx context.Context) []check.Finding {
	const advice = "set the chart value kubeconfigPolicy.enabled, or apply kubeconfig-policy.yaml of the release"
	binding := &admissionv1.ValidatingAdmissionPolicyBinding{}
	for _, object := range []client.Object{&admissionv1.ValidatingAdmissionPolicy{}, binding} {
		switch err := i.Client.Get(ctx, client.ObjectKey{Name: kubeconfigPolicy}, object); {
		case apierrors.IsNotFound(err):
			return found(check.Warning, advice, "no policy of Drover restricts the writers of the Secrets CLUSTER-kubeconfig")
		case err != nil:
			return unknown("get ValidatingAdmissionPolicies and their bindings", err)
		}
	}
	switch {
	case binding.Spec.PolicyName != kubeconfigPolicy, !slices.Contains(binding.Spec.ValidationActions, admissionv1.Deny):
		return found(check.Warning, advice, "the binding %s does not deny what the policy refuses", binding.Name)
	case binding.Spec.MatchResources != nil:
		return found(check.Unknown, "check that matchResources selects the namespaces of all teams", "the binding %s applies only to some Secrets", binding.Name)
	default:
		return passed("only managers and administrators may write the Secrets CLUSTER-kubeconfig")
	}
}
