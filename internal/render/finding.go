package render

import (
	"fmt"
	"strings"

	bootstrapv1 "github.com/drover-project/drover/api/bootstrap/v1beta2"
)

// Finding is an error or warning about one setting. A Finding never contains secrets.
type Finding struct {
	// Field is the path of the setting in the spec of an RKE2Config or RKE2ControlPlane, empty for a finding about the
	// data as a whole.
	Field string
	// Text describes the problem and its solution.
	Text string
}

// String returns the field and the text.
func (f Finding) String() string {
	if f.Field == "" {
		return f.Text
	}
	return f.Field + ": " + f.Text
}

// Problems is the error for settings that can't be rendered, with one finding for each problem.
type Problems []Finding

// Error joins the findings.
func (p Problems) Error() string {
	texts := make([]string, 0, len(p))
	for _, f := range p {
		texts = append(texts, f.String())
	}
	return strings.Join(texts, "; ")
}

// findings collects errors and warnings during rendering. Rendering continues after an error, so that all errors are
// reported at once.
type findings struct {
	problems, warnings []Finding
	// ofNew are problems only for admission.
	ofNew []Finding
}

// refuse adds an error about a setting.
func (in *Input) refuse(field, format string, args ...any) {
	f := in.finding(field, format, args)
	in.found.problems = append(in.found.problems, f)
}

// refuseNew adds an error for admission. A stored spec keeps its bootstrap data and gets a warning, because its
// machines may run: a provider may not use cloud-init, and the script continues without a file.
func (in *Input) refuseNew(field, format string, args ...any) {
	f := in.finding(field, format, args)
	in.found.ofNew = append(in.found.ofNew, f)
}

// warn adds a warning about a setting that has no effect, or an unexpected effect.
func (in *Input) warn(field, format string, args ...any) {
	f := in.finding(field, format, args)
	in.found.warnings = append(in.found.warnings, f)
}

func (in *Input) finding(field, format string, args []any) Finding {
	if in.found == nil {
		in.found = &findings{}
	}
	return Finding{Field: field, Text: in.instanceData.restore(fmt.Sprintf(format, args...))}
}

// warnWithoutEffect adds warnings about settings that are accepted for compatibility but have no effect.
func warnWithoutEffect(in *Input) {
	for i := range in.Config.Files {
		if in.Config.Files[i].Path == "" {
			in.warn(fmt.Sprintf("files[%d]", i), "has no effect without a path")
		}
	}
	agent := &in.Config.AgentConfig
	if kubelet := agent.Kubelet; kubelet != nil {
		if len(kubelet.ExtraMounts) > 0 {
			in.warn("agentConfig.kubelet.extraMounts", "has no effect, because the kubelet is a host process with access to all files")
		}
		if kubelet.OverrideImage != "" {
			in.warn("agentConfig.kubelet.overrideImage", "has no effect, because the kubelet does not run in a container: use kubeletPath or runtimeImage")
		}
	}
	if !agent.AirGapped && agent.AirGappedChecksum != "" {
		in.warn("agentConfig.airGappedChecksum", "has no effect without airGapped: true")
	}
	if install := agent.Install; agent.AirGapped && install != nil && *install != (bootstrapv1.Install{ArtifactURL: install.ArtifactURL}) {
		in.warn("agentConfig.install", "only artifactURL has an effect with airGapped: true")
	}
	if proxy := agent.Proxy; proxy != nil && len(proxy.NoProxy) > 0 && proxyEnvironment(in) == nil {
		in.warn("agentConfig.proxy.noProxy", "has no effect without httpProxy or httpsProxy")
	}
}
