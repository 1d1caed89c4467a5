package export

import (
	"os"
	"reflect"
	"regexp"
	"strings"
	"testing"

	. "github.com/onsi/gomega"
	corev1 "k8s.io/api/core/v1"

	bootstrapv1 "github.com/drover-project/drover/api/bootstrap/v1beta2"
	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
)

// A new reference in the API must not be missing in exports.
func TestEveryReferenceOfTheAPIHasAKind(t *testing.T) {
	kinds := map[string]string{}
	var walk func(name string, of reflect.Type)
	walk = func(name string, of reflect.Type) {
		switch kind := of.Kind(); {
		case of == reflect.TypeFor[corev1.ObjectReference](), of == reflect.TypeFor[bootstrapv1.FileSourceRef]():
			kinds[name] = kindByField(name).Kind
		case kind == reflect.Pointer, kind == reflect.Slice, kind == reflect.Map:
			walk(name, of.Elem())
		case kind == reflect.Struct && strings.Contains(of.PkgPath(), "drover"):
			for field := range of.Fields() {
				name, _, _ := strings.Cut(field.Tag.Get("json"), ",")
				walk(name, field.Type)
			}
		}
	}
	walk("spec", reflect.TypeFor[controlplanev1.RKE2ControlPlaneSpec]())
	NewWithT(t).Expect(kinds).To(Equal(map[string]string{
		"secret": "Secret", "authSecret": "Secret", "tlsConfigSecret": "Secret", "endpointCAsecret": "Secret", "s3CredentialSecret": "Secret",
		"auditPolicySecret": "Secret", "externalDatastoreSecret": "Secret", "encryptionKeySecret": "Secret",
		"configMap": "ConfigMap", "resolvConf": "ConfigMap", "imageCredentialProviderConfigMap": "ConfigMap",
		"cloudProviderConfigMap": "ConfigMap", "manifestsConfigMapReference": "ConfigMap",
	}))
}

// A new setting in an annotation must not be taken for a record.
func TestAnnotationsOfUsersStay(t *testing.T) {
	g := NewWithT(t)
	page, err := os.ReadFile("../../../docs/reference/annotations.md")
	g.Expect(err).NotTo(HaveOccurred())
	_, section, _ := strings.Cut(string(page), "## Annotations that you set")
	section, _, _ = strings.Cut(section, "\n## ")
	rows := regexp.MustCompile("(?m)^\\| `([^`]+)` \\| [^|]*(?:control plane|MachineDeployment|RKE2Config)").FindAllStringSubmatch(section, -1)
	g.Expect(len(rows)).To(BeNumerically(">=", 10))
	for _, row := range rows {
		g.Expect(isRecord(row[1])).To(BeFalse(), "add %s to lastingSettings", row[1])
	}
}
