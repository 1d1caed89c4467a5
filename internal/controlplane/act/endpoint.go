package act

import (
	"context"

	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/drover-project/drover/internal/management/scope"
	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/workload/kubevip"
)

// moveVirtualIP gives the Lease of kube-vip to another server. The next observations show whether that server takes
// the address.
func (a *Actor) moveVirtualIP(ctx context.Context, s *scope.Scope, observed model.Observation, act model.MoveVirtualIP) error {
	vip := observed.Cluster.VirtualIP
	if vip == nil || vip.Candidates[act.To] == "" {
		return refuse("no kube-vip was observed on Machine %s", act.To)
	}
	session, err := a.open(ctx, s)
	if err != nil {
		return err
	}
	from, _ := observed.MachineByName(act.From)
	lease := client.ObjectKey{Namespace: vip.Namespace, Name: vip.Lease}
	moved, err := kubevip.Move(ctx, session.Workload.Client(), kubevip.Handover{
		Lease: lease, Term: vip.Term, FromUID: from.UID, To: vip.Candidates[act.To], Now: a.Now(),
	})
	if err == nil && !moved {
		return refuse("Lease %s has changed its holder since the decision", lease)
	}
	return err
}
