package controlplane

import (
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"sigs.k8s.io/controller-runtime/pkg/client"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/controlplane/report"
	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/verdict"
)

// Metrics with the current state of each control plane.
var (
	waitGauge     = describe("drover_wait", "1 for each rule under which a control plane waits.", "rule")
	operatorGauge = describe("drover_needs_operator", "1 for each rule under which a control plane needs an operator or another controller.", "rule")
	verdictGauge  = describe("drover_verdict", "Always 1. The labels are the state and the cause in status.verdict.", "state", "cause")
	settledGauge  = describe("drover_settled", "1 while a control plane matches its spec and Drover waits for nothing, 0 otherwise.")
	membersGauge  = describe("drover_etcd_members",
		"etcd members by state: healthy, unhealthy, unreachable (state unknown) or joining. Not exposed while the "+
			"member list is unknown.", "state")
	membersKnownGauge     = describe("drover_etcd_members_known", "1 while etcd's member list can be read, 0 otherwise.")
	failureToleranceGauge = describe("drover_etcd_failure_tolerance",
		"Number of voters that can fail before quorum is lost. Unreachable voters add no tolerance. Negative once "+
			"quorum is lost, and not exposed while quorum is unknown.")
	quorumGauge = describe("drover_etcd_quorum_confirmed",
		"1 while etcd is known to have quorum, 0 if quorum is lost or unknown. Not exposed before the first server has "+
			"started, and while the control plane is deleted.")
	alarmGauge = describe("drover_etcd_alarm",
		"1 for each alarm of etcd, such as NOSPACE or CORRUPT. Alarms are known only while quorum is confirmed.", "alarm")
	upkeepGauge = describe("drover_upkeep_failing",
		"1 for each step of the upkeep, such as 'update the kubeconfig', that has failed for 30 seconds or more.", "step")
)

func describe(name, help string, labels ...string) *prometheus.Desc {
	return prometheus.NewDesc(name, help, append([]string{"namespace", "name"}, labels...), nil)
}

// gauges implements prometheus.Collector. Series are created when metrics are read:
// to replace the series of one control plane in a prometheus.GaugeVec, all series of all
// control planes have to be searched.
type gauges struct {
	mu sync.Mutex
	of map[client.ObjectKey]state
	// occupied are the slots that the queue counts. They include those that no reconcile reports, such as the slots of a
	// shard that is down. The map is replaced, and never changed.
	occupied map[client.ObjectKey]bool
}

// state is the current state of a control plane.
type state struct {
	// decided is false before the first decision.
	decided, settled bool
	paused, hasSlot  bool
	// fleet is status.fleet.
	fleet string
	// waits and needsOperator contain names of rules.
	waits, needsOperator []string
	verdict              verdict.Verdict
	servers              servers
	// certificatesExpire is the first expiry among the servers, zero if the time is unknown.
	certificatesExpire time.Time
	// workers is nil without workers. The value is replaced, and never changed.
	workers      *controlplanev1.WorkerCertificatesStatus
	workerCounts workerCounts
	// overridden is the value of overrideGauge.
	overridden int64
	// health is nil if the control plane has no etcd members, or is paused.
	health   *report.MemberHealth
	quorum   report.Quorum
	database database
	// mayFail is the value of mayFailGauge.
	mayFail *float64
	// needsQuorum is false before the first server has started, and during the deletion.
	needsQuorum bool
	// upkeep contains the steps that fail repeatedly.
	upkeep []string
}

// update changes the state of a control plane.
func (g *gauges) update(key client.ObjectKey, change func(*state)) {
	g.mu.Lock()
	defer g.mu.Unlock()
	s := g.of[key]
	change(&s)
	g.of[key] = s
}

func (g *gauges) setOccupied(all map[client.ObjectKey]bool) {
	g.mu.Lock()
	defer g.mu.Unlock()
	g.occupied = all
}

func (g *gauges) forget(key client.ObjectKey) {
	g.mu.Lock()
	defer g.mu.Unlock()
	delete(g.of, key)
}

