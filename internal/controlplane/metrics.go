package controlplane

import (
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/metrics"

	"github.com/drover-project/drover/internal/controlplane/report"
	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/verdict"
)

// instruments are the metrics of Drover. docs/operate/metrics.md is generated from their help texts.
type instruments struct {
	gauges    gauges
	waits     *prometheus.CounterVec
	actions   *prometheus.CounterVec
	held      *prometheus.HistogramVec
	phases    *prometheus.HistogramVec
	removals  *prometheus.CounterVec
	overrides *prometheus.CounterVec
}

// measured are the metrics of this process.
var measured = newInstruments(metrics.Registry)

// Collectors returns the metrics of this package, which are registered already.
func Collectors() []prometheus.Collector { return measured.collectors() }

func newInstruments(to prometheus.Registerer) *instruments {
	i := &instruments{
		gauges: gauges{of: map[client.ObjectKey]state{}},
		waits:  counter("drover_waits_total", "Waits that were reported in an event, by rule.", "rule"),
		actions: counter("drover_actions_total",
			"Actions by kind and outcome: done, refused (a precondition no longer held, and Drover decided again) or "+
				"failed.", "kind", "outcome"),
		held: histogram("drover_hook_held_seconds",
			"Time between the Machine controller waiting for a deletion hook of Drover (pre-drain or pre-terminate) and the"+
				" release of the hook.", "hook"),
		phases: histogram("drover_leaving_phase_seconds",
			"Time that a leaving server spent in a phase of its Machine's deletion. The phases are the reasons of the "+
				"Machine's condition Deleting.", "phase"),
		removals: counter("drover_member_removals_total",
			"Removed etcd members by path (rke2: requested from RKE2, call: removed through another voter) and by reason "+
				"(drained, host_failed or no_machine). A removal that needed both paths counts twice. The label ground is "+
				"deprecated.", "path", "reason", previousReasonLabel),
		overrides: counter("drover_pdb_overrides_total",
			"Drains of servers that ended while a PodDisruptionBudget protected pods, by what follows: deletion or restart.", "before"),
	}
	to.MustRegister(i.collectors()...)
	return i
}

func (i *instruments) collectors() []prometheus.Collector {
	return []prometheus.Collector{&i.gauges, i.waits, i.actions, i.held, i.phases, i.removals, i.overrides}
}

func counter(name, help string, labels ...string) *prometheus.CounterVec {
	return prometheus.NewCounterVec(prometheus.CounterOpts{Name: name, Help: help}, labels)
}

// histogram has buckets from an immediate release to a drain of several hours.
func histogram(name, help, label string) *prometheus.HistogramVec {
	return prometheus.NewHistogramVec(prometheus.HistogramOpts{
		Name: name, Help: help, Buckets: []float64{1, 2, 5, 10, 20, 30, 60, 120, 300, 600, 1800, 3600, 10800},
	}, []string{label})
}

// Paths of a member's removal.
const (
	byRKE2 = "rke2"
	byCall = "call"
)

// removalReasons are the values of the label reason of
// drover_member_removals_total.
var removalReasons = map[model.Precondition]string{model.Drained: "drained", model.HostFailed: "host_failed", model.NoMachine: "no_machine"}

// count counts an action, the path of a member's removal, and how long the
// Machine controller waited for the release of a hook. The Machine controller
// records that time in whole seconds.
func (i *instruments) count(action model.Action, s model.Observation, err error) {
	i.actions.WithLabelValues(model.KindOf(action), string(result(err).State)).Inc()
	if err != nil {
		return
	}
	switch a := action.(type) {
	case model.RequestMemberRemoval:
		i.countRemoval(byRKE2, model.Drained)
	case model.RemoveMember:
		i.countRemoval(byCall, a.Precondition)
	case model.ReleasePreDrainHook:
		i.observeHeld(s, a.Machine, "pre-drain", model.PhaseWaitingForPreDrain)
	case model.ReleasePreTerminateHook:
		i.observeHeld(s, a.Machine, "pre-terminate", model.PhaseWaitingForPreTerm)
	}
}

func (i *instruments) countRemoval(path string, why model.Precondition) {
	i.removals.WithLabelValues(path, removalReasons[why], previousReason(removalReasons[why])).Inc()
}

func (i *instruments) countOverride(inPlace bool) {
	before := "deletion"
	if inPlace {
		before = "restart"
	}
	i.overrides.WithLabelValues(before).Inc()
}

func (i *instruments) observeHeld(s model.Observation, machine, hook string, phase model.Phase) {
	m, ok := s.MachineByName(machine)
	if !ok || m.Phase != phase || m.PhaseSince.IsZero() {
		return
	}
	i.held.WithLabelValues(hook).Observe(max(0, s.Now.Sub(m.PhaseSince)).Round(time.Millisecond).Seconds())
}

// show updates the gauges of a control plane, and counts what has changed since
// the previous reconcile.
func (i *instruments) show(key client.ObjectKey, s model.Observation, d model.Decision, v verdict.Result, waits []report.LongWait, ended []report.PhaseDuration) {
	i.gauges.update(key, func(shown *state) { shown.decide(s, d, v) })
	for _, w := range waits {
		i.waits.WithLabelValues(w.Rule).Inc()
	}
	for _, e := range ended {
		i.phases.WithLabelValues(string(e.Phase)).Observe(e.Took.Seconds())
	}
}
