package bootstrap_test

import (
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	bootstrapv1 "github.com/drover-project/drover/api/bootstrap/v1beta2"
	"github.com/drover-project/drover/internal/input/crossnamespace"
	"github.com/drover-project/drover/internal/webhook/admission/bootstrap"
	"github.com/drover-project/drover/internal/webhook/admission/finding"
	"github.com/drover-project/drover/test/support/findingtest"
)

func config(change func(*spec)) *bootstrapv1.RKE2Config {
	c := &bootstrapv1.RKE2Config{ObjectMeta: metav1.ObjectMeta{Namespace: "own"}}
	change(&c.Spec)
	return c
}

func template(change func(*bootstrapv1.RKE2ConfigTemplate)) *bootstrapv1.RKE2ConfigTemplate {
	t := &bootstrapv1.RKE2ConfigTemplate{ObjectMeta: metav1.ObjectMeta{Namespace: "own"}}
	change(t)
	return t
}

func crossing(s *spec) { s.AgentConfig.ResolvConf = &elsewhere }

func TestConfig(t *testing.T) {
	const refusal = `spec.agentConfig.resolvConf.namespace: Invalid value: "other"`
	plain := func(*spec) {}
	owned := config(crossing)
	owned.OwnerReferences = []metav1.OwnerReference{{Kind: "Machine"}}
	for name, c := range map[string]struct {
		stored, object *bootstrapv1.RKE2Config
		allowed        crossnamespace.Allowed
		want           want
	}{
		"created":         {object: config(plain)},
		"created, wrong":  {object: config(crossing), want: want{Errors: []string{refusal}}},
		"allowed":         {object: config(crossing), allowed: crossnamespace.All()},
		"became wrong":    {stored: config(plain), object: config(crossing), want: want{Errors: []string{refusal}}},
		"was wrong":       {stored: config(crossing), object: config(crossing), want: want{Warnings: []string{"accepted because the stored object has the same error: " + refusal}}},
		"was wrong, else": {stored: config(crossing), object: config(func(s *spec) { crossing(s); s.AgentConfig.DataDir = "/d" }), want: want{Warnings: []string{"accepted"}}},
		"gets an owner":   {stored: config(crossing), object: owned},
		"owned, edited":   {stored: config(plain), object: owned, want: want{Errors: []string{refusal}}},
		"a constant name": {object: config(func(s *spec) { s.AgentConfig.NodeName = "node-1" })},
	} {
		t.Run(name, func(t *testing.T) {
			findingtest.Check(t, bootstrap.Config(c.stored, c.object, c.allowed), c.want)
		})
	}
}

func TestTemplate(t *testing.T) {
	const refusal = `spec.template.spec.agentConfig.resolvConf.namespace: Invalid value: "other"`
	plain := template(func(*bootstrapv1.RKE2ConfigTemplate) {})
	wrong := template(func(t *bootstrapv1.RKE2ConfigTemplate) { crossing(&t.Spec.Template.Spec) })
	named := func(name string) *bootstrapv1.RKE2ConfigTemplate {
		return template(func(t *bootstrapv1.RKE2ConfigTemplate) { t.Spec.Template.Spec.AgentConfig.NodeName = name })
	}
	for name, c := range map[string]struct {
		stored, object *bootstrapv1.RKE2ConfigTemplate
		want           want
	}{
		"without anything":  {object: plain},
		"another namespace": {object: wrong, want: want{Warnings: []string{finding.InTemplate + ": " + refusal}}},
		"changed":           {stored: plain, object: template(func(t *bootstrapv1.RKE2ConfigTemplate) { t.Spec.Template.Spec.AgentConfig.DataDir = "/d" })},
		"a name of its own": {object: named("{{ ds.meta_data.local_hostname }}")},
		"one name for all":  {object: named("node-1"), want: want{Warnings: []string{`spec.template.spec.agentConfig.nodeName: "node-1" is not used, because only one node can have this name`}}},
		"to be patched": {object: template(func(t *bootstrapv1.RKE2ConfigTemplate) {
			s := &t.Spec.Template.Spec
			s.AgentConfig.AdditionalUserData.Config = "TO_BE_REPLACED"
			s.AgentConfig.ResolvConf = &corev1.ObjectReference{Name: "RESOLV_CONF"}
			s.AgentConfig.DataDir = "<data dir>"
		})},
		"references to be patched": {object: template(func(t *bootstrapv1.RKE2ConfigTemplate) {
			s := &t.Spec.Template.Spec
			s.Files = []bootstrapv1.File{{Path: "/a", ContentFrom: &bootstrapv1.FileSource{Secret: &bootstrapv1.FileSourceRef{Key: "a"}}}}
			s.PrivateRegistriesConfig.Configs = map[string]bootstrapv1.RegistryConfig{"r.example": {AuthSecret: corev1.ObjectReference{Name: "%AUTH%"}}}
		})},
		"what no patch mends": {object: template(func(t *bootstrapv1.RKE2ConfigTemplate) {
			t.Spec.Template.Spec.Files = []bootstrapv1.File{{Path: "/a", Permissions: "u=rw"}}
		}), want: want{Errors: []string{`spec.template.spec.files[0].permissions: Invalid value: "u=rw" is not octal`}}},
		"labels that cannot": {object: template(func(t *bootstrapv1.RKE2ConfigTemplate) {
			t.Spec.Template.ObjectMeta.Labels = map[string]string{"a": "b c"}
		}), want: want{Errors: []string{`spec.template.metadata.labels: Invalid value: "b c"`}}},
	} {
		t.Run(name, func(t *testing.T) {
			findingtest.Check(t, bootstrap.Template(c.stored, c.object, nil), c.want)
		})
	}
}

