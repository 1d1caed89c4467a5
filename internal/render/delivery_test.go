package render

import (
	"encoding/base64"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"testing"

	"k8s.io/utils/ptr"
	"sigs.k8s.io/yaml"

	bootstrapv1 "github.com/drover-project/drover/api/bootstrap/v1beta2"
)

// overSSH returns a host that got the data as from k0smotron's provider: without Jinja and encodings, and with the mode
// of its first file for each new directory.
func overSSH(t *testing.T, shell string, in *Input) ignitedMachine {
	t.Helper()
	var document struct {
		Files    []struct{ Path, Content, Permissions string } `json:"write_files"`
		Commands []string                                      `json:"runcmd"`
	}
	if err := yaml.Unmarshal(mustBootstrap(t, *in), &document); err != nil {
		t.Fatal(err)
	}
	m := ignitedMachine{root: t.TempDir(), shell: shell}
	m.furnish(t, stubs())
	var commands []string
	for _, f := range document.Files {
		mode, err := strconv.ParseUint(f.Permissions, 8, 32)
		if err != nil {
			mode = 0o644
		}
		if _, err := os.Stat(filepath.Join(m.root, filepath.Dir(f.Path))); err != nil {
			// Only the root of the machine can write to such a directory.
			commands = append(commands, "chmod "+strconv.FormatUint(mode, 8)+" "+quote(filepath.Dir(f.Path)))
		}
		m.write(t, f.Path, []byte(f.Content), os.FileMode(mode))
	}
	m.runs(t, strings.Join(append(commands, document.Commands...), "\n"))
	return m
}

// demandingFiles returns a worker whose files need every feature of cloud-init, and the content of the files.
func demandingFiles(t *testing.T) (Input, map[string]string) {
	t.Helper()
	packed, err := compress([]byte("packed\x00\n"))
	if err != nil {
		t.Fatal(err)
	}
	encode := base64.StdEncoding.EncodeToString
	const chart, braces = defaultDataDir + "/server/manifests/a.txt", "{{ .Name }} {% if %} {# x #} {{{ y\n"
	in := worker()
	in.Config.AgentConfig.NodeName = "{{ ds.meta_data.local_hostname }}"
	in.Config.PreRKE2Commands = []string{`echo '{{ .Command }}' "${#HOME}" >/command.out`}
	in.Config.Files = []bootstrapv1.File{
		{Path: "/etc/app/password", Permissions: "0600", Encoding: bootstrapv1.Base64, Content: encode([]byte("hunter2"))},
		{Path: "/etc/app/lines", Encoding: bootstrapv1.Base64, Content: "aHVu\n dGVy\n"},
		{Path: "/etc/app/packed", Encoding: bootstrapv1.GzipBase64, Content: encode(packed)},
		{Path: "/etc/app/escapes", Encoding: bootstrapv1.Base64, Content: encode([]byte("{{ '{{' }}"))},
		{Path: "/etc/app/control", Content: "\x1b[0m PROVIDER_ID\n"},
		{Path: "/etc/app/template", Content: braces}, {Path: chart, Content: braces},
	}
	return in, map[string]string{
		"/etc/app/password": "hunter2", "/etc/app/lines": "hunter", "/etc/app/packed": "packed\x00\n", "/etc/app/escapes": "{{ '{{' }}",
		"/etc/app/control": "\x1b[0m PROVIDER_ID\n", "/etc/app/template": braces, chart: braces, "/command.out": "{{ .Command }} 0\n",
	}
}

func TestFilesArriveWithoutCloudInit(t *testing.T) {
	for name, shell := range shells(t) {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			in, want := demandingFiles(t)
			m := overSSH(t, shell, &in)
			// The second run finds files that are mended already.
			for range 2 {
				got, _ := m.boot(t)
				scriptCase{sentinel: true}.compare(t, got)
				for path, content := range want {
					if got := m.read(t, path); got != content {
						t.Errorf("%s: %q, want %q", path, got, content)
					}
				}
				if faults := m.read(t, FaultsPath); faults != "" || len(m.filesIn(t, StagingDir)) > 0 {
					t.Errorf("faults %q, staged files %q", faults, m.filesIn(t, StagingDir))
				}
				m.runs(t, scriptCommand)
			}
			for path, want := range map[string]os.FileMode{"/etc/app": 0o755, configDir: 0o755, "/etc/app/password": 0o600, configPath: 0o600} {
				if info, err := os.Stat(filepath.Join(m.root, path)); err != nil || info.Mode().Perm() != want {
					t.Errorf("%s: %v %v, want mode %v", path, info, err, want)
				}
			}
		})
	}
}

