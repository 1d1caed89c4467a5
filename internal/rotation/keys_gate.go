package rotation

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"time"

	admissionv1 "k8s.io/api/admissionregistration/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/rand"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/drover-project/drover/internal/management/record"
	"github.com/drover-project/drover/internal/management/scope"
	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/workload"
)

// The gate is an admission policy that makes Secrets read-only during the call ReplaceKey. That call removes the previous
// key, but the other API servers write with it until they restart. RKE2's pass, which encrypts all Secrets again, misses
// a Secret that they create. It also misses a Secret that they update, because the pass ignores conflicts (k3s:
// updateSecrets in pkg/server/handlers).
const (
	gateLabel = "app.kubernetes.io/name"
	gateName  = "drover-rotation"
	// openGateByHand is the command for a gate that Drover can't account for.
	openGateByHand = "kubectl delete validatingadmissionpolicybindings,validatingadmissionpolicies -l " + gateLabel + "=" + gateName
	// gateBlocksDrover is the refusal for a cluster whose gate would also refuse the writes of the record.
	gateBlocksDrover = "the cluster is its own management cluster, and with secretbox and several servers, Secrets are read-only during the rotation, " +
		"also for Drover. The key has not changed: move the Cluster to another management cluster, and rotate there"
	// gatePoll is the time between two requests to an API server that has not loaded the gate.
	gatePoll = 200 * time.Millisecond

	// isPass matches the writes of the pass, which change nothing unless a webhook adds a label or an annotation. The user
	// alone is no proof: all supervisors have that user, and write certificates, node passwords and values of charts.
	isPass = `request.operation == 'UPDATE' && (object == oldObject || request.userInfo.username == 'system:rke2-supervisor' &&
  object.?data.orValue({}) == oldObject.?data.orValue({}) &&
  object.metadata.?ownerReferences.orValue([]) == oldObject.metadata.?ownerReferences.orValue([]))`
)

// gatePolicy also refuses deletions: the deletion of a Secret with a finalizer is a write, and any other can end the pass.
func gatePolicy(object metav1.ObjectMeta, rotation string) *admissionv1.ValidatingAdmissionPolicy {
	return &admissionv1.ValidatingAdmissionPolicy{ObjectMeta: object, Spec: admissionv1.ValidatingAdmissionPolicySpec{
		FailurePolicy: ptr.To(admissionv1.Fail),
		MatchConstraints: &admissionv1.MatchResources{ResourceRules: []admissionv1.NamedRuleWithOperations{{RuleWithOperations: admissionv1.RuleWithOperations{
			Operations: []admissionv1.OperationType{admissionv1.Create, admissionv1.Update, admissionv1.Delete},
			Rule:       admissionv1.Rule{APIGroups: []string{""}, APIVersions: []string{"v1"}, Resources: []string{"secrets"}},
		}}}},
		Validations: []admissionv1.Validation{
			{
				Expression: isPass, Reason: ptr.To(metav1.StatusReasonForbidden),
				Message: fmt.Sprintf("Secrets are read-only until all servers have restarted for rotation %s of the encryption key: try again later", rotation),
			},
		},
	}}
}

func gateBinding(object metav1.ObjectMeta) *admissionv1.ValidatingAdmissionPolicyBinding {
	return &admissionv1.ValidatingAdmissionPolicyBinding{
		ObjectMeta: object,
		Spec:       admissionv1.ValidatingAdmissionPolicyBindingSpec{PolicyName: object.Name, ValidationActions: []admissionv1.ValidationAction{admissionv1.Deny}},
	}
}

func gateMeta(name string) metav1.ObjectMeta {
	return metav1.ObjectMeta{Name: name, Labels: map[string]string{gateLabel: gateName}}
}

// willNeedGate reports whether one of the calls needs the gate. A call is only made when exactly the desired servers exist.
func willNeedGate(s *scope.Scope, calls []model.Call) bool {
	return slices.Contains(calls, model.ReplaceKey) && ptr.Deref(s.ControlPlane.Spec.Replicas, 1) > 1
}

// needsGate reports whether the call of the current round needs the gate with the current servers.
func needsGate(s *scope.Scope, r *record.Rotation) bool {
	return r.Call() == model.ReplaceKey && len(s.Machines) > 1
}

// awaitsGate reports whether a rotation has changed nothing, and can't go on without the gate.
func awaitsGate(s *scope.Scope, r *record.Rotation) bool {
	if !isUntouched(r) {
		return false
	}
	return willNeedGate(s, r.Calls) || (r.Step == model.RotationCall && needsGate(s, r))
}

// isUntouched reports whether a rotation has neither called nor restarted a server. r may be nil.
func isUntouched(r *record.Rotation) bool {
	if r == nil || r.Round != 0 || r.Attempt.Number != 0 {
		return false
	}
	return r.Step == model.RotationPrepare || r.Step == model.RotationCall
}

// guardCall closes the gate if the call needs the gate, and returns nil only if each API server enforces the gate.
func (c Caller) guardCall(ctx context.Context, s *scope.Scope, r *record.Rotation) error {
	if !needsGate(s, r) {
		return nil
	}
	if r.Attempt.Number > 0 && c.judgeKeys(ctx, s, r, record.Attempt{}).unsaved != "" {
		return nil // this attempt only saves the new key, which must not wait for other servers
	}
	return c.closeGate(ctx, s, r)
}

