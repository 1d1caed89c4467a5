package rotation

import (
	"context"
	"fmt"
	"slices"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/drover-project/drover/lab/internal/scenario/harness"
	"github.com/drover-project/drover/lab/internal/scenario/harness/changes"
	"github.com/drover-project/drover/lab/internal/scenario/harness/restores"
	"github.com/drover-project/drover/lab/internal/scenario/harness/rotations"
	"github.com/drover-project/drover/lab/internal/scenario/probe"
	"github.com/drover-project/drover/lab/internal/scenario/timeline"
)

// rotating is a cluster with pods and clients in which one subject is rotated several times.
type rotating struct {
	*changes.InPlace
	subject rotations.Subject
	// endSecrets ends the client that reads Secrets through every server.
	endSecrets func() probe.SecretFigures
}

// The names of the rotations of a scenario.
const (
	plainRotation  = "plain"
	roughRotation  = "rough"
	failedRotation = "failed-server"
)

// startRotating creates a cluster with a bucket. No MachineHealthCheck exists, so a slow boot replaces nothing.
func startRotating(ctx context.Context, r *harness.Run, s harness.Spec, subject rotations.Subject) *rotating {
	s.Name, s.Version, s.DrainSeconds, s.Backups = "rotate", harness.VersionOld, 60, restores.KeepBackups(ctx, r)
	return watchRotations(ctx, r.Incident(ctx, s, 0), subject)
}

func watchRotations(ctx context.Context, c *harness.Cluster, subject rotations.Subject) *rotating {
	probe.FollowRotations(ctx, c.Run.Management, c.Spec.Key(), c.Run.Log)
	harness.Require(restores.WriteMarker(ctx, c, "before"))
	return &rotating{InPlace: changes.WatchInPlace(ctx, c), subject: subject, endSecrets: rotations.FollowSecrets(ctx, c)}
}

// look returns what the cluster uses before a rotation. Every part must answer.
func (c *rotating) look(ctx context.Context) (before map[string]string) {
	c.WaitNone(ctx, "the "+c.subject.Argument+" in use", func(ctx context.Context) []string {
		before = c.subject.Look(ctx, c.Cluster)
		if c.subject.What == rotations.Certificates.What && len(before) != 2*len(rotations.Listeners(ctx, c.Cluster)) {
			return []string{"a process shows no certificate"}
		}
		return nil
	})
	return before
}

// waitRotated waits until a rotation is completed. Another end ends the run.
func (c *rotating) waitRotated(ctx context.Context, name string) {
	var end metav1.Condition
	harness.Require(c.Run.WaitFor(ctx, "RKE2Rotation "+name, func(ctx context.Context) (_ bool, _ string, err error) {
		end, err = c.Run.Condition(ctx, rotations.Object(c.Cluster, name, c.subject), "Completed")
		return rotations.Ended(end), end.Message, err
	}))
	if end.Status != metav1.ConditionTrue {
		harness.Require(fmt.Errorf("RKE2Rotation %s has ended as %s: %s", name, end.Reason, end.Message))
	}
}

// command returns a function that runs the plugin on the host of a worker, or else of a server.
func (c *rotating) command(ctx context.Context) func(arguments string) (output string, exitCode int) {
	c.WaitNone(ctx, "a settled control plane", func(ctx context.Context) (faults []string) {
		for _, is := range c.TypedPlane(ctx).Status.Conditions {
			healthy := slices.Contains([]string{"Available", "EtcdClusterHealthy", "ControlPlaneComponentsHealthy"}, is.Type)
			busy := slices.Contains([]string{"RollingOut", "ScalingUp", "ScalingDown"}, is.Type)
			if (healthy && is.Status != metav1.ConditionTrue) || (busy && is.Status != metav1.ConditionFalse) {
				faults = append(faults, is.Type+": "+is.Message)
			}
		}
		return faults
	})
	return c.Run.Plugin(ctx, slices.Concat(c.Workers(ctx), harness.Must(c.Servers(ctx)))[0].Spec.InfrastructureRef.Name)
}

// commandTimeout is longer than the time for which `kubectl drover rotate` follows a rotation.
const commandTimeout = time.Hour + harness.Patience

