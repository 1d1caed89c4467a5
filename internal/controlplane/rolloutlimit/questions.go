package rolloutlimit

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"math"
	"slices"
	"strings"
	"time"

	"sigs.k8s.io/controller-runtime/pkg/client"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/management/optimistic"
	"github.com/drover-project/drover/internal/management/scope"
	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/wave"
)

const (
	// questionInterval is how often a question to other shards is renewed.
	questionInterval = model.FailureAfter / 4
	// maxShards is the number of other shards that a fleet answers, and maxText the length of a text in a report.
	maxShards, maxText = 100, 1024
)

// questions has the control plane that asks, by the value of wave.Report.Asks.
type questions map[string]*entry

// add keeps the latest wave, whose question covers all others.
func (all questions) add(question string, e *entry) {
	if first := all[question]; first == nil || cmp.Or(cmp.Compare(e.Wave, first.Wave), cmp.Compare(first.Name, e.Name)) > 0 {
		all[question] = e
	}
}

func (all questions) concern(e *entry) bool {
	asker := all[wave.Everyone]
	return all[e.Name] != nil || (asker != nil && e.Wave < asker.Wave)
}

// converse decides which control planes of a fleet ask other shards for new reports, and which ones answer. One question
// stands for all control planes that wait for the same, so the number of writes does not grow with them.
func (q *Queue) converse(c *census, now time.Time) (wake []client.ObjectKey) {
	own, others := q.questionsOf(c)
	q.each(c.all, func(l *listed) {
		cp, e := l.cp, l.e
		if !q.covers(cp) {
			if own.concern(e) && !e.Passed {
				e.other.askedSince = cmp.Or(e.other.askedSince, now)
			} else if !e.IsSilent {
				e.other.askedSince = time.Time{}
			}
			return
		}
		asks := questionOf(e)
		if own[asks] != e {
			asks = ""
		}
		isRenewed := asks != "" && now.Sub(e.askedAt) >= questionInterval
		if asks != e.Asks || isRenewed || others.concern(e) {
			e.Asks = asks
			e.askedAt = now
			e.mustReport = true
			wake = append(wake, client.ObjectKeyFromObject(cp))
		}
	})
	return wake
}

// questionOf returns what a control plane needs to hear, empty for nothing.
func questionOf(e *entry) string {
	switch h := e.result.Hold; {
	case e.Paused:
		return ""
	case e.Ready && (h.Reason == wave.LastLook || h.Reason == wave.Unconfirmed):
		return wave.Everyone
	case h.Shard != "" && h.Reason > wave.LastLook:
		return h.Blocker
	default:
		return ""
	}
}

// questionsOf returns the questions of this shard, and the new ones of the other shards.
func (q *Queue) questionsOf(c *census) (own, others questions) {
	own, others = questions{}, questions{}
	firstOfOthers := int64(math.MaxInt64)
	q.each(c.all, func(l *listed) {
		e := l.e
		if q.covers(l.cp) {
			own.add(questionOf(e), e)
			return
		}
		firstOfOthers = min(firstOfOthers, e.Wave)
		if e.other.isNew {
			others.add(e.Asks, e)
		}
		e.other.isNew = false
	})
	q.locked(func() {
		if asker := own[wave.Everyone]; asker != nil && asker.Wave <= firstOfOthers {
			delete(own, wave.Everyone)
		}
	})
	return own, others
}

// reportOf returns the value of status.wave.report, which is the stored one unless there is news or a question.
func (q *Queue) reportOf(cp *controlplanev1.RKE2ControlPlane, e *entry) (string, error) {
	if q.WatchFilter == "" {
		return "", nil
	}
	r := e.Report(q.WatchFilter, q.fleets[e.fleet].heard())
	for _, text := range []*string{&r.Detail, &r.LastRestart} {
		*text = strings.ToValidUTF8((*text)[:min(len(*text), maxText)], "")
	}
	var stored wave.Report
	if status := cp.Status.Wave; !e.mustReport && status != nil && json.Unmarshal([]byte(status.Report), &stored) == nil {
		same := r
		same.Stamp = stored.Stamp
		if data, err := json.Marshal(same); err == nil && string(data) == status.Report {
			return status.Report, nil
		}
	}
	e.mustReport = false
	data, err := json.Marshal(r)
	if err != nil {
		return "", fmt.Errorf("failed to encode the report for other shards: %w", err)
	}
	return string(data), nil
}

// heard returns the value of wave.Report.Heard. The census may be nil.
func (c *census) heard() map[string]time.Time {
	if c == nil {
		return nil
	}
	out := map[string]time.Time{}
	for _, name := range slices.Sorted(maps.Keys(c.shards)) {
		if at := c.shards[name].heard; !at.IsZero() && len(out) < maxShards {
			out[name] = at
		}
	}
	return out
}

// storeReport writes the report where it differs, and updates the scope. The record must be stored.
func storeReport(ctx context.Context, c client.Client, s *scope.Scope, report string) error {
	if s.ControlPlane.Status.Wave.Report == report {
		return nil
	}
	cp := s.ControlPlane.DeepCopy()
	cp.Status.Wave.Report = report
	if err := c.Status().Patch(ctx, cp, optimistic.From(s.ControlPlane)); err != nil {
		return fmt.Errorf("failed to update status.wave.report: %w", err)
	}
	s.ControlPlane = cp
	return nil
}
