package wave

import (
	"encoding/json"
	"time"
)

// earlierRecord has the keys that earlier releases stored: a history of each field, and no times.
type earlierRecord struct {
	Worked int64 `json:"worked"`
	HasGap bool  `json:"hasGap"`
	Fields map[string]struct {
		Revision    int64    `json:"revision"`
		Returned    bool     `json:"returned"`
		Corrections []string `json:"corrections"`
		Known       []struct {
			Value     string `json:"value"`
			HasLasted bool   `json:"hasLasted"`
			FailedIn  int64  `json:"failedIn"`
		} `json:"known"`
	} `json:"fields"`
}

// Times for an earlierRecord, of which only the order matters. A rejection in the past concerns only pending changes. The
// present one also concerns later changes, except in a control plane that has withdrawn its own.
var past, atRest, present, withdrawn = time.Unix(1, 0).UTC(), time.Unix(2, 0).UTC(), time.Unix(3, 0).UTC(), time.Unix(4, 0).UTC()

// Parse returns a stored SettingsRecord of any release, and reports whether the text is one.
func Parse(text string, now time.Time) (SettingsRecord, bool) {
	var r SettingsRecord
	var old earlierRecord
	if json.Unmarshal([]byte(text), &r) != nil || json.Unmarshal([]byte(text), &old) != nil || r.Revision < 1 {
		return SettingsRecord{}, false
	}
	if !r.ChangedAt.IsZero() {
		return r, true
	}
	r.ChangedAt = now
	if old.HasGap {
		r.GapAt = now
	}
	corrections := map[string]bool{}
	for _, history := range old.Fields {
		for _, name := range history.Corrections {
			corrections[name] = true
		}
	}
	for name, history := range old.Fields {
		f := Field{Value: r.Fields[name].Value, Soaked: r.Fields[name].Value, Previous: r.Fields[name].Value}
		for i, k := range history.Known {
			isCurrent := k.Value == f.Value
			if !isCurrent {
				f.Previous = k.Value
				f.IsDropped = k.FailedIn > 0
			}
			if history.Revision > old.Worked && (i == 0 || k.HasLasted) {
				f.Soaked = k.Value
			}
			if k.FailedIn > 0 && name != Restart && !isCurrent {
				f.RejectedAt = past
			}
		}
		if (history.Returned && name != Restart) || len(history.Corrections) > 0 {
			f.RejectedAt = present
		}
		f.RejectedFrom = f.RejectedAt
		f.Since = f.RejectedAt
		if corrections[name] {
			f.Since = present
		}
		if f.Value == f.Soaked && f.IsDropped {
			f.Cleared = withdrawn
		} else if f.Value == f.Soaked {
			f.Cleared = atRest
		}
		r.Fields[name] = f
	}
	return r, true
}
