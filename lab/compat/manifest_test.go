package compat

import (
	"maps"
	"slices"
	"strings"
	"testing"

	. "github.com/onsi/gomega"
	"golang.org/x/text/encoding/unicode"
)

const oneConfig = `{"apiVersion": "bootstrap.cluster.x-k8s.io/v1beta2", "kind": "RKE2Config", "metadata": {"name": "ä"}}`

func inUTF16(order unicode.Endianness, mark unicode.BOMPolicy) string {
	text, _ := unicode.UTF16(order, mark).NewEncoder().String(oneConfig + "\r\n")
	return text
}

func TestEveryFormOfAManifestIsChecked(t *testing.T) {
	exported := strings.Replace(oneConfig, `"name"`, `"uid": "1", "resourceVersion": "2", "ownerReferences": [{}], "name"`, 1)
	files := map[string]string{
		"a.YAML": oneConfig, "a.Yml": oneConfig, "a.json": oneConfig, "mark.yaml": "\ufeff" + oneConfig,
		"little.yaml": inUTF16(unicode.LittleEndian, unicode.UseBOM), "big.yaml": inUTF16(unicode.BigEndian, unicode.UseBOM),
		"list.yaml":   "apiVersion: v1\nkind: List\nitems:\n- " + exported,
		"typed.yaml":  "apiVersion: bootstrap.cluster.x-k8s.io/v1beta2\nkind: RKE2ConfigList\nitems:\n- " + oneConfig,
		"nested.yaml": "apiVersion: v1\nkind: List\nitems:\n- {apiVersion: v1, kind: List, items: [" + oneConfig + "]}",
	}
	samples, g := folder(t, files), NewWithT(t)
	for name := range files {
		g.Expect(samples).To(HaveKey(name))
		s := samples[name]
		g.Expect(s.unreadable).NotTo(HaveOccurred(), name)
		g.Expect(s.ignored).To(BeFalse(), name)
		g.Expect(s.objects).To(HaveLen(1), name)
		g.Expect(s.objects[0].Object["metadata"]).To(Equal(map[string]any{"name": "ä", "namespace": s.name}), name)
	}
}

func TestFileThatCannotBeReadFails(t *testing.T) {
	files := map[string]string{
		"syntax.yaml": "a: b: c\n", "tabs.yaml": "kind: 'RKE2Config'\nspec:\n\ta: b\n", "second.yaml": oneConfig + "\n---\n[\n",
		"no-mark.yaml": inUTF16(unicode.LittleEndian, unicode.IgnoreBOM), "sequence.yaml": "- " + oneConfig,
		"group.yaml": strings.Replace(oneConfig, "bootstrap", "boostrap", 1), "key.yaml": strings.Replace(oneConfig, `"kind"`, `"Kind"`, 1),
		"no-version.yaml": "kind: RKE2Config\n", "no-name.yaml": strings.Replace(oneConfig, "ä", "", 1),
		"k/kustomization.yaml": "resources: [missing.yaml]\n", "chart/templates/a.yaml": "kind: RKE2Config\n{{- if .Values.a }}\n  a: b: c\n",
	}
	others := map[string]string{
		"map.yaml": "apiVersion: v1\nkind: ConfigMap\nmetadata: {generateName: a}\n", "values.yml": "replicas: 3\n", "empty.yaml": "# nothing\n", "patch.yaml": "- op: add\n",
		"chart/Chart.yaml": "name: a\n", "chart/templates/b.yaml": "{{- if .Values.a }}\n  a: b: c\n", "README.md": "a: b: c", ".git/x.yaml": "a: b: c",
	}
	maps.Copy(others, files)
	chosen, err := choose(slices.Collect(maps.Values(folder(t, others))), Options{})
	g := NewWithT(t)
	g.Expect(err).NotTo(HaveOccurred())
	var names []string
	for _, s := range chosen {
		names = append(names, s.path)
		g.Expect(printTable(&strings.Builder{}, []row{(&runner{}).checkOne(t.Context(), s)})).To(BeFalse(), s.path)
	}
	g.Expect(names).To(ConsistOf(slices.Collect(maps.Keys(files))))
}

func TestSelectionOfNothingFails(t *testing.T) {
	g := NewWithT(t)
	_, err := choose([]*sample{{path: "a.yaml", ignored: true}}, Options{})
	g.Expect(err).To(MatchError(ContainSubstring("no samples")))
	_, err = choose([]*sample{{path: "a.yaml"}}, Options{Only: []string{"a.yaml", "typo"}})
	g.Expect(err).To(MatchError(ContainSubstring(`"typo"`)))
}
