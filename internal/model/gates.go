package model

// HasOutdated reports whether a Machine differs from the spec.
func (s *Observation) HasOutdated() bool {
	for i := range s.Machines {
		if len(s.Machines[i].Outdated) > 0 {
			return true
		}
	}
	return false
}

// SpreadsChange reports whether an outdated server would get a new change. Only such a rollout waits for health checks,
// a rollout slot and earlier waves.
func (s *Observation) SpreadsChange() bool {
	for i := range s.Machines {
		if s.Machines[i].getsNewChange() {
			return true
		}
	}
	return false
}

func (m *Machine) getsNewChange() bool {
	if len(m.Outdated) == 0 || m.Superseded {
		return false
	}
	for _, part := range m.OutdatedParts {
		switch part {
		case PartCertificates, PartEndpoint, PartRegistration, PartBoot:
			// Certificates that expire or lack the endpoint, and a server that can't join, need a repair.
		case PartRestart:
			return true // a request for a restart is never a revert
		default:
			if !m.Reverts {
				return true
			}
		}
	}
	return false
}
