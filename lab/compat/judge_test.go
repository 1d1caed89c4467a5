package compat

import (
	"bytes"
	"strings"
	"testing"
	"time"

	. "github.com/onsi/gomega"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
)

func object(kind, name string, spec map[string]any) *unstructured.Unstructured {
	o := &unstructured.Unstructured{Object: map[string]any{"apiVersion": "v1", "kind": kind}}
	if strings.HasPrefix(kind, "RKE2") {
		o.SetAPIVersion(controlPlaneGroup + "/" + newVersion)
	}
	o.SetName(name)
	if spec != nil {
		o.Object["spec"] = spec
	}
	return o
}

func TestKubectlLinesArePairedWithObjects(t *testing.T) {
	g := NewWithT(t)
	namespace, cluster := object("Namespace", "a", nil), object("Cluster", "b", nil)
	objects := []*unstructured.Unstructured{namespace, cluster}
	g.Expect(paired("namespace/a created\ncluster.cluster.x-k8s.io/b unchanged\n", objects)).
		To(Equal([]outcome{{object: namespace, change: "created"}, {object: cluster, change: "unchanged"}}))
	for name, stdout := range map[string]string{"too few": "namespace/a created\n", "another": "namespace/a created\ncluster/c created\n"} {
		_, err := paired(stdout, objects)
		g.Expect(err).To(HaveOccurred(), name)
	}
}

func TestSentence(t *testing.T) {
	for stderr, want := range map[string]string{
		"The RKE2ControlPlane \"a\" is invalid: \n* spec.version: Required value\n* <nil>: Invalid value: null: some validation rules were not checked\n": "spec.version: Required value",
		"Error from server (Forbidden): error when creating \"STDIN\": admission webhook \"x.y\" denied the request: no\n":                                "no",
		"Warning: old\nError from server (BadRequest): error when creating \"STDIN\": strict decoding error: unknown field \"a\"\n":                       "strict decoding error: unknown field \"a\"",
	} {
		NewWithT(t).Expect(sentence(stderr)).To(Equal(want))
	}
	NewWithT(t).Expect(warningsOf("Warning: old\nWarning: old\nerror: x\n")).To(ConsistOf("old"))
}

func TestOnlyRefusalsWithoutAReasonAreFaults(t *testing.T) {
	ours, cluster := object("RKE2ControlPlane", "a", nil), object("Cluster", "a", nil)
	cluster.SetGroupVersionKind(clusterKind)
	for name, test := range map[string]struct {
		outcome      outcome
		fault, notes string
	}{
		"accepted":              {outcome{object: ours, change: "created"}, "", "^$"},
		"ours, no slip":         {outcome{object: ours, refusal: "no reason"}, "RKE2ControlPlane a refused: no reason", "^$"},
		"somebody else's":       {outcome{object: object("Other", "a", nil), refusal: "no reason"}, "", "Other a refused by its own provider: no reason"},
		"the Cluster":           {outcome{object: cluster, refusal: "no reason"}, "Cluster a refused: no reason", "^$"},
		"field that is nowhere": {outcome{object: ours, refusal: `unknown field "spec.a"`, onlyStrict: true}, "", "has no such field"},
	} {
		g, c := NewWithT(t), &check{sample: &sample{}, row: &row{}}
		g.Expect(c.judge(t.Context(), []outcome{test.outcome})).To(Succeed())
		g.Expect(strings.Join(c.row.faults, "\n")).To(Equal(test.fault), name)
		g.Expect(strings.Join(c.row.notes, "\n")).To(MatchRegexp(test.notes), name)
	}
}

func TestMending(t *testing.T) {
	reference := map[string]any{"kind": "A", "name": "a", "apiVersion": "x.y/v1"}
	o := object("Cluster", "a", map[string]any{"controlPlaneRef": reference})
	s := findSlip("spec.controlPlaneRef.apiGroup: Required value")
	want := map[string]any{"controlPlaneRef": map[string]any{"kind": "A", "name": "a", "apiGroup": "x.y"}}
	NewWithT(t).Expect(s.mended(o).Object["spec"]).To(Equal(want))
	NewWithT(t).Expect(reference).To(HaveKey("apiVersion"), "the sample itself was changed")
}

func TestAddTemplate(t *testing.T) {
	o := object("RKE2ControlPlane", "a", map[string]any{"infrastructureRef": map[string]any{"kind": "A", "name": "a", "apiVersion": "x.y/v1"}})
	s := findSlip("spec.machineTemplate.spec.infrastructureRef: Required value: machineTemplate.spec.infrastructureRef is required: set the kind")
	got := s.mended(o).Object["spec"].(map[string]any)["machineTemplate"]
	want := map[string]any{"spec": map[string]any{"infrastructureRef": map[string]any{"kind": "A", "name": "a", "apiGroup": "x.y"}}}
	NewWithT(t).Expect(got).To(Equal(want))
}

func TestRemovedVersion(t *testing.T) {
	refused := outcome{object: object("RKE2ControlPlane", "a", nil), refusal: `no matches for kind "RKE2ControlPlane"`}
	s := findSlip(refused.refusal)
	NewWithT(t).Expect(s.explained(refused)).To(ContainSubstring("has been removed"))
	NewWithT(t).Expect(s.mended(refused.object).GetAPIVersion()).To(Equal(controlPlaneGroup + "/" + oldVersion))
}

func TestDifference(t *testing.T) {
	before := map[string]any{"same": int64(1), "changed": "a", "gone": []any{"x"}, "empty": map[string]any{}}
	after := map[string]any{"same": int64(1), "changed": "b", "new": true}
	NewWithT(t).Expect(specDifference(before, after)).
		To(Equal("spec.changed: a became b; spec.gone: [x] became nothing; spec.new: nothing became true"))
	NewWithT(t).Expect(specDifference(before, before)).To(BeEmpty())
}

func TestTable(t *testing.T) {
	rows := []row{
		{file: "a/good.yaml", accepted: 9, objects: 9, controlPlanes: 1, rendered: 1, booted: 1, machines: 3, took: 20 * time.Second},
		{file: "a/slip.yaml", accepted: 8, objects: 9, notes: []string{strings.Repeat("word ", 40)}},
		{file: "b/values.yaml", notes: []string{"makes no cluster"}},
	}
	g := NewWithT(t)
	var out bytes.Buffer
	g.Expect(printTable(&out, rows)).To(BeTrue())
	for _, want := range []string{
		"\na/\n", "9 of 9    1 of 1    1 of 1  20 s", "\nb/\n", "makes no cluster", "3 files, 0 failed",
		"17 of 18 objects admitted; 1 of 1 control planes rendered, 1 booted", "0 of 3 Machines replaced",
	} {
		g.Expect(out.String()).To(ContainSubstring(want))
	}
	for line := range strings.Lines(out.String()) {
		g.Expect(len([]rune(strings.TrimRight(line, "\n")))).To(BeNumerically("<=", width), line)
	}
	rows[0].fault("something")
	g.Expect(printTable(&out, rows)).To(BeFalse())
}
