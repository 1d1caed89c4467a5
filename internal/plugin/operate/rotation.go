package operate

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/util/wait"
	"sigs.k8s.io/controller-runtime/pkg/client"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/management/record"
	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/plugin/explain"
	"github.com/drover-project/drover/internal/plugin/fleet"
)

// subjects are the words of the command line.
var subjects = map[controlplanev1.RotationSubject]string{
	controlplanev1.RotateCertificates: "certificates", controlplanev1.RotateEncryptionKeys: "encryption-keys", controlplanev1.RotateToken: "token",
}

// Subjects returns the words for what can be rotated.
func Subjects() []string { return slices.Sorted(maps.Values(subjects)) }

// ParseSubject returns the subject for one of the Subjects, or for a value of spec.what.
func ParseSubject(text string) (controlplanev1.RotationSubject, error) {
	for what, word := range subjects {
		if text == word || strings.EqualFold(text, string(what)) {
			return what, nil
		}
	}
	return "", fmt.Errorf("%q can't be rotated", text)
}

// noun returns a subject for a sentence.
func noun(what controlplanev1.RotationSubject) string {
	return explain.Subject(model.RotationSubject(what))
}

// Finding is what the workload cluster shows about a new rotation. The zero value means that nothing could be read.
type Finding struct {
	// Calls contains the call of each round.
	Calls []model.Call
	// Problem is why the rotation can't start, empty for none.
	Problem string
}

// RotateOptions describe a rotation.
type RotateOptions struct {
	Options
	What controlplanev1.RotationSubject
	// Yes confirms the restarts without a question.
	Yes bool
	// AcceptOutage and SkipSnapshot set the fields of the spec. For a rotation in progress, false changes nothing.
	AcceptOutage, SkipSnapshot bool
}

// Rotate describes a rotation, asks for confirmation, and requests the rotation. If the same
// rotation has not ended, Rotate follows that rotation instead.
func (o *Operator) Rotate(ctx context.Context, options RotateOptions) error {
	return printableError(o.rotate(ctx, options))
}

func (o *Operator) rotate(ctx context.Context, options RotateOptions) error {
	cp, r, err := o.unfinished(ctx)
	switch {
	case err != nil:
		return err
	case r != nil:
		return o.attach(ctx, r, options)
	}
	r = o.rotation(cmp.Or(options.Name, o.uniqueName(subjects[options.What])), options)
	if err := o.agree(ctx, r, cp, options); err != nil {
		return fmt.Errorf("%w; nothing was rotated", err)
	}
	if err := o.create(ctx, r); err != nil {
		return err
	}
	o.console.Line("Created %s.", title(r))
	return o.followRotation(ctx, r, options, requested)
}

func (o *Operator) rotation(name string, options RotateOptions) *controlplanev1.RKE2Rotation {
	return &controlplanev1.RKE2Rotation{ObjectMeta: o.named(name), Spec: controlplanev1.RKE2RotationSpec{
		ClusterName: o.cluster.Name, What: options.What, AcceptOutage: options.AcceptOutage, SkipSnapshot: options.SkipSnapshot,
	}}
}

// unfinished returns the control plane, and the rotation that runs now or next, nil for none. A rotation whose
// object was deleted after the start has only a name.
func (o *Operator) unfinished(ctx context.Context) (*controlplanev1.RKE2ControlPlane, *controlplanev1.RKE2Rotation, error) {
	cp, err := o.controlPlane(ctx)
	if err != nil {
		return nil, nil, err
	}
	list := &controlplanev1.RKE2RotationList{}
	if err := o.client.List(ctx, list, client.InNamespace(o.cluster.Namespace)); meta.IsNoMatchError(err) {
		return nil, nil, errors.New("the management cluster has no kind RKE2Rotation: upgrade Drover")
	} else if err != nil {
		return nil, nil, fmt.Errorf("failed to list RKE2Rotations: %w", err)
	}
	if name := record.Rotations.Running(cp); name != "" {
		i := slices.IndexFunc(list.Items, func(r controlplanev1.RKE2Rotation) bool { return r.Name == name })
		switch {
		case i < 0:
			return cp, &controlplanev1.RKE2Rotation{ObjectMeta: o.named(name)}, nil
		case !rotationEnded(&list.Items[i]):
			return cp, &list.Items[i], nil
		case rotationReason(&list.Items[i]) == controlplanev1.RotationRefusedReason:
			return nil, nil, fmt.Errorf("%w; to follow that rotation, first run: %s", o.otherSubject(&list.Items[i]), kubectl("delete", &list.Items[i]))
		}
	}
	waiting := slices.DeleteFunc(list.Items, func(r controlplanev1.RKE2Rotation) bool {
		return r.Spec.ClusterName != o.cluster.Name || rotationEnded(&r) || r.DeletionTimestamp != nil
	})
	if len(waiting) == 0 {
		return cp, nil, nil
	}
	return cp, new(slices.MinFunc(waiting, func(a, b controlplanev1.RKE2Rotation) int {
		return cmp.Or(controlplanev1.CreatedAt(&a).Compare(controlplanev1.CreatedAt(&b)), cmp.Compare(a.Name, b.Name))
	})), nil
}

