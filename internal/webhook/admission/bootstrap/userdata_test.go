package bootstrap

import (
	"bytes"
	"cmp"
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/util/validation/field"

	bootstrapv1 "github.com/drover-project/drover/api/bootstrap/v1beta2"
	"github.com/drover-project/drover/internal/management/desired"
	"github.com/drover-project/drover/internal/render"
)

// notations contains what CAPRKE2 stores for a text, and what a new control plane stores if that differs.
var notations = []struct{ text, caprke2, drover string }{
	{text: "- name: ops\n  shell: /bin/sh\n", caprke2: "\n- name: ops\n  shell: /bin/sh\n"},
	{text: "b: [1, 2] # why\na: x", caprke2: "\n  a: x\n  b:\n    - 1\n    - 2\n  "},
	{text: "a: &v {k: 1}\nb: {<<: *v}\n", caprke2: "\n  a:\n    k: 1\n  b:\n    k: 1\n  "},
	{text: "mode: 0644\ntext: \"0644\"\n", caprke2: "\n  mode: 420\n  text: \"0644\"\n  "},
	{text: "a: |\n  one\n\n  two\n", caprke2: "\n  a: |\n    one\n  \n    two\n  "},
	{text: "- \"{{ ds.meta_data.zone }}\"\r\n", caprke2: "\n- '{{ ds.meta_data.zone }}'\n"},
	{text: "[]", caprke2: "\n[]\n"},
	// CAPRKE2 leaves these.
	{text: "UTC", caprke2: "UTC"},
	{text: "true", caprke2: "true"},
	{text: "a: {{ ds.meta_data.zone }}", caprke2: "a: {{ ds.meta_data.zone }}"},
	{text: "a: [", caprke2: "a: ["},
	{text: "a: 1\na: 2", caprke2: "a: 1\na: 2"},
	// CAPRKE2 changes the meaning of these.
	{text: "- lock_passwd: no\n", caprke2: "\n- lock_passwd: \"no\"\n", drover: "\n- lock_passwd: false\n"},
	{text: "expires: 2030-01-02\n", caprke2: "\n  expires: 2030-01-02T00:00:00Z\n  ", drover: "\n  expires: \"2030-01-02\"\n  "},
	{text: "null", caprke2: "\n  {}\n  ", drover: "null"},
	{text: `- "{{ ds['zone'] }}"`, caprke2: "\n- '{{ ds[''zone''] }}'\n", drover: `- "{{ ds['zone'] }}"`},
	{text: "a: |\n  one", caprke2: "\n  a: one\n  ", drover: "a: |\n  one"},
	{text: "# {% if v1.region %}\n- a\n# {% endif %}\n", caprke2: "\n- a\n", drover: "# {% if v1.region %}\n- a\n# {% endif %}\n"},
}

func withUsers(text string) *bootstrapv1.RKE2ConfigSpec {
	spec := &bootstrapv1.RKE2ConfigSpec{}
	spec.AgentConfig.AdditionalUserData.Data = map[string]string{"users": text}
	return spec
}

func formatted(stored *bootstrapv1.RKE2ConfigSpec, text string) string {
	spec := withUsers(text)
	FormatUserData(stored, spec, true)
	return spec.AgentConfig.AdditionalUserData.Data["users"]
}

func TestNotationOfUserData(t *testing.T) {
	for _, c := range notations {
		if got := caprke2Notation(c.text); got != c.caprke2 {
			t.Errorf("%q: CAPRKE2 stores %q, not %q", c.text, c.caprke2, got)
		}
		created := cmp.Or(c.drover, c.caprke2)
		if got := formatted(&bootstrapv1.RKE2ConfigSpec{}, c.text); got != created {
			t.Errorf("%q: a new control plane has %q, want %q", c.text, got, created)
		}
		for _, stored := range []string{c.text, c.caprke2, created} {
			if got := formatted(withUsers(stored), c.text); got != stored {
				t.Errorf("%q applied again changes %q to %q", c.text, stored, got)
			}
			if got := formatted(withUsers(stored), "- changed"); got != "\n- changed\n" {
				t.Errorf("a change of %q gives %q", stored, got)
			}
		}
	}
}

func templateOf(spec *bootstrapv1.RKE2ConfigSpec) *bootstrapv1.RKE2ConfigTemplate {
	out := &bootstrapv1.RKE2ConfigTemplate{}
	out.Spec.Template.Spec = *spec
	return out
}

// CAPRKE2 up to 0.25 removes one empty first line of a block with each write.
func TestBlockThatBeginsWithEmptyLinesStays(t *testing.T) {
	const text = "- |\n\n\n  ls\n"
	for _, stored := range []string{"\n- |2\n\n\n  ls\n", "\n- |2\n\n  ls\n", "\n- |2\n  ls\n", "\n- |\n  ls\n"} {
		if got := formatted(withUsers(stored), text); got != stored {
			t.Errorf("the same manifest changes %q to %q", stored, got)
		}
		if !sameTemplate(templateOf(withUsers(stored)), templateOf(withUsers(text))) {
			t.Errorf("the same ClusterClass replaces the workers of %q", stored)
		}
	}
}

func TestKeptValueWithAnotherMeaningGivesAWarning(t *testing.T) {
	for _, c := range notations {
		warnings := KeepUserData(field.NewPath("spec"), withUsers(c.caprke2), withUsers(c.text)).Warnings
		warned := len(warnings) == 1 && strings.HasPrefix(warnings[0], "spec.agentConfig.additionalUserData.data[users]: ")
		if warned != (c.drover != "") {
			t.Errorf("%q: %q", c.text, warnings)
		}
	}
}

func TestRemovedQuotesChangeAControlPlaneOfDrover(t *testing.T) {
	stored, spec := withUsers(`- lock_passwd: "no"`), withUsers("- lock_passwd: no")
	FormatUserData(&bootstrapv1.RKE2ConfigSpec{}, stored, false)
	FormatUserData(stored, spec, false)
	if got := spec.AgentConfig.AdditionalUserData.Data["users"]; got != "\n- lock_passwd: false\n" {
		t.Errorf("stored %q", got)
	}
}

func TestEmptyObjectsWithAnEffectChangeATemplate(t *testing.T) {
	for name, spec := range map[string]*bootstrapv1.RKE2ConfigSpec{
		"mirror": {PrivateRegistriesConfig: bootstrapv1.Registry{Mirrors: map[string]bootstrapv1.Mirror{"docker.io": {}}}},
		"ntp":    {AgentConfig: bootstrapv1.RKE2AgentConfig{NTP: &bootstrapv1.NTP{}}},
	} {
		with, without := templateOf(spec), &bootstrapv1.RKE2ConfigTemplate{}
		if sameTemplate(without, with) || sameTemplate(with, without) {
			t.Errorf("%s: the workers are not replaced", name)
		}
	}
}

func FuzzFormattingKeepsTheMeaning(f *testing.F) {
	for _, c := range notations {
		f.Add(c.text)
	}
	f.Fuzz(func(t *testing.T, text string) {
		got := formatted(&bootstrapv1.RKE2ConfigSpec{}, text)
		if !render.SameUserData(text, got) || !bytes.Equal(desired.NormalizedConfig(*withUsers(text)), desired.NormalizedConfig(*withUsers(got))) {
			t.Errorf("%q became %q", text, got)
		}
		if again := formatted(withUsers(got), text); again != got {
			t.Errorf("%q became %q, and then %q", text, got, again)
		}
	})
}
