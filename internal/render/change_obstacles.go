package render

import (
	"cmp"
	"fmt"
	"path"
	"reflect"
	"slices"
	"strings"

	"sigs.k8s.io/yaml"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
)

// NeedsReplacement is the start of the text of an obstacle.
const NeedsReplacement = "needs a replacement"

const hasExpression = "only cloud-init evaluates the expression in the value"

// Obstacle returns the finding about a field that can't change in place. why may be empty.
func Obstacle(field, why string) Finding {
	if why == "" {
		return Finding{Field: field, Text: NeedsReplacement}
	}
	return Finding{Field: field, Text: NeedsReplacement + ", because " + why}
}

// Obstacles returns the exceptions among fields that otherwise change in place. Only Version, Config and Server
// count. Referenced contents are unknown, so Change may find more. Settings that can't be rendered are no obstacle.
func Obstacles(from, to Input) []Finding {
	to.Role, to.Contents = Worker, placeholders(&to.Config)
	if from.needsServer() || to.needsServer() {
		to.Role = JoiningServer
	}
	to.Contents.Registries = map[string]RegistrySecrets{}
	for name, config := range to.Config.PrivateRegistriesConfig.Configs {
		secrets := RegistrySecrets{Username: config.AuthSecret.Name}
		if config.TLS.TLSConfigSecret.Name != "" {
			secrets.CA, secrets.Cert, secrets.Key = []byte("ca"), []byte("cert"), []byte("key")
		}
		to.Contents.Registries[name] = secrets
	}
	was, want, err := renderBoth(from, to)
	if err != nil {
		return nil // Change reports the error.
	}
	return hostObstacles(was, want)
}

// needsServer reports whether the input has a setting that only servers have.
func (in *Input) needsServer() bool {
	return !reflect.DeepEqual(in.Server, controlplanev1.RKE2ServerConfig{}) ||
		slices.ContainsFunc(sortedKeys(in.Config.AgentConfig.ExtraConfig), func(name string) bool {
			return keyTable[strings.TrimSuffix(name, "+")].serversOnly
		})
}

// hostObstacles returns the keys and files that differ and can't change in place.
func hostObstacles(was, want *hostState) []Finding {
	var found []Finding
	commands := firstBootTexts(want)
	for _, name := range changedKeys(was, want) {
		if why, blocked := keyObstacle(name, was.values(name), want.values(name)); blocked {
			found = append(found, Obstacle(keyField(name, was, want), why))
		} else if why := placeholderObstacle(was.values(name), want.values(name), commands); why != "" {
			found = append(found, Obstacle(keyField(name, was, want), why))
		}
	}
	// The release does not count, because it changes nothing that the first boot has done.
	former := *was.in
	former.Version = want.in.Version
	if former.s3FromSecret() != want.in.s3FromSecret() {
		found = append(found, Obstacle("serverConfig.etcd.backupConfig.s3.s3CredentialSecret",
			"the first boot decides whether RKE2 reads the settings of S3 from a Secret"))
	}
	for _, target := range changedFiles(was, want) {
		if why := fileObstacle(was, want, target, commands); why != "" {
			found = append(found, Obstacle(fileField(target, was, want), why))
		}
	}
	if from := source(want.in); was.in.Version != want.in.Version && isMarked(fmt.Sprint(from)) {
		found = append(found, Obstacle("version", "only cloud-init evaluates the expression in the source of the release"))
	}
	return slices.Compact(found)
}

// keyObstacle reports whether a key with these canonical values needs a replacement. The reason may be empty.
func keyObstacle(name string, was, want []string) (why string, blocked bool) {
	// The release chooses the name of the profile.
	if !keyChangesInPlace(name) && (name != "profile" || len(was) != 1 || len(want) != 1 || !strings.HasPrefix(was[0], want[0]+"-")) {
		return "", true
	}
	if differIn(was, want, isMarked) {
		return hasExpression, true
	}
	for _, argument := range fixedArguments[name] {
		sets := func(item string) bool {
			given, _, _ := strings.Cut(strings.TrimLeft(item, "- "), "=")
			return strings.TrimRight(given, "+-") == argument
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

// fileObstacle returns why a changed file needs a replacement, empty if the file changes in place.
func fileObstacle(was, want *hostState, target string, commands map[string]string) string {
	before, after := was.files[target], want.files[target]
	if isMarked(target + before.owner + after.owner + string(before.content) + string(after.content)) {
		return hasExpression
	}
	name := target
	if rest, ok := strings.CutPrefix(target, want.in.dataPath()+"/"); ok {
		name = "<data-dir>/" + rest
	}
	for _, exception := range FileExceptions() {
		if matches(name, exception.Names...) && !matches(name, serviceDropIns) {
			return exception.Why
		}
	}
	if after.path == "" && matches(target, imageFiles...) {
		return "the file of the image can't be restored"
	}
	for _, field := range sortedKeys(commands) {
		if mentions(commands[field], target) {
			return fmt.Sprintf("spec.%s uses the file %s at the first boot", field, target)
		}
	}
	if dropIn := strings.ToLower(target); matches(dropIn, configPath+".d/*.yaml", configPath+".d/*.yml") {
		return dropInObstacle(was, want, target)
	}
	return ""
}

// dropInObstacle returns why a changed file in config.yaml.d needs a replacement, empty if all its keys change in place.
func dropInObstacle(was, want *hostState, target string) string {
	var keys [2]map[string]any
	for i, s := range []*hostState{was, want} {
		f := s.files[target]
		for _, spec := range s.in.Config.Files {
			if path.Clean("/"+spec.Path) == target && isReferenced(&spec) {
				return "a referenced file may set any key of RKE2"
			}
		}
		if yaml.Unmarshal([]byte(f.text()), &keys[i]) != nil {
			return "the keys of the file can't be read"
		}
	}
	for _, given := range keysOfBoth(keys[0], keys[1]) {
		before, after := dropInItems(keys[0][given]), dropInItems(keys[1][given])
		if slices.Equal(before, after) {
			continue
		}
		if why, blocked := keyObstacle(strings.TrimSuffix(given, "+"), before, after); blocked {
			return cmp.Or(why, fmt.Sprintf("the key %.64s does not change in place", given))
		}
	}
	return ""
}

func dropInItems(value any) []string {
	list, ok := value.([]any)
	if !ok {
		return items(value)
	}
	var out []string
	for _, item := range list {
		out = append(out, fmt.Sprint(item))
	}
	return out
}
