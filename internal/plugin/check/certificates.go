package check

import (
	"time"

	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/plugin/explain"
)

const (
	// rolloutTime is how long a certificate must outlast the beginning of the rollout.
	rolloutTime = 24 * time.Hour
	// certificateNotice is the time before an expiry in which there is a warning.
	certificateNotice = 30 * 24 * time.Hour
)

func (u *upgrade) certificates() []Finding {
	now := u.Observation.Now
	begin, needed := now, "before a rollout can end"
	if w := u.Observation.ControlPlane.ClosedWindow; w != nil {
		begin = w.OpensAt
		needed = needed + " in the window of " + w.Opening
	}
	var found []Finding
	var first time.Time
	for _, e := range u.Expiries {
		at, advice := e.At.Value, "renew the certificates first ("+model.Manual+"operate/certificates.md)"
		if e.CA {
			advice = "replace the CA first: neither Drover nor RKE2 renews a CA"
		}
		if first.IsZero() || at.Before(first) {
			first = at
		}
		switch {
		case !e.At.Known:
			found = append(found, finding(Unknown, "the expiry of %s is unknown: %s", e.Subject, e.At.Reason))
		case !at.After(now):
			found = append(found, finding(Blocked, "%s expired on %s", e.Subject, date(at)).advise("%s", advice))
		case at.Before(begin.Add(rolloutTime)):
			found = append(found, finding(Blocked, "%s expires in %s, possibly %s", e.Subject, explain.Age(at.Sub(now)), needed).advise("%s", advice))
		case at.Before(begin.Add(certificateNotice)):
			if !e.CA {
				advice = "upgrade before that date, which renews the certificate, or " + advice
			}
			found = append(found, finding(Warning, "%s expires on %s", e.Subject, date(at)).advise("%s", advice))
		}
	}
	return orPassed(found, "the first certificate of a server or a CA expires on %s", date(first))
}

func date(t time.Time) string { return t.UTC().Format(time.DateOnly) }