func TestDirectoriesOverSSH(t *testing.T) {
	for _, shell := range shells(t) {
		in := worker()
		in.Infrastructure = remoteMachine
		in.Config.Files = []bootstrapv1.File{{Path: "/etc/site/run", Permissions: "0700"}, {Path: "/private/key", Permissions: "0600"}}
		m := overSSH(t, shell, &in)
		if err := os.MkdirAll(filepath.Join(m.root, "/private"), 0o700); err != nil {
			t.Fatal(err)
		}
		got, _ := m.boot(t)
		scriptCase{sentinel: true}.compare(t, got)
		for path, want := range map[string]os.FileMode{"/etc/site": 0o755, "/etc/site/run": 0o700, "/private": 0o700, configDir: 0o755} {
			if info, err := os.Stat(filepath.Join(m.root, path)); err != nil || info.Mode().Perm() != want {
				t.Errorf("%s: %v %v, want mode %v", path, info, err, want)
			}
		}
	}
}

func TestFilesThatCannotBeMended(t *testing.T) {
	const variable = " has variables of the instance, which the infrastructure provider does not replace\n"
	for title, c := range map[string]struct {
		content, command string
		// damage is run before the script.
		damage, faults string
		fails          bool
	}{
		"a variable in a file":    {content: "{{ v1.region }}", faults: "/etc/a" + variable},
		"a variable in a command": {command: ": '{{ v1.region }}'", faults: "a command" + variable},
		"other content":           {damage: "echo b >/etc/a", faults: "/etc/a does not have the content of the spec\n"},
		"Tinkerbell's text":       {content: "PROVIDER_ID", damage: "echo tinkerbell://a/b >/etc/a"},
		"a missing file":          {damage: "rm /etc/a", faults: "/etc/a was not written\n"},
		"a missing config.yaml":   {damage: "rm " + StagingDir + configPath, faults: configPath + " was not written\n", fails: true},
	} {
		for name, shell := range shells(t) {
			t.Run(name+"/"+title, func(t *testing.T) {
				t.Parallel()
				in := worker()
				in.Config.Files, in.Config.PreRKE2Commands = []bootstrapv1.File{{Path: "/etc/a", Content: c.content}}, []string{c.command}
				m := overSSH(t, shell, &in)
				m.runs(t, c.damage+"\n"+scriptCommand)
				got, _ := m.boot(t)
				if faults := m.read(t, FaultsPath); faults != c.faults || (got.sentinel == "") != c.fails {
					t.Errorf("faults %q, want %q: %+v", faults, c.faults, got)
				}
			})
		}
	}
}

func TestProvidersThatReadTheData(t *testing.T) {
	for kind, want := range map[string]string{
		remoteMachine:     "gzipUserData agentConfig.ntp agentConfig.additionalUserData",
		tinkerbellMachine: "gzipUserData",
		"Metal3Machine":   "",
	} {
		in := worker()
		in.Infrastructure, in.Config.GzipUserData = kind, ptr.To(true)
		in.Config.AgentConfig.NTP, in.Config.AgentConfig.AdditionalUserData.Config = &bootstrapv1.NTP{Servers: []string{"a"}}, "users: []"
		out, err := Bootstrap(in)
		if err != nil {
			t.Fatal(err)
		}
		var fields []string
		for _, warning := range out.Warnings {
			fields = append(fields, warning.Field)
		}
		if isText := strings.HasPrefix(string(out.Data), cloudConfigHeader); isText != (want != "") || strings.Join(fields, " ") != want {
			t.Errorf("%s: text %v, warnings %q", kind, isText, out.Warnings)
		}
		in = ignited(worker())
		in.Infrastructure = kind
		if _, err := Bootstrap(in); (err != nil) != (kind == remoteMachine) {
			t.Errorf("%s with Ignition: %v", kind, err)
		}
	}
}
