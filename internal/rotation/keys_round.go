package rotation

import (
	"context"
	"fmt"
	"slices"

	"sigs.k8s.io/controller-runtime/pkg/client"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/management/record"
	"github.com/drover-project/drover/internal/management/scope"
	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/workload/supervisor"
)

// repeatRestarts schedules a second restart for servers that came back with previous keys, and reports whether the round
// goes on. After a restart, a host only proves that its API server uses the key file on the disk. That file comes from
// another supervisor, which sends its own file if its read of the datastore fails (k3s: serveBootstrap in pkg/cluster).
func (w Writer) repeatRestarts(ctx context.Context, s *scope.Scope, r record.Rotation) (bool, error) {
	behind, err := w.Caller.serversBehind(ctx, s, &r)
	if err != nil || len(behind) == 0 {
		return false, err
	}
	for _, name := range behind {
		if slices.Contains(r.Repeated, name) {
			return true, fmt.Errorf("the server of Machine %s has other encryption keys than the datastore after two restarts: "+
				"repair the cause in the log of rke2-server, then %s", name, restartAndReload)
		}
		m := s.Machines[name].DeepCopy()
		delete(m.Annotations, controlplanev1.RotatedAnnotation)
		if err := w.Caller.Client.Patch(ctx, m, client.MergeFrom(s.Machines[name])); err != nil {
			return true, fmt.Errorf("failed to patch Machine %s: %w", name, err)
		}
		s.Newer = append(s.Newer, m)
	}
	r.Servers = slices.Compact(slices.Sorted(slices.Values(slices.Concat(r.Servers, behind))))
	r.Repeated = slices.Concat(r.Repeated, behind)
	return true, w.save(ctx, s, r)
}

// serversBehind returns the Machines whose key file is not that of the datastore. A single server has no other supervisor.
func (c Caller) serversBehind(ctx context.Context, s *scope.Scope, r *record.Rotation) ([]string, error) {
	if len(s.Machines) < 2 {
		return nil, nil
	}
	v, err := c.viewKeys(ctx, s, func(k supervisor.KeyState) bool { return r.Call() != model.NoCall && !isResultOf(r, k) })
	if err != nil {
		return nil, err
	}
	var behind []string
	for _, k := range v.differing(v.servers) {
		// A server that is still joining has no Node. A restart would end a pass that a user has begun.
		if k.node == nil || k.state.Stage() == supervisor.StageReencrypting {
			continue
		}
		// RKE2 updates the Node some time after its start.
		names, err := askFirst(ctx, c, s, []string{k.machine}, supervisor.Client.KeyNames)
		if err != nil {
			return nil, err
		}
		if !slices.Equal(names, v.stored.Names) {
			behind = append(behind, k.machine)
		}
	}
	return behind, nil
}
