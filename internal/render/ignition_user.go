package render

import (
	"errors"
	"path"
	"slices"
	"strings"

	butane "github.com/coreos/butane/config"
	"github.com/coreos/butane/config/common"
	fcos "github.com/coreos/butane/config/fcos/v1_4"
	ignition "github.com/coreos/ignition/v2/config/v3_6"
	"github.com/coreos/ignition/v2/config/v3_6/types"
	"github.com/coreos/vcontext/report"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/yaml"

	"github.com/drover-project/drover/internal/input/yamlsize"
)

const userConfigField = "agentConfig.additionalUserData.config"

// userIgnition returns the user's own config, nil if there is none, and the required version of Ignition. The config
// may be Butane or Ignition JSON. With strict, every finding is an error. Otherwise non-fatal findings are warnings.
func userIgnition(in *Input) (*types.Config, string) {
	extra := &in.Config.AgentConfig.AdditionalUserData
	if len(extra.Data) > 0 {
		in.warn("agentConfig.additionalUserData.data", "has no effect with format: ignition, because the keys belong to a cloud-config: use config")
	}
	text := unixText(extra.Config)
	if err := new(yamlsize.Budget).Take(text); err != nil {
		in.refuse(userConfigField, "%v", err)
		return nil, oldestRelease
	}
	var document map[string]any
	if err := yaml.Unmarshal([]byte(text), &document); err != nil {
		// The text may contain secrets, and the error may quote the text.
		in.refuse(userConfigField, "is neither Butane YAML nor Ignition JSON: use a complete document")
	}
	if document == nil {
		return nil, oldestRelease
	}
	data, found, err := compileButane(text, document)
	if err != nil {
		in.refuse(userConfigField, "%v", err)
		return nil, oldestRelease
	}
	config, inJSON, err := ignition.ParseCompatibleVersion(data)
	if err != nil {
		in.refuse(userConfigField, "%v", reported(inJSON, err))
		return nil, oldestRelease
	}
	found.Merge(inJSON)
	for _, entry := range found.Entries {
		if extra.Strict {
			in.refuse(userConfigField, "%s (an error because of strict)", entry)
		} else {
			in.warn(userConfigField, "%s", entry)
		}
	}
	warnAboutPlainHTTP(in, &config)
	warnAboutPartitions(in, &config)
	return &config, releaseOf(data)
}

// warnAboutPlainHTTP warns once if Ignition downloads anything that anyone on the network path can replace.
func warnAboutPlainHTTP(in *Input, config *types.Config) {
	resources := slices.Concat(config.Ignition.Config.Merge, config.Ignition.Security.TLS.CertificateAuthorities)
	for i := range config.Storage.Files {
		resources = append(append(resources, config.Storage.Files[i].Contents), config.Storage.Files[i].Append...)
	}
	for i := range config.Storage.Luks {
		resources = append(resources, config.Storage.Luks[i].KeyFile)
	}
	if slices.ContainsFunc(resources, func(r types.Resource) bool {
		return r.Verification.Hash == nil && strings.HasPrefix(strings.ToLower(ptr.Deref(r.Source, "")), "http://")
	}) {
		in.warn(userConfigField, "a source uses http:// without a checksum, so an attacker on the network can replace what hosts download: "+
			"use https://, or set verification.hash")
	}
}

// warnAboutPartitions warns about a disk that the parser accepts, but not the older Ignition of many images.
func warnAboutPartitions(in *Input, config *types.Config) {
	for i, disk := range config.Storage.Disks {
		removes := slices.ContainsFunc(disk.Partitions, func(p types.Partition) bool { return !ptr.Deref(p.ShouldExist, true) })
		lacksNumber := slices.ContainsFunc(disk.Partitions, func(p types.Partition) bool { return p.Number == 0 })
		if removes && lacksNumber {
			in.warn(userConfigField, "storage.disks[%d] removes a partition and has one without a number, so a host with Ignition before 2.27 does not boot: "+
				"give each partition a number", i)
		}
	}
}

