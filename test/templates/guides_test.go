package templates

import (
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"text/template"

	jsonpatch "github.com/evanphx/json-patch/v5"
	. "github.com/onsi/gomega"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	"sigs.k8s.io/yaml"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/webhook/admission/controlplane"
	"github.com/drover-project/drover/test/support/pages"
)

var (
	// namesObject matches a command with an object of the cluster demo: its kind, its name, and a merge patch if it has one.
	namesObject = regexp.MustCompile(`kubectl [^\n|]*?\b(cluster|rke2controlplane|machinedeployment|machinehealthcheck|rke2configtemplate)s?` +
		`[ /](demo[\w-]*)(?: --type=merge[\s\\]+(?:-p|--patch) '([^']+)')?`)
	createsSecret = regexp.MustCompile(`kubectl create secret \w+ (demo[\w-]*)`)
)

// inGuides returns the matches of a pattern in the pages of the manual.
func inGuides(t *testing.T, pattern *regexp.Regexp) [][]string {
	t.Helper()
	g := NewWithT(t)
	var found [][]string
	for _, directory := range []string{".", "operate", "reference", "platforms"} {
		files, err := filepath.Glob(filepath.Join(manual, directory, "*.md"))
		g.Expect(err).NotTo(HaveOccurred())
		for _, file := range files {
			text, err := os.ReadFile(file)
			g.Expect(err).NotTo(HaveOccurred())
			found = append(found, pattern.FindAllStringSubmatch(string(text), -1)...)
		}
	}
	g.Expect(found).NotTo(BeEmpty())
	return found
}

func (o objects) index(kind, name string) int {
	return slices.IndexFunc(o, func(object unstructured.Unstructured) bool {
		return strings.EqualFold(object.GetKind(), kind) && object.GetName() == name
	})
}

func TestCommandsOfGuidesFitTheTemplates(t *testing.T) {
	commands, secrets := inGuides(t, namesObject), inGuides(t, createsSecret)
	forEachPlatform(t, func(t *testing.T, name string) {
		all := readWith(t, name, withBucket)
		for _, command := range commands {
			switch i := all.index(command[1], command[2]); {
			case i < 0:
				t.Errorf("the template has no such object: %s", command[0])
			case command[3] != "":
				expectPatchWorks(t, all[i], command[3])
			}
		}
		for _, command := range secrets {
			if all.index("Secret", command[1]) >= 0 {
				t.Errorf("the template already has this Secret: %s", command[0])
			}
		}
	})
}

func expectPatchWorks(t *testing.T, object unstructured.Unstructured, text string) {
	t.Helper()
	g := NewWithT(t)
	patch, err := yaml.YAMLToJSON([]byte(text))
	g.Expect(err).NotTo(HaveOccurred(), text)
	data, err := object.MarshalJSON()
	g.Expect(err).NotTo(HaveOccurred())
	data, err = jsonpatch.MergePatch(data, patch)
	g.Expect(err).NotTo(HaveOccurred(), text)
	switch object.GetKind() {
	case "RKE2ControlPlane":
		cp := &controlplanev1.RKE2ControlPlane{}
		g.Expect(yaml.UnmarshalStrict(data, cp)).To(Succeed(), text)
		controlplane.Default(&cp.Spec)
		g.Expect(controlplane.Validate(nil, cp, nil).Errors).To(BeEmpty(), text)
	case "MachineDeployment":
		g.Expect(yaml.UnmarshalStrict(data, &clusterv1.MachineDeployment{})).To(Succeed(), text)
	case "Cluster":
		g.Expect(yaml.UnmarshalStrict(data, &clusterv1.Cluster{})).To(Succeed(), text)
	default:
		t.Errorf("no check for a patch of %s", object.GetKind())
	}
}

// Without a template for names, Cluster API adds a random end.
func TestClassNamesObjectsAsTheGuidesDo(t *testing.T) {
	g := NewWithT(t)
	class := only[clusterv1.ClusterClass](t, read(t, exampleClass), "ClusterClass").Spec
	cluster := only[clusterv1.Cluster](t, read(t, topology), "Cluster")
	data := map[string]map[string]string{
		"cluster":           {"name": cluster.Name},
		"machineDeployment": {"topologyName": cluster.Spec.Topology.Workers.MachineDeployments[0].Name},
	}
	for want, text := range map[string]string{
		"demo": class.ControlPlane.Naming.Template, "demo-workers": class.Workers.MachineDeployments[0].Naming.Template,
	} {
		var name strings.Builder
		g.Expect(template.Must(template.New(want).Parse(text)).Execute(&name, data)).To(Succeed())
		g.Expect(name.String()).To(Equal(want))
	}
}

func TestRunbookShowsTheHealthCheckOfTheTemplates(t *testing.T) {
	block := pages.Read(t, filepath.Join(manual, "operate", "unhealthy-servers.md")).Take(t, "Replace unhealthy servers automatically", "kind:")
	shown, all := parse(t, block.Text)[0], read(t, lab)
	i := all.index(shown.GetKind(), shown.GetName())
	NewWithT(t).Expect(i).To(BeNumerically(">=", 0), "a second check would select the same Machines")
	NewWithT(t).Expect(shown.Object["spec"]).To(Equal(all[i].Object["spec"]))
}
