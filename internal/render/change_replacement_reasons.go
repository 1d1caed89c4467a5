package render

import (
	"cmp"
	"fmt"
	"reflect"
	"slices"
	"strings"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/input/effective"
)

// NeedsReplacement is the start of the text of a reason for a replacement.
const NeedsReplacement = "needs a replacement"

const hasExpression = "only cloud-init evaluates the expression in the value"

// ReplacementReason returns the finding about a field that can't change in place. why may be empty.
func ReplacementReason(field, why string) Finding {
	if why == "" {
		return Finding{Field: field, Text: NeedsReplacement}
	}
	return Finding{Field: field, Text: NeedsReplacement + ", because " + why}
}

// ReplacementReasons returns the exceptions among fields that otherwise change in place. Only Version, Config, Server and
// ExtraPaths count. Referenced contents are unknown, so Change may find more. Settings that can't be rendered
// give no reason.
func ReplacementReasons(from, to Input) []Finding {
	to.Role = Worker
	to.Contents = placeholders(&to.Config)
	if from.needsServer() || to.needsServer() {
		to.Role = JoiningServer
	}
	to.Contents.Registries = map[string]RegistrySecrets{}
	for name, config := range to.Config.PrivateRegistriesConfig.Configs {
		secrets := RegistrySecrets{Username: config.AuthSecret.Name}
		if config.TLS.TLSConfigSecret.Name != "" {
			secrets.CA = []byte("ca")
			secrets.Cert = []byte("cert")
			secrets.Key = []byte("key")
		}
		to.Contents.Registries[name] = secrets
	}
	was, want, err := renderBoth(from, to)
	if err != nil {
		return nil // Change reports the error.
	}
	return hostReplacementReasons(was, want)
}

// needsServer reports whether the input has a setting that only servers have.
func (in *Input) needsServer() bool {
	return !reflect.DeepEqual(in.Server, controlplanev1.RKE2ServerConfig{}) ||
		slices.ContainsFunc(sortedKeys(in.Config.AgentConfig.ExtraConfig), func(name string) bool {
			return keyTable[strings.TrimSuffix(name, "+")].serversOnly
		})
}

// hostReplacementReasons returns the keys and files that differ and can't change in place.
func hostReplacementReasons(was, want *hostState) []Finding {
	var found []Finding
	commands := firstBootTexts(want)
	for _, name := range changedKeys(was, want) {
		if why, blocked := was.keyReplacementReason(name, was.values(name), want.values(name)); blocked {
			found = append(found, ReplacementReason(keyField(name, was, want), why))
		} else if why := placeholderReplacementReason(was.values(name), want.values(name), commands); why != "" {
			found = append(found, ReplacementReason(keyField(name, was, want), why))
		}
	}
	// The release does not count, because it changes nothing that the first boot has done.
	previous := *was.in
	previous.Version = want.in.Version
	if previous.s3FromSecret() != want.in.s3FromSecret() {
		found = append(found, ReplacementReason("serverConfig.etcd.backupConfig.s3.s3CredentialSecret",
			"the first boot decides whether RKE2 reads the settings of S3 from a Secret"))
	}
	for _, target := range changedFiles(was, want) {
		if why := fileReplacementReason(was, want, target, commands); why != "" {
			found = append(found, ReplacementReason(fileField(target, was, want), why))
		}
	}
	if from := source(want.in); was.in.Version != want.in.Version && isMarked(fmt.Sprint(from)) {
		found = append(found, ReplacementReason("version", "only cloud-init evaluates the expression in the source of the release"))
	}
	return slices.Compact(found)
}

// keyReplacementReason reports whether a key with these canonical values needs a replacement. The reason may be empty.
func (s *hostState) keyReplacementReason(name string, was, want []string) (why string, blocked bool) {
	if !keyChangesInPlace(name) && !isRenamedProfile(name, was, want) {
		return "", true
	}
	if differIn(was, want, isMarked) {
		return hasExpression, true
	}
	fixed := fixedArguments[name]
	if name == "kubelet-arg" {
		fixed, _ = s.fixedInKubelet()
	}
	for _, argument := range fixed {
		sets := func(item string) bool {
			given, _ := effective.Split(item)
			return given == argument
		}
		if differIn(was, want, sets) {
			return "a running node keeps its " + argument, true
		}
	}
	return "", false
}

// differIn reports whether two lists differ in the chosen items.
func differIn(was, want []string, chosen func(string) bool) bool {
	other := func(item string) bool { return !chosen(item) }
	return !slices.Equal(slices.DeleteFunc(slices.Clone(was), other), slices.DeleteFunc(slices.Clone(want), other))
}

// keyField returns the field that has changed a key.
func keyField(name string, was, want *hostState) string {
	for _, given := range []string{name, name + "+"} {
		if !reflect.DeepEqual(was.in.Config.AgentConfig.ExtraConfig[given], want.in.Config.AgentConfig.ExtraConfig[given]) {
			return fmt.Sprintf("%s[%s]", extraConfigField, given)
		}
	}
	return cmp.Or(fieldOf(name, false), extraConfigField)
}

// fileField returns the field of a file. The path names a user's file, because the index may have changed.
func fileField(target string, was, want *hostState) string {
	if was.files[target].field+want.files[target].field != "" {
		state := want
		if _, desired := want.files[target]; !desired {
			state = was
		}
		return fmt.Sprintf("files[%s]", state.in.instanceData.restore(target))
	}
	if matches(target, registriesPath, registriesTLSDir) {
		return "privateRegistriesConfig"
	}
	name := strings.Replace(target, "rke2-"+want.in.Role.service(), "rke2-<service>", 1)
	for _, row := range Fields() {
		if slices.Contains(row.Files, name) {
			return row.Path
		}
	}
	return "files"
}

// isRenamedProfile reports whether a key is the profile, and has only lost its version, as from cis-1.23 to cis. The
// release chooses the name, and the host is already prepared.
func isRenamedProfile(key string, was, want []string) bool {
	if key != "profile" || len(was) != 1 || len(want) != 1 {
		return false
	}
	return strings.HasPrefix(was[0], want[0]+"-")
}
