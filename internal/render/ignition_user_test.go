package render

import (
	"strings"
	"testing"

	"github.com/coreos/ignition/v2/config/v3_6/types"
	"github.com/google/go-cmp/cmp"

	bootstrapv1 "github.com/drover-project/drover/api/bootstrap/v1beta2"
)

const fcos14 = "variant: fcos\nversion: 1.4.0\n"

// withUserConfig is a worker with a config of the user's.
func withUserConfig(config string) Input {
	in := ignited(worker())
	in.Config.Files = []bootstrapv1.File{{Path: "/etc/mine", Content: "x"}}
	in.Config.AgentConfig.AdditionalUserData.Config = config
	return in
}

func TestIgnitionUserConfig(t *testing.T) {
	for name, text := range map[string]string{
		"Butane": butaneConfig,
		"Ignition": `{"ignition": {"version": "3.1.0"}, "passwd": {"users": [{"name": "core", "sshAuthorizedKeys": ["ssh-ed25519 AAAA"]}]},
			"storage": {"files": [{"path": "/etc/hello", "contents": {"source": "data:,hi%0A"}}]},
			"systemd": {"units": [{"name": "rke2-install.service", "dropins": [{"name": "10-after.conf", "contents": "[Unit]\nAfter=hello.service\n"}]}]}}`,
		"Flatcar":                     strings.Replace(butaneConfig, fcos14, "variant: flatcar\nversion: 1.0.0\n", 1),
		"Flatcar with CoreOS' number": strings.Replace(butaneConfig, fcos14, "variant: flatcar\nversion: 1.4.0\n", 1),
		"CoreOS 1.6":                  strings.Replace(butaneConfig, fcos14, "variant: fcos\nversion: 1.6.0\n", 1),
		"no variant":                  strings.Replace(butaneConfig, fcos14, "", 1),
	} {
		t.Run(name, func(t *testing.T) {
			data := mustBootstrap(t, withUserConfig(text))
			config := parseIgnition(t, data)
			if users := config.Passwd.Users; len(users) != 1 || users[0].Name != "core" || len(users[0].SSHAuthorizedKeys) != 1 {
				t.Errorf("users: %+v", users)
			}
			found := ""
			for _, f := range config.Storage.Files {
				if f.Path == "/etc/hello" {
					found = string(contentOf(t, &f.Contents))
				}
			}
			if found != "hi\n" {
				t.Errorf("/etc/hello: %q", found)
			}
			unit := bootstrapUnit()
			contents := "[Unit]\nAfter=hello.service\n"
			unit.Dropins = []types.Dropin{{Name: "10-after.conf", Contents: &contents}}
			if diff := cmp.Diff([]types.Unit{unit}, config.Systemd.Units); diff != "" {
				t.Error(diff)
			}
			if diff := cmp.Diff("3.3.0", releaseOf(data)); diff != "" {
				t.Error(diff)
			}
		})
	}
}

// TestIgnitionReleases checks that the result has the earliest version that the user's config allows.
func TestIgnitionReleases(t *testing.T) {
	for want, text := range map[string]string{
		"3.3.0": "variant: fcos\nversion: 1.5.0\nkernel_arguments: {should_exist: [quiet]}\n",
		"3.4.0": "variant: fcos\nversion: 1.5.0\nstorage: {luks: [{name: a, device: /dev/a, discard: true}]}\n",
		"3.5.0": `{"ignition": {"version": "3.5.0"}}`,
	} {
		data := mustBootstrap(t, withUserConfig(text))
		parseIgnition(t, data)
		if got := releaseOf(data); got != want {
			t.Errorf("%s: %s, want %s", text, got, want)
		}
	}
}

