package scenario

import (
	"context"
	"fmt"
	"net"
	"net/url"
	"slices"
	"strings"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	"sigs.k8s.io/cluster-api/util/conditions"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/drover-project/drover/lab/internal/scenario/probe"
	"github.com/drover-project/drover/lab/internal/scenario/timeline"
)

const (
	// exclusionHook is the pre-drain hook that Drover sets on each server, and CAPRKE2 did not.
	exclusionHook = "pre-drain.delete.hook.machine.cluster.x-k8s.io/rke2-lb-exclusion"
	// diagnosticsPort is the port of the metrics of the provider under test (lab/providers/drover/provider.yaml).
	diagnosticsPort = "9451"
	// leastLooks is the least number of reconciliations in restTime: one per object and period would be far more.
	leastLooks = int(restTime / resyncPeriod)
)

// replacedKinds are the kinds of which every server and worker has one object.
var replacedKinds = []schema.GroupVersionKind{machineKind, labMachineKind, configKind}

// takeoverWatch observes an adopted cluster.
type takeoverWatch struct {
	*Cluster
	// bystander is the second adopted cluster.
	bystander *Cluster
	// before is the state after the end of CAPRKE2, and adopted the state once all servers have Drover's hooks.
	before     *picture
	adopted    *picture
	population *probe.Population
	// known are the identities of the objects of replacedKinds before.
	known   map[types.UID]bool
	started time.Time
	// looks is the number of reconciles at the time of adopted.
	looks int
}

// watchTakeover records the state after the end of CAPRKE2, and starts to observe the cluster.
func (c *Cluster) watchTakeover(ctx context.Context, bystander *Cluster) *takeoverWatch {
	before := c.picture(ctx)
	w := &takeoverWatch{Cluster: c, bystander: bystander, before: before, known: map[types.UID]bool{}}
	for _, o := range before.objects {
		if slices.Contains(replacedKinds, o.GroupVersionKind()) {
			w.known[o.GetUID()] = true
		}
	}
	w.population = probe.FollowPopulation(ctx, c.r.Management, replacedKinds, client.InNamespace(namespace))
	require(c.r.WaitFor(ctx, "all objects to be watched", func(context.Context) (bool, string, error) {
		return w.population.Ever() >= len(w.known), count("objects seen", w.population.Ever(), len(w.known)), nil
	}))
	return w
}

// start starts the provider under test and waits until it has adopted every server.
func (w *takeoverWatch) start(ctx context.Context, migrate func()) {
	w.started = time.Now()
	migrate()
	err := w.r.WaitFor(ctx, "hooks on every server", func(ctx context.Context) (bool, string, error) {
		faults, err := w.faults(ctx)
		return err == nil && len(faults) == 0, strings.Join(faults, "; "), err
	})
	w.r.Figure(timeline.Took("start of Drover to its hooks on every server", time.Since(w.started)))
	require(err)
	w.adopted = w.picture(ctx)
	if w.r.installed == nil {
		w.looks = must(w.r.managerActivity(ctx)).Reconciles
	}
}

// faults lists the adoption faults of both clusters.
func (w *takeoverWatch) faults(ctx context.Context) ([]string, error) {
	first, err := w.adoptionFaults(ctx)
	if err != nil {
		return nil, err
	}
	second, err := w.bystander.adoptionFaults(ctx)
	return append(first, second...), err
}

// adoptionFaults lists all differences from an adopted cluster: missing hooks, outdated servers, and conditions of the
// control plane.
func (c *Cluster) adoptionFaults(ctx context.Context) ([]string, error) {
	machines, err := c.servers(ctx)
	if err != nil {
		return nil, err
	}
	var out []string
	for i := range machines {
		m := &machines[i]
		for _, hook := range []string{exclusionHook, ourHook} {
			if _, ok := m.Annotations[hook]; !ok {
				out = append(out, m.Name+" has no hook "+hook)
			}
		}
		if c := conditions.Get(m, clusterv1.MachineUpToDateCondition); c == nil || c.Status != metav1.ConditionTrue {
			out = append(out, fmt.Sprintf("%s is not up to date: %s", m.Name, oneLine(text(c))))
		}
	}
	plane, err := c.plane(ctx, controlPlaneKind.Version)
	if err != nil {
		return nil, err
	}
	available, err := conditions.UnstructuredGet(plane, clusterv1.AvailableCondition)
	if err != nil {
		return nil, fmt.Errorf("read the conditions of the control plane: %w", err)
	}
	if available == nil || available.Status != metav1.ConditionTrue {
		out = append(out, "control plane "+c.Spec.Name+" is not available: "+oneLine(text(available)))
	}
	return append(out, c.planeFaults(ctx, c.Spec.Servers)...), nil
}

