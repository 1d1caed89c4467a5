package operate

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"sigs.k8s.io/cluster-api/util/conditions"
	"sigs.k8s.io/controller-runtime/pkg/client"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/management/scope"
)

// confirmation shows what a restore would cost, and writes the user's decisions into r.
func (o *Operator) confirmation(ctx context.Context, r, dryRun *controlplanev1.RKE2Restore, cp *controlplanev1.RKE2ControlPlane, options RestoreOptions) error {
	data := dryRun.Status.Snapshot
	if err := o.describe(ctx, dryRun, cp); err != nil {
		return err
	}
	o.console.Line("")
	if data.OtherCluster != "" && data.OtherCluster != options.AcceptOtherCluster {
		return fmt.Errorf("the data belong to another cluster: to accept the data, use --accept-other-cluster %s", data.OtherCluster)
	}
	var err error
	if r.Spec.RestoreVersion, err = o.chooseVersion(ctx, data, cp, options); err != nil {
		return err
	}
	if !options.Yes {
		purpose := "delete all servers and restore the data"
		if data.OnHost {
			purpose = "replace the data of the server"
		}
		if err := o.confirm(ctx, purpose); err != nil {
			return err
		}
	}
	// A question can stay open for hours.
	now, err := o.withSnapshots(ctx)
	if err != nil {
		return err
	}
	if now.UID != cp.UID || now.Spec.Version != cp.Spec.Version {
		return fmt.Errorf("%s was replaced or has another version now: run the command again", title(cp))
	}
	r.Spec.AcceptOtherCluster = data.OtherCluster
	// Otherwise the time would also confirm a newer snapshot that the user has not seen.
	if losesKnownData(r, data) || mayRunRestore(now) {
		r.Spec.AcceptLossSince = data.TakenAt
		r.Spec.ClusterUID = clusterUID(now)
	}
	return nil
}

// clusterUID returns the UID of the Cluster that owns a control plane, empty for none.
func clusterUID(cp *controlplanev1.RKE2ControlPlane) string {
	for _, owner := range cp.OwnerReferences {
		if owner.Kind == "Cluster" {
			return string(owner.UID)
		}
	}
	return ""
}

// confirm asks for the name of the Cluster.
func (o *Operator) confirm(ctx context.Context, purpose string) error {
	answer, err := o.console.ask(ctx, "To %s, type the name of the Cluster (%s):", purpose, o.cluster.Name)
	if err == nil && answer != o.cluster.Name {
		return fmt.Errorf("the answer is not %q", o.cluster.Name)
	}
	return err
}

// losesKnownData reports whether a restore needs spec.acceptLossSince.
func losesKnownData(r *controlplanev1.RKE2Restore, data controlplanev1.RestoredSnapshot) bool {
	return r.Spec.Source.NewestMember == nil || data.NewerSnapshot != ""
}

// mayRunRestore reports whether a restore has started whose end the control plane does not
// list. Its object may be deleted. To supersede a restore always needs confirmation.
func mayRunRestore(cp *controlplanev1.RKE2ControlPlane) bool {
	names := usedNames(cp)
	return names[0] != "" && !slices.Contains(names[1:], names[0])
}

// unconfirmed returns an error if the verified data of a restore need another confirmation than
// the data that the user has confirmed.
func unconfirmed(r *controlplanev1.RKE2Restore, confirmed controlplanev1.RestoredSnapshot) error {
	var difference string
	switch data := r.Status.Snapshot; {
	case !conditions.IsTrue(r, controlplanev1.SnapshotVerifiedCondition):
		return nil
	case data.OtherCluster != "" && data.OtherCluster != confirmed.OtherCluster:
		difference = "the data belong to the cluster " + data.OtherCluster
	case r.Spec.Source.NewestMember != nil && data.NewerSnapshot != "" && confirmed.NewerSnapshot == "":
		difference = "snapshot " + data.NewerSnapshot + " has newer data than the member"
	case (losesKnownData(r, data) || !r.Spec.AcceptLossSince.IsZero()) && !data.TakenAt.Equal(&confirmed.TakenAt):
		difference = "all changes since " + moment(data.TakenAt) + " would be lost"
	case r.Spec.RestoreVersion && data.Version != confirmed.Version:
		difference = "the data have the version " + cmp.Or(data.Version, "unknown")
	default:
		return nil
	}
	return errors.New("the data differ from what you confirmed: " + difference)
}

