package adoption

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/drover-project/drover/lab/internal/scenario/harness"
	"github.com/drover-project/drover/lab/internal/scenario/probe"
	"github.com/drover-project/drover/lab/internal/scenario/timeline"
)

// leastLooks is the least number of reconciliations in restTime: one per object and period would be far more.
const leastLooks = int(restTime / resyncPeriod)

// replacedKinds are the kinds of which every server and worker has one object.
var replacedKinds = []schema.GroupVersionKind{harness.MachineKind, harness.LabMachineKind, harness.ConfigKind}

// takeoverWatch observes an adopted cluster.
type takeoverWatch struct {
	*harness.Cluster
	// bystander is the second adopted cluster.
	bystander *harness.Cluster
	// before is the state after the end of CAPRKE2, and adopted the state once all servers have Drover's hooks.
	before     *harness.Picture
	adopted    *harness.Picture
	population *probe.Population
	// known are the identities of the objects of replacedKinds before.
	known   map[types.UID]bool
	started time.Time
	// looks is the number of reconciles at the time of adopted.
	looks int
}

// watchTakeover records the state after the end of CAPRKE2, and starts to observe the cluster.
func watchTakeover(ctx context.Context, c *harness.Cluster, bystander *harness.Cluster) *takeoverWatch {
	before := c.Picture(ctx)
	w := &takeoverWatch{Cluster: c, bystander: bystander, before: before, known: map[types.UID]bool{}}
	for _, o := range before.Objects {
		if slices.Contains(replacedKinds, o.GroupVersionKind()) {
			w.known[o.GetUID()] = true
		}
	}
	w.population = probe.FollowPopulation(ctx, c.Run.Management, replacedKinds, client.InNamespace(harness.Namespace))
	harness.Require(c.Run.WaitFor(ctx, "all objects to be watched", func(context.Context) (bool, string, error) {
		return w.population.Ever() >= len(w.known), harness.Count("objects seen", w.population.Ever(), len(w.known)), nil
	}))
	return w
}

// start starts the provider under test and waits until it has adopted every server.
func (w *takeoverWatch) start(ctx context.Context, migrate func()) {
	w.started = time.Now()
	migrate()
	err := w.Run.WaitFor(ctx, "hooks on every server", func(ctx context.Context) (bool, string, error) {
		faults, err := w.faults(ctx)
		return err == nil && len(faults) == 0, strings.Join(faults, "; "), err
	})
	w.Run.Figure(timeline.Took("start of Drover to its hooks on every server", time.Since(w.started)))
	harness.Require(err)
	w.adopted = w.Picture(ctx)
	if w.Run.Installed == nil {
		w.looks = harness.Must(w.Run.ManagerActivity(ctx)).Reconciles
	}
}

// faults lists the adoption faults of both clusters.
func (w *takeoverWatch) faults(ctx context.Context) ([]string, error) {
	first, err := w.AdoptionFaults(ctx)
	if err != nil {
		return nil, err
	}
	second, err := w.bystander.AdoptionFaults(ctx)
	return append(first, second...), err
}

// rest observes the cluster for restTime, and returns early after a change.
func (w *takeoverWatch) rest(ctx context.Context) {
	long := restTime
	if w.Run.Installed != nil {
		long = podRestTime
	}
	w.Run.Note("nothing may be replaced or rewritten for %s", long)
	looks, faults := w.Run.Watch(ctx, long, func(ctx context.Context) ([]string, error) {
		faults, err := w.faults(ctx)
		return append(faults, w.population.Changes(w.known)...), err
	})
	w.Run.CheckNone("servers", fmt.Sprintf("have their hooks and are up to date for %s", long), faults, "%d looks", looks)
}

