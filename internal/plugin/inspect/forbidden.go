package inspect

import (
	"context"
	"fmt"
	"slices"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/drover-project/drover/internal/management/record"
	"github.com/drover-project/drover/internal/management/scope"
	"github.com/drover-project/drover/internal/management/secrets"
	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/plugin/explain"
	"github.com/drover-project/drover/internal/plugin/permission"
)

// forbidden returns the missing permission for which the workload cluster or etcd was not read, empty for none.
func (s *Session) forbidden(ctx context.Context, v *Seen) string {
	o, names, denied := &v.Observation, secrets.Names(s.Key.Name), s.Denied.Denied()
	lacksMembers := o.ControlPlane.HasMembers() && (!o.Etcd.Members.Known || o.Etcd.Path == model.Supervisor)
	const ofUser, ofKubeconfig = "you lack a permission (secrets %q is forbidden)", "Secret %s lacks a permission in the workload cluster (%s is forbidden)"
	switch observed := o.WorkloadObserved(); {
	case !o.ControlPlane.Initialized, observed && !lacksMembers:
		return ""
	case !observed && s.mayNotRead(ctx, names.Kubeconfig):
		return fmt.Sprintf(ofUser, names.Kubeconfig)
	case !observed && refuses(denied, permission.Workload, "nodes"):
		return fmt.Sprintf(ofKubeconfig, names.Kubeconfig, "nodes")
	case observed && s.mayNotRead(ctx, names.EtcdCA):
		return fmt.Sprintf(ofUser, names.EtcdCA)
	case observed && refuses(denied, permission.Workload, "pods/portforward"):
		return fmt.Sprintf(ofKubeconfig, names.Kubeconfig, "pods/portforward")
	default:
		return ""
	}
}

func (s *Session) mayNotRead(ctx context.Context, secret string) bool {
	return apierrors.IsForbidden(s.Client.Get(ctx, client.ObjectKey{Namespace: s.Key.Namespace, Name: secret}, &corev1.Secret{}))
}

// dropRefusals removes what the Observer has concluded from refused requests, which say nothing about the cluster.
func (v *Seen) dropRefusals() {
	o := &v.Observation
	if !o.WorkloadObserved() {
		o.Cluster.EndpointOutage = nil
	}
	if o.ControlPlane.HasMembers() {
		o.Etcd = model.Etcd{Members: model.Unknown[[]model.Member](v.Forbidden, o.Now), Leaderless: o.Etcd.Leaderless}
	}
	for i := range o.Machines {
		if m := &o.Machines[i]; m.NodeName != "" && !m.Node.Known {
			m.Node.Reason = v.Forbidden
		}
	}
}

// neededSecrets returns the Secrets for whose content the status has no substitute.
func neededSecrets(sc *scope.Scope) []string {
	names := secrets.Names(sc.Cluster.Name)
	needed := []string{names.Kubeconfig}
	if sc.ControlPlane.Spec.ServerConfig.ExternalDatastoreSecret == nil {
		needed = append(needed, names.EtcdCA)
	}
	if sc.Operation.Is(record.Rotations) {
		needed = append(needed, record.Rotations.SecretName(sc.Operation.Name))
	}
	return needed
}

// Lacking returns the missing permissions that a full view of the last observation needs. The Observer also verifies
// the other CAs, the tokens and the referenced objects, but the manager reports the result, so no role needs them.
func (s *Session) Lacking() []explain.Denied {
	var out []explain.Denied
	for _, d := range s.Denied.Denied() {
		if d.Cluster == permission.Management && slices.Contains([]string{"secrets", "configmaps"}, d.Resource) {
			d.Names = slices.DeleteFunc(d.Names, func(name string) bool { return !slices.Contains(s.neededSecrets, name) })
			if len(d.Names) == 0 || d.Resource != "secrets" || d.Namespace != s.Key.Namespace {
				continue
			}
		}
		out = append(out, d)
	}
	return out
}

// withoutPools lets an observation go on if the operator may not list the MachinePools of a deleted Cluster. As after
// each refused request, the manager's waits then replace the plugin's own.
type withoutPools struct{ client.Reader }

// List implements client.Reader.
func (r withoutPools) List(ctx context.Context, list client.ObjectList, opts ...client.ListOption) error {
	err := r.Reader.List(ctx, list, opts...)
	if _, pools := list.(*clusterv1.MachinePoolList); pools && apierrors.IsForbidden(err) {
		return nil
	}
	return err
}
