package render

import (
	"slices"
	"strings"

	"sigs.k8s.io/yaml"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/input/etcdarg"
	"github.com/drover-project/drover/internal/input/removed"
	"github.com/drover-project/drover/internal/version"
)

// argumentKeys are the keys of config.yaml with the arguments of components.
var argumentKeys = []string{
	"etcd-arg", "kube-apiserver-arg", "kube-cloud-controller-manager-arg", "kube-controller-manager-arg", "kube-proxy-arg",
	"kube-scheduler-arg", "kubelet-arg",
}

// argument is an item of a key of config.yaml. file is the drop-in with the item, empty for config.yaml itself.
type argument struct{ text, file string }

// keysIn returns the keys of a file in YAML, nil if the keys can't be read.
func (s *hostState) keysIn(target string) map[string]any {
	var keys map[string]any
	if f := s.files[target]; yaml.Unmarshal([]byte(f.text()), &keys) != nil {
		return nil
	}
	return keys
}

// effective returns the items of a key as RKE2 reads them: a drop-in replaces the items, or appends with a plus.
func (s *hostState) effective(key string) []argument {
	var out []argument
	for _, item := range items(s.settings[key]) {
		out = append(out, argument{text: item})
	}
	for _, target := range sortedKeys(s.files) {
		if !isDropIn(target) {
			continue
		}
		keys := s.keysIn(target)
		if _, replaces := keys[key]; replaces {
			out = nil
		}
		for _, item := range slices.Concat(dropInItems(keys[key]), dropInItems(keys[key+"+"])) {
			out = append(out, argument{item, target})
		}
	}
	return out
}

// runs reports whether the node runs the component of a key.
func (s *hostState) runs(key string) bool {
	disabled := s.in.Server.DisableComponents.KubernetesComponents
	return (s.in.Role != Worker || !keyTable[key].serversOnly) &&
		(key != "etcd-arg" || s.in.Server.ExternalDatastoreSecret == nil) &&
		(key != "kube-proxy-arg" || !slices.Contains(disabled, controlplanev1.DisableKubeProxy)) &&
		(key != "kube-scheduler-arg" || !slices.Contains(disabled, controlplanev1.DisableScheduler))
}

// EtcdMinor returns the minor version of etcd in a server, 0 if the version is unknown.
func EtcdMinor(release version.Version, server *controlplanev1.RKE2ServerConfig) int {
	if custom := server.Etcd.CustomConfig; custom != nil && custom.OverrideImage != "" {
		image, _, _ := strings.Cut(custom.OverrideImage, "@")
		return version.ParseEtcd(strings.TrimPrefix(image[strings.LastIndex(image, ":")+1:], "v")).Minor
	}
	release.Pre = ""
	return version.EtcdIn(release).Minor
}

// unsupported is a setting that the release does not have. key is the key of config.yaml, and file the file with the
// setting. ignored is true if the component starts anyway.
type unsupported struct {
	key, file, why string
	ignored        bool
}

// unsupported returns the arguments and the feature gates of the kubelet's files that the release does not have.
func (s *hostState) unsupported() []unsupported {
	var out []unsupported
	add := func(at unsupported, reasons ...string) {
		for _, at.why = range reasons {
			if at.why != "" {
				out = append(out, at)
			}
		}
	}
	for _, key := range argumentKeys {
		if !s.runs(key) {
			continue
		}
		arguments := s.effective(key)
		var texts []string
		for _, a := range arguments {
			texts = append(texts, a.text)
		}
		etcd := etcdarg.New(texts, EtcdMinor(s.in.Version, &s.in.Server))
		for _, a := range arguments {
			add(unsupported{key: key, file: a.file}, removed.InArgument(key, a.text, s.in.Version.Minor)...)
			if key == "etcd-arg" && !isMarked(a.text) {
				add(unsupported{key: key, file: a.file}, etcd.Fatal(a.text))
				add(unsupported{key: key, file: a.file, ignored: true}, etcd.Removed(a.text))
			}
		}
	}
	for _, target := range s.kubeletFiles() {
		gates, _ := s.keysIn(target)["featureGates"].(map[string]any)
		for _, gate := range sortedKeys(gates) {
			add(unsupported{file: target}, removed.InGate(gate, gates[gate] == true, s.in.Version.Minor)...)
		}
	}
	return out
}

// UnsupportedInFiles returns the settings in files of the spec that the release does not have: those with which a
// component does not start, and those that a component ignores. Referenced contents are unknown.
func UnsupportedInFiles(in Input) (fatal, ignored []Finding) {
	if len(in.Config.Files) == 0 {
		return nil, nil
	}
	in.Contents = placeholders(&in.Config)
	s, err := renderHost(&in)
	if err != nil {
		return nil, nil // Check reports the error.
	}
	for _, u := range s.unsupported() {
		switch found := (Finding{Field: s.files[u.file].field, Text: u.why}); {
		case u.file == "":
		case u.ignored:
			ignored = append(ignored, found)
		default:
			fatal = append(fatal, found)
		}
	}
	return fatal, ignored
}

// newlyUnsupported returns the settings that the desired release does not have. A host does not revert a minor upgrade,
// so they must be known before the restart. A setting with which the node already runs does not count: a command may
// have removed the setting from the host.
func newlyUnsupported(was, want *hostState) []Finding {
	var found []Finding
	before := was.unsupported()
	for _, u := range want.unsupported() {
		switch {
		case slices.Contains(before, u):
		case u.file != "":
			found = append(found, Finding{Field: fileField(u.file, was, want), Text: u.why})
		default:
			found = append(found, Finding{Field: argumentField(u, want), Text: u.why})
		}
	}
	return found
}

// argumentField names both fields if extraConfig adds to the arguments of a field.
func argumentField(u unsupported, s *hostState) string {
	field := fieldOf(u.key, false)
	if _, added := s.in.Config.AgentConfig.ExtraConfig[u.key+"+"]; added {
		return field + " or " + extraConfigField + "[" + u.key + "+]"
	}
	return field
}