// attach follows a rotation that has not ended, and adds what the options accept or skip.
func (o *Operator) attach(ctx context.Context, r *controlplanev1.RKE2Rotation, options RotateOptions) error {
	deleted := r.UID == ""
	switch {
	case deleted && cmp.Or(options.Name, r.Name) != r.Name:
		return fmt.Errorf("another operation is in progress: %s was deleted after its start, and goes on; to follow that rotation, remove --name", title(r))
	case deleted:
		// Only the record, a Secret, contains the subject. Drover refuses an object with another subject.
		r = o.rotation(r.Name, options)
		if err := o.create(ctx, r); err != nil {
			return err
		}
		o.console.Line("%s was deleted after its start, and goes on. No further rotation is requested.", title(r))
		return o.followRotation(ctx, r, options, recreated)
	case r.Spec.What != options.What || cmp.Or(options.Name, r.Name) != r.Name:
		return fmt.Errorf("another operation has not ended: %s rotates %s; to follow that rotation: kubectl drover rotate %s %s -n %s",
			title(r), noun(r.Spec.What), o.cluster.Name, subjects[r.Spec.What], o.cluster.Namespace)
	}
	o.console.Line("%s already rotates %s. No further rotation is requested.", title(r), noun(r.Spec.What))
	before := r.DeepCopy()
	r.Spec.AcceptOutage = r.Spec.AcceptOutage || options.AcceptOutage
	r.Spec.SkipSnapshot = r.Spec.SkipSnapshot || options.SkipSnapshot
	if r.Spec != before.Spec {
		if err := o.client.Patch(ctx, r, client.MergeFrom(before)); err != nil {
			return fmt.Errorf("failed to change %s: %w", title(r), err)
		}
		o.console.Line("Changed the spec: acceptOutage is %t, skipSnapshot is %t.", r.Spec.AcceptOutage, r.Spec.SkipSnapshot)
	}
	return o.followRotation(ctx, r, options, existing)
}

// agree checks a new rotation, describes the rotation, and asks for confirmation.
func (o *Operator) agree(ctx context.Context, r *controlplanev1.RKE2Rotation, cp *controlplanev1.RKE2ControlPlane, options RotateOptions) error {
	if slices.Contains(usedNames(cp), r.Name) || r.Name == cp.Annotations[controlplanev1.RotationAnnotation] {
		return fmt.Errorf("an operation with the name %s has already started or ended: choose another --name", r.Name)
	}
	if err := o.checkName(ctx, r); err != nil {
		return err
	}
	cp, err := o.settled(ctx)
	if err != nil {
		return err
	}
	var found Finding
	if o.Inspect != nil {
		found = o.Inspect(ctx, model.RotationSubject(r.Spec.What))
	}
	if found.Problem != "" {
		return fmt.Errorf("%s can't be rotated: %s", noun(r.Spec.What), strings.TrimSuffix(found.Problem, "."))
	}
	e := effectsOf(r, cp, found)
	e.describe(o.console, o.cluster)
	switch {
	case e.needsConfirmation() && !r.Spec.AcceptOutage:
		return errors.New("the rotation causes an outage: to accept the outage, use --accept-outage")
	case options.Yes:
		return nil
	case o.console.in == nil:
		return errors.New("there is no terminal to confirm the rotation: use --yes")
	}
	if err := o.confirm(ctx, "rotate "+noun(r.Spec.What)); err != nil {
		return err
	}
	// A question can stay open for hours.
	now, err := o.settled(ctx)
	if err != nil {
		return err
	}
	otherHasStarted := now.Annotations[controlplanev1.RotationAnnotation] != cp.Annotations[controlplanev1.RotationAnnotation]
	if now.UID != cp.UID || effectsOf(r, now, found) != e || otherHasStarted {
		return fmt.Errorf("%s has changed meanwhile: run the command again", title(cp))
	}
	return nil
}

// settled returns the control plane, or why Drover would not start a rotation now. The states come from the status.
func (o *Operator) settled(ctx context.Context) (cp *controlplanev1.RKE2ControlPlane, err error) {
	var c fleet.Cluster
	began := time.Now()
	err = wait.PollUntilContextCancel(ctx, o.pause, true, func(ctx context.Context) (bool, error) {
		var other *controlplanev1.RKE2Rotation
		if cp, other, err = o.unfinished(ctx); err != nil {
			return false, err
		}
		if other != nil {
			return false, fmt.Errorf("another operation has not ended: %s", title(other))
		}
		if err := o.noRestore(ctx); err != nil {
			return false, err
		}
		first := c.State == ""
		c = fleet.ClusterOf(cp)
		if c.CanRotate() {
			return true, nil
		}
		if time.Since(began) >= o.lag {
			return false, fmt.Errorf("a rotation needs a healthy control plane with the desired number of servers, but the state of Cluster %s is %s; details: %s",
				o.cluster, strings.TrimSuffix(string(c.State)+": "+c.Message, ": "), o.explainCommand())
		}
		if first {
			o.console.Line("The state of Cluster %s is %s. Waiting up to %s for a newer status.", o.cluster, c.State, o.lag)
		}
		return false, nil
	})
	if ctx.Err() != nil {
		return nil, errInterrupted
	}
	return cp, err
}

// noRestore returns an error if a restore of the Cluster has not ended.
func (o *Operator) noRestore(ctx context.Context) error {
	list := &controlplanev1.RKE2RestoreList{}
	if err := o.client.List(ctx, list, client.InNamespace(o.cluster.Namespace)); err != nil {
		return fmt.Errorf("failed to list RKE2Restores: %w", err)
	}
	for i := range list.Items {
		if r := &list.Items[i]; r.Spec.ClusterName == o.cluster.Name && !r.Spec.VerifyOnly && !ended(r) {
			return fmt.Errorf("another operation has not ended: %s", title(r))
		}
	}
	return nil
}
