package render

import (
	"strings"
	"testing"

	. "github.com/onsi/gomega"
	"sigs.k8s.io/yaml"
)

// Admission refuses what fails on every host. A stored spec keeps its bootstrap data.
func TestInputThatFailsOnlyOnTheHost(t *testing.T) {
	for _, c := range []struct{ spec, problem, warning string }{
		{spec: `preRKE2Commands: [a, '{% if v1.region %}', b]`, problem: "preRKE2Commands[1]: cloud-init runs none", warning: "the braces may be"},
		{spec: `{preRKE2Commands: ['{% if v1.region %}'], postRKE2Commands: ['{% endif %}']}`},
		{spec: `postRKE2Commands: ['echo {{ v1.region | s3cret }}']`, problem: "postRKE2Commands[0]: cloud-init runs none"},
		{spec: `files: [{path: /a, content: '{% for a in v1.keys %}{{ a }}{% endif %}{% endfor %}'}]`, problem: "files[0].content: cloud-init runs none"},
		{spec: `agentConfig: {nodeName: '{{ ds.meta_data. }}'}`, problem: "agentConfig.nodeName: cloud-init runs none"},
		{spec: `agentConfig: {extraConfig: {node-ip: '{{ ds.a ds.b }}'}}`, problem: "agentConfig.extraConfig: cloud-init runs none"},
		{spec: `agentConfig: {additionalUserData: {config: 'fqdn: {{ v1.region | }}'}}`, problem: "agentConfig.additionalUserData.config: cloud-init runs none"},
		{spec: `files: [{path: /a, content: '{% if v1.a %}{{ v1.a | s3cret }}{% endif %}'}]`, warning: "files[0].content: cloud-init runs none"},
		{spec: `files: [{path: /a, content: 'a {{ v1.region } b'}]`, warning: "files[0].content: cloud-init does not replace"},
		{spec: `files: [{path: /a, content: '{{ v1.region }} {{ range .a }}{% if b %} ${#c} {% raw %}{{ v1.a | }} {{ v1.b{% endraw %}'}]`},

		{spec: `files: [{path: /etc/app/}]`, problem: "files[0].path: /etc/app/ is a directory"},
		{spec: `files: [{path: /etc/app/.}]`, problem: "files[0].path: /etc/app/. is a directory"},
		{spec: `files: [{path: /etc/rancher}]`, problem: "files[0].path: /etc/rancher is a directory"},
		{spec: `files: [{path: /etc/rancher/rke2/config.yaml.d}]`, problem: "is a directory"},
		{spec: `{files: [{path: /d/server/manifests}], agentConfig: {dataDir: /d}}`, problem: "is a directory"},
		{spec: `files: [{path: /a/b/c}, {path: /a.txt}, {path: /a}]`, problem: "files[2].path: /a is a directory, because it contains /a/b/c"},
		{spec: `files: [{path: /etc/rancher/rke2/config.yaml/a}]`, problem: "files[0].path: /etc/rancher/rke2/config.yaml is no directory"},
		{spec: `files: [{path: /etc/rancher/rke2-bootstrap/files/a}]`, problem: "which the bootstrap deletes"},
		{spec: `files: [{path: /etc/rancher/rke2-bootstrap/a}]`, warning: "keeps its state"},
		{spec: `files: [{path: /` + strings.Repeat("a", 256) + `}]`, problem: "at most 255 bytes"},
		{spec: `{files: [{path: /usr/local/bin}], agentConfig: {format: ignition}}`, problem: "is a directory"},
		{spec: `files: [{path: /a}, {path: /a}, {path: /ab/c}, {path: /etc/rancher/rke2-bootstrap.txt}, {path: '/b/{{ v1.region }}'}]`},
	} {
		t.Run(c.spec, func(t *testing.T) {
			g, in := NewWithT(t), worker()
			g.Expect(yaml.UnmarshalStrict([]byte(c.spec), &in.Config)).To(Succeed())
			are := func(want string) OmegaMatcher {
				if want == "" {
					return BeEmpty()
				}
				return ConsistOf(WithTransform(Finding.String, And(ContainSubstring(want), Not(ContainSubstring("s3cret")))))
			}
			problems, warnings := Check(in)
			g.Expect(problems).To(are(c.problem))
			g.Expect(warnings).To(are(c.warning))
			g.Expect(Bootstrap(in)).To(HaveField("Warnings", ConsistOf(append(problems, warnings...))))
		})
	}
}
