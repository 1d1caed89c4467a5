package scenario

import (
	"context"
	"encoding/json"
	"fmt"
	"os"
	"slices"
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	"sigs.k8s.io/controller-runtime/pkg/client"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/lab/internal/beside"
	"github.com/drover-project/drover/lab/internal/host/runfolder"
	"github.com/drover-project/drover/lab/internal/scenario/timeline"
)

// names returns the names of the clusters that match.
func (f *fleet) names(matches func(*Cluster) bool) (names []string) {
	for _, c := range f.all {
		if matches(c) {
			names = append(names, c.Spec.Name)
		}
	}
	return names
}

func (f *fleet) isEarly(c *Cluster) bool { return slices.Contains(f.early, c) }

// owns reports whether an event is about a Machine or Node of the cluster.
func (c *Cluster) owns(e timeline.Event) bool {
	return strings.HasPrefix(e.Machine, c.Spec.Name+"-") || strings.HasPrefix(e.Node, c.Spec.Name+"-")
}

// reached returns the name of the cluster for each Machine that was created after a time, in their order.
func (f *fleet) reached(since time.Time) (names []string) {
	for _, e := range f.r.Log.Events() {
		if e.Kind == timeline.MachineCreated && e.At.After(since) {
			names = append(names, f.names(func(c *Cluster) bool { return c.owns(e) })...)
		}
	}
	return names
}

// spread lists what has happened after a time, except for one new Machine in each of the early clusters.
func (f *fleet) spread(since time.Time) []string {
	faults := f.r.interventions(since, func(e timeline.Event) bool { return f.queued.owns(e) || f.held.owns(e) })
	if reached := slices.Sorted(slices.Values(f.reached(since))); !slices.Equal(reached, f.names(f.isEarly)) {
		faults = append(faults, fmt.Sprintf("Machines were created in %v", reached))
	}
	return faults
}

// checkHalted records that only the early clusters have the change, and the places.
func (f *fleet) checkHalted(ctx context.Context, when string, since time.Time) {
	f.r.checkNone("fleet", "the change has reached only the lowest orders "+when, f.spread(since), "%v", f.reached(since))
	places := f.names(func(c *Cluster) bool { return hasPlace(c.typedPlane(ctx)) })
	f.r.Check("fleet", "only these have a place "+when, slices.Equal(places, f.names(f.isEarly)), "%v", places)
	if len(f.spread(since)) > 0 {
		require(fmt.Errorf("the bad change has reached %v", f.reached(since)))
	}
	wait := f.queued.awaitWait(ctx, placeRule)
	f.r.Check(f.queued.Spec.Name, "waits for a place "+when, !wait.NeedsOperator, "%s", wait.Message)
}

func hasPlace(plane *controlplanev1.RKE2ControlPlane) bool {
	return metav1.HasAnnotation(plane.ObjectMeta, controlplanev1.RolloutPlaceAnnotation)
}

// reports returns whether a condition of the control plane is true.
func (c *Cluster) reports(ctx context.Context, condition string) bool {
	return meta.IsStatusConditionTrue(c.typedPlane(ctx).Status.Conditions, condition)
}

// notOnly lists how the servers differ from one server with a version.
func (c *Cluster) notOnly(ctx context.Context, version string) []string {
	if servers := must(c.servers(ctx)); len(servers) != 1 || servers[0].Spec.Version != version {
		return machineNames(servers)
	}
	return nil
}

// checkReports records what the conditions and `kubectl drover status` report about the halted fleet.
func (f *fleet) checkReports(ctx context.Context) {
	r, early := f.r, f.names(f.isEarly)
	for _, c := range f.all {
		stalled, reconciling := c.reports(ctx, controlplanev1.StalledCondition), c.reports(ctx, controlplanev1.ReconcilingCondition)
		r.Check(c.Spec.Name, "is Stalled if stuck, and otherwise Reconciling", stalled == f.isEarly(c) && reconciling != stalled,
			"Stalled %t, Reconciling %t", stalled, reconciling)
	}
	status := r.plugin(ctx, must(f.queued.servers(ctx))[0].Spec.InfrastructureRef.Name)
	table, code := status("status -A")
	r.Step("kubectl drover status -A\n%s", table)
	var rows []string
	for line := range strings.Lines(table) {
		rows = append(rows, f.names(func(c *Cluster) bool { return slices.Contains(strings.Fields(line), c.Spec.Name) })...)
	}
	r.Check("kubectl drover status", "shows the stuck clusters first", len(rows) >= len(f.all) && slices.Equal(rows[:fleetLimit], early), "%v", rows)
	var list struct {
		Clusters []struct {
			Name          string
			NeedsOperator bool
		}
	}
	output, _ := status("status -A -o json")
	require(json.NewDecoder(strings.NewReader(output)).Decode(&list), "read the output of status:", shorten(output))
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

// plugin installs the kubectl plugin on a machine, and returns a function that runs the plugin there.
func (r *Run) plugin(ctx context.Context, machine string) func(arguments string) (output string, exitCode int) {
	const program, kubeconfig = "/usr/local/bin/kubectl-drover", "/etc/management.conf"
	for path, source := range map[string]string{
		program: must(beside.Program("kubectl-drover")), kubeconfig: runfolder.Folder(r.dir).Plane("").Kubeconfig(),
	} {
		require(r.Lab.WriteFile(ctx, machine, path, must(os.ReadFile(source))))
	}
	must(r.script(ctx, machine, "chmod +x "+program))
	return func(arguments string) (string, int) {
		output, code, err := r.Lab.Exec(ctx, machine, "/bin/sh", "-c", "/var/lib/rancher/rke2/bin/kubectl drover "+arguments+" --kubeconfig "+kubeconfig)
		require(err)
		return output, code
	}
}

// mostAtOnce waits until only servers with the new version exist, and returns the largest number of clusters that had a
// second server. Each list of Machines is the state at one moment.
func (f *fleet) mostAtOnce(ctx context.Context) (most int) {
	require(f.r.WaitFor(ctx, "the upgrade of all clusters", func(ctx context.Context) (bool, string, error) {
		list := &clusterv1.MachineList{}
		if err := f.r.Management.List(ctx, list, client.InNamespace(namespace)); err != nil {
			return false, "", err
		}
		servers, outdated := map[string]int{}, 0
		for _, m := range list.Items {
			servers[m.Spec.ClusterName]++
			if m.Spec.Version != versionNew {
				outdated++
			}
		}
		rolling := f.names(func(c *Cluster) bool { return servers[c.Spec.Name] > 1 })
		most = max(most, len(rolling))
		return outdated == 0, fmt.Sprintf("%d servers are outdated, %v roll out", outdated, rolling), nil
	}))
	return most
}
