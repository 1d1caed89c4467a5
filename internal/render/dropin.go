package render

import (
	"encoding/json"
	"fmt"
	"path"
	"strings"

	"go.yaml.in/yaml/v2"

	"github.com/drover-project/drover/internal/input/effective"
	"github.com/drover-project/drover/internal/input/yamlsize"
)

// readDropIn adds the next file of config.yaml.d to a configuration.
func readDropIn(config *effective.Config, f *file, budget *yamlsize.Budget) {
	// RKE2 reads with the same parser, which keeps the order of the keys and allows a key twice.
	var keys yaml.MapSlice
	isKnown := !f.isUnknown() && budget.Take(f.text()) == nil
	isRead := isKnown && yaml.Unmarshal([]byte(f.text()), &keys) == nil
	var entries []effective.Entry
	for _, k := range keys {
		name := fmt.Sprint(k.Key)
		isRead = isRead && !isMarked(name)
		entries = append(entries, effective.Entry{Key: name, Value: k.Value})
	}
	if !isRead {
		config.Skip(effective.Unread{Field: f.field, File: f.path, Invalid: isKnown && !isMarked(f.text())})
		return
	}
	config.Read(f.source(), entries...)
}

// KeyFinding is an error or a warning about a key of the effective configuration. The text contains no value.
type KeyFinding struct {
	Key  string
	Item effective.Item
	Text string
}

// CheckDropIns applies the rules for the keys and values of extraConfig to the files in config.yaml.d. With a problem,
// RKE2 does not start. The renderer accepts these files, because stored objects must keep their bootstrap data.
func CheckDropIns(in Input) (problems, warnings []KeyFinding) {
	if len(in.Config.Files) == 0 {
		return nil, nil
	}
	marked := in.withMarks()
	config := effectiveOf(marked)
	for _, key := range config.Keys() {
		last := config.Value(key)
		if last.File == "" {
			continue
		}
		var value any = last.Text
		if keyTable[key].kind == listKey {
			value = effective.Texts(config.Items(key))
		}
		if warning := dropInWarning(marked, config, key); warning != "" {
			warnings = append(warnings, KeyFinding{key, last, warning})
		} else if problem := refusedValue(key, value); problem != "" {
			problems = append(problems, KeyFinding{key, last, problem})
		} else if warning := extraWarning(marked, key, value); warning != "" {
			warnings = append(warnings, KeyFinding{key, last, warning})
		}
	}
	if dir := config.Value("data-dir"); dir.File != "" && path.Clean(dir.Text) != marked.dataPath() && !marked.isKnownWorker() {
		warnings = append(warnings, KeyFinding{"data-dir", dir, "Drover writes the CAs and manifests of a server to another directory: use agentConfig.dataDir"})
	}
	if config.IsTrue("cluster-reset") {
		reset := config.Value("cluster-reset")
		problems = append(problems, KeyFinding{"cluster-reset", reset, "RKE2 resets etcd and exits at each start: remove the key, and use an RKE2Restore"})
	}
	address, provider := config.Value("node-external-ip"), config.Value("cloud-provider-name")
	hasBoth := address.Text != "" && provider.Text != ""
	if hasBoth && address.File+provider.File != "" {
		address.Text = "" // Any value is wrong, also one that something replaces.
		problems = append(problems, KeyFinding{"node-external-ip", address, externalIPWithCloud})
	}
	return problems, warnings
}

// dropInWarning returns the warning about a key that extraConfig refuses, although RKE2 may start with the key. The result is
// empty for other keys.
func dropInWarning(in *Input, config effective.Config, key string) string {
	text := config.Value(key).Text
	switch {
	case key == "config", key == "etcd-s3-timeout": // These keys belong in a file.
		return ""
	case key == "cluster-reset", keyTable[key].kind == flagKey && !config.IsTrue(key):
		return ""
	case key == "write-kubeconfig-mode" && !isMarked(text):
		return kubeconfigModeWarning(text)
	case key == "profile" && in.Config.AgentConfig.CISProfile == "":
		return "RKE2 does not start unless the host is prepared for the profile, which Drover does only for agentConfig.cisProfile: use that field"
	default:
		return managedKey(key)
	}
}

// kubeconfigModeWarning returns the warning about a value of write-kubeconfig-mode, empty for a valid one. RKE2 starts
// with any value: it only logs a mode that it can't parse (k3s-io/k3s: pkg/server, writeKubeConfig).
func kubeconfigModeWarning(text string) string {
	const key = "write-kubeconfig-mode"
	// Without a leading 0, the text may be a number that YAML has converted, such as 420 for 0644.
	if !strings.HasPrefix(text, "0") {
		return refusedValue(key, json.Number(text))
	}
	if refusedValue(key, text) != "" {
		return `is not a file mode: use up to four digits from 0 to 7, for example "0640"`
	}
	return ""
}
