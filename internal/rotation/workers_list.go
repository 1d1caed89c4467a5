package rotation

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/types"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/management/record"
	"github.com/drover-project/drover/internal/management/scope"
	"github.com/drover-project/drover/internal/model"
	engine "github.com/drover-project/drover/internal/plan/worker"
	"github.com/drover-project/drover/internal/restart"
	"github.com/drover-project/drover/internal/workload"
)

const (
	// listInterval is the least time between two lists of all Nodes.
	listInterval = time.Minute
	// maxReads limits the Nodes that one observation reads one by one.
	maxReads = 10
	// While maxGivenUp workers wait for their next attempt, no further worker is tried, because the cause is probably
	// the same for all.
	maxGivenUp = 10
)

// workerList contains the workers that existed when Drover first listed the Nodes for a rotation. Later Nodes have new
// certificates and the new token. A new manager lists again, which at worst restarts some of the later Nodes too.
type workerList struct {
	mark string
	// entries are the Nodes without the mark, by name.
	entries map[string]*entry
	// hosts are the names of all workers' Nodes, by provider ID.
	hosts  map[string][]string
	listed time.Time
	// reported is the last event about the Nodes that are left out.
	reported string
	// notReady is when the Node of a failed restart was last seen not Ready.
	notReady time.Time
}

// entry is what Drover last saw of a worker.
type entry struct {
	name             string
	uid              types.UID
	exemption, unfit string
	// givenUp is the last restart that has ended without a change of the host, and at is when Drover first saw that end.
	givenUp record.WorkerRestart
	at      time.Time
}

// visit is one call for the workers of a cluster.
type visit struct {
	*Workers
	s          *scope.Scope
	r          *record.Rotation
	cluster    *workload.Cluster
	owners     *owners
	workerList *workerList
}

func (w *Workers) visit(ctx context.Context, s *scope.Scope, r *record.Rotation) (v *visit, err error) {
	v = &visit{Workers: w, s: s, r: r}
	if v.cluster, err = w.Changer.Clusters.Connect(ctx, s.ClusterKey()); err != nil {
		return nil, err
	}
	if v.owners, err = w.owners(ctx, s); err != nil {
		return nil, err
	}
	v.workerList = w.workerListOf(s, r)
	if v.workerList == nil {
		v.workerList = &workerList{mark: r.Mark()}
		if err := v.list(ctx); err != nil {
			return nil, err
		}
		w.workerLists.Store(s.ClusterKey(), v.workerList)
	}
	if e := v.workerList.entries[r.Worker.Node]; e != nil && !isBusy(r.Worker) && e.givenUp.Task != r.Worker.Task {
		e.at = w.now()
		// The first cancellation may be chance, such as a reboot, so the next attempt does not wait.
		if r.Worker.State == model.ChangeCanceled && e.givenUp.Task == "" {
			e.at = e.at.Add(-engine.RetryTime)
		}
		e.givenUp = r.Worker
	}
	return v, nil
}

// workerListOf returns the list of workers of a rotation, nil if there is none yet.
func (w *Workers) workerListOf(s *scope.Scope, r *record.Rotation) *workerList {
	stored, _ := w.workerLists.Load(s.ClusterKey())
	if found, ok := stored.(*workerList); ok && found.mark == r.Mark() {
		return found
	}
	return nil
}

// list renews all entries. Only the first list adds entries.
func (v *visit) list(ctx context.Context) error {
	nodes, err := v.cluster.Workers(ctx)
	if err != nil {
		return err
	}
	hosts := map[string][]string{}
	for i := range nodes {
		hosts[nodes[i].Spec.ProviderID] = append(hosts[nodes[i].Spec.ProviderID], nodes[i].Name)
	}
	delete(hosts, "")
	v.workerList.hosts = hosts
	entries := map[string]*entry{}
	for i := range nodes {
		node := &nodes[i]
		e := v.workerList.entries[node.Name]
		if v.workerList.entries == nil && !slices.Contains(v.s.NodeNames(), node.Name) {
			e = &entry{name: node.Name, uid: node.UID}
		}
		if e == nil {
			continue
		}
		n, err := v.of(ctx, node.Name, node)
		if err != nil {
			return err
		}
		if e.update(n, v.workerList.mark) {
			entries[node.Name] = e
		}
	}
	v.workerList.entries = entries
	v.workerList.listed = v.now()
	return nil
}

