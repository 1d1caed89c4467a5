package rolloutlimit

import (
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"maps"
	"reflect"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/management/desired"
	"github.com/drover-project/drover/internal/management/scope"
	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/wave"
)

// The settings that are no part of a desired.State.
const (
	registrationField = "registrationMethod"
	templateField     = "machineTemplate"
	templateNameField = "infrastructureRef"
	// previous stands for the value of such a setting on a server that differs from the spec. Records store the text.
	previous = "former"
)

var fieldOfPart = map[model.Part]string{
	model.PartInfrastructure: templateField, model.PartRestart: wave.Restart,
}

func digestOf(data []byte) string {
	sum := sha256.Sum256(data)
	return hex.EncodeToString(sum[:8])
}

// settingsOf returns a digest of each field of a state. The two large objects count field by field.
func settingsOf(state desired.State) wave.Settings {
	state.Config.AgentConfig.NodeAnnotations = nil // no rollout
	out := wave.Settings{wave.Version: state.Version}
	for name, value := range state.Fields() {
		var inner map[string]json.RawMessage
		if isLarge := name == "agentConfig" || name == "serverConfig"; !isLarge || json.Unmarshal(value, &inner) != nil {
			out[name] = digestOf(value)
		}
		for key, value := range inner {
			out[name+"."+key] = digestOf(value)
		}
	}
	return out
}

// specSettings returns the settings of the spec, with the name of the template.
func specSettings(cp *controlplanev1.RKE2ControlPlane) wave.Settings {
	out := settingsOf(desired.State{Version: cp.Spec.Version, Config: cp.Spec.RKE2ConfigSpec, Server: cp.Spec.ServerConfig})
	ref := cp.Spec.MachineTemplate.Spec.InfrastructureRef
	out[templateField] = digestOf([]byte(ref.GroupKind().String() + "/" + ref.Name))
	out[registrationField] = digestOf([]byte(desired.RegistrationOf(cp).String()))
	if after, at := cp.Spec.Rollout.After, cp.Annotations[controlplanev1.RestartedAtAnnotation]; !after.IsZero() || at != "" {
		out[wave.Restart] = digestOf(fmt.Append(nil, after.Unix(), at))
	}
	if reboot := desired.RebootRequest(cp); reboot != "" {
		out[wave.Restart] = digestOf([]byte(out[wave.Restart] + reboot))
	}
	return out
}

// ChangeOf identifies what the spec asks of the servers. The result is the value of RolloutChangeAnnotation.
func ChangeOf(cp *controlplanev1.RKE2ControlPlane) string {
	return digestOf(fmt.Append(nil, specSettings(cp))) // fmt sorts the keys
}

// recordedSettings returns the settings of the spec, with the content of the template. Without the template, the last
// content stays. The name counts too, because a provider may look up an image again, except in a topology: there, each
// cluster and each rollback has its own name.
func recordedSettings(s *scope.Scope, last *wave.SettingsRecord) wave.Settings {
	out := specSettings(s.ControlPlane)
	if !desired.IsInTopology(s.ControlPlane) {
		name := out[templateField]
		out[templateNameField] = name
		if _, known := last.Fields[templateNameField]; !known && last.Fields != nil { // the record of an earlier release
			last.Fields = maps.Clone(last.Fields)
			last.Fields[templateNameField] = wave.Field{Value: name, Soaked: name, Previous: name}
		}
	}
	if template := s.Template.Object; template != nil {
		out[templateField] = desired.TemplateDigest(template)
	} else if f, known := last.Fields[templateField]; known {
		out[templateField] = f.Value
	}
	return out
}

// runningSettings returns the values in which servers differ from the spec.
func runningSettings(s *scope.Scope, machines []model.Machine) wave.Settings {
	out := wave.Settings{}
	var last [2]desired.State
	for _, observed := range machines {
		m := s.Machines[observed.Name]
		if observed.IsDueAfterChanges() && !observed.MayHaveBooted {
			out[wave.Restart] = previous
		}
		if observed.UpToDate() || m == nil {
			continue
		}
		from, to := desired.ServerStates(s.ControlPlane, m, s.Configs[m.Name])
		from.Config = desired.AfterBoot(from.Config, to.Config)
		if states := [2]desired.State{from, to}; !reflect.DeepEqual(states, last) { // most servers have the same states
			maps.Copy(out, wave.Differences(settingsOf(from), settingsOf(to)))
			last = states
		}
		for _, part := range observed.OutdatedParts {
			if name, listed := fieldOfPart[part]; listed {
				out[name] = previous
			}
		}
	}
	if out[templateField] != "" && !desired.IsInTopology(s.ControlPlane) {
		out[templateNameField] = previous
	}
	return out
}
