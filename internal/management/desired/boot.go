package desired

import (
	"cmp"
	"strings"

	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"

	bootstrapv1 "github.com/drover-project/drover/api/bootstrap/v1beta2"
	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/model"
)

// BootDifferences returns the differences that have no effect on a running host. They count only for a server that has
// not joined, because the previous value may be what keeps the server from joining. config may be nil.
func BootDifferences(cp *controlplanev1.RKE2ControlPlane, m *clusterv1.Machine, config *bootstrapv1.RKE2Config) []Difference {
	var out []Difference
	if text := registrationDiffers(cp, m); text != "" {
		out = append(out, Difference{model.PartRegistration, text, []string{"spec.registrationMethod or spec.registrationAddress" + needsReplacement}})
	}
	if config == nil {
		return out
	}
	if fields := differingFields(normalized(config.Spec), normalized(AfterBoot(config.Spec, cp.Spec.RKE2ConfigSpec))); len(fields) > 0 {
		changed := strings.Join(fields, ", ")
		out = append(out, Difference{model.PartBoot, "settings of the first boot changed: " + changed, []string{"a server that has not joined" + needsReplacement}})
	}
	return out
}

// AfterBoot returns the config of a server, with the desired values of the fields that have no effect on a running
// host according to render.Fields.
func AfterBoot(current, desired bootstrapv1.RKE2ConfigSpec) bootstrapv1.RKE2ConfigSpec {
	out, want := *current.DeepCopy(), desired.DeepCopy()
	out.GzipUserData = want.GzipUserData
	out.StopOnCommandFailure = want.StopOnCommandFailure
	agent := &out.AgentConfig
	agent.AdditionalUserData.Strict = want.AgentConfig.AdditionalUserData.Strict
	if has, wants := agent.Kubelet, want.AgentConfig.Kubelet; has != nil || wants != nil {
		has = cmp.Or(has, &bootstrapv1.ComponentConfig{})
		wants = cmp.Or(wants, &bootstrapv1.ComponentConfig{})
		has.ExtraMounts = wants.ExtraMounts
		has.OverrideImage = wants.OverrideImage
		agent.Kubelet = has
	}
	if has, wants := agent.Install, want.AgentConfig.Install; has != nil || wants != nil {
		has = cmp.Or(has, &bootstrapv1.Install{})
		wants = cmp.Or(wants, &bootstrapv1.Install{})
		wants.Method = has.Method
		agent.Install = wants
	}
	return out
}
