package move

import (
	"context"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	"sigs.k8s.io/controller-runtime/pkg/client"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/lab/internal/scenario/harness"
	"github.com/drover-project/drover/lab/internal/scenario/harness/changes"
	"github.com/drover-project/drover/lab/internal/scenario/harness/rotations"
)

// Restored is the scenario management-restored.
var Restored = harness.Scenario{
	Name: "management-restored",
	Purpose: "A new management cluster gets the objects as Velero restores them. Each object gets its owners back, no machine is " +
		"replaced, a finished rotation does not run again, and Drover then replaces a deleted server.",
	Play: playRestored,
}

// RestoredStale is the scenario management-restored-stale.
var RestoredStale = harness.Scenario{
	Name: "management-restored-stale",
	Purpose: "After the backup, a server is replaced, the token is rotated and the servers are upgraded in place. Drover changes " +
		"nothing and names each difference. The operator follows the advice, and the cluster is complete again.",
	Play: playRestoredStale,
}

const (
	compareRule  = "compare_backup_with_cluster"
	laterVersion = harness.VersionMinor
	rotationName = "new-token"
)

func createForBackup(ctx context.Context, r *harness.Run) *harness.Cluster {
	c := r.Create(ctx, harness.Spec{
		Name: "restored", Servers: 3, Workers: 1, Version: harness.VersionOld, MaxSurge: 1, DrainSeconds: 300, InPlace: changes.RequireInPlace,
	})
	harness.Require(r.WaitFor(ctx, "every condition to be known", c.Settled))
	return c
}

func playRestored(ctx context.Context, r *harness.Run) {
	c := createForBackup(ctx, r)
	harness.Create(ctx, r.Management, rotations.Object(c, rotationName, rotations.JoinToken))
	awaitRotation(ctx, c)
	harness.Require(r.WaitFor(ctx, "every condition to be known", c.Settled))
	before := pictureAtRest(ctx, c)

	takeBackup(ctx, c).restore(ctx, c)
	c.WaitNone(ctx, "the status and the owners of all objects", func(ctx context.Context) []string {
		now := &harness.Picture{Objects: harness.Must(harness.ObjectsOf(ctx, r.Management, c.Spec.Name, harness.GraphKinds))}
		return slices.Concat(harness.Diff(before.Owners(), now.Owners()), harness.Diff(before.Status(), now.Status()))
	})
	c.Machines.FollowAt(ctx, r.Management)
	awaitRotation(ctx, c)
	awaitSettled(ctx, c)
	staysQuiet(ctx, c)
	after := c.Picture(ctx)
	for _, o := range before.Objects {
		labelAsRestored(o)
	}
	judgeArrival(c, before, after)
	c.JudgeWorld(before, after)

	replaceFollower(ctx, c)
	c.CheckMembers(ctx)
}

func playRestoredStale(ctx context.Context, r *harness.Run) {
	c := createForBackup(ctx, r)
	saved := takeBackup(ctx, c)
	removed, newer := replaceFollower(ctx, c)
	harness.Create(ctx, r.Management, rotations.Object(c, rotationName, rotations.JoinToken))
	awaitRotation(ctx, c)
	c.Provide(ctx, laterVersion)
	c.PatchPlane(ctx, harness.Fields{"version": laterVersion})
	c.WaitComplete(ctx, c.Spec.Servers, laterVersion)
	before := c.Picture(ctx)

	saved.restore(ctx, c)
	w := awaitDifferences(ctx, c, "Secret "+c.Spec.Name+"-token", laterVersion, "Node "+newer.Status.NodeRef.Name, "Machine "+removed.Name)
	staysQuiet(ctx, c)
	c.JudgeWorld(before, c.Picture(ctx))
	verdict := c.TypedPlane(ctx).Status.Verdict
	r.Check(c.Spec.Name, "asks for an operator", verdict.State == controlplanev1.VerdictNeedsOperator, "%s: %s", verdict.State, verdict.Message)

	for _, b := range w.Blockers {
		r.Note("following the advice for %s %s: %s", b.Kind, b.Name, b.Unblock)
		followAdvice(ctx, c, b, newer)
	}
	c.Machines.FollowAt(ctx, r.Management)
	c.WaitServersGone(ctx, removed.Name)
	c.WaitNone(ctx, "three servers with Machines", func(ctx context.Context) []string {
		if n := c.TypedPlane(ctx).Status.ReadyReplicas; n == nil || int(*n) != c.Spec.Servers || len(c.ServersAt(ctx, laterVersion)) != c.Spec.Servers {
			return []string{c.TypedPlane(ctx).Status.Verdict.Message}
		}
		return nil
	})
	removeByHand(ctx, c, newer)
	c.WaitComplete(ctx, c.Spec.Servers, laterVersion)
	awaitSettled(ctx, c)
	c.CheckMembers(ctx)
}