func (s *state) decide(observed model.Observation, d model.Decision, v verdict.Result) {
	s.verdict = v.Verdict
	s.decided = true
	s.settled = d.Settled()
	s.waits = nil
	s.health = nil
	s.paused = false
	s.hasSlot = observed.ControlPlane.Slot == model.SlotTaken
	s.needsOperator = v.Rules
	s.servers = serversOf(observed)
	s.workerCounts = workerCountsOf(observed, d)
	for _, w := range d.Waits {
		if !slices.Contains(s.waits, w.Rule) {
			s.waits = append(s.waits, w.Rule)
		}
	}
	if observed.ControlPlane.HasMembers() {
		s.health = new(report.HealthOf(observed))
		s.quorum = report.QuorumOf(observed)
		s.mayFail = mayFail(observed)
		s.database = fullestDatabase(observed)
		s.needsQuorum = observed.ControlPlane.Initialized && !observed.ControlPlane.Deleting && !observed.Cluster.Deleting
	}
}

// pause removes the series that ask for an operator, because a paused control plane is not observed.
func (s *state) pause() {
	s.paused = true
	s.health = nil
	s.needsOperator = nil
}

// Describe implements prometheus.Collector.
func (*gauges) Describe(to chan<- *prometheus.Desc) {
	for _, d := range []*prometheus.Desc{
		waitGauge, operatorGauge, verdictGauge, settledGauge, membersGauge, membersKnownGauge, failureToleranceGauge, quorumGauge, alarmGauge, upkeepGauge, mayFailGauge,
		pausedGauge, slotGauge, fleetGauge, versionGauge, serversGauge, desiredGauge, outdatedGauge, certificatesGauge, overrideGauge,
		sizeGauge, inUseGauge, quotaGauge, workerCertificatesGauge, unknownWorkersGauge,
	} {
		to <- d
	}
}

// Collect implements prometheus.Collector.
func (g *gauges) Collect(to chan<- prometheus.Metric) {
	g.mu.Lock()
	all := maps.Clone(g.of)
	for key := range g.occupied {
		s := all[key]
		s.hasSlot = true
		all[key] = s
	}
	g.mu.Unlock()
	for key, s := range all {
		s.collect(func(d *prometheus.Desc, value float64, labels ...string) {
			to <- prometheus.MustNewConstMetric(d, prometheus.GaugeValue, value, append([]string{key.Namespace, key.Name}, labels...)...)
		})
	}
}

func (s state) collect(set func(d *prometheus.Desc, value float64, labels ...string)) {
	for _, step := range s.upkeep {
		set(upkeepGauge, 1, step)
	}
	s.collectCertificates(set)
	s.workerCounts.collect(set)
	if s.fleet != "" {
		set(fleetGauge, 1, s.fleet)
	}
	if s.decided || s.paused || s.hasSlot {
		set(slotGauge, number(s.hasSlot))
	}
	if s.decided || s.paused {
		set(pausedGauge, number(s.paused))
		set(overrideGauge, float64(s.overridden))
	}
	if !s.decided {
		return
	}
	set(settledGauge, number(s.settled))
	if !s.paused || s.verdict.State != verdict.NeedsOperator { // as with operatorGauge
		set(verdictGauge, 1, string(s.verdict.State), string(s.verdict.Cause))
	}
	for _, rule := range s.waits {
		set(waitGauge, 1, rule)
	}
	for _, rule := range s.needsOperator {
		set(operatorGauge, 1, rule)
	}
	s.servers.collect(set)
	if s.health == nil {
		return
	}
	s.database.collect(set)
	set(membersKnownGauge, number(s.health.Known))
	if s.needsQuorum {
		set(quorumGauge, number(s.quorum.Confirmed))
	}
	if s.quorum.Confirmed || s.quorum.Lost {
		set(failureToleranceGauge, float64(s.quorum.Tolerance))
	}
	if s.mayFail != nil {
		set(mayFailGauge, *s.mayFail)
	}
	for _, alarm := range s.quorum.Alarms {
		set(alarmGauge, 1, alarm)
	}
	if !s.health.Known {
		return
	}
	set(membersGauge, float64(s.health.Healthy), "healthy")
	set(membersGauge, float64(s.health.Unhealthy), "unhealthy")
	set(membersGauge, float64(s.health.Unreachable), "unreachable")
	set(membersGauge, float64(s.health.Joining), "joining")
}

func number(b bool) float64 {
	if b {
		return 1
	}
	return 0
}