// update notes the state of the worker. The result is false if the Node has restarted or is gone.
func (e *entry) update(n worker, mark string) bool {
	isGone := n.node == nil || n.node.UID != e.uid
	if isGone || n.node.Annotations[controlplanev1.RotatedAnnotation] == mark || workload.IsServer(n.node) {
		return false
	}
	e.exemption = n.exemption()
	e.unfit = engine.Next(n.facts()).Message // an Offer has no message
	return true
}

// read returns the current state of a worker, and renews its entry.
func (v *visit) read(ctx context.Context, name string) (worker, error) {
	node, err := v.cluster.Node(ctx, name)
	if err != nil {
		return worker{}, err
	}
	n, err := v.of(ctx, name, node)
	if e := v.workerList.entries[name]; err == nil && e != nil && !e.update(n, v.workerList.mark) {
		delete(v.workerList.entries, name)
	}
	return n, err
}

// next returns the worker that restarts next. Workers without a problem go first.
func (v *visit) next(ctx context.Context) (model.RotatingWorkers, error) {
	if v.now().Sub(v.workerList.listed) >= listInterval {
		if err := v.list(ctx); err != nil {
			return model.RotatingWorkers{}, err
		}
	}
	for reads := 0; ; reads++ {
		if reads == maxReads {
			if err := v.list(ctx); err != nil {
				return model.RotatingWorkers{}, err
			}
		}
		first, _ := v.workerList.first(v.now())
		if first == nil {
			return model.RotatingWorkers{}, nil
		}
		n, err := v.read(ctx, first.name)
		if err != nil {
			return model.RotatingWorkers{}, err
		}
		if still, cause := v.workerList.first(v.now()); still == first {
			workers := model.RotatingWorkers{Left: v.workerList.left(), Node: first.name}
			if d := engine.Next(n.facts()); d.Step == engine.Wait {
				workers.Cause, workers.Problem = n.waitOf(d)
			} else if cause != "" {
				workers.Problem = n.problem(cause)
			}
			return workers, nil
		}
	}
}

// first returns the entry to restart, or else an entry with the cause of its wait. The entry is nil if none is left.
func (l *workerList) first(now time.Time) (first *entry, cause string) {
	var fit, unfit, waiting []*entry
	for _, e := range l.entries {
		switch {
		case e.exemption != "":
		case e.unfit != "":
			unfit = append(unfit, e)
		case now.Sub(e.at) < engine.RetryTime:
			waiting = append(waiting, e)
		default:
			fit = append(fit, e)
		}
	}
	order := func(a, b *entry) int { return cmp.Or(a.at.Compare(b.at), cmp.Compare(a.name, b.name)) }
	switch {
	case len(fit) > 0 && len(waiting) < maxGivenUp:
		return slices.MinFunc(fit, order), ""
	case len(waiting) > 0:
		first = slices.MinFunc(waiting, order)
		return first, "the restart has not begun, and is tried again: " + first.givenUp.Message
	case len(unfit) > 0:
		first = slices.MinFunc(unfit, order)
		return first, first.unfit
	default:
		return nil, ""
	}
}

func (l *workerList) left() (n int) {
	for _, e := range l.entries {
		if e.exemption == "" {
			n++
		}
	}
	return n
}

// leftOut names the Nodes that do not restart, with the consequence. The text is empty if there is none.
func (l *workerList) leftOut(s *scope.Scope, what model.RotationSubject) string {
	var nodes, copies []string
	for _, e := range l.entries {
		if e.exemption == copiedID {
			copies = append(copies, e.name)
		}
		if e.exemption != "" {
			nodes = append(nodes, e.name+" ("+e.exemption+")")
		}
	}
	if len(nodes) == 0 {
		return ""
	}
	consequence := "These Nodes keep their certificates. Where RKE2 runs, restart RKE2 yourself"
	if what == model.Token {
		consequence = fmt.Sprintf("These Nodes keep working, but can't join again with the previous token. "+
			"Delete the Nodes that you don't know. On the others, put the token of Secret %s-token into RKE2's configuration", s.Cluster.Name)
	}
	if len(copies) > 0 {
		consequence += ". Check first the Nodes that have the provider ID of another Node, because a stranger may have joined them: " + some(copies)
	}
	return fmt.Sprintf("The rotation leaves out the Nodes %s. %s", some(nodes), consequence)
}

// lasted returns how long Drover has seen the restart in its step and state.
func (v *visit) lasted() time.Duration {
	return v.Changer.Lasted(restart.ChangeRecord{ID: v.r.Worker.Task, Step: v.r.Worker.Step, State: v.r.Worker.State})
}
