package wave

import (
	"encoding/json"
	"time"
)

// earlierRecord has the keys of the Records without ChangedAt, which had a history of each field and no times.
type earlierRecord struct {
	Worked int64 `json:"worked"`
	HasGap bool  `json:"hasGap"`
	Fields map[string]struct {
		Revision    int64    `json:"revision"`
		Corrections []string `json:"corrections"`
		Known       []struct {
			Value     string `json:"value"`
			HasLasted bool   `json:"hasLasted"`
			FailedIn  int64  `json:"failedIn"`
		} `json:"known"`
	} `json:"fields"`
}

// Parse returns a stored Record of any release, and reports whether the text is one.
func Parse(text string, now time.Time) (Record, bool) {
	var r Record
	var old earlierRecord
	if json.Unmarshal([]byte(text), &r) != nil || json.Unmarshal([]byte(text), &old) != nil || r.Revision < 1 {
		return Record{}, false
	}
	if !r.ChangedAt.IsZero() {
		return r, true
	}
	if r.ChangedAt = now; old.HasGap {
		r.GapAt = now
	}
	longAgo, corrections := time.Unix(1, 0).UTC(), map[string]bool{}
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
				f.Previous, f.IsDropped = k.Value, k.FailedIn > 0
			}
			if history.Revision > old.Worked && (i == 0 || k.HasLasted) {
				f.Soaked = k.Value
			}
			if k.FailedIn > 0 && name != Restart && (!isCurrent || len(history.Corrections) > 0) {
				f.RejectedAt, f.RejectedFrom, f.Since = longAgo, longAgo, longAgo
			}
		}
		if f.Value == f.Soaked && f.IsDropped {
			f.Cleared = longAgo.Add(time.Nanosecond)
		}
		if corrections[name] {
			f.Since = longAgo
		}
		r.Fields[name] = f
	}
	return r, true
}
