package reference

import (
	"go/ast"
	"os"
	"path"
	"regexp"
	"strings"
	"testing"

	. "github.com/onsi/gomega"
	"github.com/prometheus/client_golang/prometheus"
	"sigs.k8s.io/controller-runtime/pkg/metrics"
)

// notReported are names that Drover has or reads, and does not report, with their origin.
var notReported = map[string]string{
	"condition BootstrapExecSucceeded":          "infrastructure providers",
	"condition ControlPlaneInitialized":         "Cluster API",
	"condition DrainingSucceeded":               "Cluster API",
	"condition HealthCheckSucceeded":            "Cluster API",
	"condition NodeReady":                       "Cluster API",
	"condition RemediationAllowed":              "Cluster API",
	"reason NodeReadyUnknown":                   "Cluster API",
	"condition VolumeDetachSucceeded":           "Cluster API",
	"reason WaitingForPreDrainHook":             "Cluster API",
	"reason WaitingForPreTerminateHook":         "Cluster API",
	"reason WaitingForReplicasSet":              "Cluster API",
	"event ControlPlaneUnhealthy":               "CAPRKE2",
	"condition PreTerminateDeleteHookSucceeded": "Cluster API",
	"reason NotSucceeded":                       "infrastructure providers",
}

func mustReadSource(t *testing.T) *source {
	t.Helper()
	s, err := readSource(root)
	NewWithT(t).Expect(err).NotTo(HaveOccurred())
	return s
}

func mustRender(t *testing.T, s *source, page string) string {
	t.Helper()
	text, err := fromTemplate(s, page)
	NewWithT(t).Expect(err).NotTo(HaveOccurred())
	return text
}

// reportedNames returns the conditions, reasons and events of all releases and of today's constants, as in "reason Held".
func reportedNames(t *testing.T, s *source) []string {
	t.Helper()
	g := NewWithT(t)
	released, err := os.ReadFile("../surface/released.txt")
	g.Expect(err).NotTo(HaveOccurred())
	names := regexp.MustCompile(`(?m)^(condition|reason|event) \w+$`).FindAllString(string(released), -1)
	g.Expect(names).To(ContainElements("condition Available", "reason Held", "event Waiting"))
	for _, f := range s.files {
		for _, d := range f.constants {
			kind := regexp.MustCompile(`(Condition|Reason|Event)$`).FindString(d.name)
			isPublic := path.Base(f.pkg) == "v1beta2" && kind != ""
			if isPublic || kind == "Event" {
				value, err := s.valueOf(d)
				g.Expect(err).NotTo(HaveOccurred())
				names = append(names, strings.ToLower(kind)+" "+value)
			}
		}
	}
	return names
}

func TestEveryConditionReasonAndEventIsDescribed(t *testing.T) {
	s := mustReadSource(t)
	page := mustRender(t, s, "docs/reference/conditions.md")
	_, events, _ := strings.Cut(page, "\n## Events\n")
	for _, item := range reportedNames(t, s) {
		kind, name, _ := strings.Cut(item, " ")
		described := map[string]bool{
			"condition": strings.Contains(page, "\n### "+name+"\n"),
			"reason":    strings.Contains(page, "| `"+name+"` |"),
			"event":     strings.Contains(events, "| `"+name+"` |"),
		}
		if !described[kind] && notReported[item] == "" {
			t.Errorf("the page lacks the %s: see the comments of its neighbors for the format", item)
		}
	}
}

// A literal has no comment for the page.
func TestReasonsOfEventsAreConstants(t *testing.T) {
	const reason = 3 // after the two objects and the type
	for _, f := range mustReadSource(t).files {
		for node := range ast.Preorder(f.tree) {
			call, ok := node.(*ast.CallExpr)
			if !ok {
				continue
			}
			if method, ok := call.Fun.(*ast.SelectorExpr); ok && method.Sel.Name == "Eventf" {
				if literal, ok := call.Args[reason].(*ast.BasicLit); ok {
					t.Errorf("%s: declare a constant for the event %s", f.name, literal.Value)
				}
			}
		}
	}
}

func TestEveryRegisteredMetricIsDescribed(t *testing.T) {
	g, page := NewWithT(t), mustRender(t, mustReadSource(t), "docs/operate/metrics.md")
	registry, ok := metrics.Registry.(prometheus.Collector)
	g.Expect(ok).To(BeTrue())
	var names []string
	for _, d := range descriptionsOf(registry) {
		if name := regexp.MustCompile(`"(drover_\w+)"`).FindStringSubmatch(d.String()); name != nil {
			names = append(names, name[1])
			g.Expect(strings.Contains(page, "| `"+name[1]+"` |")).To(BeTrue(), name[1])
		}
	}
	g.Expect(names).To(ContainElement("drover_settled"))
}
