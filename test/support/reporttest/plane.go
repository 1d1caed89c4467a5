// Package reporttest lets tests and samples get a status from the real planner and the real reporting code.
package reporttest

import (
	"cmp"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	"sigs.k8s.io/cluster-api/util/conditions"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/controlplane/report"
	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/plan"
)

// Plane is a control plane whose observation a test writes.
type Plane struct {
	model.Observation
	// Object has the status of the last report.
	Object *controlplanev1.RKE2ControlPlane
	// Failures and Refused are as in report.Input.
	Failures []string
	Refused  bool
	// CertificatesExpire is the expiry of all servers, zero for unknown.
	CertificatesExpire time.Time

	lastContact time.Time
}

// New returns a Plane without a report.
func New(s model.Observation) *Plane {
	cp := &controlplanev1.RKE2ControlPlane{ObjectMeta: metav1.ObjectMeta{
		Namespace: s.ControlPlane.Namespace, Name: s.ControlPlane.Name, Generation: 1,
		OwnerReferences: []metav1.OwnerReference{{APIVersion: clusterv1.GroupVersion.String(), Kind: clusterv1.ClusterKind, Name: s.Cluster.Name, UID: "cluster"}},
	}}
	cp.Status.Initialization.ControlPlaneInitialized = new(s.ControlPlane.Initialized)
	return &Plane{Observation: s, Object: cp}
}

// Report decides, reports and stores the status.
func (p *Plane) Report() report.Report {
	p.Object.Spec.Version = p.ControlPlane.Version
	p.Object.Spec.Replicas = new(int32(p.ControlPlane.Replicas))
	if p.ControlPlane.Deleting && p.Object.DeletionTimestamp == nil {
		p.Object.DeletionTimestamp = new(metav1.NewTime(p.Now))
	}
	s := p.Observation
	in := report.Input{
		ControlPlane: p.Object, Cluster: &clusterv1.Cluster{ObjectMeta: metav1.ObjectMeta{Name: p.Cluster.Name}},
		Observation: s, Decision: plan.Decide(s), Failures: p.Failures, Refused: p.Refused, LastContact: p.lastContact,
		Order: plan.DepartureOrder(s), Restarts: plan.RestartOrder(s), Held: plan.RolloutHeld(s), UpgradesWorkers: plan.UpgradesWorkers(s),
	}
	for _, m := range p.Machines {
		in.Machines = append(in.Machines, p.object(m))
	}
	r := report.Make(in)
	p.Object.Status = r.Status
	return r
}

// After reports, lets time pass in which nothing changes, and reports again. Like the manager, After also reports
// whenever the verdict asks for that.
func (p *Plane) After(d time.Duration) report.Report {
	r := p.Report()
	for end := p.Now.Add(d); ; {
		left := end.Sub(p.Now)
		p.pass(min(cmp.Or(r.Verdict.Recheck, left), left))
		r = p.Report()
		if !p.Now.Before(end) {
			return r
		}
	}
}

func (p *Plane) pass(d time.Duration) {
	p.Now = p.Now.Add(d)
	for i := range p.Machines {
		m := &p.Machines[i]
		m.SeenFor += d
		if p.Unreachable(m).IsYes() {
			m.UnreachableFor += d
		}
		if member, listed := p.MemberOf(m.Name); p.IsUnhealthy(m) || (listed && !member.Healthy()) {
			m.UnhealthyFor += d
		}
		if m.Change != nil {
			m.Change.For += d
		}
	}
}

// RestartManager forgets what a manager keeps only in its memory.
func (p *Plane) RestartManager() {
	for i := range p.Machines {
		m := &p.Machines[i]
		m.SeenFor = 0
		m.UnreachableFor = 0
		m.UnhealthyFor = 0
		if c := m.Change; c != nil {
			c.For = 0
			c.Late = false
			c.Overdue = false
		}
	}
}

// object returns a Machine as the Machine controller reports it.
func (p *Plane) object(seen model.Machine) *clusterv1.Machine {
	m := &clusterv1.Machine{ObjectMeta: metav1.ObjectMeta{Name: seen.Name, CreationTimestamp: metav1.NewTime(seen.Created)}}
	m.Spec.Version = seen.Version
	m.Status.NodeRef.Name = seen.NodeName
	m.Status.CertificatesExpiryDate = metav1.NewTime(p.CertificatesExpire)
	if seen.Deleting {
		m.DeletionTimestamp = new(metav1.NewTime(p.Now))
	}
	ready := metav1.Condition{Status: metav1.ConditionFalse, Reason: clusterv1.NotReadyReason}
	if seen.NodeReady().IsYes() && !seen.Deleting {
		ready = metav1.Condition{Status: metav1.ConditionTrue, Reason: clusterv1.ReadyReason}
	}
	for _, ready.Type = range []string{clusterv1.MachineReadyCondition, clusterv1.MachineAvailableCondition} {
		conditions.Set(m, ready)
	}
	return m
}
