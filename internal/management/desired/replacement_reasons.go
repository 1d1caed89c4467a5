package desired

import (
	"bytes"
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"reflect"
	"slices"
	"strings"

	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"

	bootstrapv1 "github.com/drover-project/drover/api/bootstrap/v1beta2"
	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/render"
	"github.com/drover-project/drover/internal/version"
)

const (
	needsReplacement = " " + render.NeedsReplacement
	withoutConfig    = "a Machine without its RKE2Config" + needsReplacement
)

// ReplacementReasons returns why a node can't change from one state to another in place, nothing if the node can. Each text
// names a field. extraPaths are those of the control plane.
func ReplacementReasons(from, to State, extraPaths ...string) []string {
	var texts []string
	for _, found := range replacementReasons(from, to, extraPaths) {
		texts = append(texts, replacementReasonText(found))
	}
	return texts
}

func replacementReasonText(found render.Finding) string {
	return "spec." + found.Field + " " + found.Text
}

// addReplacementReasons adds the reasons for a replacement that follow from a server's states to its differences.
func addReplacementReasons(differences []Difference, cp *controlplanev1.RKE2ControlPlane, m *clusterv1.Machine, config *bootstrapv1.RKE2Config) {
	index := func(parts ...model.Part) int {
		return slices.IndexFunc(differences, func(d Difference) bool { return slices.Contains(parts, d.Part) })
	}
	first := index(model.PartVersion, model.PartServerConfig, model.PartConfig)
	if first < 0 {
		return
	}
	add := func(part model.Part, text string) {
		d := &differences[max(index(part), first)]
		d.ReplacementReasons = append(d.ReplacementReasons, text)
	}
	if config == nil {
		// Even a new version needs the data directory of the host.
		add(model.PartConfig, withoutConfig)
	}
	if _, known := RecordedServerConfig(m); !known && index(model.PartConfig) >= 0 {
		add(model.PartConfig, "a Machine without the annotation "+controlplanev1.ServerConfigurationAnnotation+needsReplacement)
	}
	from, to := ServerStates(cp, m, config)
	from.Server = ServerConfig(cp, from.Server)
	to.Server = ServerConfig(cp, to.Server)
	if version.SameKubernetes(OtherVersion(m, ""), to.Version) {
		// Another tool has upgraded the host, perhaps by several minor versions. The host checks its release.
		from.Version = to.Version
	}
	for _, found := range replacementReasons(from, to, cp.Spec.Rollout.InPlace.ExtraPaths) {
		switch top, _, _ := strings.Cut(found.Field, "."); top {
		case "version":
			add(model.PartVersion, replacementReasonText(found))
		case "serverConfig":
			add(model.PartServerConfig, replacementReasonText(found))
		default:
			add(model.PartConfig, replacementReasonText(found))
		}
	}
}

func replacementReasons(from, to State, extraPaths []string) []render.Finding {
	var found []render.Finding
	if why := versionReplacementReason(from.Version, to.Version); why != "" {
		found = append(found, render.ReplacementReason("version", why))
	}
	was, want := from.tree(), to.tree()
	// A new release alone needs no rendering, unless its source may contain an expression.
	agent := &to.Config.AgentConfig
	source := string(mustJSON([]any{agent.Install, agent.Proxy, agent.AirGappedChecksum}))
	if maps.EqualFunc(was, want, bytes.Equal) && !strings.Contains(source, "{{") && !strings.Contains(source, "{%") {
		return found
	}
	var fixed []render.Finding
	for _, name := range keysOf(was, want) {
		if !bytes.Equal(was[name], want[name]) {
			fixed = append(fixed, fieldReplacementReasons(name, decode(was[name]), decode(want[name]))...)
		}
	}
	if len(fixed) > 0 {
		return append(found, slices.Compact(fixed)...)
	}
	desired := to.input()
	desired.ExtraPaths = extraPaths
	return append(found, render.ReplacementReasons(from.input(), desired)...)
}

func (s State) input() render.Input {
	// An invalid version is zero, for which the renderer omits the checks of releases.
	release, _ := version.Parse(s.Version)
	return render.Input{Version: release, Config: s.Config, Server: s.Server}
}

// versionReplacementReason returns why the release can't change in place, empty if the release can.
func versionReplacementReason(from, to string) string {
	was, wasErr := version.Parse(from)
	want, wantErr := version.Parse(to)
	etcdWas, etcdWant := version.EtcdIn(was), version.EtcdIn(want)
	switch {
	case from == to:
		return ""
	case wasErr != nil:
		return fmt.Sprintf("the version %q is no release of RKE2", from)
	case wantErr != nil:
		return fmt.Sprintf("the version %q is no release of RKE2", to)
	case cmp.Or(want.Major-was.Major, want.Minor-was.Minor) < 0:
		return fmt.Sprintf("%s has a lower minor version than %s", to, from)
	case version.SkipsMinor(was, want):
		return fmt.Sprintf("the upgrade from %s to %s skips a minor version", from, to)
	case etcdWant != version.Etcd{} && etcdWant.Minor < etcdWas.Minor:
		return fmt.Sprintf("%s has a lower minor version of etcd than %s", to, from)
	default:
		return ""
	}
}

// fieldReplacementReasons compares two JSON values at a path of the table of fields.
func fieldReplacementReasons(path string, was, want any) []render.Finding {
	if reflect.DeepEqual(was, want) {
		return nil
	}
	switch update, isRow := render.UpdateOf(path); {
	case update == render.InPlace:
		return nil
	case isRow:
		return []render.Finding{render.ReplacementReason(path, "")}
	}
	left, right := children(path, was), children(path, want)
	if len(left)+len(right) == 0 {
		// The field has no row.
		return []render.Finding{render.ReplacementReason(path, "")}
	}
	var found []render.Finding
	for _, key := range keysOf(left, right) {
		inner, _, _ := strings.Cut(key, " ")
		found = append(found, fieldReplacementReasons(inner, left[key], right[key])...)
	}
	return found
}

// children returns the values in an object or list by their path in the table. A space and the index or name follow
// the path of an item.
func children(path string, value any) map[string]any {
	out := map[string]any{}
	switch v := value.(type) {
	case []any:
		for i, item := range v {
			out[fmt.Sprintf("%s[] %d", path, i)] = item
		}
	case map[string]any:
		separator := "."
		if render.IsMap(path) {
			separator = "{} "
		}
		for key, item := range v {
			out[path+separator+key] = item
		}
	}
	return out
}

// keysOf returns the keys of both maps, sorted.
func keysOf[V any](a, b map[string]V) []string {
	keys := slices.AppendSeq(slices.Collect(maps.Keys(a)), maps.Keys(b))
	slices.Sort(keys)
	return slices.Compact(keys)
}

// decode returns the value of JSON that mustJSON has written, nil for no JSON.
func decode(data []byte) (value any) {
	if json.Unmarshal(data, &value) != nil {
		return nil
	}
	return value
}