// judge records whether anything was replaced, rewritten or disturbed since the provider under test has come.
func (w *takeoverWatch) judge(ctx context.Context) {
	before, after := w.before, w.Picture(ctx)
	r := w.Run
	r.CheckNone("machines", "no Machine, LabMachine or RKE2Config came or left", w.population.Changes(w.known), "%d objects", len(w.known))
	r.CheckNone("objects", "none was added, none is gone", harness.Diff(before.Names(), after.Names()), "%s", after.Census())
	r.CheckNone("objects", "no spec and no label differs", harness.Diff(before.Specs(), after.Specs()), "%d objects", len(after.Objects))
	r.CheckNone("objects", "every object is the same one, at the same generation",
		harness.Diff(generations(before), generations(after)), "%d objects", len(after.Objects))
	r.CheckNone("objects", "have the owners that they had", harness.Diff(before.Owners(), after.Owners()), "%d owner references", after.References())
	// The adoption updates the API version in owner references, which is one write without a change of the data.
	revisions := secretRevisions(after)
	differs := harness.Diff(secretRevisions(w.adopted), revisions)
	r.Check("secrets", "CAs, token, kubeconfig and bootstrap data are not written while the cluster is idle", len(differs) == 0 && len(revisions) > 0,
		"%d Secrets at the same revision %s", len(revisions), harness.Some(differs))
	r.CheckNone("secrets", "are the same bytes", harness.Diff(before.Secrets(), after.Secrets()), "%d Secrets", len(revisions))
	w.JudgeWorld(before, after)
	r.CheckNone("control plane", "was available and not rolling out throughout", w.restless(), "conditions since the start")
	if r.Installed == nil {
		looks := harness.Must(r.ManagerActivity(ctx)).Reconciles - w.looks
		r.Check("provider", "looked at everything again and again", looks >= leastLooks, "%d reconciliations in %s", looks, restTime)
	}
	r.Figure(
		timeline.Took("longest gap of the writer until the upgrade", w.Clients.Writer.Figures(time.Now()).Longest),
		timeline.Took("longest gap of the reader until the upgrade", w.Clients.Reader.Figures(time.Now()).Longest),
	)
}

// restless are the changes of the control plane's conditions, since the provider has come, to what must not be.
func (w *takeoverWatch) restless() []string {
	var out []string
	for _, e := range w.Run.Log.Events() {
		if e.Kind != timeline.ControlPlaneState || e.At.Before(w.started) {
			continue
		}
		isTrue := strings.HasPrefix(e.Detail, "True ")
		if (e.Object == "Available" && !isTrue) || (e.Object == "RollingOut" && isTrue) {
			out = append(out, e.Object+" "+harness.OneLine(e.Detail))
		}
	}
	return out
}

// judgeUpgrade records that the upgrade replaced the servers and nothing else, and what a client of the older version
// of the API is shown.
func (w *takeoverWatch) judgeUpgrade(ctx context.Context) {
	r := w.Run
	var servers, workers int
	for _, e := range r.Log.Events() {
		switch {
		case e.Kind != timeline.MachineCreated || e.At.Before(w.started):
		case e.Role == timeline.Server:
			servers++
		default:
			workers++
		}
	}
	r.Check("control plane", "as many servers came as left", servers == w.Spec.Servers && workers == 0, "%d servers and %d workers came", servers, workers)
	// Tools for the older version of the API read the control plane as v1beta1.
	plane := harness.Must(w.Plane(ctx, "v1beta1"))
	var shown []string
	for _, path := range [][]string{
		{"spec", "version"}, {"spec", "machineTemplate", "infrastructureRef", "name"}, {"status", "ready"}, {"status", "initialized"}, {"status", "readyReplicas"},
	} {
		value, _, err := unstructured.NestedFieldNoCopy(plane.Object, path...)
		harness.Require(err)
		shown = append(shown, fmt.Sprintf("%s %v", path[len(path)-1], value))
	}
	is := strings.Join(shown, ", ")
	want := fmt.Sprintf("version %s, name %s-servers, ready true, initialized true, readyReplicas %d", harness.VersionNew, w.Spec.Name, w.Spec.Servers)
	w.Run.Check("control plane", "reads as v1beta1", is == want, "%s", is)
}

// generations are the identities of the objects and how often their specs were changed.
func generations(p *harness.Picture) map[string]string {
	return p.Each(func(o *unstructured.Unstructured) string {
		return fmt.Sprintf("%s generation %d", o.GetUID(), o.GetGeneration())
	})
}

// secretRevisions returns the revision of each Secret, which changes with each write.
func secretRevisions(p *harness.Picture) map[string]string {
	out := map[string]string{}
	for key, o := range p.Objects {
		if o.GroupVersionKind() == harness.SecretKind {
			out[key] = "revision " + o.GetResourceVersion()
		}
	}
	return out
}
