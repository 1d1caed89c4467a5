package scenario

import (
	"context"
	"fmt"
	"strings"

	authorizationv1 "k8s.io/api/authorization/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
)

// noServerSentence is a part of what a user reads who asks for the impossible.
const noServerSentence = "replicas must be at least 1"

// judgeRequests sends requests that need the managers' webhooks, and checks the permissions of the managers.
func (i *installation) judgeRequests(ctx context.Context, c *Cluster) {
	i.judgeOldVersion(ctx, c)
	i.judgeRefusals(ctx, c)
	i.judgeDrill(ctx, c)
	i.judgeRights(ctx)
}

// judgeDrill records that the manager may work on an RKE2Restore. The cluster has no bucket, so the drill can't pass.
func (i *installation) judgeDrill(ctx context.Context, c *Cluster) {
	spec := fileSource("none")
	spec["verifyOnly"] = true
	drill := i.r.restore(ctx, c.Spec, "drill", spec)
	answer := drill.waitFor(ctx, "SnapshotVerified", metav1.ConditionFalse)
	owners := len(drill.object.GetOwnerReferences())
	i.r.Check("RKE2Restore drill", "is observed, and has an owner", owners == 1, "%d owners, %s", owners, shorten(answer.Message))
	require(i.r.discard(ctx, drill.object, i.r.WaitFor))
}

// judgeOldVersion reads the control plane as clients of the older API version do.
func (i *installation) judgeOldVersion(ctx context.Context, c *Cluster) {
	plane := must(c.plane(ctx, "v1beta1"))
	name, _, _ := unstructured.NestedString(plane.Object, "spec", "machineTemplate", "infrastructureRef", "name")
	i.r.Check("control plane", "is served in v1beta1 too", name == c.Spec.Name+"-servers", "spec.machineTemplate.infrastructureRef.name %q", name)
}

// judgeRefusals asks for what must be refused, in both API versions. In the older one only the webhook knows the rule.
func (i *installation) judgeRefusals(ctx context.Context, c *Cluster) {
	for _, version := range []string{"v1beta2", "v1beta1"} {
		message := "it was accepted"
		if err := attempt(func() { patch(ctx, i.r.Management, c.planeAt(version), fields{"spec": fields{"replicas": 0}}) }); err != nil {
			message = err.Error()
		}
		refused := strings.Contains(message, noServerSentence) && (version == "v1beta2" || strings.Contains(message, "admission webhook"))
		i.r.Check("admission", "a control plane without a server is refused in "+version, refused, "%s", shorten(message))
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
	{account: bootstrapAccount, verb: "create", resource: "secrets", namespace: namespace, allowed: true},
	{account: controlPlaneAccount, verb: "create", group: clusterv1.GroupVersion.Group, resource: "machines", namespace: namespace, allowed: true},
	{account: bootstrapAccount, verb: "delete", resource: "secrets", namespace: namespace},
	{account: controlPlaneAccount, verb: "delete", resource: "secrets", namespace: namespace},
	{account: bootstrapAccount, verb: "create", group: clusterv1.GroupVersion.Group, resource: "machines", namespace: namespace},
	{account: bootstrapAccount, verb: "delete", group: controlPlaneKind.Group, resource: "rke2controlplanes", namespace: namespace},
	{account: controlPlaneAccount, verb: "delete", group: clusterv1.GroupVersion.Group, resource: "clusters", namespace: namespace},
	{account: controlPlaneAccount, verb: "list", resource: "configmaps", namespace: namespace},
	{account: bootstrapAccount, verb: "list", resource: "pods", namespace: namespace},
	{account: controlPlaneAccount, verb: "create", resource: "pods", namespace: namespace},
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
func (i *installation) judgeRights(ctx context.Context) {
	for _, right := range rights {
		review := &authorizationv1.SubjectAccessReview{Spec: authorizationv1.SubjectAccessReviewSpec{
			User: "system:serviceaccount:" + right.account,
			ResourceAttributes: &authorizationv1.ResourceAttributes{
				Verb: right.verb, Group: right.group, Resource: right.resource, Namespace: right.namespace, Name: right.subject,
			},
		}}
		require(i.r.Management.Create(ctx, review), "ask whether", right.String())
		i.r.Check("rights", right.String(), review.Status.Allowed == right.allowed, "allowed: %t", review.Status.Allowed)
	}
}
