package restart_test

import (
	"encoding/json"
	"testing"

	. "github.com/onsi/gomega"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/restart"
)

// A new manager continues the restart that a released one has recorded, and the other way around.
func TestPurposesOfReleasedRecords(t *testing.T) {
	g := NewWithT(t)
	for end, want := range map[string]model.RestartPurpose{
		``:                                 model.ForChange,
		`,"restart":{"certificates":true}`: model.ForChange,
		`,"restart":{"certificates":true},"onlyRestart":true`:                   model.ForRenewal,
		`,"restart":{"mark":"r-1","certificates":true},"onlyRestart":true`:      model.ForRotation,
		`,"restart":{"mark":"r-1","keys":"reload"},"onlyRestart":true`:          model.ForRotation,
		`,"restart":{"mark":"r-1","tokenHash":"ab"},"onlyRestart":true`:         model.ForRotation,
		`,"restart":{"reboot":"2026-12-01T10:00:00Z"},"onlyRestart":true`:       model.ForReboot,
		`,"restart":{"restore":"back","snapshot":"/a"},"onlyRestart":true`:      model.ForRestore,
		`,"restart":{"restore":"to-another-release","snapshot":"/snapshots/a"}`: model.ForRestore,
	} {
		text := `{"id":"a","step":"Prepare","state":"Running","version":"v1.36.3+rke2r1","digest":"d","healthTimeoutSeconds":600` + end + `}`
		m := &clusterv1.Machine{}
		m.Annotations = map[string]string{controlplanev1.ChangeAnnotation: text}
		r, _ := restart.RecordOf(m)
		g.Expect(r.Purpose()).To(Equal(want), text)
		g.Expect(json.Marshal(r)).To(BeEquivalentTo(text))
	}
}
