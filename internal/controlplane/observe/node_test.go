package observe

import (
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/management/scope"
	"github.com/drover-project/drover/internal/model"
)

func TestOutdatedAnnotationsOfANode(t *testing.T) {
	w := workloadView{nodes: map[string]*corev1.Node{"n": {ObjectMeta: metav1.ObjectMeta{Annotations: map[string]string{"a": "1", "own": "2"}}}}}
	for name, c := range map[string]struct {
		wanted   map[string]string
		outdated bool
	}{
		"none":          {},
		"present":       {wanted: map[string]string{"a": "1"}},
		"another value": {wanted: map[string]string{"a": "2"}, outdated: true},
		"missing":       {wanted: map[string]string{"a": "1", "b": ""}, outdated: true},
	} {
		s, m := &scope.Scope{ControlPlane: &controlplanev1.RKE2ControlPlane{}}, model.Machine{NodeName: "n"}
		s.ControlPlane.Spec.AgentConfig.NodeAnnotations = c.wanted
		nodeFacts(s, w, &m)
		if m.Node.Value.AnnotationsOutdated != c.outdated {
			t.Errorf("%s: %+v", name, m.Node)
		}
	}
}
