package model_test

import (
	"testing"
	"time"

	"github.com/drover-project/drover/internal/model"
)

func outdatedIn(parts ...model.Part) model.Machine {
	return model.Machine{Outdated: make([]string, len(parts)), OutdatedParts: parts}
}

func TestOnlyANewChangeWaitsAtTheGates(t *testing.T) {
	reverted := func(m model.Machine) model.Machine {
		m.Reverts = true
		return m
	}
	superseded := outdatedIn(model.PartVersion)
	superseded.Superseded = true
	for name, c := range map[string]struct {
		machines []model.Machine
		waits    bool
	}{
		"a new version":               {[]model.Machine{{}, outdatedIn(model.PartVersion)}, true},
		"a revert":                    {[]model.Machine{reverted(outdatedIn(model.PartVersion, model.PartConfig))}, false},
		"a revert and a restart":      {[]model.Machine{reverted(outdatedIn(model.PartVersion, model.PartRestart))}, true},
		"a superseded server":         {[]model.Machine{{}, superseded}, false},
		"a revert and a new change":   {[]model.Machine{superseded, outdatedIn(model.PartConfig)}, true},
		"certificates":                {[]model.Machine{outdatedIn(model.PartCertificates, model.PartEndpoint)}, false},
		"certificates and a template": {[]model.Machine{outdatedIn(model.PartCertificates, model.PartInfrastructure)}, true},
		"a server that can't join":    {[]model.Machine{outdatedIn(model.PartRegistration, model.PartBoot)}, false},
	} {
		s := model.Observation{Machines: c.machines}
		if waived := s.HealthPolicyFor(model.HealthFacts{MinHealthy: time.Minute}).Waived; waived == c.waits {
			t.Errorf("%s: Waived is %t", name, waived)
		}
		for facts, ofNewChange := range map[model.SlotFacts]model.Slot{
			{}:                          model.SlotNotNeeded,
			{HasChecks: true}:           model.SlotOffered,
			{InQueue: model.SlotQueued}: model.SlotQueued,
			{IsTaken: true}:             model.SlotTaken,
			// The slot was taken for another change.
			{IsTaken: true, InQueue: model.SlotQueued}: model.SlotQueued,
		} {
			want := model.SlotNotNeeded
			if c.waits {
				want = ofNewChange
			} else if facts.IsTaken {
				want = model.SlotTaken
			}
			if got := s.SlotFor(facts); got != want {
				t.Errorf("%s, %+v: got %q, want %q", name, facts, got, want)
			}
		}
	}
}
