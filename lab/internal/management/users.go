package management

import (
	"context"
	"fmt"

	admissionv1 "k8s.io/api/admissionregistration/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// onlyRoot changes new pods for a lab without other users, because the kubelet could not change the owner of
// files.
const onlyRoot = `Object{spec: Object.spec{
  securityContext: Object.spec.securityContext{runAsNonRoot: false, runAsUser: 0, runAsGroup: 0},
  containers: object.spec.containers.map(c, Object.spec.containers{
    name: c.name,
    securityContext: Object.spec.containers.securityContext{runAsNonRoot: false, runAsUser: 0, runAsGroup: 0}
  })
}}`

// runPodsAsRoot makes every new pod run as root, independent of its security context.
func (p *Plane) runPodsAsRoot(ctx context.Context) error {
	c, err := installClient(p.rest)
	if err != nil {
		return err
	}
	name := metav1.ObjectMeta{Name: "lab-has-only-root"}
	for _, o := range []client.Object{
		&admissionv1.MutatingAdmissionPolicy{ObjectMeta: name, Spec: admissionv1.MutatingAdmissionPolicySpec{
			MatchConstraints: &admissionv1.MatchResources{ResourceRules: []admissionv1.NamedRuleWithOperations{{
				RuleWithOperations: admissionv1.RuleWithOperations{
					Operations: []admissionv1.OperationType{admissionv1.Create},
					Rule:       admissionv1.Rule{APIGroups: []string{""}, APIVersions: []string{"v1"}, Resources: []string{"pods"}},
				},
			}}},
			FailurePolicy:      ptr.To(admissionv1.Fail),
			ReinvocationPolicy: admissionv1.NeverReinvocationPolicy,
			Mutations: []admissionv1.Mutation{{
				PatchType:          admissionv1.PatchTypeApplyConfiguration,
				ApplyConfiguration: &admissionv1.ApplyConfiguration{Expression: onlyRoot},
			}},
		}},
		&admissionv1.MutatingAdmissionPolicyBinding{ObjectMeta: name, Spec: admissionv1.MutatingAdmissionPolicyBindingSpec{PolicyName: name.Name}},
	} {
		if err := c.Create(ctx, o); err != nil {
			return fmt.Errorf("let pods run as root: %w", err)
		}
	}
	return nil
}
