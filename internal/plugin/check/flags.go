package check

import "github.com/drover-project/drover/internal/plugin/explain"

func (u *upgrade) removedFlags() []Finding {
	var found []Finding
	for _, s := range u.Settings {
		if !s.Added.Known {
			found = append(found, unknown(s.Added.Reason)...)
			continue
		}
		found = append(found, s.Added.Value.findings(s.Object+": ")...)
	}
	found = append(found, u.beyondTable()...)
	return orPassed(found, "no removed flag or feature gate for the servers and %s", explain.Plural(len(u.Settings)-1, "worker group"))
}
