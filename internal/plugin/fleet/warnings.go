package fleet

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	"sigs.k8s.io/cluster-api/util/conditions"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/controlplane/report"
	"github.com/drover-project/drover/internal/management/desired"
	"github.com/drover-project/drover/internal/management/keys"
	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/version"
)

const (
	day = 24 * time.Hour
	// noBackup is short, so that it needs no line of its own in a narrow table.
	noBackup     = "no backup"
	backupOnHost = "the backup dies with the disk of the server"
)

// The runbooks of problems for which Drover never waits.
var (
	runbookCertificates       = model.Manual + "operate/certificates.md#certificates-on-servers-expire-soon"
	runbookWorkerCertificates = model.Manual + "operate/certificates.md#certificates-on-workers-expire-soon"
	runbookUpkeep             = model.Manual + "operate/monitoring.md#upkeep-fails"
	runbookKeys               = model.Manual + "reference/annotations.md"
)

// warn adds the problems that do not stop the control plane today.
func (c *Cluster) warn(now time.Time) {
	c.warnAboutCertificates(now)
	switch recent := conditions.Get(c.Object, controlplanev1.SnapshotRecentCondition); {
	case recent == nil, conditions.IsTrue(c.Object, recent.Type):
	case recent.Reason == controlplanev1.SnapshotOverdueReason:
		c.SnapshotOverdue = true
		c.addWarning(model.RunbookSnapshotsMissing, "a snapshot is overdue: "+oneLine(recent.Message))
	default:
		c.addWarning(model.RunbookSnapshotsMissing, "snapshots: "+oneLine(recent.Message))
	}
	if upkeep := controlplanev1.UpkeepSucceededCondition; conditions.IsFalse(c.Object, upkeep) {
		c.addWarning(runbookUpkeep, "upkeep fails: "+oneLine(conditions.GetMessage(c.Object, upkeep)))
	}
}

// overridesText describes the last drain that has ended against a PDB. That is no warning: no operator can end it.
func (c *Cluster) overridesText() string {
	n := len(c.PDBOverrides)
	if n == 0 {
		return ""
	}
	return "PDB overridden" + mark(n > 1, fmt.Sprintf(" in %d drains", n)) + ": " + report.DescribeOverride(c.PDBOverrides[n-1])
}

// warnAboutSettings adds the labels and annotations without the intended effect, and a missing order.
func (c *Cluster) warnAboutSettings(owner *clusterv1.Cluster) {
	for _, text := range keys.Describe(owner, c.Object) {
		c.addWarning(runbookKeys, text)
	}
	c.Notes = Notes(c.Object)
}

// noteBackup points out an idle cluster of which Drover can restore nothing, at least after the loss of a disk. Some users want that, so it is no warning.
func (c *Cluster) noteBackup() {
	isIdle := c.State == Ready || c.State == AtRisk
	switch {
	case !isIdle, c.Object.Spec.ServerConfig.ExternalDatastoreSecret != nil:
	case c.NewestSnapshotAt.IsZero():
		c.Notes = append(c.Notes, noBackup)
	case c.SnapshotOnHost:
		c.Notes = append(c.Notes, backupOnHost)
	}
}

// noteWorkers points out workers that lag behind the servers. Some users want that, so it is no warning. owner may be nil.
func (c *Cluster) noteWorkers(owner *clusterv1.Cluster) {
	if c.Workers != nil && len(c.Workers.Lagging) > 0 {
		for _, g := range c.Workers.Lagging {
			c.Notes = append(c.Notes, g.Message)
		}
		return
	}
	isIdle := c.State == Ready || c.State == AtRisk
	if !isIdle || owner == nil || owner.Status.Workers == nil {
		return
	}
	// A release can have the kubelet of an earlier rke2rN.
	lags := func(v clusterv1.StatusVersion) bool { return !version.SameKubernetes(v.Version, c.Version) }
	if conditions.IsFalse(owner, clusterv1.ClusterWorkerMachinesUpToDateCondition) {
		c.Notes = append(c.Notes, "workers are not up-to-date")
	} else if i := slices.IndexFunc(owner.Status.Workers.Versions, lags); i >= 0 {
		c.Notes = append(c.Notes, "workers run "+ShortVersion(owner.Status.Workers.Versions[i].Version))
	}
}

// Scheduled returns a sentence for each time in the spec that is still to come.
func Scheduled(cp *controlplanev1.RKE2ControlPlane, now time.Time) []string {
	var out []string
	if at := cp.Spec.Rollout.After; at.After(now) {
		out = append(out, "spec.rollout.after replaces the servers from "+at.UTC().Format(time.RFC3339))
	}
	if cp.Spec.Rollout.RebootAfter.After(now) {
		out = append(out, "spec.rollout.rebootAfter reboots the hosts from "+desired.RebootRequest(cp))
	}
	return out
}

// Notes returns the settings of a control plane that are valid, and may not be intended.
func Notes(cp *controlplanev1.RKE2ControlPlane) []string {
	if cp.Status.Wave != nil && !desired.HasOrder(cp) {
		return []string{"the control plane has no order, and so is in wave 0: set spec.rollout.order"}
	}
	return nil
}

func (c *Cluster) addWarning(runbook, text string) {
	c.Warnings = append(c.Warnings, text)
	c.WarningRunbook = cmp.Or(c.WarningRunbook, runbook)
}
