// Package fleet shows many clusters at once. Everything comes from the status that the manager has
// written: the package reads no Secret and no workload cluster.
package fleet

import (
	"cmp"
	"slices"
	"time"

	"k8s.io/utils/ptr"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/management/desired"
	"github.com/drover-project/drover/internal/plan"
	"github.com/drover-project/drover/internal/verdict"
)

// Cluster is the summary of one control plane. Texts may contain any character.
type Cluster struct {
	Namespace string `json:"namespace"`
	// Name is the name of the Cluster, or of the control plane if no Cluster owns the control plane.
	Name string `json:"name"`
	// ControlPlane is the name of the RKE2ControlPlane.
	ControlPlane string `json:"controlPlane"`

	State State `json:"state"`
	// Answer is the state of the verdict, unless a pause, a warning or a missing report changes that. The exit code follows the Answer.
	Answer verdict.State `json:"answer"`
	// NeedsOperator is true if the State or a warning does not end without an operator.
	NeedsOperator bool `json:"needsOperator"`
	// Runbook is the URL of the page about the State, or else about the first warning. Empty unless NeedsOperator is true.
	Runbook string `json:"runbook,omitzero"`
	// Verdict is the verdict of the manager without its timers, nil if the status has none or is outdated.
	Verdict *controlplanev1.Verdict `json:"verdict,omitzero"`
	// Message is what the control plane waits for, or else the reason of the State.
	Message string `json:"message,omitzero"`
	// Rule is the rule that waits, empty if Message is not a wait.
	Rule string `json:"rule,omitzero"`
	// Since is when the subject of Message began, zero if unknown.
	Since time.Time `json:"since,omitzero"`
	// Holds are the holds, and the work that a hold or a pause delays, one sentence each.
	Holds []string `json:"holds,omitzero"`
	// Warnings need an operator in any State, one sentence each.
	Warnings []string `json:"warnings,omitzero"`
	// WarningRunbook is the URL of the page about the first warning.
	WarningRunbook string `json:"-"`
	// Notes need no operator, one sentence each.
	Notes []string `json:"notes,omitzero"`
	// Messages are the Message, the Holds, the last override of a PDB, the Warnings and the Notes, as the views show them.
	Messages []string `json:"messages"`
	// KeysUnchecked is true if the labels and annotations of the Cluster were not checked, because the user may not read
	// Clusters.
	KeysUnchecked bool `json:"keysUnchecked,omitzero"`
	// NoManager is true if the status is missing or behind the spec, and a running manager would have reported by now.
	NoManager bool `json:"-"`
	// PDBOverrides are the drains since the begin of the last rollout that have ended against a PodDisruptionBudget.
	PDBOverrides []controlplanev1.PDBOverride `json:"pdbOverrides,omitzero"`

	// Version is the desired version. Versions are those of the servers, the lowest first.
	Version  string                    `json:"version"`
	Versions []clusterv1.StatusVersion `json:"versions,omitzero"`
	Replicas Replicas                  `json:"replicas"`
	// Workers is nil if the manager reports no workers.
	Workers *controlplanev1.WorkersStatus `json:"workers,omitzero"`
	// FailureTolerance is the number of etcd voters that can fail: negative without quorum, nil if unknown.
	FailureTolerance *int32 `json:"failureTolerance,omitzero"`
	// HasSlot is true while the rollout has one of a limited number of rollout slots.
	HasSlot bool `json:"hasPlace"`
	// Fleet is the group of clusters that share waves and rollout slots, empty if the manager has one fleet.
	Fleet string `json:"fleet,omitzero"`
	// Wave is nil if the manager has no waves, and for a control plane with the order unlimited.
	Wave *int64 `json:"wave,omitzero"`

	Waits   []controlplanev1.Wait             `json:"waits,omitzero"`
	Members []controlplanev1.EtcdMemberStatus `json:"members,omitzero"`

	// NewestSnapshotAt is when the newest snapshot was taken, zero for none.
	NewestSnapshotAt time.Time `json:"newestSnapshotAt,omitzero"`
	SnapshotOverdue  bool      `json:"snapshotOverdue,omitzero"`
	// SnapshotOnHost is true if that snapshot is only on the disk of the server.
	SnapshotOnHost bool `json:"snapshotOnHost,omitzero"`
	// CertificatesExpireAt is when the first certificate of a server or a worker expires, zero if no time is known.
	CertificatesExpireAt   time.Time `json:"certificatesExpireAt,omitzero"`
	CertificatesExpireSoon bool      `json:"certificatesExpireSoon,omitzero"`
	// WorkerCertificates is the part of the workers, nil if the manager reports no worker.
	WorkerCertificates *controlplanev1.WorkerCertificatesStatus `json:"workerCertificates,omitzero"`

	// Object is the control plane as read. Do not change the object.
	Object *controlplanev1.RKE2ControlPlane `json:"-"`
}

// Replicas are numbers of servers.
type Replicas struct {
	Desired int32 `json:"desired"`
	Current int32 `json:"current"`
	Ready   int32 `json:"ready"`
	// UpToDate is nil until the manager has reported on the current spec.
	UpToDate *int32 `json:"upToDate,omitzero"`
}

// Updated counts the up-to-date servers. A replacement counts once the outdated server is gone.
func (r Replicas) Updated() int32 {
	return max(0, ptr.Deref(r.UpToDate, 0)-max(0, r.Current-r.Desired))
}

