package controlplane

import (
	"strings"
	"testing"

	"github.com/onsi/gomega"
)

func TestUpgradeInAnAirGap(t *testing.T) {
	const mirror, image, checksum = "install: {artifactURL: 'https://mirror.example/rke2'}", "a new Machine fails", "has not changed with the version"
	sum := func(digit string) string { return "airGappedChecksum: '" + strings.Repeat(digit, 64) + "'" }
	const before = "version: v1.36.2+rke2r1"
	for _, c := range []struct{ agent, change, want string }{
		{agent: "airGapped: true", want: image},
		{agent: "airGapped: true", change: before},
		{agent: "airGapped: true", change: "machineTemplate: {spec: {infrastructureRef: {name: newer}}}"},
		{agent: "airGapped: false"},
		{agent: "airGapped: true, " + mirror},
		{agent: "airGapped: true, " + mirror + ", " + sum("a"), want: checksum},
		{agent: "airGapped: true, " + mirror + ", " + sum("a"), change: "agentConfig: {" + sum("b") + "}"},
	} {
		agent := "agentConfig: {" + c.agent + "}"
		found := Validate(written(t, agent, before), written(t, agent, "version: v1.36.3+rke2r1", c.change), nil)
		want := gomega.BeEmpty()
		if c.want != "" {
			want = gomega.ConsistOf(gomega.ContainSubstring(c.want))
		}
		gomega.NewWithT(t).Expect(found.Warnings).To(want, "%+v", c)
	}
}