func (c Caller) closeGate(ctx context.Context, s *scope.Scope, r *record.Rotation) error {
	// An unreachable server would make each try interrupt the writers.
	err := c.probe(ctx, s, func(answer error) bool { return answer == nil || errors.As(answer, new(*apierrors.StatusError)) })
	var name string
	if err == nil {
		name, err = c.createGate(ctx, s, r)
	}
	if err == nil {
		err = c.probe(ctx, s, func(answer error) bool {
			return apierrors.IsForbidden(answer) && strings.Contains(answer.Error(), name)
		})
	}
	if err == nil {
		return nil
	}
	return errors.Join(fmt.Errorf("failed to make Secrets read-only for the new key: %w", err), c.openUnusedGate(context.WithoutCancel(ctx), s))
}

// createGate returns the name of the policy and its binding. A name is never used again, so an API server that still
// enforces a deleted gate proves nothing.
func (c Caller) createGate(ctx context.Context, s *scope.Scope, r *record.Rotation) (string, error) {
	ctx, cancel := workload.ForCalls(ctx, 3)
	defer cancel()
	cluster, err := c.Connector.Clusters.Connect(ctx, s.ClusterKey())
	if err != nil {
		return "", err
	}
	existing, err := gateParts(ctx, cluster, "ValidatingAdmissionPolicy")
	if err != nil {
		return "", err
	}
	prefix := gateName + "-" + r.ID + "-"
	object := gateMeta(prefix + rand.String(5))
	if at := slices.IndexFunc(existing, func(p metav1.PartialObjectMetadata) bool { return strings.HasPrefix(p.Name, prefix) }); at >= 0 {
		object.Name = existing[at].Name
	} else if err := cluster.Client().Create(ctx, gatePolicy(object, s.Operation.Name)); err != nil {
		return "", err
	}
	return object.Name, client.IgnoreAlreadyExists(cluster.Client().Create(ctx, gateBinding(object)))
}

// probe returns nil if all API servers give the expected answer to the dry run of a new Secret.
func (c Caller) probe(ctx context.Context, s *scope.Scope, expected func(answer error) bool) error {
	ctx, cancel := context.WithTimeout(ctx, workload.TimeoutsOf(ctx).Total())
	defer cancel()
	var all sync.WaitGroup
	problems := make([]error, len(s.Machines))
	for i, machine := range s.Names() {
		all.Go(func() {
			if err := c.probeServer(ctx, s, machine, expected); err != nil {
				problems[i] = fmt.Errorf("the API server of Machine %s: %w", machine, err)
			}
		})
	}
	all.Wait()
	return errors.Join(problems...)
}

func (c Caller) probeServer(ctx context.Context, s *scope.Scope, machine string, expected func(answer error) bool) error {
	server, err := c.Connector.APIServer(ctx, s, machine)
	if err != nil {
		return err
	}
	for last := error(nil); ; {
		secret := &corev1.Secret{ObjectMeta: metav1.ObjectMeta{GenerateName: "drover-probe-"}}
		_, answer := server.Secrets(workload.SystemNamespace).Create(ctx, secret, metav1.CreateOptions{DryRun: []string{metav1.DryRunAll}})
		switch {
		case expected(answer):
			return nil
		case answer == nil:
			last = errors.New("the ValidatingAdmissionPolicy has no effect")
		case last == nil || ctx.Err() == nil:
			last = answer
		}
		select {
		case <-ctx.Done():
			return last
		case <-time.After(gatePoll):
		}
	}
}

// openUnusedGate opens the gate if no call was attempted. The scope may be older than the attempt.
func (c Caller) openUnusedGate(ctx context.Context, s *scope.Scope) error {
	ctx, cancel := workload.ForCalls(ctx, 3)
	defer cancel()
	rec, err := record.Rotations.Lookup(ctx, c.Live, client.ObjectKey{Namespace: s.Cluster.Namespace, Name: s.Operation.Name})
	if err != nil {
		return err
	}
	if rec == nil || rec.Rotation == nil || rec.Rotation.Attempt.Number > 0 {
		return nil
	}
	return c.OpenGate(ctx, s)
}

// OpenGate allows writes of Secrets again. Call OpenGate only if all servers have the same keys. OpenGate is idempotent.
func (c Caller) OpenGate(ctx context.Context, s *scope.Scope) error {
	ctx, cancel := workload.ForCalls(ctx, 4)
	defer cancel()
	cluster, err := c.Connector.Clusters.Connect(ctx, s.ClusterKey())
	if err != nil {
		return err
	}
	for _, kind := range []string{"ValidatingAdmissionPolicyBinding", "ValidatingAdmissionPolicy"} {
		parts, err := gateParts(ctx, cluster, kind)
		if err != nil {
			return err
		}
		for _, part := range parts {
			part.SetGroupVersionKind(admissionv1.SchemeGroupVersion.WithKind(kind))
			if err := client.IgnoreNotFound(cluster.Client().Delete(ctx, &part)); err != nil {
				return fmt.Errorf("failed to delete %s %s: %w", kind, part.Name, err)
			}
		}
	}
	return nil
}

func gateParts(ctx context.Context, cluster *workload.Cluster, kind string) ([]metav1.PartialObjectMetadata, error) {
	list := &metav1.PartialObjectMetadataList{}
	list.SetGroupVersionKind(admissionv1.SchemeGroupVersion.WithKind(kind + "List"))
	// Kubernetes before 1.30 lacks these kinds.
	if err := cluster.Client().List(ctx, list, client.MatchingLabels{gateLabel: gateName}); err != nil && !meta.IsNoMatchError(err) && !apierrors.IsNotFound(err) {
		return nil, fmt.Errorf("failed to list the kind %s: %w", kind, err)
	}
	return list.Items, nil
}

// disablesGate reports whether an argument of an API server turns off admission policies.
func disablesGate(argument string) bool {
	name, value, _ := strings.Cut(strings.TrimLeft(argument, "-"), "=")
	return name == "disable-admission-plugins" && slices.Contains(strings.Split(value, ","), "ValidatingAdmissionPolicy")
}
