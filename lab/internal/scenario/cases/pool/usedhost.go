package pool

import (
	"context"
	"errors"
	"slices"
	"strings"

	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	"sigs.k8s.io/controller-runtime/pkg/client"

	bootstrapv1 "github.com/drover-project/drover/api/bootstrap/v1beta2"
	infrav1 "github.com/drover-project/drover/lab/api/v1beta2"
	"github.com/drover-project/drover/lab/internal/host/runfolder"
	"github.com/drover-project/drover/lab/internal/machine/paths"
	"github.com/drover-project/drover/lab/internal/scenario/harness"
	"github.com/drover-project/drover/lab/internal/scenario/judge"
)

// UsedHost is the scenario used-host.
var UsedHost = harness.Scenario{
	Name: "used-host",
	Purpose: "Hosts are not cleaned. A worker, a replacement and the first server of a new cluster get a host with the data of an " +
		"earlier server. Each bootstrap fails and changes no data. After a cleanup by hand, the servers start.",
	Programs: map[string]string{"nsenter": "util-linux"},
	Plugin:   true,
	Play:     playUsedHost,
}

// The hosts of both scenarios. A Machine gets the first one that is free.
const firstHost, secondHost = "host-a", "host-b"

const (
	dataDir = "/var/lib/rancher/rke2"
	// commandsFile gets a line whenever preRKE2Commands run.
	commandsFile = "/root/commands"
	// readData prints the digest and the path of each file that a refused bootstrap must not change.
	readData = "cd " + dataDir + "/server && test -d db/etcd/member && sha256sum db/etcd/name token tls/*-ca.* tls/etcd/*-ca.* " +
		"/etc/rancher/rke2/config.yaml /etc/rancher/node/password " + commandsFile
	// explainBlocked is the exit code of `kubectl drover explain` when an operator has to act.
	explainBlocked = 4
)

// poolSpec returns a cluster of one server in a pool that behaves like k0smotron's.
func poolSpec(name string, cleanup infrav1.HostCleanup) harness.Spec {
	return harness.Spec{
		Name: name, Servers: 1, Version: harness.VersionOld, MaxSurge: 1, Hosts: []any{firstHost, secondHost},
		Pool:     &infrav1.HostPool{Cleanup: cleanup, KubeletWithoutProviderID: true, ReportAfterBootstrap: true},
		Commands: []any{"echo ran >>" + commandsFile},
	}
}

func playUsedHost(ctx context.Context, r *harness.Run) {
	c := r.Incident(ctx, poolSpec("used", infrav1.CleanupNone), 0)
	c.Upgrade(ctx)
	c.WaitNodesGone(ctx)
	refuseWorker(ctx, c)
	refuseReplacement(ctx, c)
	c.Finish(ctx)
	r.Add(judge.Final(r.Log.Events())...)
	c.DrawPage(c.Spec.Name)
	c.DeleteAll(ctx, "without a cleanup")
	refuseNewCluster(ctx, r)
}

func refuseWorker(ctx context.Context, c *harness.Cluster) {
	r, with := c.Run, c.Spec
	with.Workers = 1
	r.Note("adding a worker, which gets the host of the first server")
	before, objects := harness.Must(oldData(ctx, r)), with.WorkerObjects()
	harness.Create(ctx, r.Management, objects...)
	worker := awaitTenant(ctx, c)
	if _, refused := checkRefusal(ctx, r, "worker", worker, before); refused {
		c.CheckTold(ctx, harness.ConfigKind, worker.Spec.Bootstrap.ConfigRef.Name, bootstrapv1.BootstrapSucceededCondition,
			"False", bootstrapv1.BootstrapFailedReason)
	}
	harness.Require(r.Management.Delete(ctx, objects[len(objects)-1]), "delete the MachineDeployment")
	c.WaitNone(ctx, "the worker to go", func(ctx context.Context) []string { return harness.MachineNames(c.Workers(ctx)) })
}

func refuseReplacement(ctx context.Context, c *harness.Cluster) {
	r, version := c.Run, harness.NextRevision(harness.VersionNew)
	healthy, members := harness.Must(c.Servers(ctx))[0], c.MemberIdentities(ctx)
	before := harness.Must(oldData(ctx, r))
	r.Note("setting the version to %s: the replacement gets the host of the first server", version)
	c.PatchPlane(ctx, harness.Fields{"version": version})
	failure := requireRefusal(ctx, c, "replacement", before)
	looks, faults := r.Watch(ctx, harness.ReactionTime, func(ctx context.Context) ([]string, error) {
		err := r.Management.Get(ctx, client.ObjectKeyFromObject(&healthy), &healthy)
		if err == nil && healthy.DeletionTimestamp.IsZero() {
			return nil, nil
		}
		return []string{healthy.Name + " is deleted"}, client.IgnoreNotFound(err)
	})
	r.CheckNone("replacement", "the healthy server stays", faults, "%d looks", looks)
	r.CheckNone("replacement", "etcd has the same members", harness.Diff(members, c.MemberIdentities(ctx)), "%d members", len(members))
	r.Note("cleaning %s, and running the script that the failure names", firstHost)
	cleanAndRun(ctx, r, "sh '"+harness.ScriptAfterCleanup(failure)+"'")
	c.WaitComplete(ctx, 1, version)
}