// TestPlaceholderOfUserData has documents that a patch replaces, in both formats.
func TestPlaceholderOfUserData(t *testing.T) {
	for text, accepted := range map[string]bool{
		"set by the class": true, "{{ .userData }}": true, "%CONFIG%": true, "@@CONFIG@@": true, "# from a variable\n# of the class\n": true, "...": true, "[]": true, "0": true,
		"users:\n  - a\n - b\n": false,
	} {
		for _, format := range []bootstrapv1.Format{bootstrapv1.CloudConfig, bootstrapv1.Ignition} {
			found := bootstrap.Template(nil, template(func(t *bootstrapv1.RKE2ConfigTemplate) {
				t.Spec.Template.Spec.AgentConfig = bootstrapv1.RKE2AgentConfig{Format: format, AdditionalUserData: bootstrapv1.AdditionalUserData{Config: text}}
			}), nil)
			if (len(found.Errors) == 0) != accepted {
				t.Errorf("%s, %q: %v", format, text, found.Errors)
			}
		}
	}
}

func TestDefault(t *testing.T) {
	for given, want := range map[bootstrapv1.Format]bootstrapv1.Format{
		"": bootstrapv1.CloudConfig, bootstrapv1.CloudConfig: bootstrapv1.CloudConfig, bootstrapv1.Ignition: bootstrapv1.Ignition,
	} {
		var s spec
		s.AgentConfig.Format = given
		bootstrap.Default(&s)
		if s.AgentConfig.Format != want {
			t.Errorf("%q became %q, want %q", given, s.AgentConfig.Format, want)
		}
	}
}

func TestInputThatFailsOnTheHost(t *testing.T) {
	wrong := func(s *spec) {
		s.Files = []bootstrapv1.File{{Path: "/etc/rancher/rke2-bootstrap/files/a", Content: "a"}}
		s.PreRKE2Commands = []string{"{% if v1.region %}"}
	}
	const stored = "accepted because the stored object has the same error"
	c, shared := config(wrong), template(func(t *bootstrapv1.RKE2ConfigTemplate) { wrong(&t.Spec.Template.Spec) })
	findingtest.Check(t, bootstrap.Template(nil, shared, nil), want{
		Errors: []string{"spec.template.spec.files[0].path", "spec.template.spec.preRKE2Commands[0]"}, Warnings: []string{"spec.template.spec.preRKE2Commands[0]"},
	})
	findingtest.Check(t, bootstrap.Config(nil, c, nil), want{
		Errors: []string{"spec.files[0].path", "spec.preRKE2Commands[0]"}, Warnings: []string{"spec.preRKE2Commands[0]"},
	})
	findingtest.Check(t, bootstrap.Config(c, c, nil), want{Warnings: []string{stored, stored, "spec.preRKE2Commands[0]"}})
}
