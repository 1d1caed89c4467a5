package render

import (
	"errors"
	"fmt"
	"path"
	"slices"
	"strings"

	baseutil "github.com/coreos/butane/base/util"
	// This encoder, which Ignition's own tools use, omits empty structs.
	"github.com/clarketm/json"
	ignition "github.com/coreos/ignition/v2/config/v3_6"
	"github.com/coreos/ignition/v2/config/v3_6/types"
	"github.com/coreos/vcontext/report"
	"k8s.io/utils/ptr"
)

// oldestRelease is the default version of Ignition configs.
const oldestRelease = "3.3.0"

// ignitionConfig returns the machine's bootstrap data as an Ignition config. The files and the script are the same as
// in the cloud-config.
//
// The version is 3.3, which older images support, or the version of the user's own config if that is later. The result
// has been validated with Ignition's own validator, because a machine with an invalid config stops in its initial RAM
// disk without a visible error.
func ignitionConfig(in *Input) ([]byte, error) {
	warnExpressions(in)
	users, release := userIgnition(in)
	own, fixed, err := ownIgnition(in)
	if err != nil {
		return nil, err
	}
	merged := *own
	if users != nil {
		resolveConflicts(in, own, users, fixed)
		merged = ignition.Merge(*users, *own)
	}
	merged.Ignition.Version = release
	checkFolders(in, &merged)
	if len(in.found.problems) > 0 {
		return nil, nil
	}
	for i := range merged.Storage.Files {
		f := &merged.Storage.Files[i]
		f.Path = (&file{path: f.Path, fixed: slices.Contains(fixed, f.Path)}).delivered(in).path
	}
	data, err := marshalIgnition(in, &merged)
	if err == nil && in.isCompressed() {
		data, err = wrapIgnition(in, data)
	}
	return data, err
}

// ownIgnition returns the config without the user's own config, and the paths of the fixed files.
func ownIgnition(in *Input) (config *types.Config, fixed []string, err error) {
	files, err := machineFiles(in)
	if err != nil {
		return nil, nil, err
	}
	checkPaths(in, files)
	config = &types.Config{}
	config.Systemd.Units = append(config.Systemd.Units, bootstrapUnit())
	if ntp := in.Config.AgentConfig.NTP; ntp != nil && ntpEnabled(ntp) {
		for _, f := range clockFiles(in, ntp) {
			if !slices.ContainsFunc(files, func(other file) bool { return other.path == f.path }) {
				files = append(files, f)
			}
		}
		config.Systemd.Units = append(config.Systemd.Units, types.Unit{Name: chronyUnit, Enabled: ptr.To(true)})
	}
	for i := range files {
		f, err := files[i].ignition()
		if err != nil {
			in.refuse("files", "(%s) %v", files[i].path, err)
			continue
		}
		config.Storage.Files = append(config.Storage.Files, f)
		if files[i].fixed {
			fixed = append(fixed, f.Path)
		}
	}
	return config, fixed, nil
}

// checkFolders rejects a file or link whose path is a directory of another file. Ignition would detect most of these
// conflicts only on the machine.
func checkFolders(in *Input, config *types.Config) {
	leaves := map[string]bool{}
	for i := range config.Storage.Files {
		leaves[config.Storage.Files[i].Path] = true
	}
	for i := range config.Storage.Links {
		leaves[config.Storage.Links[i].Path] = true
	}
	for _, node := range nodes(config) {
		for folder := path.Dir(node.Path); folder != "/" && folder != "."; folder = path.Dir(folder) {
			if leaves[folder] {
				in.refuse("files", "%s must be a directory, because it contains %s: remove one of the two, here or in %s",
					folder, node.Path, userConfigField)
				return
			}
		}
	}
}

// nodes returns the files, directories and links of a config.
func nodes(config *types.Config) []types.Node {
	var list []types.Node
	for i := range config.Storage.Directories {
		list = append(list, config.Storage.Directories[i].Node)
	}
	for i := range config.Storage.Files {
		list = append(list, config.Storage.Files[i].Node)
	}
	for i := range config.Storage.Links {
		list = append(list, config.Storage.Links[i].Node)
	}
	return list
}

// marshalIgnition returns a config as validated JSON.
func marshalIgnition(in *Input, config *types.Config) ([]byte, error) {
	data, err := json.Marshal(config)
	if err != nil {
		return nil, fmt.Errorf("failed to marshal the Ignition config: %w", err)
	}
	if _, found, err := ignition.ParseCompatibleVersion(data); err != nil {
		in.refuse("files", "the Ignition config is invalid in combination with %s: %v", userConfigField, reported(found, err))
	}
	return data, nil
}

// wrapIgnition returns a config that instructs Ignition to replace the config with the given compressed config.
// Ignition does not support configs that are compressed as a whole.
func wrapIgnition(in *Input, data []byte) ([]byte, error) {
	packed, err := compress(data)
	if err != nil {
		return nil, err
	}
	source, _, err := baseutil.MakeDataURL(packed, ptr.To("gzip"), false)
	if err != nil {
		return nil, fmt.Errorf("failed to wrap the Ignition config: %w", err)
	}
	return marshalIgnition(in, &types.Config{Ignition: types.Ignition{
		Version: oldestRelease,
		Config:  types.IgnitionConfig{Replace: types.Resource{Source: &source, Compression: ptr.To("gzip")}},
	}})
}

// warnExpressions adds warnings about settings with template expressions, which only cloud-init evaluates.
func warnExpressions(in *Input) {
	agent := &in.Config.AgentConfig
	settings := map[string][]string{"nodeLabels": agent.NodeLabels, "nodeTaints": agent.NodeTaints}
	if agent.Kubelet != nil {
		settings["kubelet.extraArgs"] = agent.Kubelet.ExtraArgs
	}
	for _, field := range sortedKeys(settings) {
		for i, value := range settings[field] {
			if strings.Contains(value, "{{") {
				in.warn(fmt.Sprintf("agentConfig.%s[%d]", field, i),
					"the expression is not evaluated, because only cloud-init evaluates expressions: use the value")
			}
		}
	}
}

// reported returns the findings of Ignition's or Butane's validator as an error. The findings contain positions and
// rules, but no values.
func reported(found report.Report, err error) error {
	var list []string
	for _, entry := range found.Entries {
		if entry.Kind.IsFatal() {
			list = append(list, entry.String())
		}
	}
	if len(list) == 0 {
		return err
	}
	return errors.New(strings.Join(list, "; "))
}
