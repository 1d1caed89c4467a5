package soak

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/drover-project/drover/lab/internal/scenario/harness"
	"github.com/drover-project/drover/lab/internal/scenario/harness/rotations"
	"github.com/drover-project/drover/lab/internal/scenario/timeline"
)

var rotationSubjects = map[string]rotations.Subject{
	rotations.Certificates.Argument: rotations.Certificates, rotations.EncryptionKeys.Argument: rotations.EncryptionKeys,
	rotations.JoinToken.Argument: rotations.JoinToken,
}

// rotationOperations do not wait for the provider, so the next steps meet a rotation that has not ended.
var rotationOperations = []operation{
	{name: "rotate", arguments: slices.Sorted(maps.Keys(rotationSubjects)), weight: 14, harmless: true, do: (*operator).rotate},
	{name: "delete-rotation", arguments: []string{"alone", "recreated"}, weight: 10, harmless: true, needs: []string{"rotate"},
		useful: without("pause"), do: (*operator).deleteRotation},
}

// rotationMoments follow a request for a rotation in random lists.
var rotationMoments = []string{"rotating", "called", "called", "switching", "down", settled}

// askedRotation is what the operator remembers of an RKE2Rotation.
type askedRotation struct {
	name    string
	subject rotations.Subject
	// before is what the cluster used before the request.
	before map[string]string
	// deleted is true if the object is gone, crowded if another rotation had not ended at the request, and restored if
	// a restore has followed the request.
	deleted, crowded, restored bool
	// committed is true if Git has got the token of the servers after the end.
	committed bool
}

// rotate requests a rotation. The request accepts an outage, which two servers need.
func (o *operator) rotate(ctx context.Context, argument string) {
	asked := &askedRotation{name: o.nextName("rotate"), subject: rotationSubjects[argument]}
	o.retry(ctx, func(ctx context.Context) error {
		return harness.Attempt(func() {
			asked.before, asked.crowded = asked.subject.Look(ctx, o.Cluster), len(o.openRotations(ctx)) > 0
			if o.git != nil && argument == rotations.JoinToken.Argument {
				// Git may have written another token into the Secret.
				asked.before["password"] = cmp.Or(rotations.PasswordOf(o.serverToken(ctx)), asked.before["password"])
			}
		})
	})
	o.rotations = append(o.rotations, asked)
	o.requestRotation(ctx, asked)
}

func (o *operator) requestRotation(ctx context.Context, asked *askedRotation) {
	o.Run.Log.Append(timeline.Event{Kind: timeline.OutageAccepted, Rotation: asked.name})
	rotation := rotations.Object(o.Cluster, asked.name, asked.subject)
	rotation.Object["spec"].(harness.Fields)["acceptOutage"] = true
	o.retry(ctx, func(ctx context.Context) error {
		return client.IgnoreAlreadyExists(o.Run.Management.Create(ctx, rotation.DeepCopy()))
	})
	o.git.Commit(rotation)
	asked.deleted = false
}

func (o *operator) deleteRotation(ctx context.Context, how string) {
	asked := o.rotations[len(o.rotations)-1]
	o.discard(ctx, rotations.Object(o.Cluster, asked.name, asked.subject))
	asked.deleted = true
	if how == "recreated" {
		o.requestRotation(ctx, asked)
	}
}

// openRotations lists the rotations that have not ended. Only the record shows a rotation whose object is gone.
func (o *operator) openRotations(ctx context.Context) (out []string) {
	records := timeline.Rotations(o.Run.Log.Events())
	for _, asked := range o.rotations {
		completed, err := o.Run.Condition(ctx, rotations.Object(o.Cluster, asked.name, asked.subject), "Completed")
		switch {
		case records[asked.name].Round > 0:
			out = append(out, harness.RotationLine(records[asked.name])+": "+completed.Message)
		case asked.deleted && apierrors.IsNotFound(err):
		case err != nil:
			harness.Require(err)
		case !rotations.Ended(completed):
			out = append(out, fmt.Sprintf("rotation %s: %s", asked.name, completed.Message))
		}
	}
	return out
}

// checkRotations records how each rotation has ended, and proves the results that no restore has undone.
func (o *operator) checkRotations(ctx context.Context) {
	records := timeline.Rotations(o.Run.Log.Events())
	for _, asked := range o.rotations {
		end := metav1.Condition{Reason: records[asked.name].Object, Message: "its object was deleted"}
		if !asked.deleted {
			end = harness.Must(o.Run.Condition(ctx, rotations.Object(o.Cluster, asked.name, asked.subject), "Completed"))
		}
		allowed := map[string]bool{
			timeline.RotationCompleted: true, "Refused": asked.crowded, "Superseded": asked.restored, "Canceled": asked.deleted, "": asked.deleted,
		}
		o.Run.Check("rotation "+asked.name, "has a proper end", allowed[end.Reason], "%s: %s", end.Reason, end.Message)
		if end.Reason == timeline.RotationCompleted && !asked.restored {
			rotations.CheckRotated(ctx, o.Cluster, asked.name, asked.subject, asked.before)
		}
	}
}
