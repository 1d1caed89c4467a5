package scenario

import (
	"context"
	"fmt"
	"slices"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/drover-project/drover/lab/internal/scenario/probe"
	"github.com/drover-project/drover/lab/internal/scenario/timeline"
)

// rotating is a cluster with pods and clients in which one subject is rotated several times.
type rotating struct {
	*inPlace
	subject rotationSubject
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
func (r *Run) startRotating(ctx context.Context, s Spec, subject rotationSubject) *rotating {
	s.Name, s.Version, s.DrainSeconds, s.Backups = "rotate", versionOld, 60, r.keepBackups(ctx)
	return r.incident(ctx, s, 0).watchRotations(ctx, subject)
}

func (c *Cluster) watchRotations(ctx context.Context, subject rotationSubject) *rotating {
	probe.FollowRotations(ctx, c.r.Management, c.Spec.key(), c.r.Log)
	require(c.write(ctx, "before"))
	return &rotating{inPlace: c.watchInPlace(ctx), subject: subject, endSecrets: c.followSecrets(ctx)}
}

// look returns what the cluster uses before a rotation. Every part must answer.
func (c *rotating) look(ctx context.Context) (before map[string]string) {
	c.waitNone(ctx, "the "+c.subject.argument+" in use", func(ctx context.Context) []string {
		if before = c.subject.look(c.Cluster, ctx); c.subject.what == certificates.what && len(before) != 2*len(c.listeners(ctx)) {
			return []string{"a program shows no certificate"}
		}
		return nil
	})
	return before
}

// rotation returns an RKE2Rotation for the cluster.
func (c *Cluster) rotation(name string, s rotationSubject) *unstructured.Unstructured {
	return object(rotationKind, name, fields{"clusterName": c.Spec.Name, "what": s.what})
}

// waitRotated waits until a rotation is completed. Another end ends the run.
func (c *rotating) waitRotated(ctx context.Context, name string) {
	var end metav1.Condition
	require(c.r.WaitFor(ctx, "RKE2Rotation "+name, func(ctx context.Context) (_ bool, _ string, err error) {
		end, err = c.r.condition(ctx, c.rotation(name, c.subject), "Completed")
		return rotationEnded(end), end.Message, err
	}))
	if end.Status != metav1.ConditionTrue {
		require(fmt.Errorf("RKE2Rotation %s has ended as %s: %s", name, end.Reason, end.Message))
	}
}

func rotationEnded(completed metav1.Condition) bool {
	return slices.Contains([]string{"Completed", "Refused", "Superseded"}, completed.Reason)
}

// command returns a function that runs the plugin on the host of a worker, or else of a server.
func (c *rotating) command(ctx context.Context) func(arguments string) (output string, exitCode int) {
	c.waitNone(ctx, "a settled control plane", func(ctx context.Context) (faults []string) {
		for _, is := range c.typedPlane(ctx).Status.Conditions {
			healthy := slices.Contains([]string{"Available", "EtcdClusterHealthy", "ControlPlaneComponentsHealthy"}, is.Type)
			busy := slices.Contains([]string{"RollingOut", "ScalingUp", "ScalingDown"}, is.Type)
			if healthy && is.Status != metav1.ConditionTrue || busy && is.Status != metav1.ConditionFalse {
				faults = append(faults, is.Type+": "+is.Message)
			}
		}
		return faults
	})
	return c.r.plugin(ctx, slices.Concat(c.workers(ctx), must(c.servers(ctx)))[0].Spec.InfrastructureRef.Name)
}

// commandTimeout is longer than the time for which `kubectl drover rotate` follows a rotation.
const commandTimeout = time.Hour + patience

// rotatePlainly is the first rotation of a cluster: by `kubectl drover rotate`, without faults, and with figures.
func (c *rotating) rotatePlainly(ctx context.Context) {
	c.rotateByCommand(ctx, plainRotation)
	require(c.write(ctx, "after"))
}

// rotateByCommand runs a rotation, and records its result and the restarts since c.began.
func (c *rotating) rotateByCommand(ctx context.Context, name string) {
	command, cancel := context.WithTimeout(ctx, commandTimeout)
	defer cancel()
	r, run, before := c.r, c.command(command), c.look(ctx)
	arguments := fmt.Sprintf("rotate %s %s --yes --name %s", c.Spec.Name, c.subject.argument, name)
	r.Note("kubectl drover %s", arguments)
	began := time.Now()
	c.clients.writer.Lap(began)
	output, code := run(arguments)
	if code != 0 {
		require(fmt.Errorf("kubectl drover rotate: exit code %d: %s", code, output))
	}
	completed := must(r.condition(ctx, c.rotation(name, c.subject), "Completed"))
	r.Check("kubectl drover rotate", "returns after the end", completed.Status == metav1.ConditionTrue, "%s %s", completed.Reason, completed.Message)
	target := gapOfThree
	if c.Spec.Servers == 1 {
		target = gapOfOne
	}
	r.Figure(
		timeline.Took("rotation of the "+c.subject.argument, time.Since(began)),
		timeline.AtMost("longest gap of the writer in this rotation", c.clients.writer.Lap(time.Now()), target),
	)
	c.checkRotated(ctx, name, c.subject, before)
	c.WaitComplete(ctx, c.Spec.Servers, c.Spec.Version)
	c.checkNothingLeft(ctx)
	c.checkPods(ctx)
	program := probe.Supervisor
	if c.subject.argument == certificates.argument {
		program = "etcd" // the supervisor alone starts again if it takes its former key back
	}
	c.checkRestartsOf(ctx, program, c.subject.rounds)
}

// replaceServer deletes a Machine, and waits for its successor.
func (c *rotating) replaceServer(ctx context.Context) {
	victim := c.leader(ctx)
	if c.Spec.Servers > 1 {
		victim = c.follower(ctx)
	}
	c.PatchPlane(ctx, fields{"rolloutStrategy": fields{"rollingUpdate": fields{"maxSurge": 1}}})
	c.deleteMachine(ctx, victim)
	c.waitServersGone(ctx, victim.Name)
	c.WaitComplete(ctx, c.Spec.Servers, c.Spec.Version)
}

// endRotations records what the clients and the judge have seen.
func (c *rotating) endRotations(ctx context.Context) {
	c.checkReadable(c.endSecrets(), c.Spec.Servers)
	c.checkSecretKept(ctx, "in the end")
	c.end(ctx, "Rotations of the "+c.subject.argument)
}

// restoreFirstSnapshot restores the snapshot that Drover took before the first rotation.
func (c *rotating) restoreFirstSnapshot(ctx context.Context) {
	rotation := c.rotation(plainRotation, c.subject)
	must(c.r.condition(ctx, rotation, "Completed"))
	snapshot := object(snapshotKind, textAt(rotation, "status", "snapshot"), nil)
	must(c.r.condition(ctx, snapshot, "Available"))
	order := c.r.restore(ctx, c.Spec, "back", fileSource(textAt(snapshot, "status", "file")))
	order.waitFor(ctx, "SnapshotVerified", metav1.ConditionTrue)
	order.acceptLoss(ctx)
	order.expectEnd(ctx, "Completed")
	c.WaitComplete(ctx, c.Spec.Servers, c.Spec.Version)
	c.checkKept(ctx, "data")
	c.checkSecretKept(ctx, "after the restore")
	c.CheckMembers(ctx)
}
