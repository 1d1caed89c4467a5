package rotation

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/go-logr/logr"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	"sigs.k8s.io/controller-runtime/pkg/client"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/management/desired"
	"github.com/drover-project/drover/internal/management/record"
	"github.com/drover-project/drover/internal/management/scope"
	"github.com/drover-project/drover/internal/management/secrets"
	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/workload"
)

// The ways out of a refused write.
const (
	allowWrite  = "change the admission policy, webhook or role that refuses the write"
	makeMutable = "create the Secret again with the same token and without the field immutable"
)

// laterWrite is a write that a rotation needs only after its start. The preparation of the hosts makes all other kinds
// of writes before the start.
type laterWrite struct {
	object string
	try    func(context.Context) error
}

// tryLaterWrites reports whether the API servers accept a dry run of each laterWrite.
func (o Observer) tryLaterWrites(ctx context.Context, s *scope.Scope, calls []model.Call) model.Fact[bool] {
	if o.DryRuns == nil {
		return o.possibleUnless("")
	}
	ctx = logr.NewContext(ctx, logr.Discard()) // each attempt would log the warnings of admission
	c := o.Caller
	c.Client = client.NewDryRunClient(o.DryRuns)
	for _, write := range slices.Concat(c.tokenWrites(s, calls), c.progressWrites(s, calls), c.workloadWrites(s, calls)) {
		ctx, cancel := workload.ForCalls(ctx, 3)
		err := write.try(ctx)
		cancel()
		if err != nil {
			return o.afterFailed(write, err)
		}
	}
	return o.possibleUnless("")
}

func (o Observer) afterFailed(write laterWrite, err error) model.Fact[bool] {
	cause, advice := err.Error(), allowWrite
	switch {
	case errors.As(err, new(*secrets.ContentError)): // its advice is for the time after the call
		cause = "the Secret is immutable or invalid"
		advice = makeMutable
	case !secrets.IsDenied(err):
		return model.Unknown[bool](fmt.Sprintf("failed to try the write of %s: %s", write.object, cause), o.Caller.Now())
	}
	return o.possibleUnless(fmt.Sprintf("the rotation has to write %s, and a dry run was refused (%s): %s", write.object, cause, advice))
}

// tokenWrites are those of publishToken, with a token that never becomes valid.
func (c Caller) tokenWrites(s *scope.Scope, calls []model.Call) []laterWrite {
	if !slices.Contains(calls, model.ReplaceToken) {
		return nil
	}
	return []laterWrite{{object: "Secret " + secrets.Names(s.Cluster.Name).Token, try: func(ctx context.Context) error {
		return secrets.SetToken(ctx, c.Client, c.Live, s.ClusterKey(), secrets.NewToken(), desired.Controller(s.ControlPlane))
	}}}
}

// progressWrites are the annotations of the control plane, the Machines and their RKE2Configs.
func (c Caller) progressWrites(s *scope.Scope, calls []model.Call) []laterWrite {
	out := []laterWrite{{object: "RKE2ControlPlane " + s.ControlPlane.Name, try: func(ctx context.Context) error {
		cp := s.ControlPlane.DeepCopy()
		record.Rotations.ListEnd(cp, s.Operation.Name, s.Operation.Source(), record.Completed)
		if slices.Contains(calls, model.ReplaceToken) {
			record.SetPreviousToken(cp, secrets.TokenHash(secrets.NewToken()), true)
		}
		return c.Client.Patch(ctx, cp, client.MergeFrom(s.ControlPlane))
	}}}
	for _, name := range s.Names() {
		out = append(out, laterWrite{object: "Machine " + name, try: func(ctx context.Context) error {
			m := s.Machines[name].DeepCopy()
			metav1.SetMetaDataAnnotation(&m.ObjectMeta, controlplanev1.RotatedAnnotation, new(record.Rotation).Mark())
			return client.IgnoreNotFound(c.Client.Patch(ctx, m, client.MergeFrom(s.Machines[name])))
		}})
		if config := s.Configs[name]; config != nil && s.Operation.Source() == string(model.Certificates) {
			out = append(out, laterWrite{object: "RKE2Config " + config.Name, try: func(ctx context.Context) error {
				renewed := config.DeepCopy()
				delete(renewed.Annotations, clusterv1.MachineCertificatesExpiryDateAnnotation)
				return client.IgnoreNotFound(c.Client.Patch(ctx, renewed, client.MergeFrom(config)))
			}})
		}
	}
	return out
}

// workloadWrites are the gate, and the label that takes a restarting server out of load balancers.
func (c Caller) workloadWrites(s *scope.Scope, calls []model.Call) (out []laterWrite) {
	add := func(object string, write func(context.Context, client.Client) error) {
		out = append(out, laterWrite{object: object + " in the workload cluster", try: func(ctx context.Context) error {
			session, err := c.Connector.Open(ctx, s)
			if err != nil {
				return err
			}
			return write(ctx, client.NewDryRunClient(session.Workload.Client()))
		}})
	}
	if willNeedGate(s, calls) {
		object := gateMeta(gateName) // with a fixed name, the same refusal has the same message
		add("a ValidatingAdmissionPolicy", func(ctx context.Context, c client.Client) error {
			return c.Create(ctx, gatePolicy(object, s.Operation.Name))
		})
		add("a ValidatingAdmissionPolicyBinding", func(ctx context.Context, c client.Client) error { return c.Create(ctx, gateBinding(object)) })
	}
	if len(s.Machines) < 2 || s.ControlPlane.Annotations[controlplanev1.LoadBalancerExclusionAnnotation] == "false" {
		return out
	}
	for _, name := range s.NodeNames() {
		add("Node "+name, func(ctx context.Context, c client.Client) error {
			node := &corev1.Node{ObjectMeta: metav1.ObjectMeta{Name: name}}
			patch := client.MergeFrom(node.DeepCopy())
			metav1.SetMetaDataLabel(&node.ObjectMeta, corev1.LabelNodeExcludeBalancers, "true")
			return client.IgnoreNotFound(c.Patch(ctx, node, patch))
		})
	}
	return out
}
