package templates

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"

	. "github.com/onsi/gomega"
	utilyaml "sigs.k8s.io/cluster-api/util/yaml"

	"github.com/drover-project/drover/test/support/need"
)

// marker is a value that YAML leaves alone.
const marker = "markerofthevariable"

var (
	// notText are values that YAML takes for a number, a truth value or nothing.
	notText = []string{"100", "0123", "1e3", "yes", "null", "fd00::"}
	// withSigns are values with characters that have a meaning in YAML or for envsubst.
	withSigns = []string{
		"datastore1 #2", "a: b", "*/Resources", "- a", "[a]", "{a}", "&a", "!a", "|", "---", "%a", "@a",
		`a"b`, `"a"`, "a'b", "'a'", `DOMAIN\name`, `a\`, "$a", "$$", "${CLUSTER_NAME}", "Zürich 1", "a ",
	}
	// withoutSigns matches the variables whose valid values have no quote and no backslash. All others are free text.
	withoutSigns = regexp.MustCompile(`^(CLUSTER_NAME|NAMESPACE|KUBERNETES_VERSION|S3_\w+|VIP_NETWORK_INTERFACE|VSPHERE_SERVER|SSH_HOST_\d|SSH_USER)$|` +
		`_(CIDR|IP|ID|B64|IMAGE|REGION|TYPE|THUMBPRINT|NAMESERVERS|URL|CHECKSUM|FORMAT|MODE|HOST_POOL)$`)
	// notQuoted matches the variables that are numbers or truth values.
	notQuoted = regexp.MustCompile(`_(COUNT|SURGE|UNAVAILABLE|REUSE)$`)
)

// clusterctl replaces variables as text, before it reads the YAML.
func TestValuesArriveUnchanged(t *testing.T) {
	need.Time(t)
	for _, name := range clusterTemplates(t) {
		for variable := range variablesOf(t, name) {
			if notQuoted.MatchString(variable) {
				continue
			}
			t.Run(name+"/"+variable, func(t *testing.T) {
				with := func(value string) []any {
					return plain(readWith(t, name, map[string]string{"S3_BUCKET": "backups", variable: value}))
				}
				marked := with(marker)
				NewWithT(t).Expect(fmt.Sprint(marked)).To(ContainSubstring(marker), "the variable has no effect")
				for _, value := range samples(variable) {
					expectReplaced(t, marked, with(value), value)
				}
			})
		}
	}
}

func samples(variable string) []string {
	switch {
	case withoutSigns.MatchString(variable):
		return notText
	case strings.HasSuffix(variable, "PASSWORD"):
		return slices.Concat(notText, withSigns, []string{" a"})
	}
	return slices.Concat(notText, withSigns)
}

func plain(list objects) []any {
	var all []any
	for _, object := range list {
		all = append(all, object.Object)
	}
	return all
}

// expectReplaced fails unless got is marked with the value instead of the marker, also in YAML inside of strings.
func expectReplaced(t *testing.T, marked, got any, value string) {
	t.Helper()
	g := NewWithT(t)
	switch marked := marked.(type) {
	case map[string]any:
		g.Expect(got).To(And(BeAssignableToTypeOf(marked), HaveLen(len(marked))), "with the value %s", value)
		for key := range marked {
			expectReplaced(t, marked[key], got.(map[string]any)[key], value)
		}
	case []any:
		g.Expect(got).To(And(BeAssignableToTypeOf(marked), HaveLen(len(marked))), "with the value %s", value)
		for i := range marked {
			expectReplaced(t, marked[i], got.([]any)[i], value)
		}
	case string:
		g.Expect(got).To(Equal(strings.ReplaceAll(marked, marker, value)))
		if !strings.Contains(marked, "\n") {
			return
		}
		if nested, err := utilyaml.ToUnstructured([]byte(marked)); err == nil {
			expectReplaced(t, plain(nested), plain(parse(t, got.(string))), value)
		}
	}
}