// replaceFollower deletes a server, and returns its Machine and that of the replacement.
func replaceFollower(ctx context.Context, c *harness.Cluster) (removed, newer *clusterv1.Machine) {
	names := harness.MachineNames(harness.Must(c.Servers(ctx)))
	removed = c.Follower(ctx)
	c.DeleteMachine(ctx, removed)
	c.WaitServersGone(ctx, removed.Name)
	c.WaitComplete(ctx, c.Spec.Servers, c.Spec.Version)
	servers := harness.Must(c.Servers(ctx))
	return removed, &servers[slices.IndexFunc(servers, func(m clusterv1.Machine) bool { return !slices.Contains(names, m.Name) })]
}

func awaitRotation(ctx context.Context, c *harness.Cluster) {
	harness.Require(c.Run.WaitFor(ctx, "the rotation to be completed", func(ctx context.Context) (bool, string, error) {
		completed, err := c.Run.Condition(ctx, rotations.Object(c, rotationName, rotations.JoinToken), "Completed")
		return completed.Reason == "Completed", completed.Message, err
	}))
}

func awaitSettled(ctx context.Context, c *harness.Cluster) {
	harness.Require(c.Run.WaitFor(ctx, "the verdict Settled", func(ctx context.Context) (bool, string, error) {
		v := c.TypedPlane(ctx).Status.Verdict
		return v.State == controlplanev1.VerdictSettled, v.Message, nil
	}))
}

// awaitDifferences returns the wait of the comparison as soon as it names all differences.
func awaitDifferences(ctx context.Context, c *harness.Cluster, differences ...string) (w controlplanev1.Wait) {
	c.WaitNone(ctx, "the differences to the backup", func(ctx context.Context) (missing []string) {
		w = c.AwaitWait(ctx, compareRule)
		for _, d := range differences {
			if !strings.Contains(w.Message, d) {
				missing = append(missing, d+" is not in: "+w.Message)
			}
		}
		return missing
	})
	c.Run.Step("%s", w.Message)
	return w
}

// followAdvice corrects one difference as docs/operate/management-backup.md does.
func followAdvice(ctx context.Context, c *harness.Cluster, b controlplanev1.Blocker, running *clusterv1.Machine) {
	r := c.Run
	switch b.Kind {
	case "Secret":
		token := harness.Must(r.Script(ctx, running.Spec.InfrastructureRef.Name, "cat /var/lib/rancher/rke2/server/token"))
		secret := &corev1.Secret{}
		harness.Require(r.Management.Get(ctx, client.ObjectKey{Namespace: harness.Namespace, Name: b.Name}, secret))
		secret.Data["value"] = []byte(token)
		harness.Require(r.Management.Update(ctx, secret))
	case "RKE2ControlPlane":
		c.PatchPlane(ctx, harness.Fields{"version": b.Unblock[strings.LastIndex(b.Unblock, " ")+1:]})
	case "Node":
		c.Annotate(ctx, c.PlaneAt(harness.ControlPlaneKind.Version), controlplanev1.UnmanagedServersAnnotation, b.Name)
	case "Machine":
		harness.Require(r.Management.Delete(ctx, harness.Object(clusterv1.GroupVersion.WithKind("Machine"), b.Name, nil)))
	default:
		r.Check(c.Spec.Name, "the guide has each advice", false, "%s %s: %s", b.Kind, b.Name, b.Unblock)
	}
}

// removeByHand removes the server without a Machine. RKE2 removes the member of a deleted Node.
func removeByHand(ctx context.Context, c *harness.Cluster, m *clusterv1.Machine) {
	c.DeleteNode(ctx, c.Workload, m)
	c.WaitNone(ctx, "etcd to lose the member", func(ctx context.Context) []string {
		if n := len(c.MemberIdentities(ctx)); n != c.Spec.Servers {
			return []string{harness.Count("members", n, c.Spec.Servers)}
		}
		return nil
	})
	c.KillHost(ctx, m)
	c.Annotate(ctx, c.PlaneAt(harness.ControlPlaneKind.Version), controlplanev1.UnmanagedServersAnnotation, nil)
}

// pictureAtRest waits until Cluster API has followed the restarts of a rotation in all statuses.
func pictureAtRest(ctx context.Context, c *harness.Cluster) (p *harness.Picture) {
	var since time.Time
	c.WaitNone(ctx, "all statuses to stay as they are", func(ctx context.Context) []string {
		if now := c.Picture(ctx); p == nil || len(harness.Diff(p.Status(), now.Status())) > 0 {
			p, since = now, time.Now()
		}
		if time.Since(since) < 20*time.Second {
			return []string{"a status has just changed"}
		}
		return nil
	})
	return p
}