func refuseNewCluster(ctx context.Context, r *harness.Run) {
	c := &harness.Cluster{Run: r, Spec: poolSpec("next", infrav1.CleanupNone)}
	harness.Must(r.Script(ctx, firstHost, "systemctl is-active rke2-server"))
	before := harness.Must(oldData(ctx, r))
	r.Note("creating a cluster on %s, where RKE2 of the deleted cluster still runs", firstHost)
	harness.Create(ctx, r.Management, c.Spec.Objects()...)
	requireRefusal(ctx, c, "new cluster", before)
	harness.Require(r.WaitFor(ctx, "the previous RKE2 to run", func(ctx context.Context) (bool, string, error) {
		_, err := r.Script(ctx, firstHost, "systemctl is-active rke2-server")
		return true, "", err
	}))
	r.Note("cleaning %s, and repeating the whole bootstrap, like a provider", firstHost)
	cleanAndRun(ctx, r, harness.BootstrapAgain)
	r.CreateFrom(ctx, c.Spec, nil).CheckMembers(ctx)
}

// cleanAndRun cleans the first host, and returns when a command has bootstrapped the host.
func cleanAndRun(ctx context.Context, r *harness.Run, command string) {
	// Without a deadline, the lab ends a command before a server can have started.
	ctx, cancel := context.WithTimeout(ctx, harness.Patience)
	defer cancel()
	harness.Must(r.Script(ctx, firstHost, "rke2-uninstall.sh && "+command))
}

// oldData returns the digests of the old data on the first host, by path.
func oldData(ctx context.Context, r *harness.Run) (map[string]string, error) {
	output, err := r.Script(ctx, firstHost, readData)
	digests := map[string]string{}
	for line := range strings.Lines(output) {
		if digest, path, found := strings.Cut(strings.TrimSpace(line), "  "); found {
			digests[path] = digest[:min(len(digest), 8)]
		}
	}
	return digests, err
}

// awaitTenant returns the Machine for which the first host has booted.
func awaitTenant(ctx context.Context, c *harness.Cluster) (tenant *clusterv1.Machine) {
	harness.Require(c.Run.WaitFor(ctx, "a Machine on "+firstHost, func(ctx context.Context) (bool, string, error) {
		machines, err := c.ListMachines(ctx)
		i := slices.IndexFunc(machines, func(m clusterv1.Machine) bool { return c.Run.HostOf(ctx, &m) == firstHost })
		if i >= 0 {
			tenant = &machines[i]
		}
		return i >= 0, "none", err
	}))
	return tenant
}

// checkRefusal waits until the bootstrap on the first host has a result or has changed the old data, and records whether
// the bootstrap has refused the host.
func checkRefusal(ctx context.Context, r *harness.Run, subject string, m *clusterv1.Machine, before map[string]string) (failure string, refused bool) {
	var changes []string
	harness.Require(r.WaitFor(ctx, "the result of the bootstrap of "+m.Name, func(ctx context.Context) (bool, string, error) {
		result, err := r.Condition(ctx, harness.Object(harness.LabMachineKind, m.Spec.InfrastructureRef.Name, nil), harness.ExecCondition)
		// A file that is missing shows as a change.
		now, _ := oldData(ctx, r)
		failure, changes = result.Message, harness.Diff(before, now)
		return result.Status != "Unknown" || len(changes) > 0, result.Reason, errors.Join(err, ctx.Err())
	}))
	r.CheckNone(subject, "the old data are unchanged, and no command has run", changes, "%d files", len(before))
	_, err := r.Script(ctx, firstHost, "test ! -e "+paths.BootstrapSentinel+" && test -s "+paths.BootstrapFailure)
	r.Check(subject, "the bootstrap fails without a sentinel", err == nil, "%s exists, and no sentinel: %t", paths.BootstrapFailure, err == nil)
	named := strings.Contains(failure, dataDir+"/server/")
	r.Check(subject, "the failure names the old data", named, "%s", harness.OneLine(failure))
	return failure, len(changes) == 0 && err == nil && named
}

// requireRefusal records that the bootstrap of a server refuses the first host, and that `explain` sends the operator to
// that failure. Without a refusal, the run ends.
func requireRefusal(ctx context.Context, c *harness.Cluster, subject string, before map[string]string) (failure string) {
	r, server := c.Run, awaitTenant(ctx, c)
	failure, refused := checkRefusal(ctx, r, subject, server, before)
	if !refused {
		harness.Require(errors.New("the bootstrap of " + server.Name + " has not refused the used host"))
	}
	var output []byte
	err := r.WaitFor(ctx, "explain to name the failed bootstrap", func(ctx context.Context) (bool, string, error) {
		cmd, err := r.Lab.Inside(ctx, r.PluginFile(),
			"explain", c.Spec.Name, "--kubeconfig", runfolder.Folder(r.Dir).Plane("").Kubeconfig())
		if err != nil {
			return false, "", err
		}
		output, _ = cmd.CombinedOutput() // the exit code is part of the answer
		named := strings.Contains(string(output), server.Name) && strings.Contains(string(output), paths.BootstrapFailure)
		return cmd.ProcessState.ExitCode() == explainBlocked && named, "not yet", nil
	})
	r.Check(subject, "explain is blocked by the failed bootstrap", err == nil, "%s", harness.OneLine(string(output)))
	// The old RKE2 has had time to start with the files that the bootstrap has left.
	now, _ := oldData(ctx, r)
	r.CheckNone(subject, "the old data are still unchanged", harness.Diff(before, now), "%d files", len(now))
	return failure
}
