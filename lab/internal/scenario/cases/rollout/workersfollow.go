package rollout

import (
	"context"
	"errors"
	"fmt"
	"strconv"
	"strings"
	"sync"
	"time"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	"sigs.k8s.io/controller-runtime/pkg/client"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/lab/internal/host/control"
	"github.com/drover-project/drover/lab/internal/scenario/harness"
	"github.com/drover-project/drover/lab/internal/scenario/harness/changes"
	"github.com/drover-project/drover/lab/internal/scenario/timeline"
)

// WorkersFollow is the scenario workers-follow.
var WorkersFollow = harness.Scenario{
	Name: "workers-follow",
	Purpose: "Two clusters in two waves are upgraded with their workers, while no command runs. A release that breaks only workers " +
		"stops at the canary, also after a killed manager and after its workers are set back. A cluster without a worker needs an operator.",
	Setup:  harness.Setup{ProviderLater: true},
	Plugin: true,
	Play:   playWorkersFollow,
}

// followers are two clusters with one server and one worker. The manifest of the canary's workers has no version.
type followers struct {
	r                  *harness.Run
	canary, production *harness.Cluster
	plugin             func(arguments string) (string, int)
}

func playWorkersFollow(ctx context.Context, r *harness.Run) {
	good, bad := harness.VersionNew, harness.NextRevision(harness.VersionNew)
	harness.Require(r.Lab.StartProvider(ctx, inWaves), "start the manager")
	f := createFollowers(ctx, r, bad)
	f.awaitUpgraded(ctx, f.canary, harness.VersionOld)
	f.awaitUpgraded(ctx, f.production, harness.VersionOld)

	began := time.Now()
	output := f.upgrade(good)
	r.Check("upgrade", "names the file to update, only for the group without a standing consent",
		strings.Count(output, "update your manifests") == 1, "%s", harness.FoundLine(output, "Files"))
	f.awaitUpgraded(ctx, f.canary, good)
	f.awaitUpgraded(ctx, f.production, good)
	r.Figure(timeline.Took("upgrade of two waves with their workers", time.Since(began)))
	f.checkOrder(ctx, began)

	f.upgrade(bad)
	f.canary.WaitNone(ctx, "a worker of the canary with the bad release", func(ctx context.Context) []string {
		if v := verdictOf(ctx, f.canary); !strings.Contains(v.Message, "has no Node yet") {
			return []string{v.Message}
		}
		return nil
	})
	r.Check("canary", "keeps its slot while its workers are upgraded", f.canary.HasSlot(ctx), "%s", verdictOf(ctx, f.canary).Message)
	harness.Require(r.RestartManager(ctx, inWaves))
	f.checkProductionWaits(ctx, "while the worker of the canary does not join", good, "workers do not have the version")

	r.Note("setting the workers of the canary back")
	harness.Patch(ctx, r.Management, groupOf(f.canary), harness.Fields{"spec": harness.Fields{"template": harness.Fields{"spec": harness.Fields{"version": good}}}})
	f.canary.AwaitFreeSlot(ctx)
	f.checkProductionWaits(ctx, "after the workers of the canary are set back", good, "was set back")
	r.Check("canary", "does not give the release to its workers again", versionOfGroup(ctx, f.canary) == good, "%s", versionOfGroup(ctx, f.canary))
	output, _ = f.plugin("status -n " + harness.Namespace)
	r.Step("%s", output)
	r.Check("status", "says which group lags", strings.Contains(harness.OneLine(output), "MachineDeployment canary-workers keeps "+good), "%s", harness.OneLine(output))
	f.loseWorker(ctx, bad)
}

func createFollowers(ctx context.Context, r *harness.Run, bad string) *followers {
	// RKE2 does not start on a worker with the bad release.
	const dropIn = "/etc/systemd/system/rke2-agent.service.d/scenario.conf"
	breaks := fmt.Sprintf("[Service]\nExecStartPre=/bin/sh -c \"! /usr/local/bin/rke2 --version | grep -qF %s\"\n", bad)
	all, errs := make([]*harness.Cluster, 2), make([]error, 2)
	var group sync.WaitGroup
	for i, name := range []string{"canary", "production"} {
		s := harness.Spec{
			Name: name, Servers: 1, Workers: 1, Version: harness.VersionOld, MaxSurge: 1, DrainSeconds: 60, NodeGraceSeconds: 30,
			InPlace: changes.RequireInPlace, Annotations: map[string]string{controlplanev1.RolloutOrderAnnotation: strconv.Itoa(i)},
		}
		objects := s.Objects()
		config, workers := objects[len(objects)-2].(*unstructured.Unstructured), objects[len(objects)-1].(*unstructured.Unstructured)
		harness.Require(unstructured.SetNestedSlice(config.Object, []any{harness.Fields{"path": dropIn, "content": breaks}}, "spec", "template", "spec", "files"))
		unstructured.RemoveNestedField(workers.Object, "spec", "rollout")
		if name == "canary" {
			unstructured.RemoveNestedField(workers.Object, "spec", "template", "spec", "version")
			workers.SetAnnotations(map[string]string{controlplanev1.FollowServersAnnotation: controlplanev1.FollowAlways})
		}
		group.Go(func() { errs[i] = harness.Attempt(func() { all[i] = r.CreateFrom(ctx, s, objects) }) })
	}
	group.Wait()
	harness.Require(errors.Join(errs...))
	for _, c := range all {
		c.PatchPlane(ctx, harness.Fields{"rollout": harness.Fields{"minHealthySeconds": 10}})
	}
	return &followers{r: r, canary: all[0], production: all[1], plugin: r.Plugin(ctx, harness.Must(all[1].Servers(ctx))[0].Spec.InfrastructureRef.Name)}
}

