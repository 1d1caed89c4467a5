package render

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"sigs.k8s.io/yaml"

	bootstrapv1 "github.com/drover-project/drover/api/bootstrap/v1beta2"
	"github.com/drover-project/drover/internal/render/hostchange"
)

func TestEveryRowSaysHowItChanges(t *testing.T) {
	for _, row := range Fields() {
		if !slices.Contains([]Update{InPlace, Replace, Frozen}, row.Update) {
			t.Errorf("%s has no value in the column Update", row.Path)
		}
		if row.Update != InPlace && row.Why == "" {
			t.Errorf("%s does not say why it does not change in place", row.Path)
		}
	}
	for _, exception := range KeyExceptions() {
		for _, name := range exception.Names {
			if _, known := keyTable[name]; !known || fieldOf(name, false) != "" {
				t.Errorf("%s is no key of extraConfig", name)
			}
		}
	}
}

// TestRowsInPlace sets each field that changes in place. The host must receive a change, unless the row says why not, and
// the first boot must not have done anything else for the field.
func TestRowsInPlace(t *testing.T) {
	for _, row := range Fields() {
		if update, _ := UpdateOf(row.Path); update != InPlace {
			continue
		}
		for _, role := range []Role{JoiningServer, Worker} {
			if (len(row.Roles) > 0 && !slices.Contains(row.Roles, role)) || (role == Worker && strings.HasPrefix(row.Path, "serverConfig.")) {
				continue
			}
			t.Run(row.Path+"/"+role.service(), func(t *testing.T) { checkInPlace(t, row, role) })
		}
	}
}

// samplePaths are the paths of the user's files in fieldInputs.
var samplePaths = []string{"/etc/before", samplePath}

func checkInPlace(t *testing.T, row Field, role Role) {
	from, to := fieldInputs(t, role, row.Path)
	to.ExtraPaths = samplePaths
	if strings.HasSuffix(row.Path, ".s3CredentialSecret") {
		// Only the Secret in the workload cluster has the credentials, but an adopted server has them in config.yaml.
		from.Server = *to.Server.DeepCopy()
		from.Server.Etcd.BackupConfig.S3.S3CredentialSecret.Name, to.Adopted = "previous", true
		from.Adopted = true
	}
	if found := ReplacementReasons(from, to); len(found) > 0 {
		t.Errorf("reasons for a replacement: %v", found)
	}
	change := mustChange(t, from, to)
	empty, firstBootOnly := len(change.Settings)+len(change.Files) == 0, row.Why == noEffect || row.Why == sourceOnly
	if empty != firstBootOnly {
		t.Errorf("the row says %q, and the change is %+v", row.Why, change)
	}
	if row.Why == sourceOnly && cmp.Equal(change.Source, mustChange(t, from, from).Source) {
		t.Errorf("the source stays %+v", change.Source)
	}
	// The script only checks the paths of files and sets their owners, which a change also does.
	if !firstBootOnly && row.Path != "files[].path" && row.Path != "files[].owner" && script(&from) != script(&to) {
		t.Error("the bootstrap script differs")
	}
}

// TestChangeLeadsToTheNewConfiguration applies the change between random configurations to the files of the first.
func TestChangeLeadsToTheNewConfiguration(t *testing.T) {
	var paths []string
	for _, row := range Fields() {
		if update, _ := UpdateOf(row.Path); update == InPlace && row.Why != noEffect && !strings.HasPrefix(row.Path, "files[].contentFrom") &&
			!strings.HasSuffix(row.Path, ".s3CredentialSecret") {
			paths = append(paths, row.Path)
		}
	}
	for seed := range uint64(20) {
		random := rand.New(rand.NewPCG(seed, 0))
		from, to := randomInput(t, random, paths), randomInput(t, random, paths)
		for _, pair := range [][2]Input{{from, to}, {to, from}} {
			config, files := hostOf(t, pair[0])
			apply(t, mustChange(t, pair[0], pair[1]), config, files)
			wantConfig, wantFiles := hostOf(t, pair[1])
			if diff := cmp.Diff(wantConfig, config) + cmp.Diff(wantFiles, files); diff != "" {
				t.Fatalf("seed %d:\n%s", seed, diff)
			}
		}
	}
}

func randomInput(t *testing.T, random *rand.Rand, paths []string) Input {
	in, _ := fieldInputs(t, JoiningServer, "files[].content")
	in.ExtraPaths = samplePaths
	in.Config.PrivateRegistriesConfig = bootstrapv1.Registry{Mirrors: map[string]bootstrapv1.Mirror{}, Configs: map[string]bootstrapv1.RegistryConfig{}}
	for _, path := range paths {
		if random.IntN(2) == 0 {
			continue
		}
		value := samples[path]
		if strings.HasSuffix(path, ".extraArgs") || strings.HasSuffix(path, ".tlsSan") {
			value = []string{fmt.Sprint("a", random.IntN(3)), "b=c: d", "true", "7"}[:1+random.IntN(4)]
		}
		if path == "files[].content" {
			value = "b3RoZXI=" // also valid as base64
		}
		setField(t, &in, path, value)
	}
	// As in a cluster, a reference has one content, and only referenced values are read.
	var secrets RegistrySecrets
	config := in.Config.PrivateRegistriesConfig.Configs[sampleRegistry]
	if config.AuthSecret.Name != "" {
		secrets.Username, secrets.Password = "u", "p"
	}
	if config.TLS.TLSConfigSecret.Name != "" {
		secrets.CA = []byte("a")
	}
	in.Contents.Registries = map[string]RegistrySecrets{sampleRegistry: secrets}
	return in
}

// hostOf returns config.yaml and the other files of a machine, from its bootstrap data.
func hostOf(t *testing.T, in Input) (config map[string]any, files map[string]string) {
	files = map[string]string{}
	for path, written := range filesOf(t, in) {
		f := file{content: []byte(written.Content), encoding: map[string]bootstrapv1.Encoding{"b64": bootstrapv1.Base64}[written.Encoding]}
		if path != configPath && path != ScriptPath {
			files[path] = f.text()
		}
	}
	return nodeConfig(t, in), files
}

func apply(t *testing.T, change hostchange.Change, config map[string]any, files map[string]string) {
	for _, s := range change.Settings {
		if old := itemsOfKey(config[s.Key]); !slices.Equal(old, s.Old) && !slices.Contains(s.Old, unknownContent) {
			t.Errorf("%s was %v, not %v", s.Key, old, s.Old)
		}
		var value any
		switch {
		case len(s.New) == 0:
			delete(config, s.Key)
			continue
		case s.List:
			var list []any
			for _, item := range s.New {
				list = append(list, item)
			}
			value = list
		case s.Plain:
			if err := yaml.Unmarshal([]byte(s.New[0]), &value); err != nil {
				t.Fatal(err)
			}
		default:
			value = s.New[0]
		}
		config[s.Key] = value
	}
	for _, f := range change.Files {
		files[f.Path] = string(f.Content)
		if f.Remove {
			delete(files, f.Path)
		}
	}
}

func mustChange(t *testing.T, from, to Input) hostchange.Change {
	t.Helper()
	change, err := Change(from, to)
	if err != nil {
		t.Fatal(err)
	}
	return change
}

func itemsOfKey(value any) []string {
	list, isList := value.([]any)
	if !isList {
		return items(value)
	}
	var out []string
	for _, item := range list {
		out = append(out, items(item)...)
	}
	return out
}
