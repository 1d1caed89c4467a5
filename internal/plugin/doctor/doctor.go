// Package doctor verifies an installation of Drover in a management cluster. The package changes nothing: it reads, and
// sends dry runs and access reviews.
package doctor

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/client-go/discovery"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/plugin/check"
	"github.com/drover-project/drover/internal/plugin/explain"
)

// Doctor examines one management cluster.
type Doctor struct {
	Client client.Client
	Server discovery.ServerVersionInterface
	// Namespace is an existing namespace for the dry runs.
	Namespace string
	// Plugin is the version of the plugin.
	Plugin string
	// Patience is how long a dry run that fails is repeated.
	Patience time.Duration
}

// installation is what several checks read.
type installation struct {
	Doctor
	// providers are the Deployments of Cluster API and of its providers. unread is set if they are unknown.
	providers []appsv1.Deployment
	unread    error
}

// examination is one check. examine returns at least one finding.
type examination struct {
	explain.Term
	examine func(*installation, context.Context) []check.Finding
}

// checks are in the order of the output.
var checks = []examination{
	{explain.Term{Name: "kubernetes", Meaning: "The management cluster has a supported version."}, (*installation).kubernetes},
	{explain.Term{Name: "cluster-api", Meaning: "Cluster API is available, and has a supported version."}, (*installation).clusterAPI},
	{explain.Term{Name: "managers", Meaning: "Both managers of Drover are available, and have the same image."}, (*installation).managers},
	{explain.Term{Name: "plugin", Meaning: "The plugin has the minor version of the managers."}, (*installation).plugin},
	{explain.Term{Name: "caprke2", Meaning: "No manager of CAPRKE2 runs beside Drover."}, (*installation).caprke2},
	{explain.Term{Name: "crds", Meaning: "All CRDs are established, and are those of Drover."}, (*installation).definitions},
	{explain.Term{Name: "webhooks", Meaning: "The webhooks are registered, and answer a dry run in each version of the API."}, (*installation).webhooks},
	{explain.Term{Name: "permissions", Meaning: "The providers of Metal3 and k0smotron have the permissions that their own roles lack."}, (*installation).permissions},
}

// Terms returns the names of the checks of the installation with their meanings.
func Terms() []explain.Term { return termsOf(checks) }

// SharingTerms returns the names of the checks in Report.Sharing with their meanings.
func SharingTerms() []explain.Term { return termsOf(sharingChecks) }

func termsOf(list []examination) []explain.Term {
	var out []explain.Term
	for _, c := range list {
		out = append(out, c.Term)
	}
	return out
}

// Outcome is a list of checks with their worst result.
type Outcome struct {
	Result check.Result  `json:"result"`
	Checks []check.Check `json:"checks"`
}

// Report says whether the installation works.
type Report struct {
	Outcome
	// Sharing says what is open between teams. The defaults are no fault, so Sharing does not count for Result.
	Sharing Outcome `json:"sharing"`
}

// Examine runs all checks. The error means that the API server does not respond.
func (d Doctor) Examine(ctx context.Context) (Report, error) {
	list := &appsv1.DeploymentList{}
	err := d.Client.List(ctx, list, client.HasLabels{clusterv1.ProviderNameLabel})
	if err != nil && !apierrors.IsForbidden(err) {
		return Report{}, fmt.Errorf("failed to list Deployments: %w", err)
	}
	i := &installation{Doctor: d, providers: list.Items, unread: err}
	report := Report{Outcome: i.run(ctx, checks), Sharing: i.run(ctx, sharingChecks)}
	return report, ctx.Err()
}

func (i *installation) run(ctx context.Context, list []examination) Outcome {
	var out Outcome
	for _, c := range list {
		result := check.NewCheck(check.Name(c.Name), c.examine(i, ctx))
		out.Checks = append(out.Checks, result)
		out.Result = check.Worse(out.Result, result.Result)
	}
	return out
}

// worst returns the names of the checks with the worst result.
func (o Outcome) worst() string {
	var names []string
	for _, c := range o.Checks {
		if c.Result == o.Result {
			names = append(names, string(c.Name))
		}
	}
	return strings.Join(names, ", ")
}

// Text returns the answer and a table with all checks, for the installation and for sharing.
func (r Report) Text() string {
	list := r.worst()
	headline := map[check.Result]string{
		check.Passed:  "The installation works. Nothing needs you.",
		check.Warning: "The installation works, with a warning about: " + list + ".",
		check.Unknown: "No fault is found, but not checked: " + list + ".",
		check.Blocked: "Needs you: the installation has a fault: " + list + ".",
	}[r.Result]
	sharing := "If teams share this management cluster, " + map[check.Result]string{
		check.Passed:  "no check finds anything to close.",
		check.Warning: "close " + r.Sharing.worst() + ".",
		check.Unknown: "also check " + r.Sharing.worst() + ".",
	}[r.Sharing.Result]
	if r.Sharing.Result != check.Passed {
		sharing += "\nSee " + model.Manual + "multi-tenancy.md"
	}
	return explain.FirstThatFits(headline) + "\n\n" + check.Rows(r.Checks) + "\n" + sharing + "\n\n" + check.Rows(r.Sharing.Checks)
}

// withProvider returns the Deployments whose label of clusterctl matches.
func (i *installation) withProvider(matches func(provider string) bool) []appsv1.Deployment {
	return slices.DeleteFunc(slices.Clone(i.providers), func(d appsv1.Deployment) bool { return !matches(d.Labels[clusterv1.ProviderNameLabel]) })
}

func passed(format string, args ...any) []check.Finding {
	return []check.Finding{{Result: check.Passed, Message: fmt.Sprintf(format, args...)}}
}

func found(r check.Result, advice, format string, args ...any) []check.Finding {
	return []check.Finding{{Result: r, Message: fmt.Sprintf(format, args...), Advice: advice}}
}

func unknown(what string, err error) []check.Finding {
	if apierrors.IsForbidden(err) {
		return found(check.Unknown, "see "+model.Manual+"reference/permissions.md#doctor", "you may not %s", what)
	}
	return found(check.Unknown, "", "failed to %s: %v", what, err)
}

func orElse(findings, pass []check.Finding) []check.Finding {
	if len(findings) > 0 {
		return findings
	}
	return pass
}