func groupOf(c *harness.Cluster) *unstructured.Unstructured {
	return harness.Object(harness.MachineDeploymentKind, c.Spec.Name+"-workers", nil)
}

func versionOfGroup(ctx context.Context, c *harness.Cluster) string {
	d := &clusterv1.MachineDeployment{}
	harness.Require(c.Run.Management.Get(ctx, client.ObjectKeyFromObject(groupOf(c)), d))
	return d.Spec.Template.Spec.Version
}

// upgrade ends the command as soon as the version is set.
func (f *followers) upgrade(version string) string {
	output, code := f.plugin("upgrade -A --yes --no-wait --version " + version)
	f.r.Step("%s", output)
	if code != 0 {
		harness.Require(fmt.Errorf("the command upgrade has ended with exit code %d: %s", code, output))
	}
	return output
}

// awaitUpgraded waits until a cluster is settled, and records that its only worker has a version by then.
func (f *followers) awaitUpgraded(ctx context.Context, c *harness.Cluster, version string) {
	awaitSettled(ctx, c)
	var runs []string
	for _, m := range c.Workers(ctx) {
		if m.Status.NodeInfo != nil {
			runs = append(runs, m.Status.NodeInfo.KubeletVersion)
		}
	}
	f.r.Check(c.Spec.Name, "is settled only when its worker runs "+version, len(runs) == 1 && runs[0] == version, "%v", runs)
}

// checkOrder records that production has begun only after the worker of the canary has soaked.
func (f *followers) checkOrder(ctx context.Context, since time.Time) {
	var workerIsReady, productionBegins time.Time
	node := f.canary.Workers(ctx)[0].Status.NodeRef.Name
	for _, e := range f.r.Log.Events() {
		switch {
		case e.At.Before(since):
		case e.Kind == timeline.NodeReady && e.Node == node && workerIsReady.IsZero():
			workerIsReady = e.At
		case e.Begins(timeline.StepSwitch) && strings.HasPrefix(e.Machine, "production") && productionBegins.IsZero():
			productionBegins = e.At
		}
	}
	soaked := productionBegins.Sub(workerIsReady)
	f.r.Check("production", "begins after the worker of the canary has soaked", !workerIsReady.IsZero() && soaked >= soakTime, "%s later", soaked.Round(time.Second))
}

// checkProductionWaits records that production keeps a version for longer than the soak time, and says why.
func (f *followers) checkProductionWaits(ctx context.Context, when, version, why string) {
	c := f.production
	looks, faults := f.r.Watch(ctx, openAfter, func(ctx context.Context) (found []string, _ error) {
		machines, err := c.ListMachines(ctx)
		for i := range machines {
			if m := &machines[i]; m.Spec.Version != version || changes.IsSwitching(m) {
				found = append(found, m.Name+" gets the release")
			}
		}
		return found, err
	})
	f.r.CheckNone("production", "does not get the release "+when, faults, "%d looks", looks)
	message := verdictOf(ctx, c).Message
	f.r.Check("production", "says why it waits "+when, strings.Contains(message, why), "%s", message)
}

// loseWorker turns the only worker of the canary off.
func (f *followers) loseWorker(ctx context.Context, version string) {
	c := f.canary
	c.Disturb(ctx, &c.Workers(ctx)[0], control.Kill)
	c.WaitNone(ctx, "the canary to need an operator", func(ctx context.Context) []string {
		if v := verdictOf(ctx, c); v.State != controlplanev1.VerdictNeedsOperator || v.Cause != "WorkersUnavailable" {
			return []string{fmt.Sprintf("%s: %s", v.State, v.Message)}
		}
		return nil
	})
	for command, want := range map[string]string{
		"status": "0/1", "explain canary": "Needs you: no worker is available", "check canary --version " + version: "no worker is available",
	} {
		output, code := f.plugin(command + " -n " + harness.Namespace)
		f.r.Step("%s", output)
		f.r.Check(command, "reports the missing worker", code == 4 && strings.Contains(output, want), "exit code %d: %s", code, harness.FoundLine(output, want))
	}
	reconciling, stalled := reports(ctx, c, controlplanev1.ReconcilingCondition), reports(ctx, c, controlplanev1.StalledCondition)
	available := reports(ctx, c, controlplanev1.AvailableCondition)
	f.r.Check("canary", "has conditions that are only about its server", available && !reconciling && !stalled,
		"Available %t, Reconciling %t, Stalled %t", available, reconciling, stalled)
}
