package controlplane

import (
	"strings"
	"testing"

	"github.com/onsi/gomega"

	bootstrapv1 "github.com/drover-project/drover/api/bootstrap/v1beta2"
	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/webhook/admission/bootstrap"
	"github.com/drover-project/drover/internal/webhook/admission/finding"
)

func TestPlainHTTPWithoutAChecksum(t *testing.T) {
	sum := strings.Repeat("AB", 32)
	butane := func(content string) string {
		return `agentConfig: {format: ignition, additionalUserData: {config: "{variant: fcos, version: 1.4.0, ` + content + `}"}}`
	}
	for document, field := range map[string]string{
		`agentConfig: {install: {scriptURL: "http://u:hunter2@m.example/i"}}`:                                        "agentConfig.install.scriptURL",
		`agentConfig: {install: {scriptURL: "http://m.example/i", scriptChecksum: ` + sum + `}}`:                     "",
		`agentConfig: {install: {scriptURL: "https://m.example/i", artifactURL: "https://m.example"}}`:               "",
		`agentConfig: {install: {artifactURL: "http://m.example", scriptChecksum: ` + sum + `}}`:                     "agentConfig.install.artifactURL",
		`agentConfig: {install: {channelURL: "http://m.example"}}`:                                                   "agentConfig.install.channelURL",
		`agentConfig: {airGapped: true, install: {artifactURL: "http://m.example"}}`:                                 "agentConfig.install.artifactURL",
		`agentConfig: {airGapped: true, airGappedChecksum: ` + sum + `, install: {artifactURL: "http://m.example"}}`: "",
		`privateRegistriesConfig: {mirrors: {docker.io: {endpoint: [m.example, "HTTP://m.example"]}}}`:               "mirrors[docker.io].endpoint[1]",
		`files: [{path: /etc/rancher/rke2/registries.yaml, content: "mirrors: {a: {endpoint: ['http://m']}}"}]`:      "files[0].content.mirrors[a].endpoint[0]",
		butane(`storage: {files: [{path: /a, contents: {source: 'http://m/a'}}]}`):                                   "additionalUserData.config",
		butane(`ignition: {config: {merge: [{source: 'http://m/a'}]}}`):                                              "additionalUserData.config",
		butane(`ignition: {config: {merge: [{source: 'http://m/a', verification: {hash: sha256-` + sum + `}}]}}`):    "",
	} {
		cp := written(t, document)
		configTemplate, template := &bootstrapv1.RKE2ConfigTemplate{}, &controlplanev1.RKE2ControlPlaneTemplate{}
		configTemplate.Spec.Template.Spec, template.Spec.Template.Spec.RKE2ConfigSpec = cp.Spec.RKE2ConfigSpec, cp.Spec.RKE2ConfigSpec
		for _, found := range []finding.List{
			Validate(nil, cp, nil), Validate(cp, cp, nil), ValidateTemplate(nil, template, nil),
			bootstrap.Config(nil, &bootstrapv1.RKE2Config{Spec: cp.Spec.RKE2ConfigSpec}, nil), bootstrap.Template(nil, configTemplate, nil),
		} {
			g := gomega.NewWithT(t)
			g.Expect(found.Errors).To(gomega.BeEmpty(), document)
			if field == "" {
				g.Expect(found.Warnings).To(gomega.BeEmpty(), document)
				continue
			}
			g.Expect(found.Warnings).To(gomega.ConsistOf(gomega.And(gomega.ContainSubstring(field+": "), gomega.ContainSubstring("http:// without a checksum"), gomega.Not(gomega.ContainSubstring("hunter2")))), document)
		}
	}
}
