package rolloutlimit

import (
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/management/optimistic"
	"github.com/drover-project/drover/internal/management/scope"
	"github.com/drover-project/drover/internal/wave"
)

// storedRecord returns the record of a control plane, with the revision zero for none. The status comes first: a Git tool
// can remove the annotation, or write an old value back.
func storedRecord(cp *controlplanev1.RKE2ControlPlane, now time.Time) wave.SettingsRecord {
	text, exists := cp.Annotations[controlplanev1.WaveRecordAnnotation]
	if status := cp.Status.Wave; status != nil {
		text = status.Record
		exists = true
	}
	r, isValid := wave.Parse(text, now)
	if exists && !isValid {
		r.GapAt = now
	}
	return r
}

// firstRecord returns the record of a control plane that has none, as if Drover had seen the spec of its servers.
func firstRecord(cp *controlplanev1.RKE2ControlPlane, spec wave.Settings, seen wave.Sample, gapAt time.Time) wave.SettingsRecord {
	before, created := maps.Clone(spec), time.Time{}
	maps.Copy(before, seen.Running)
	if !scope.Initialized(cp) {
		created = seen.At
	}
	r := wave.NewRecord(before, cp.Generation, created)
	r.GapAt = gapAt
	return r
}

// NoteEdit sees each edit of a control plane. A reconcile sees only the last one, and would take two edits that change
// no server for a change and its rollback.
func (q *Queue) NoteEdit(before, after *controlplanev1.RKE2ControlPlane) {
	if q.Soak == 0 || !q.covers(after) {
		return
	}
	if after.Generation != before.Generation+1 || ChangeOf(before) != ChangeOf(after) {
		return
	}
	q.mu.Lock()
	defer q.mu.Unlock()
	q.entry(after).harmless = append(q.entry(after).harmless, after.Generation)
}

// seeGeneration records a gap if a spec may have come and gone. For example, the record has generation 4 and the control
// plane has 6: unless 5 or 6 changed no setting, 5 may have been a bad change that 6 has rolled back.
func (m *member) seeGeneration(generation int64, now time.Time) {
	edits, later := generation-m.Record.Generation, m.harmless[:0]
	for _, g := range m.harmless {
		if g > generation {
			later = append(later, g)
		} else if g > m.Record.Generation {
			edits--
		}
	}
	m.Record.Generation = generation
	m.harmless = later
	if edits > 1 {
		// During a pause, a manager may have printed revisions that it has not stored. A pass for one of them must not
		// apply to another spec, so these numbers are skipped.
		m.Record.GapAt = now
		m.Record.Revision += edits
	}
}

// store writes the record where it differs, and updates the scope.
func store(ctx context.Context, c client.Client, s *scope.Scope, r wave.SettingsRecord) error {
	data, err := json.Marshal(r)
	if err != nil {
		return fmt.Errorf("failed to encode the record of waves: %w", err)
	}
	old := ptr.Deref(s.ControlPlane.Status.Wave, controlplanev1.WaveStatus{})
	status := controlplanev1.WaveStatus{Revision: r.Revision, Record: string(data), Report: old.Report}
	if old != status {
		cp := s.ControlPlane.DeepCopy()
		cp.Status.Wave = &status
		if err := c.Status().Patch(ctx, cp, optimistic.From(s.ControlPlane)); err != nil {
			return fmt.Errorf("failed to update status.wave: %w", err)
		}
		s.ControlPlane = cp
	}
	if s.ControlPlane.Annotations[controlplanev1.WaveRecordAnnotation] != status.Record {
		cp := s.ControlPlane.DeepCopy()
		metav1.SetMetaDataAnnotation(&cp.ObjectMeta, controlplanev1.WaveRecordAnnotation, status.Record)
		if err := c.Patch(ctx, cp, optimistic.From(s.ControlPlane)); err != nil {
			return fmt.Errorf("failed to update annotation %s: %w", controlplanev1.WaveRecordAnnotation, err)
		}
		s.ControlPlane = cp
	}
	return nil
}
