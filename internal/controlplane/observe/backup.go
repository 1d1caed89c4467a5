package observe

import (
	"context"
	"maps"
	"slices"

	corev1 "k8s.io/api/core/v1"

	"github.com/drover-project/drover/internal/management/scope"
	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/version"
	"github.com/drover-project/drover/internal/workload/supervisor"
)

// backup returns what the comparison of restored objects with the cluster needs, nil if there is nothing to compare.
func (o *Observer) backup(ctx context.Context, s *scope.Scope, w workloadView) *model.Backup {
	if !s.IsFromBackup() {
		return nil
	}
	out := &model.Backup{Unadopted: s.Unadopted(), NodesUnread: w.problem, TokenWorks: o.tokenWorks(ctx, s, w)}
	out.NewestNode, out.NewestVersion = newestServer(w.nodes)
	return out
}

// newestServer returns the Node with the latest kubelet, and that version.
func newestServer(nodes map[string]*corev1.Node) (node, runs string) {
	var newest version.Version
	for _, name := range slices.Sorted(maps.Keys(nodes)) {
		text := nodes[name].Status.NodeInfo.KubeletVersion
		if v, known := version.OfKubernetes(text); known && v.Compare(newest) > 0 {
			node, runs, newest = name, text, v
		}
	}
	return node, runs
}

// tokenWorks asks one server after the other, until one accepts or refuses the token.
func (o *Observer) tokenWorks(ctx context.Context, s *scope.Scope, w workloadView) model.Fact[bool] {
	problem := "no server has a Node that reports"
	for _, name := range slices.Sorted(maps.Keys(w.nodes)) {
		if readyOf(w.nodes[name]) == model.ConditionUnknown {
			continue
		}
		server, err := o.Connector.SupervisorOnNode(ctx, s, w.nodes[name])
		if err == nil {
			err = server.CheckToken(ctx)
		}
		if err == nil || supervisor.RefusesToken(err) {
			return model.Known(err == nil, o.Now())
		}
		problem = model.Stable(err.Error())
	}
	return model.Unknown[bool](problem, o.Now())
}