func TestIgnitionRefusesUserConfig(t *testing.T) {
	for want, text := range map[string]string{
		"is neither Butane YAML nor Ignition JSON: use": "- hunter2",
		"is neither Butane YAML nor":                    "hunter2",
		"a value has the wrong type for Butane":         fcos14 + "storage: hunter2",
		"unsupported config version":                    `{"ignition": {"version": "3.9.0"}}`,
		"error at line":                                 `{"ignition": {"version": "3.3.0"}, hunter2}`,
		"ignition.config.replace would also replace":    fcos14 + "ignition: {config: {replace: {source: 'https://example/x'}}}",
		"local file paths are relative to":              fcos14 + "storage: {files: [{path: /a, contents: {local: hunter2}}]}",
		"$.storage.files.0.path":                        fcos14 + "storage: {files: [{path: hunter2}]}",
		"$.systemd.units.0.contents":                    fcos14 + "systemd: {units: [{name: a.service, contents: \"[hunter2\\nhunter2\\n\"}]}",
		"$.storage.files.0.contents.source":             fcos14 + "storage: {files: [{path: /a, contents: {source: 'data:hunter2;hunter2'}}]}",
		"$.storage.files.1.contents.source":             fcos14 + "storage: {files: [{path: /a}, {path: /b, contents: {source: 'hunter2://hunter2'}}]}",
		"$.systemd.units.0.name":                        fcos14 + "systemd: {units: [{name: hunter2}]}",
		": Drover generates /etc/rancher/rke2/config.yaml: remove the file from the config, or write settings for RKE2 to a file in /etc/rancher/rke2/config.yaml.d": fcos14 +
			"storage: {files: [{path: /etc/rancher/rke2/config.yaml, contents: {inline: hunter2}}]}",
		": Drover generates /etc/rancher/rke2/bootstrap.sh": fcos14 + "storage: {directories: [{path: /etc/rancher/rke2/bootstrap.sh}]}",
		": /etc/rancher must be a directory, beca":          fcos14 + "storage: {links: [{path: /etc/rancher, target: /opt}]}",
		": /etc/rancher/rke2 must be a directory, ": fcos14 +
			"storage: {files: [{path: /etc/rancher/rke2, contents: {inline: hunter2}}]}",
		": Drover generates rke2-install.service": fcos14 + "systemd: {units: [{name: rke2-install.service, mask: true}]}",
	} {
		_, err := Bootstrap(withUserConfig(text))
		if err == nil || !strings.Contains(err.Error(), want) || !strings.Contains(err.Error(), userConfigField) {
			t.Errorf("want %q, got %v", want, err)
		}
		if err != nil && strings.Contains(err.Error(), "hunter2") {
			t.Errorf("the error repeats the config: %v", err)
		}
	}
}

// TestIgnitionUserWins has the user's config bring files that are written for other settings, too.
func TestIgnitionUserWins(t *testing.T) {
	const registries = "storage: {files: [{path: /etc/rancher/rke2/registries.yaml, contents: {inline: theirs}}, " +
		"{path: /etc/mine, contents: {inline: theirs}}, {path: /etc/rancher/rke2/config.yaml, append: [{inline: 'node-name: a'}]}]}\n" +
		"systemd: {units: [{name: rke2-agent.service, dropins: [{name: 50-kubelet-environment.conf, contents: theirs}]}]}"
	in := withUserConfig(fcos14 + registries)
	in.Config.AgentConfig.Kubelet = &bootstrapv1.ComponentConfig{ExtraEnv: map[string]string{"A": "b"}}
	in.Config.PrivateRegistriesConfig.Mirrors = map[string]bootstrapv1.Mirror{"a": {Endpoint: []string{"b"}}}
	out, err := Bootstrap(in)
	if err != nil {
		t.Fatal(err)
	}
	if len(out.Warnings) != 3 || !strings.Contains(out.Warnings[0].Text, "replaces the file") {
		t.Errorf("%q", out.Warnings)
	}
	for _, f := range parseIgnition(t, out.Data).Storage.Files {
		got := string(contentOf(t, &f.Contents))
		if theirs := f.Path == registriesPath || f.Path == "/etc/mine"; theirs != (got == "theirs") {
			t.Errorf("%s: %s", f.Path, got)
		}
		if f.Path == configPath && (len(f.Append) != 1 || !strings.Contains(got, "token:")) {
			t.Errorf("%s: %s and %v", f.Path, got, f.Append)
		}
	}
}

func TestIgnitionStrict(t *testing.T) {
	in := withUserConfig(fcos14 + "no_such_key: hunter2\n")
	in.Config.AgentConfig.AdditionalUserData.Data = map[string]string{"users": "[]"}
	out, err := Bootstrap(in)
	if err != nil {
		t.Fatal(err)
	}
	if len(out.Warnings) != 2 || !strings.Contains(out.Warnings[1].Text, "no_such_key") || strings.Contains(out.Warnings[1].Text, "hunter2") {
		t.Errorf("%q", out.Warnings)
	}
	in.Config.AgentConfig.AdditionalUserData.Strict = true
	if _, err := Bootstrap(in); err == nil || !strings.Contains(err.Error(), "no_such_key") {
		t.Errorf("strict: %v", err)
	}
}

func TestADiskThatOlderHostsRefuseGetsAWarning(t *testing.T) {
	for partition, warns := range map[string]bool{`{"label": "data"}`: true, `{"label": "data", "number": 2}`: false} {
		problems, warnings := Check(withUserConfig(`{"ignition": {"version": "3.3.0"}, "storage": {"disks": [
			{"device": "/dev/sdb", "partitions": [{"number": 1, "shouldExist": false}, ` + partition + `]}]}}`))
		if got := Problems(warnings).Error(); len(problems) > 0 || strings.Contains(got, "storage.disks[0]") != warns {
			t.Errorf("%s: problems %v, warnings %q", partition, problems, got)
		}
	}
}
