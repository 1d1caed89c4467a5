package controlplane

import (
	"sync"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/controlplane/report"
	"github.com/drover-project/drover/internal/model"
)

// probeSuccesses has the time of the last successful probe, by namespace.
var probeSuccesses sync.Map

func TestProbeDoesNotExtendTheGrace(t *testing.T) {
	w := newWorld(t)
	w.joinedServer()
	w.awaitCondition(controlplanev1.AvailableCondition, metav1.ConditionTrue)
	start := time.Now()
	onlyProbe := func(after time.Duration) {
		seen.show(w.namespace, func(s *model.Observation) {
			s.Now = start.Add(after)
			probeSuccesses.Store(w.namespace, s.Now)
			// The status shows which observation was the last.
			s.Cluster.Certificates = model.Unknown[bool](after.String(), s.Now)
		})
		w.poke(after.String())
		w.awaitCondition(controlplanev1.CertificatesAvailableCondition, metav1.ConditionUnknown, after.String())
	}
	onlyProbe(time.Hour)
	w.awaitCondition(controlplanev1.AvailableCondition, metav1.ConditionTrue)
	onlyProbe(time.Hour + report.ContactGrace)
	w.awaitCondition(controlplanev1.AvailableCondition, metav1.ConditionUnknown, "unreachable since")
}