// releaseOf returns the version of a config in JSON, at least oldestRelease.
func releaseOf(data []byte) string {
	var config struct {
		Ignition struct {
			Version string `json:"version"`
		} `json:"ignition"`
	}
	// The data were parsed before.
	_ = yaml.Unmarshal(data, &config)
	// All versions are 3.N.0, with one digit.
	return max(config.Ignition.Version, oldestRelease)
}

// compileButane returns the Ignition JSON of a Butane config. Ignition JSON is returned unchanged. Independent of the
// version in the config, compileButane prefers version 3.3 if no setting is lost, because older images and the existing
// RKE2 provider support no later version.
func compileButane(text string, document map[string]any) ([]byte, report.Report, error) {
	if document["variant"] == nil && document["ignition"] != nil {
		return []byte(text), report.Report{}, nil
	}
	options := common.TranslateBytesOptions{Raw: true}
	data, found, err := fcos.ToIgn3_3Bytes([]byte(text), options)
	if err == nil && len(found.Entries) == 0 {
		return data, found, nil
	}
	newer, foundNewer, errNewer := butane.TranslateBytes([]byte(text), options)
	switch {
	case errNewer == nil && (err != nil || len(foundNewer.Entries) < len(found.Entries)):
		return newer, foundNewer, nil //nolint:nilerr // only the older version has an error
	case err == nil:
		return data, found, nil
	}
	if errors.As(errNewer, new(common.ErrUnknownVersion)) || len(foundNewer.Entries) == 0 {
		foundNewer, errNewer = found, err
	}
	if len(foundNewer.Entries) == 0 {
		return nil, found, errors.New("a value has the wrong type for Butane")
	}
	return nil, found, reported(foundNewer, errNewer)
}

// resolveConflicts decides conflicts that a merge would ignore:
//   - The script, the unit that runs the script, and the files that are necessary to join the cluster belong to Drover. A
//     config with one of these files is rejected. Appended content and drop-ins are allowed.
//   - A file in the config replaces every other file, including the files of the spec.
//   - A config that replaces the complete config is rejected. The machine downloads the configs to merge, so conflicts
//     with these configs are unknown here.
func resolveConflicts(in *Input, own, users *types.Config, fixed []string) {
	if source := users.Ignition.Config.Replace.Source; source != nil && *source != "" {
		in.refuse(userConfigField, "ignition.config.replace would also replace the bootstrap data: use ignition.config.merge")
	}
	taken := unitPaths(users.Systemd.Units)
	for _, node := range nodes(users) {
		taken = append(taken, node.Path)
	}
	for i := range users.Storage.Files {
		// Appending to a file does not replace the file.
		if f := &users.Storage.Files[i]; f.Contents.Source == nil && len(f.Append) > 0 {
			taken = slices.DeleteFunc(taken, func(p string) bool { return p == f.Path })
		}
	}
	if slices.Contains(taken, path.Join(unitDir, unitName)) {
		in.refuse(userConfigField, "Drover generates %s: remove the unit from the config; drop-ins are allowed", unitName)
	}
	own.Storage.Files = slices.DeleteFunc(own.Storage.Files, func(f types.File) bool {
		if !slices.Contains(taken, f.Path) {
			return false
		}
		if slices.Contains(fixed, f.Path) {
			in.refuse(userConfigField, "Drover generates %s: remove the file from the config, or write settings for RKE2 to a file in %s.d", f.Path, configPath)
			return false
		}
		in.warn(userConfigField, "%s replaces the file from files or from other settings", f.Path)
		return true
	})
}

// unitPaths returns the paths of the files that units create.
func unitPaths(units []types.Unit) []string {
	var paths []string
	for _, unit := range units {
		isDisabled := unit.Enabled != nil && !*unit.Enabled
		if unit.Contents != nil || unit.Mask != nil || isDisabled {
			paths = append(paths, path.Join(unitDir, unit.Name))
		}
		for _, dropin := range unit.Dropins {
			paths = append(paths, path.Join(unitDir, unit.Name+".d", dropin.Name))
		}
	}
	return paths
}
