package rollout

import (
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	"sigs.k8s.io/controller-runtime/pkg/client"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/lab/internal/scenario/harness"
	"github.com/drover-project/drover/lab/internal/scenario/timeline"
)

// names returns the names of the clusters that match.
func (f *fleet) names(matches func(*harness.Cluster) bool) (names []string) {
	for _, c := range f.all {
		if matches(c) {
			names = append(names, c.Spec.Name)
		}
	}
	return names
}

func (f *fleet) isEarly(c *harness.Cluster) bool { return slices.Contains(f.early, c) }

// owns reports whether an event is about a Machine or Node of the cluster.
func owns(c *harness.Cluster, e timeline.Event) bool {
	return strings.HasPrefix(e.Machine, c.Spec.Name+"-") || strings.HasPrefix(e.Node, c.Spec.Name+"-")
}

// reached returns the name of the cluster for each Machine that was created after a time, in their order.
func (f *fleet) reached(since time.Time) (names []string) {
	for _, e := range f.r.Log.Events() {
		if e.Kind == timeline.MachineCreated && e.At.After(since) {
			names = append(names, f.names(func(c *harness.Cluster) bool { return owns(c, e) })...)
		}
	}
	return names
}

// spread lists what has happened after a time, except for one new Machine in each of the early clusters.
func (f *fleet) spread(since time.Time) []string {
	faults := f.r.Interventions(since, func(e timeline.Event) bool { return owns(f.queued, e) || owns(f.held, e) })
	if reached := slices.Sorted(slices.Values(f.reached(since))); !slices.Equal(reached, f.names(f.isEarly)) {
		faults = append(faults, fmt.Sprintf("Machines were created in %v", reached))
	}
	return faults
}

// checkHalted records that only the early clusters have the change, and the rollout slots.
func (f *fleet) checkHalted(ctx context.Context, when string, since time.Time) {
	f.r.CheckNone("fleet", "the change has reached only the lowest orders "+when, f.spread(since), "%v", f.reached(since))
	slots := f.names(func(c *harness.Cluster) bool { return c.HasSlot(ctx) })
	f.r.Check("fleet", "only these have a rollout slot "+when, slices.Equal(slots, f.names(f.isEarly)), "%v", slots)
	if len(f.spread(since)) > 0 {
		harness.Require(fmt.Errorf("the bad change has reached %v", f.reached(since)))
	}
	wait := f.queued.AwaitWait(ctx, harness.SlotRule)
	f.r.Check(f.queued.Spec.Name, "waits for a free rollout slot "+when, !wait.NeedsOperator, "%s", wait.Message)
}

// reports returns whether a condition of the control plane is true.
func reports(ctx context.Context, c *harness.Cluster, condition string) bool {
	return meta.IsStatusConditionTrue(c.TypedPlane(ctx).Status.Conditions, condition)
}

// notOnly lists how the servers differ from one server with a version.
func notOnly(ctx context.Context, c *harness.Cluster, version string) []string {
	if servers := harness.Must(c.Servers(ctx)); len(servers) != 1 || servers[0].Spec.Version != version {
		return harness.MachineNames(servers)
	}
	return nil
}

// checkReports records what the conditions and `kubectl drover status` report about the halted fleet.
func (f *fleet) checkReports(ctx context.Context) {
	r, early := f.r, f.names(f.isEarly)
	for _, c := range f.all {
		stalled, reconciling := reports(ctx, c, controlplanev1.StalledCondition), reports(ctx, c, controlplanev1.ReconcilingCondition)
		r.Check(c.Spec.Name, "is Stalled if stuck, and otherwise Reconciling", stalled == f.isEarly(c) && reconciling != stalled,
			"Stalled %t, Reconciling %t", stalled, reconciling)
	}
	status := r.Plugin(ctx, harness.Must(f.queued.Servers(ctx))[0].Spec.InfrastructureRef.Name)
	table, code := status("status -A")
	r.Step("kubectl drover status -A\n%s", table)
	var rows []string
	for line := range strings.Lines(table) {
		rows = append(rows, f.names(func(c *harness.Cluster) bool { return slices.Contains(strings.Fields(line), c.Spec.Name) })...)
	}
	r.Check("kubectl drover status", "shows the stuck clusters first", len(rows) >= len(f.all) && slices.Equal(rows[:fleetLimit], early), "%v", rows)
	var list struct {
		Clusters []struct {
			Name          string
			NeedsOperator bool
		}
	}
	output, _ := status("status -A -o json")
	harness.Require(json.NewDecoder(strings.NewReader(output)).Decode(&list), "read the output of status:", harness.Shorten(output))
	var needy []string
	for _, c := range list.Clusters {
		if c.NeedsOperator {
			needy = append(needy, c.Name)
		}
	}
	// Only an operator ends a hold, but a hold is no failure for GitOps.
	r.Check("kubectl drover status", "the Stalled clusters need an operator, and then the held cluster",
		slices.Equal(needy, append(early, f.held.Spec.Name)) && code == 4, "%v, exit code %d", needy, code)
}

// mostAtOnce waits until only servers with the new version exist, and returns the largest number of clusters that had a
// second server. Each list of Machines is the state at one moment.
func (f *fleet) mostAtOnce(ctx context.Context) (most int) {
	harness.Require(f.r.WaitFor(ctx, "the upgrade of all clusters", func(ctx context.Context) (bool, string, error) {
		list := &clusterv1.MachineList{}
		if err := f.r.Management.List(ctx, list, client.InNamespace(harness.Namespace)); err != nil {
			return false, "", err
		}
		servers, outdated := map[string]int{}, 0
		for _, m := range list.Items {
			servers[m.Spec.ClusterName]++
			if m.Spec.Version != harness.VersionNew {
				outdated++
			}
		}
		rolling := f.names(func(c *harness.Cluster) bool { return servers[c.Spec.Name] > 1 })
		most = max(most, len(rolling))
		return outdated == 0, fmt.Sprintf("%d servers are outdated, %v roll out", outdated, rolling), nil
	}))
	return most
}