// Key identifies the row. Two control planes can name the same Cluster.
func (c Cluster) Key() string { return c.Namespace + "/" + c.ControlPlane }

// CanRotate reports whether the status shows the desired number of healthy servers. A rotation also begins between two
// servers of a rollout, and a warning does not prevent it.
func (c Cluster) CanRotate() bool {
	onlyWorkersFail := c.State == Unhealthy && c.Rule == plan.RequireAvailableWorkers
	return (onlyWorkersFail || slices.Contains([]State{Ready, AtRisk, Held, WindowClosed, Queued, Waiting, RollingOut, Blocked}, c.State)) &&
		c.Replicas.Current == c.Replicas.Desired && reader{cp: c.Object, replicas: c.Replicas}.fault().topic == ""
}

// ClusterOf returns the summary of a control plane at this moment.
func ClusterOf(cp *controlplanev1.RKE2ControlPlane) Cluster { return clusterAt(cp, time.Now()) }

func clusterAt(cp *controlplanev1.RKE2ControlPlane, now time.Time) Cluster {
	return Describe(nil, cp, now)
}

// Describe returns the summary of a control plane and its Cluster, which may be nil.
func Describe(owner *clusterv1.Cluster, cp *controlplanev1.RKE2ControlPlane, now time.Time) Cluster {
	s := &cp.Status
	c := Cluster{
		Namespace: cp.Namespace, Name: clusterName(cp), ControlPlane: cp.Name,
		Version: cp.Spec.Version, Versions: s.Versions, Waits: s.Waits, Fleet: s.Fleet, Object: cp,
		Replicas: Replicas{
			Desired: cp.Spec.ReplicasOrDefault(), Current: ptr.Deref(s.Replicas, 0), Ready: ptr.Deref(s.ReadyReplicas, 0),
		},
		CertificatesExpireAt: firstExpiry(s), WorkerCertificates: s.WorkerCertificates, Workers: s.Workers,
	}
	if s.ObservedGeneration >= cp.Generation {
		c.Replicas.UpToDate = s.UpToDateReplicas
	}
	if len(c.Versions) == 0 && s.Version != "" {
		// CAPRKE2 reports only the lowest version.
		c.Versions = []clusterv1.StatusVersion{{Version: s.Version}}
	}
	c.HasSlot = desired.HasSlot(cp) && !s.RolloutsUnlimited
	if s.Wave != nil && !desired.IsUnlimited(cp) {
		c.Wave = ptr.To(desired.Order(cp))
	}
	if s.PDBOverrides != nil {
		c.PDBOverrides = s.PDBOverrides.Drains
	}
	if s.NewestSnapshot != nil {
		c.NewestSnapshotAt = s.NewestSnapshot.TakenAt.UTC()
		c.SnapshotOnHost = s.NewestSnapshot.OnHost
	}
	r := reader{cp: cp, owner: owner, now: now, replicas: c.Replicas}
	f := r.facts()
	if f.Activity != verdict.Deleting {
		c.warn(now)
		c.warnAboutSettings(owner)
	}
	f.WarningRunbook = c.WarningRunbook
	a := f.Answer()
	text := r.text(f, a.Topic)
	c.State = cmp.Or(words[a.Topic], Waiting) // a later release can have other activities
	c.Answer, c.NeedsOperator, c.Runbook = a.State, a.State == verdict.NeedsOperator, a.Runbook
	c.Message, c.Rule, c.Since = text.message, text.rule, text.since.UTC()
	c.Holds = r.holds(f)
	isOutdated := f.IsPaused || a.Topic == f.Unreported
	c.NoManager = f.IsLate && a.Topic == f.Unreported
	if s.Verdict != nil && !isOutdated {
		c.Verdict = s.Verdict.DeepCopy()
		c.Verdict.Timers = nil
	}
	if s.Etcd != nil && !c.NoManager && !f.IsPaused {
		c.FailureTolerance = s.Etcd.FailureTolerance
		c.Members = s.Etcd.Members
	}
	if f.Activity != verdict.Deleting {
		c.Notes = append(c.Notes, Scheduled(c.Object, now)...)
		c.noteBackup()
		c.noteWorkers(owner)
		c.noteUnknownCertificates()
	}
	c.Messages = c.messages()
	return c
}

// clusterName returns the name of the Cluster that owns a control plane.
func clusterName(cp *controlplanev1.RKE2ControlPlane) string {
	for _, owner := range cp.OwnerReferences {
		if owner.Kind == clusterv1.ClusterKind {
			return owner.Name
		}
	}
	return cmp.Or(cp.Labels[clusterv1.ClusterNameLabel], cp.Name)
}

// Compare orders the clusters that need an operator first, then by State, fleet, wave, namespace and name.
func Compare(a, b Cluster) int {
	if a.NeedsOperator != b.NeedsOperator {
		if a.NeedsOperator {
			return -1
		}
		return 1
	}
	return cmp.Or(
		cmp.Compare(slices.Index(states, a.State), slices.Index(states, b.State)),
		cmp.Compare(a.Fleet, b.Fleet), cmp.Compare(ptr.Deref(a.Wave, 0), ptr.Deref(b.Wave, 0)),
		cmp.Compare(a.Namespace, b.Namespace), cmp.Compare(a.Name, b.Name), cmp.Compare(a.ControlPlane, b.ControlPlane),
	)
}
