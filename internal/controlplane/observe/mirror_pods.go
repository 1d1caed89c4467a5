package observe

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"

	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/workload/nodetask"
)

// findRefusedMirrors takes back that a component is unhealthy if the API server refuses its mirror pod. The kubelet runs
// the static pod anyway, so its health is unknown. Only a missing pod costs a request.
func (o *Observer) findRefusedMirrors(ctx context.Context, w workloadView, observed *model.Observation) {
	for i := range observed.Machines {
		m := &observed.Machines[i]
		for _, component := range slices.Sorted(maps.Keys(m.PendingPods)) {
			if m.PendingPods[component] != model.PodMissing || !m.Node.Value.Exists {
				continue
			}
			refused := o.mirrorIsRefused(ctx, w, m, component)
			if refused.Known && !refused.Value {
				continue
			}
			m.Components[component] = model.Unknown[bool](refused.Reason, w.at)
			delete(m.PendingPods, component)
			if refused.Known {
				m.MirrorRefusal = cmp.Or(m.MirrorRefusal, refused.Reason)
			}
		}
	}
}

func (o *Observer) mirrorIsRefused(ctx context.Context, w workloadView, m *model.Machine, component string) model.Fact[bool] {
	key := m.UID + " mirror pod " + component
	if fact, recent := o.memory.recent(key, o.Now()); recent {
		return fact
	}
	why, err := nodetask.TryMirrorPod(ctx, w.session.Workload.Client(), w.nodes[m.NodeName], component)
	if err != nil {
		return model.Unknown[bool](fmt.Sprintf("pod %s-%s does not exist, and its dry run has failed: %s", component, m.NodeName, model.Stable(err.Error())), w.at)
	}
	fact := model.Known(why != "", o.Now())
	fact.Reason = fmt.Sprintf("the workload cluster refuses the mirror pod of %s on Node %s: %s", component, m.NodeName, why)
	o.memory.remember(key, fact)
	return fact
}
