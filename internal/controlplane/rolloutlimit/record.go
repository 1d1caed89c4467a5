package rolloutlimit

import (
	"context"
	"encoding/json"
	"fmt"
	"maps"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/management/optimistic"
	"github.com/drover-project/drover/internal/management/scope"
	"github.com/drover-project/drover/internal/wave"
)

// storedRecord returns the record of a control plane, with the revision zero for none. The status comes first: a Git tool
// can remove the annotation, or write an old value back.
func storedRecord(cp *controlplanev1.RKE2ControlPlane) wave.Record {
	text, exists := cp.Annotations[controlplanev1.WaveRecordAnnotation]
	if status := cp.Status.Wave; status != nil {
		text, exists = status.Record, true
	}
	var r wave.Record
	if err := json.Unmarshal([]byte(text), &r); err != nil || r.Revision < 1 {
		return wave.Record{HasGap: exists}
	}
	return r
}

// firstRecord returns the record of a control plane that has none, as if Drover had seen the spec of its servers.
func firstRecord(spec, running wave.Settings, generation int64, wasUnreadable bool) wave.Record {
	before := maps.Clone(spec)
	maps.Copy(before, running)
	r := wave.NewRecord(before, generation)
	r.HasGap = wasUnreadable
	return r
}

// store writes the record where it differs, and updates the scope.
func store(ctx context.Context, c client.Client, s *scope.Scope, r wave.Record) error {
	data, err := json.Marshal(r)
	if err != nil {
		return fmt.Errorf("failed to encode the record of waves: %w", err)
	}
	status := controlplanev1.WaveStatus{Revision: r.Revision, Record: string(data)}
	if old := s.ControlPlane.Status.Wave; old == nil || *old != status {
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
