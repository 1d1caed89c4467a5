package operate

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/util/rand"
	"k8s.io/utils/ptr"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/management/desired"
	"github.com/drover-project/drover/internal/model"
)

// RestoreOptions describe a restore. Set at most one of File, Snapshot and NewestMember.
type RestoreOptions struct {
	Options
	// File is the name of a snapshot in the bucket, or on the host.
	File string
	// Snapshot is the name of an RKE2Snapshot.
	Snapshot string
	// NewestMember chooses the data of the etcd member with the newest data.
	NewestMember bool
	// VerifyOnly ends after the dry run.
	VerifyOnly bool
	// Yes confirms the loss without a question.
	Yes bool
	// AcceptOtherCluster is the ID of another cluster whose data may be restored.
	AcceptOtherCluster string
	// RestoreVersion is nil if the user has not decided.
	RestoreVersion *bool
}

// Restore verifies data with a dry run, asks for confirmation, and restores the data. Without a
// source, Restore lists the newest RKE2Snapshots and fails.
//
// An RKE2Restore can start without confirmation, and stops all repairs. So only a dry run exists
// until the user has confirmed.
func (o *Operator) Restore(ctx context.Context, options RestoreOptions) error {
	return printableError(o.restore(ctx, options))
}

func (o *Operator) restore(ctx context.Context, options RestoreOptions) error {
	cp, err := o.withSnapshots(ctx)
	if errors.Is(err, errNoCluster) {
		return fmt.Errorf("%w: to restore in a new management cluster, see "+model.Manual+"operate/restore.md#disaster-recovery", err)
	}
	if err != nil {
		return err
	}
	if options.NewestMember && desired.KeepsSnapshotsOnHost(cp) {
		return fmt.Errorf("--newest-member needs a bucket, and %s has none: choose a snapshot with --snapshot or --file", title(cp))
	}
	if options.Name != "" && slices.Contains(usedNames(cp), options.Name) {
		return fmt.Errorf("an operation with the name %s has already started or ended: choose another --name", options.Name)
	}
	r, err := o.requested(ctx, options)
	if err != nil {
		return err
	}
	dryRun := r.DeepCopy()
	dryRun.Spec.VerifyOnly = true
	if !options.VerifyOnly || options.Name == "" {
		dryRun.Name = o.uniqueName("drill")
	}
	if err := o.create(ctx, dryRun); err != nil {
		return err
	}
	o.console.Line("Verifying %s with the dry run %s. The dry run changes nothing.", source(dryRun), title(dryRun))
	if options.VerifyOnly && !options.Wait {
		o.console.Line("Watch the dry run: %s -w", kubectl("get", dryRun))
		return nil
	}
	if dryRun, err = o.dryRun(ctx, dryRun, cp, options); err != nil {
		return err
	}
	if options.VerifyOnly {
		if err := o.describe(ctx, dryRun, cp); err != nil {
			return err
		}
		o.console.Line("The dry run has passed. Nothing was deleted or restored.")
		return nil
	}
	if err := o.confirmation(ctx, r, dryRun, cp, options); err != nil {
		return fmt.Errorf("%w; nothing was restored", err)
	}
	if err := o.create(ctx, r); err != nil {
		return err
	}
	o.console.Line("Created %s.", title(r))
	if !options.Wait {
		o.console.Line("Watch the restore: %s -w", kubectl("get", r))
		return nil
	}
	return o.followRestore(ctx, r, dryRun.Status.Snapshot, cp, options.Timeout)
}

// requested returns the RKE2Restore that the options describe, without a confirmation of the loss.
func (o *Operator) requested(ctx context.Context, options RestoreOptions) (r *controlplanev1.RKE2Restore, err error) {
	r = &controlplanev1.RKE2Restore{
		ObjectMeta: o.named(cmp.Or(options.Name, o.uniqueName("restore"))),
		Spec: controlplanev1.RKE2RestoreSpec{
			ClusterName: o.cluster.Name, AcceptOtherCluster: options.AcceptOtherCluster, RestoreVersion: ptr.Deref(options.RestoreVersion, false),
		},
	}
	switch {
	case options.NewestMember:
		r.Spec.Source.NewestMember = &controlplanev1.NewestMember{}
	case options.File != "":
		r.Spec.Source.File = options.File
	case options.Snapshot != "":
		if r.Spec.Source.File, err = o.fileOf(ctx, options.Snapshot); err != nil {
			return nil, o.withListHint(err)
		}
	default:
		return nil, join(errors.New("choose the data with --snapshot, --file or --newest-member"), o.offer(ctx))
	}
	if !options.VerifyOnly && !options.Yes && o.console.in == nil {
		return nil, errors.New("there is no terminal to confirm the restore: use --yes, or --verify-only to see what would be lost")
	}
	return r, o.checkName(ctx, r)
}

// usedNames returns the name of the latest start, and then those of all ends. An RKE2Restore with
// such a name shows the previous end, which would look like a success.
func usedNames(cp *controlplanev1.RKE2ControlPlane) []string {
	var ended []struct {
		Name string `json:"name"`
	}
	_ = json.Unmarshal([]byte(cp.Annotations[controlplanev1.EndedOperationsAnnotation]), &ended) // an invalid list is empty
	names := []string{cp.Annotations[controlplanev1.RestoreAnnotation]}
	for _, e := range ended {
		names = append(names, e.Name)
	}
	return names
}

// uniqueName returns a name that was never used, because an operation happens once for each
// name. The name has at most 63 characters.
func (o *Operator) uniqueName(purpose string) string {
	cluster := strings.TrimRight(o.cluster.Name[:min(len(o.cluster.Name), 30, 40-len(purpose))], "-.")
	return strings.Join([]string{cluster, purpose, timestamp(), rand.String(5)}, "-")
}

func source(r *controlplanev1.RKE2Restore) string {
	if r.Spec.Source.NewestMember != nil {
		return "the data of the newest etcd member"
	}
	return "snapshot " + r.Spec.Source.File
}