// rotatePlainly is the first rotation of a cluster: by `kubectl drover rotate`, without faults, and with figures.
func (c *rotating) rotatePlainly(ctx context.Context) {
	c.rotateByCommand(ctx, plainRotation)
	harness.Require(restores.WriteMarker(ctx, c.Cluster, "after"))
}

// rotateByCommand runs a rotation, and records its result and the restarts since c.began.
func (c *rotating) rotateByCommand(ctx context.Context, name string) {
	command, cancel := context.WithTimeout(ctx, commandTimeout)
	defer cancel()
	r, run, before := c.Run, c.command(command), c.look(ctx)
	arguments := fmt.Sprintf("rotate %s %s --yes --name %s", c.Spec.Name, c.subject.Argument, name)
	r.Note("kubectl drover %s", arguments)
	began := time.Now()
	c.Clients.Writer.Lap(began)
	output, code := run(arguments)
	if code != 0 {
		harness.Require(fmt.Errorf("kubectl drover rotate: exit code %d: %s", code, output))
	}
	completed := harness.Must(r.Condition(ctx, rotations.Object(c.Cluster, name, c.subject), "Completed"))
	r.Check("kubectl drover rotate", "returns after the end", completed.Status == metav1.ConditionTrue, "%s %s", completed.Reason, completed.Message)
	target := changes.GapOfThree
	if c.Spec.Servers == 1 {
		target = changes.GapOfOne
	}
	r.Figure(
		timeline.Took("rotation of the "+c.subject.Argument, time.Since(began)),
		timeline.AtMost("longest gap of the writer in this rotation", c.Clients.Writer.Lap(time.Now()), target),
	)
	rotations.CheckRotated(ctx, c.Cluster, name, c.subject, before)
	c.WaitComplete(ctx, c.Spec.Servers, c.Spec.Version)
	c.CheckNothingLeft(ctx)
	c.CheckPods(ctx)
	program := probe.Supervisor
	if c.subject.Argument == rotations.Certificates.Argument {
		program = "etcd" // the supervisor alone starts again if it takes its previous key back
	}
	c.CheckRestartsOf(ctx, program, c.subject.Rounds)
}

// replaceServer deletes a Machine, and waits for its successor.
func (c *rotating) replaceServer(ctx context.Context) {
	victim := c.Leader(ctx)
	if c.Spec.Servers > 1 {
		victim = c.Follower(ctx)
	}
	c.PatchPlane(ctx, harness.Fields{"rolloutStrategy": harness.Fields{"rollingUpdate": harness.Fields{"maxSurge": 1}}})
	c.DeleteMachine(ctx, victim)
	c.WaitServersGone(ctx, victim.Name)
	c.WaitComplete(ctx, c.Spec.Servers, c.Spec.Version)
}

// endRotations records what the clients and the judge have seen.
func (c *rotating) endRotations(ctx context.Context) {
	rotations.CheckReadable(c.Cluster, c.endSecrets(), c.Spec.Servers)
	rotations.CheckSecretKept(ctx, c.Cluster, "in the end")
	c.End(ctx, "Rotations of the "+c.subject.Argument)
}

// restoreFirstSnapshot restores the snapshot that Drover took before the first rotation.
func (c *rotating) restoreFirstSnapshot(ctx context.Context) {
	rotation := rotations.Object(c.Cluster, plainRotation, c.subject)
	harness.Must(c.Run.Condition(ctx, rotation, "Completed"))
	snapshot := harness.Object(harness.SnapshotKind, harness.TextAt(rotation, "status", "snapshot"), nil)
	harness.Must(c.Run.Condition(ctx, snapshot, "Available"))
	order := restores.Create(ctx, c.Run, c.Spec, "back", restores.FileSource(harness.TextAt(snapshot, "status", "file")))
	order.WaitFor(ctx, "SnapshotVerified", metav1.ConditionTrue)
	order.AcceptLoss(ctx)
	order.ExpectEnd(ctx, "Completed")
	c.WaitComplete(ctx, c.Spec.Servers, c.Spec.Version)
	restores.CheckKept(ctx, c.Cluster, "data")
	rotations.CheckSecretKept(ctx, c.Cluster, "after the restore")
	c.CheckMembers(ctx)
}
