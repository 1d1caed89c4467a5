package render

import (
	"cmp"
	"os"
	"path/filepath"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"

	"github.com/drover-project/drover/test/support/need"
)

const memberNamePath = "/var/lib/rancher/rke2/server/db/etcd/name"

// hostMember is the member name on a machine whose configuration has no node-name: the machines share the host name of
// this computer.
func hostMember(t *testing.T) string {
	t.Helper()
	host, err := os.Hostname()
	if err != nil {
		t.Fatal(err)
	}
	return strings.ToLower(host) + "-0a1b2c3d"
}

func TestMemberName(t *testing.T) {
	need.Time(t)
	for title, c := range map[string]struct {
		change func(*Input)
		// image has files of the machine image, stub the program systemctl.
		image map[string]string
		stub  string
		// path is the directory with the name, empty for the default directory.
		path, want string
	}{
		"host name":          {want: hostMember(t)},
		"nodeName":           {change: func(in *Input) { in.Config.AgentConfig.NodeName = "CP-1.example.org" }, want: "cp-1.example.org-0a1b2c3d"},
		"nodeName in quotes": {change: func(in *Input) { in.Config.AgentConfig.NodeName = "1234" }, want: "1234-0a1b2c3d"},
		"the last drop-in counts": {
			change: func(in *Input) { in.Config.AgentConfig.NodeName = "cp-1" },
			image: map[string]string{
				configPath + ".d/10.yaml": "node-name: 'cp-2'", configPath + ".d/20.yml": "debug: true\nnode-name: cp-3 # why\n",
				configPath + ".d/30.txt": "node-name: cp-4\n",
			},
			want: "cp-3-0a1b2c3d",
		},
		"an empty node-name is none": {image: map[string]string{configPath + ".d/10.yaml": "node-name: \"\"\n"}, want: hostMember(t)},
		"dataDir": {
			change: func(in *Input) { in.Config.AgentConfig.DataDir = "/data/it's" },
			path:   "/data/it's/server/db/etcd/name", want: hostMember(t),
		},
		"the own name is kept":     {image: map[string]string{ownerPath: ownServer, memberNamePath: "cp-0-ffffffff"}, want: "cp-0-ffffffff"},
		"the own database is kept": {image: map[string]string{ownerPath: ownServer, filepath.Dir(memberNamePath) + "/member/wal/0.wal": "x"}},
		"an external datastore":    {change: func(in *Input) { in.Server.ExternalDatastoreSecret = &corev1.ObjectReference{Name: "x"} }},
		"RKE2 deletes the name of a duplicate": {
			change: func(in *Input) { *in = joiningServer() },
			stub:   `[ "$1" != start ] || [ -e "$CALLS.2" ] || { touch "$CALLS.2"; rm ` + memberNamePath + `; exit 1; }`,
			want:   hostMember(t),
		},
	} {
		for name, shell := range shells(t) {
			t.Run(name+"/"+title, func(t *testing.T) {
				t.Parallel()
				in := firstServer()
				if c.change != nil {
					c.change(&in)
				}
				programs := stubs()
				if c.stub != "" {
					programs["systemctl"] = c.stub
				}
				m := machineOf(t, shell, &in, programs)
				for path, content := range c.image {
					m.write(t, path, []byte(content), 0o600)
				}
				if got, _ := m.boot(t); got.code != 0 || got.failure != "" {
					t.Fatalf("%+v", got)
				}
				if got := m.read(t, cmp.Or(c.path, memberNamePath)); got != c.want {
					t.Errorf("member name %q, want %q", got, c.want)
				}
			})
		}
	}
}

// checkMember makes sure that a server's member is named, and that the file belongs to root alone, as RKE2's own does.
func (m ignitedMachine) checkMember(t *testing.T, role Role) {
	t.Helper()
	if role == Worker {
		if _, err := os.Stat(filepath.Join(m.root, defaultDataDir, "server")); err == nil {
			t.Error("a worker has data of a server")
		}
		return
	}
	if got, want := m.read(t, memberNamePath), hostMember(t); got != want {
		t.Errorf("member name %q, want %q", got, want)
	}
	for path, want := range map[string]os.FileMode{memberNamePath: 0o600, filepath.Dir(memberNamePath): 0o700 | os.ModeDir, defaultDataDir: 0o755 | os.ModeDir} {
		if info, err := os.Stat(filepath.Join(m.root, path)); err != nil || info.Mode() != want {
			t.Errorf("%s: %v %v, want mode %v", path, info, err, want)
		}
	}
}

// TestNodeNameWithoutAValue boots a machine whose infrastructure provider does not replace expressions.
func TestNodeNameWithoutAValue(t *testing.T) {
	for name, shell := range shells(t) {
		for _, value := range []string{"", "CI_MISSING_JINJA_VAR/local_hostname"} {
			t.Run(name+"/"+value, func(t *testing.T) {
				in := worker()
				in.Config.AgentConfig.NodeName = "{{ ds.meta_data.local_hostname }}"
				m := machineOf(t, shell, &in, stubs())
				config := m.read(t, StagingDir+configPath)
				if !strings.Contains(config, "node-name: '{{") {
					t.Fatalf("config.yaml:\n%s", config)
				}
				if value != "" {
					m.write(t, StagingDir+configPath, []byte(strings.Replace(config, in.Config.AgentConfig.NodeName, value, 1)), 0o600)
				}
				if got, _ := m.boot(t); got.code != 0 || strings.Contains(m.read(t, configPath), "node-name") {
					t.Errorf("%+v, config.yaml:\n%s", got, m.read(t, configPath))
				}
			})
		}
	}
}
