package manager

import (
	"strings"
	"testing"

	"github.com/go-logr/logr"
	. "github.com/onsi/gomega"
	"k8s.io/apimachinery/pkg/api/meta"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/management/record"
)

// A manager that is newer than the CustomResourceDefinitions keeps what the definitions allow.
func TestInstalledOperations(t *testing.T) {
	for kinds, want := range map[string][]record.Kind{
		"":                                      nil,
		"RKE2Restore RKE2Rotation":              nil,
		"RKE2Snapshot RKE2Restore":              {record.Restores},
		"RKE2Snapshot RKE2Restore RKE2Rotation": {record.Restores, record.Rotations},
	} {
		mapper := meta.NewDefaultRESTMapper(nil)
		for kind := range strings.FieldsSeq(kinds) {
			mapper.Add(controlplanev1.GroupVersion.WithKind(kind), meta.RESTScopeNamespace)
		}
		NewWithT(t).Expect(installed(mapper, logr.Discard())).To(Equal(want), kinds)
	}
}