// rest observes the cluster for restTime, and returns early after a change.
func (w *takeoverWatch) rest(ctx context.Context) {
	long := restTime
	if w.r.installed != nil {
		long = podRestTime
	}
	w.r.Note("nothing may be replaced or rewritten for %s", long)
	looks, faults := w.r.watch(ctx, long, func(ctx context.Context) ([]string, error) {
		faults, err := w.faults(ctx)
		return append(faults, w.population.Changes(w.known)...), err
	})
	w.r.checkNone("servers", fmt.Sprintf("have their hooks and are up to date for %s", long), faults, "%d looks", looks)
}

// judge records whether anything was replaced, rewritten or disturbed since the provider under test has come.
func (w *takeoverWatch) judge(ctx context.Context) {
	before, after := w.before, w.picture(ctx)
	r := w.r
	r.checkNone("machines", "no Machine, LabMachine or RKE2Config came or left", w.population.Changes(w.known), "%d objects", len(w.known))
	r.checkNone("objects", "none was added, none is gone", diff(before.names(), after.names()), "%s", after.census())
	r.checkNone("objects", "no spec and no label differs", diff(before.specs(), after.specs()), "%d objects", len(after.objects))
	r.checkNone("objects", "every object is the same one, at the same generation", diff(before.generations(), after.generations()), "%d objects", len(after.objects))
	r.checkNone("objects", "have the owners that they had", diff(before.owners(), after.owners()), "%d owner references", after.references())
	// The adoption updates the API version in owner references, which is one write without a change of the data.
	revisions := after.secretRevisions()
	differs := diff(w.adopted.secretRevisions(), revisions)
	r.Check("secrets", "authorities, token, kubeconfig and bootstrap data are not written at rest", len(differs) == 0 && len(revisions) > 0,
		"%d Secrets at the same revision %s", len(revisions), some(differs))
	r.checkNone("secrets", "are the same bytes", diff(before.secrets(), after.secrets()), "%d Secrets", len(revisions))
	w.judgeWorld(before, after)
	r.checkNone("control plane", "was available and not rolling out throughout", w.restless(), "conditions since the start")
	if r.installed == nil {
		looks := must(r.managerActivity(ctx)).Reconciles - w.looks
		r.Check("provider", "looked at everything again and again", looks >= leastLooks, "%d reconciliations in %s", looks, restTime)
	}
	r.Figure(
		timeline.Took("longest gap of the writer until the upgrade", w.clients.writer.Figures(time.Now()).Longest),
		timeline.Took("longest gap of the reader until the upgrade", w.clients.reader.Figures(time.Now()).Longest),
	)
}

// restless are the changes of the control plane's conditions, since the provider has come, to what must not be.
func (w *takeoverWatch) restless() []string {
	var out []string
	for _, e := range w.r.Log.Events() {
		if e.Kind != timeline.ControlPlaneState || e.At.Before(w.started) {
			continue
		}
		isTrue := strings.HasPrefix(e.Detail, "True ")
		if (e.Object == "Available" && !isTrue) || (e.Object == "RollingOut" && isTrue) {
			out = append(out, e.Object+" "+oneLine(e.Detail))
		}
	}
	return out
}

// managerActivity returns the provider's counters for the management cluster.
func (r *Run) managerActivity(ctx context.Context) (probe.Activity, error) {
	management, err := url.Parse(r.Lab.Management().Host)
	if err != nil {
		return probe.Activity{}, fmt.Errorf("address of the management cluster: %w", err)
	}
	return probe.ReadActivity(ctx, r.Lab.DialContext, net.JoinHostPort(management.Hostname(), diagnosticsPort), management.Host)
}

// judgeUpgrade records that the upgrade replaced the servers and nothing else, and what a client of the older version
// of the API is shown.
func (w *takeoverWatch) judgeUpgrade(ctx context.Context) {
	r := w.r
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
	plane := must(w.plane(ctx, "v1beta1"))
	var shown []string
	for _, path := range [][]string{
		{"spec", "version"}, {"spec", "machineTemplate", "infrastructureRef", "name"}, {"status", "ready"}, {"status", "initialized"}, {"status", "readyReplicas"},
	} {
		value, _, err := unstructured.NestedFieldNoCopy(plane.Object, path...)
		require(err)
		shown = append(shown, fmt.Sprintf("%s %v", path[len(path)-1], value))
	}
	is := strings.Join(shown, ", ")
	want := fmt.Sprintf("version %s, name %s-servers, ready true, initialized true, readyReplicas %d", versionNew, w.Spec.Name, w.Spec.Servers)
	w.r.Check("control plane", "reads as v1beta1", is == want, "%s", is)
}

// generations are the identities of the objects and how often their specs were changed.
func (p *picture) generations() map[string]string {
	return p.each(func(o *unstructured.Unstructured) string {
		return fmt.Sprintf("%s generation %d", o.GetUID(), o.GetGeneration())
	})
}

// secretRevisions returns the revision of each Secret, which changes with each write.
func (p *picture) secretRevisions() map[string]string {
	out := map[string]string{}
	for key, o := range p.objects {
		if o.GroupVersionKind() == secretKind {
			out[key] = "revision " + o.GetResourceVersion()
		}
	}
	return out
}
