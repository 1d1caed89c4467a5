package controlplane

import (
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"sigs.k8s.io/controller-runtime/pkg/client"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/management/scope"
	"github.com/drover-project/drover/internal/model"
)

// Metrics with the servers and the rollout of each control plane.
var (
	pausedGauge       = describe("drover_paused", "1 while a control plane or its Cluster is paused, 0 otherwise.")
	slotGauge         = describe("drover_rollout_place_taken", "1 while a control plane has a rollout slot or counts as if it had one, 0 otherwise. Each manager also exposes the slots of other watch filters.")
	fleetGauge        = describe("drover_fleet_info", "Always 1. The label is status.fleet of the control plane. Not exposed without --fleet-label.", "fleet")
	versionGauge      = describe("drover_desired_version_info", "Always 1. The label is spec.version of the control plane.", "version")
	serversGauge      = describe("drover_servers", "Current servers by version, including joining and leaving servers.", "version")
	desiredGauge      = describe("drover_servers_desired", "Desired number of servers.")
	outdatedGauge     = describe("drover_servers_outdated", "Number of servers that are not up-to-date.")
	certificatesGauge = describe("drover_certificates_expiry_timestamp_seconds",
		"Unix time at which the first certificate of a server's API server or of a worker expires. Not exposed while "+
			"no time is known.")
	overrideGauge = describe("drover_pdb_override_timestamp_seconds", "Unix time of the last drain in status.pdbOverrides, 0 for none.")
)

// servers are the servers of the last observation. The map is replaced, and never changed.
type servers struct {
	version           string
	desired, outdated int
	byVersion         map[string]int
}

func serversOf(s model.Observation) servers {
	out := servers{version: s.ControlPlane.Version, desired: s.ControlPlane.Replicas, byVersion: map[string]int{}}
	for _, m := range s.Machines {
		out.byVersion[m.Version]++
		if !m.UpToDate() {
			out.outdated++
		}
	}
	return out
}

func (s servers) collect(set func(d *prometheus.Desc, value float64, labels ...string)) {
	set(versionGauge, 1, s.version)
	set(desiredGauge, float64(s.desired))
	set(outdatedGauge, float64(s.outdated))
	for version, n := range s.byVersion {
		set(serversGauge, float64(n), version)
	}
}

// showObjects updates the gauges that need no observation. A paused control plane is not
// observed, but keeps its rollout slot, and its certificates expire.
func (i *instruments) showObjects(s *scope.Scope, paused bool) {
	var first time.Time
	for _, m := range s.Machines {
		if at := m.Status.CertificatesExpiryDate.Time; !at.IsZero() && (first.IsZero() || at.Before(first)) {
			first = at
		}
	}
	var overridden int64
	if o := s.ControlPlane.Status.PDBOverrides; o != nil && len(o.Drains) > 0 {
		overridden = o.Drains[len(o.Drains)-1].Time.Unix()
	}
	i.gauges.update(client.ObjectKeyFromObject(s.ControlPlane), func(shown *state) {
		shown.certificatesExpire = first
		shown.overridden = overridden
		if paused {
			shown.pause()
			shown.fleet = s.ControlPlane.Status.Fleet
			_, shown.hasSlot = s.ControlPlane.Annotations[controlplanev1.RolloutPlaceAnnotation]
		}
	})
}
