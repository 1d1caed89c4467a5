package rollout

import (
	"strings"
	"testing"

	"github.com/drover-project/drover/lab/internal/scenario/harness"
)

func TestSpecObjects(t *testing.T) {
	objects := foundingSpec().Objects()
	var kinds []string
	for _, o := range objects {
		kinds = append(kinds, o.GetObjectKind().GroupVersionKind().Kind)
		if o.GetNamespace() != harness.Namespace || o.GetName() == "" {
			t.Errorf("%T without name or namespace", o)
		}
	}
	want := "Cluster LabCluster LabMachineTemplate RKE2ControlPlane LabMachineTemplate RKE2ConfigTemplate MachineDeployment"
	if got := strings.Join(kinds, " "); got != want {
		t.Errorf("kinds %s", got)
	}
	if n := len((harness.Spec{Name: "x", Servers: 1, Version: harness.VersionOld}).Objects()); n != 4 {
		t.Errorf("without workers: %d objects", n)
	}
}