// describe prints what a dry run has found, and what a restore would cost.
func (o *Operator) describe(ctx context.Context, dryRun *controlplanev1.RKE2Restore, cp *controlplanev1.RKE2ControlPlane) error {
	c, data := o.console, dryRun.Status.Snapshot
	c.Line("")
	c.Field("Cluster", "%s, control plane %s", o.cluster, cp.Name)
	c.Field("Data", "%s, %s, revision %d", source(dryRun), size(data.SizeBytes), data.Revision)
	c.Field("Version", "%s in the data, %s in spec.version", cmp.Or(data.Version, "unknown"), cp.Spec.Version)
	c.Field("Loses", "all changes since %s", moment(data.TakenAt))
	switch {
	case data.NewerSnapshot == "":
	case dryRun.Spec.Source.NewestMember != nil:
		c.Field("Warning", "Snapshot %s has newer data than the member. To restore the snapshot instead, use --file.", data.NewerSnapshot)
	case data.OnHost:
		c.Field("Warning", "The host has the newer snapshot %s.", data.NewerSnapshot)
	default:
		c.Field("Warning", "The bucket has the newer snapshot %s.", data.NewerSnapshot)
	}
	if data.OtherCluster != "" {
		c.Field("Warning", "The data belong to another cluster, %s. The Cluster gets the CAs and tokens of that cluster.", data.OtherCluster)
	}
	if message := conditions.GetMessage(dryRun, controlplanev1.SnapshotVerifiedCondition); message != "" {
		c.Field("Note", "%s", message)
	}
	if data.OnHost {
		c.Field("Deletes", "no Machine: the host stops all its pods, and restores the data itself")
		c.Field("Keeps", "the present data, until the restored server is healthy; otherwise the host goes back")
	} else if err := o.describeServers(ctx, cp); err != nil {
		return err
	}
	return o.describeOtherRestores(ctx)
}

// describeServers prints the Machines that a restore deletes.
func (o *Operator) describeServers(ctx context.Context, cp *controlplanev1.RKE2ControlPlane) error {
	machines, _, err := scope.Machines(ctx, o.client, cp, o.cluster.Name)
	if err != nil {
		return err
	}
	if names := machines.Names(); len(names) == 0 {
		o.console.Field("Deletes", "no Machine: the control plane has no server")
	} else {
		slices.Sort(names)
		o.console.Field("Deletes", "the Machines of all servers, without a drain: %s", strings.Join(names, ", "))
	}
	return nil
}

func (o *Operator) describeOtherRestores(ctx context.Context) error {
	list := &controlplanev1.RKE2RestoreList{}
	if err := o.client.List(ctx, list, client.InNamespace(o.cluster.Namespace)); err != nil {
		return fmt.Errorf("failed to list RKE2Restores: %w", err)
	}
	for i := range list.Items {
		switch other := &list.Items[i]; {
		case other.Spec.ClusterName != o.cluster.Name, other.Spec.VerifyOnly, ended(other):
		case inProgress(other):
			o.console.Field("Warning", "%s is in progress. A new restore supersedes %s.", title(other), other.Name)
		default:
			o.console.Field("Warning", "%s has not started, and may run first. To cancel: %s", title(other), kubectl("delete", other))
		}
	}
	return nil
}

func otherVersion(data controlplanev1.RestoredSnapshot, cp *controlplanev1.RKE2ControlPlane) bool {
	return data.Version != "" && data.Version != cp.Spec.Version
}

// chooseVersion reports whether the new servers get the version of the data.
func (o *Operator) chooseVersion(ctx context.Context, data controlplanev1.RestoredSnapshot, cp *controlplanev1.RKE2ControlPlane, options RestoreOptions) (bool, error) {
	restore := options.RestoreVersion != nil && *options.RestoreVersion
	if restore && data.Version == "" {
		return false, errors.New("the version of the data is unknown: remove --restore-version")
	}
	if !otherVersion(data, cp) {
		return restore, nil
	}
	o.console.Line("The data have another version than spec.version. Workers must not be newer than the servers.")
	for open := options.RestoreVersion == nil && !options.Yes; open; {
		answer, err := o.console.ask(ctx, "Set spec.version to %s? [yes/no]", data.Version)
		if err != nil {
			return false, err
		}
		answer = strings.ToLower(answer)
		restore = answer == "y" || answer == "yes"
		open = !restore && answer != "n" && answer != "no"
	}
	switch {
	case restore:
		o.console.Line("The restore sets spec.version to %s.", data.Version)
	case options.RestoreVersion == nil && options.Yes:
		o.console.Line("The restore keeps spec.version %s, because --restore-version is not set.", cp.Spec.Version)
	default:
		o.console.Line("The restore keeps spec.version %s.", cp.Spec.Version)
	}
	return restore, nil
}
