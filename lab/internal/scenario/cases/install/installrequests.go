package install

import (
	"context"
	"fmt"
	"strings"

	authorizationv1 "k8s.io/api/authorization/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"

	"github.com/drover-project/drover/lab/internal/scenario/harness"
	"github.com/drover-project/drover/lab/internal/scenario/harness/restores"
)

// noServerSentence is a part of what a user reads who asks for the impossible.
const noServerSentence = "replicas must be at least 1"

// judgeRequests sends requests that need the managers' webhooks, and checks the permissions of the managers.
func judgeRequests(ctx context.Context, i *harness.Installation, c *harness.Cluster) {
	judgeOldVersion(ctx, i, c)
	judgeRefusals(ctx, i, c)
	judgeDryRun(ctx, i, c)
	judgeRights(ctx, i)
}

// judgeDryRun records that the manager may work on an RKE2Restore. The cluster has no bucket, so the dry run can't pass.
func judgeDryRun(ctx context.Context, i *harness.Installation, c *harness.Cluster) {
	spec := restores.FileSource("none")
	spec["verifyOnly"] = true
	dryRun := restores.Create(ctx, i.Run, c.Spec, "drill", spec)
	answer := dryRun.WaitFor(ctx, "SnapshotVerified", metav1.ConditionFalse)
	owners := len(dryRun.Object.GetOwnerReferences())
	i.Run.Check("RKE2Restore drill", "is observed, and has an owner", owners == 1, "%d owners, %s", owners, harness.Shorten(answer.Message))
	harness.Require(restores.Discard(ctx, i.Run, dryRun.Object, i.Run.WaitFor))
}

// judgeOldVersion reads the control plane as clients of the older API version do.
func judgeOldVersion(ctx context.Context, i *harness.Installation, c *harness.Cluster) {
	plane := harness.Must(c.Plane(ctx, "v1beta1"))
	name, _, _ := unstructured.NestedString(plane.Object, "spec", "machineTemplate", "infrastructureRef", "name")
	i.Run.Check("control plane", "is served in v1beta1 too", name == c.Spec.Name+"-servers", "spec.machineTemplate.infrastructureRef.name %q", name)
}

// judgeRefusals asks for what must be refused, in both API versions. In the older one only the webhook knows the rule.
func judgeRefusals(ctx context.Context, i *harness.Installation, c *harness.Cluster) {
	for _, version := range []string{"v1beta2", "v1beta1"} {
		message := "it was accepted"
		if err := harness.Attempt(func() {
			harness.Patch(ctx, i.Run.Management, c.PlaneAt(version), harness.Fields{"spec": harness.Fields{"replicas": 0}})
		}); err != nil {
			message = err.Error()
		}
		refused := strings.Contains(message, noServerSentence) && (version == "v1beta2" || strings.Contains(message, "admission webhook"))
		i.Run.Check("admission", "a control plane without a server is refused in "+version, refused, "%s", harness.Shorten(message))
	}
}

// right is something that a manager may do or not.
type right struct {
	account                          string // namespace:name
	verb, group, resource, namespace string
	subject                          string // name of the object, if it matters
	allowed                          bool
}

const (
	bootstrapAccount    = "rke2-bootstrap-system:rke2-bootstrap-manager"
	controlPlaneAccount = "rke2-control-plane-system:rke2-control-plane-manager"
)

// rights are the permissions of the manifests. Managers need the first ones, and must not have the others.
var rights = []right{
	{account: bootstrapAccount, verb: "create", resource: "secrets", namespace: harness.Namespace, allowed: true},
	{account: controlPlaneAccount, verb: "create", group: clusterv1.GroupVersion.Group,
		resource: "machines", namespace: harness.Namespace, allowed: true},
	{account: bootstrapAccount, verb: "delete", resource: "secrets", namespace: harness.Namespace},
	{account: controlPlaneAccount, verb: "delete", resource: "secrets", namespace: harness.Namespace},
	{account: bootstrapAccount, verb: "create", group: clusterv1.GroupVersion.Group, resource: "machines", namespace: harness.Namespace},
	{account: bootstrapAccount, verb: "delete", group: harness.ControlPlaneKind.Group, resource: "rke2controlplanes", namespace: harness.Namespace},
	{account: controlPlaneAccount, verb: "delete", group: clusterv1.GroupVersion.Group, resource: "clusters", namespace: harness.Namespace},
	{account: controlPlaneAccount, verb: "list", resource: "configmaps", namespace: harness.Namespace},
	{account: bootstrapAccount, verb: "list", resource: "pods", namespace: harness.Namespace},
	{account: controlPlaneAccount, verb: "create", resource: "pods", namespace: harness.Namespace},
	{account: controlPlaneAccount, verb: "patch", group: "admissionregistration.k8s.io", resource: "validatingwebhookconfigurations", subject: "capi-validating-webhook-configuration"},
	{account: controlPlaneAccount, verb: "create", group: "rbac.authorization.k8s.io", resource: "clusterrolebindings"},
}

func (r right) String() string {
	_, name, _ := strings.Cut(r.account, ":")
	may := "may"
	if !r.allowed {
		may = "may not"
	}
	return strings.TrimSpace(fmt.Sprintf("%s %s %s %s %s", name, may, r.verb, r.resource, r.subject))
}

// judgeRights asks the API server what the managers may do.
func judgeRights(ctx context.Context, i *harness.Installation) {
	for _, right := range rights {
		review := &authorizationv1.SubjectAccessReview{Spec: authorizationv1.SubjectAccessReviewSpec{
			User: "system:serviceaccount:" + right.account,
			ResourceAttributes: &authorizationv1.ResourceAttributes{
				Verb: right.verb, Group: right.group, Resource: right.resource, Namespace: right.namespace, Name: right.subject,
			},
		}}
		harness.Require(i.Run.Management.Create(ctx, review), "ask whether", right.String())
		i.Run.Check("rights", right.String(), review.Status.Allowed == right.allowed, "allowed: %t", review.Status.Allowed)
	}
}
