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
		at, advice := e.At.Value, e.advice(now)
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
			if !e.CA && !e.Worker {
				advice = "upgrade before that date, which renews the certificate, or " + advice
			}
			found = append(found, finding(Warning, "%s expires on %s", e.Subject, date(at)).advise("%s", advice))
		}
	}
	return orPassed(found, "the first certificate of a server, a worker or a CA expires on %s", date(first))
}

// advice returns the remedy for a certificate that expires too early.
func (e Expiry) advice(now time.Time) string {
	var (
		page    = model.Manual + "operate/certificates.md"
		workers = " (" + page + "#certificates-on-workers-expire-soon)"
		rotate  = "rotate the certificates with kubectl drover rotate"
	)
	switch {
	case e.CA:
		return "replace the CA first: neither Drover nor RKE2 renews a CA"
	case !e.Worker:
		return "renew the certificates first (" + page + ")"
	case !e.At.Value.After(now):
		return "restart rke2-agent on the host, or delete the Machine" + workers
	case e.RenewalLacks != "":
		return "set " + e.RenewalLacks + ", so that Drover restarts the worker in time, or " + rotate + workers
	default:
		return "let Drover restart the worker when the renewal is due and a maintenance window allows it, or " + rotate + workers
	}
}

func date(t time.Time) string { return t.UTC().Format(time.DateOnly) }
