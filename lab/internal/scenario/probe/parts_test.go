package probe

import (
	"slices"
	"testing"

	"k8s.io/apimachinery/pkg/util/json"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"

	bootstrapv1 "github.com/drover-project/drover/api/bootstrap/v1beta2"
	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/lab/internal/scenario/timeline"
)

func TestAMachineAndItsSpecHaveTheSameParts(t *testing.T) {
	m := &clusterv1.Machine{}
	m.Annotations = map[string]string{controlplanev1.ServerConfigurationAnnotation: `{"kubeAPIServer":{}}`}
	recorded := recordedParts(m, &bootstrapv1.RKE2Config{})
	for text, want := range map[string][]string{
		`{"replicas":3,"gzipUserData":false,"agentConfig":{"format":"cloud-config","kubelet":{}}}`: nil,
		`{"version":"v1"}`:                                         {timeline.PartVersion},
		`{"preRKE2Commands":["true"]}`:                             {timeline.PartConfig},
		`{"serverConfig":{"kubeAPIServer":{"extraArgs":["v=1"]}}}`: {timeline.PartServerConfig},
	} {
		var spec map[string]any
		if err := json.Unmarshal([]byte(text), &spec); err != nil {
			t.Fatal(err)
		}
		var got []string
		for _, e := range recorded.since(desiredParts(spec), timeline.Event{}) {
			got = append(got, e.Object)
		}
		if !slices.Equal(got, want) {
			t.Errorf("%s: got %v", text, got)
		}
	}
}
