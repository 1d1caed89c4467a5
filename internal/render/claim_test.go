package render

import (
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	corev1 "k8s.io/api/core/v1"

	bootstrapv1 "github.com/drover-project/drover/api/bootstrap/v1beta2"
	"github.com/drover-project/drover/test/support/need"
)

const (
	ownerPath   = defaultDataDir + "/machine"
	ownServer   = "server 0a1b2c3d\n"
	refusedPath = bootstrapDir + "/refused/bootstrap.sh"
	mountDisk   = "mkdir -p " + defaultDataDir + " && mount -t tmpfs none " + defaultDataDir
	refusal     = "step: look for data of another Machine\nexit code: 1\n"
)

// previousServer returns the files that a server of another cluster leaves in a data directory.
func previousServer(dir string) map[string]string {
	return map[string]string{
		dir + "/server/db/etcd/member/snap/db": "keys", dir + "/server/db/etcd/name": "old-ffffffff", dir + "/server/token": "old token",
		dir + "/server/tls/server-ca.crt": "old cert", dir + "/server/tls/server-ca.key": "old key",
		dir + "/server/manifests/app.yaml": "old: app", configPath: "token: old\ndata-dir: " + dir + "\n",
	}
}

// usedHost returns a host with files, to which an infrastructure provider has then written the bootstrap data.
func usedHost(t *testing.T, shell string, in *Input, files map[string]string) ignitedMachine {
	t.Helper()
	m := machineOf(t, shell, in, stubs())
	for path, content := range files {
		if m.read(t, path) == "" {
			m.write(t, path, []byte(content), 0o600)
		}
	}
	return m
}

// filesIn returns the files below directories of the machine.
func (m ignitedMachine) filesIn(t *testing.T, dirs ...string) map[string]string {
	t.Helper()
	files := map[string]string{}
	for _, dir := range dirs {
		// A directory may be missing.
		_ = filepath.WalkDir(filepath.Join(m.root, dir), func(path string, entry fs.DirEntry, err error) error {
			path = strings.TrimPrefix(path, m.root)
			if err == nil && !entry.IsDir() && path != ScriptPath {
				files[path] = m.read(t, path)
			}
			return nil
		})
	}
	return files
}

func (m ignitedMachine) remove(t *testing.T, paths ...string) {
	t.Helper()
	for _, path := range paths {
		if err := os.RemoveAll(filepath.Join(m.root, path)); err != nil {
			t.Fatal(err)
		}
	}
}

// runs lets each boot run a command.
func (m ignitedMachine) runs(t *testing.T, command string) {
	t.Helper()
	m.write(t, "/command", []byte(command), 0o644)
	m.write(t, filepath.Join(unitDir, unitName), []byte("ConditionPathExists=!/never\nExecStart=/bin/sh /command\n"), 0o644)
}

func TestUsedHostIsRefusedAndUnchanged(t *testing.T) {
	need.Time(t)
	withData := func(dir string) func() Input {
		return func() Input { in := firstServer(); in.Config.AgentConfig.DataDir = dir; return in }
	}
	external := func() Input {
		in := firstServer()
		in.Server.ExternalDatastoreSecret, in.Contents.Datastore = &corev1.ObjectReference{Name: "x"}, &Datastore{Endpoint: "x"}
		return in
	}
	const member, kubelet = defaultDataDir + "/server/db/etcd/member", defaultDataDir + "/agent/client-kubelet.crt"
	for title, c := range map[string]struct {
		in    func() Input
		files map[string]string
		named string
	}{
		"a first server":                  {firstServer, previousServer(defaultDataDir), member},
		"a joining server":                {joiningServer, previousServer(defaultDataDir), member},
		"a worker on a stopped server":    {worker, previousServer(defaultDataDir), member},
		"a restore of another cluster":    {restoredServer, previousServer(defaultDataDir), member},
		"a server on a worker":            {joiningServer, map[string]string{kubelet: "old", configPath: "token: old\n"}, kubelet},
		"a worker on a worker":            {worker, map[string]string{kubelet: "old", ownerPath: "Machine a/b agent\n"}, "owner: Machine a/b agent"},
		"an external datastore":           {external, map[string]string{defaultDataDir + "/server/token": "old"}, "/server/token"},
		"a new data directory":            {withData("/data"), previousServer(defaultDataDir), member},
		"the same data directory":         {withData("/data"), previousServer("/data"), "/data/server/token"},
		"a previous data directory":       {firstServer, previousServer("/data"), "/data/server/token"},
		"a Machine whose commands failed": {joiningServer, map[string]string{configPath: "old", bootstrapDir + "/used": "server ffffffff\n"}, configPath},
		"a Machine that never joined":     {firstServer, map[string]string{ownerPath: "server ffffffff\n"}, ownerPath},
	} {
		for name, shell := range shells(t) {
			t.Run(name+"/"+title, func(t *testing.T) {
				t.Parallel()
				in := c.in()
				in.Config.PreRKE2Commands = []string{`echo command >>"$CALLS"`}
				in.Config.Files = []bootstrapv1.File{{Path: in.dataPath("server/manifests/app.yaml"), Permissions: "0600", Content: "new: app"}}
				m := usedHost(t, shell, &in, c.files)
				got, _ := m.boot(t)
				scriptCase{code: 1, calls: []string{}, failure: []string{refusal, c.named}}.compare(t, got)
				if diff := cmp.Diff(c.files, m.filesIn(t, configDir, bootstrapDir+"/used", "/var/lib/rancher", "/data")); diff != "" {
					t.Errorf("the host has changed:\n%s", diff)
				}

				// The advice of the failure works.
				m.remove(t, configDir, "/var/lib/rancher", "/data")
				m.install(t, map[string]string{"rke2": resetWorks})
				m.runs(t, "sh "+refusedPath)
				got, _ = m.boot(t)
				scriptCase{sentinel: true}.compare(t, got)
				if !strings.Contains(m.read(t, configPath), "token: s3cret") || m.read(t, refusedPath) != "" {
					t.Errorf("files: %q", m.filesIn(t, "/etc/rancher"))
				}
			})
		}
	}
}

func TestIgnitionKeepsTheKeysOfADataDisk(t *testing.T) {
	for _, shell := range shells(t) {
		in, disk := ignited(firstServer()), previousServer(defaultDataDir)
		delete(disk, configPath)
		m := usedHost(t, shell, &in, disk)
		got, _ := m.boot(t)
		scriptCase{code: 1, calls: []string{}, failure: []string{refusal}}.compare(t, got)
		if diff := cmp.Diff(disk, m.filesIn(t, defaultDataDir)); diff != "" {
			t.Error(diff)
		}
	}
}

var claimCases = map[string]scriptCase{
	"a command mounts a disk with data": commandsCase(false,
		[]string{mountDisk, writing(defaultDataDir+"/server/token", "old")}, nil,
		scriptCase{code: 1, calls: []string{}, failure: []string{refusal, "/server/token"}}),
	"a command chooses a directory with data": commandsCase(false,
		[]string{writing(configPath+".d/1.yaml", "data-dir: '/opt/disk'\n"), writing("/opt/disk/server/token", "old")}, nil,
		scriptCase{code: 1, calls: []string{}, failure: []string{refusal, "/opt/disk/server/token"}}),
	"a command mounts an empty disk": commandsCase(false, []string{mountDisk}, []string{"grep -q server " + ownerPath + " || exit 9"},
		scriptCase{sentinel: true}),
	"a command links the data directory": commandsCase(true, []string{"mkdir /opt/disk", "ln -s /opt/disk /var/lib/rancher"},
		[]string{"test -e /opt/disk/rke2/machine"}, scriptCase{sentinel: true}),
	"a command starts RKE2": commandsCase(false, []string{writing(defaultDataDir+"/server/token", "own"), `: >"$CALLS.running"`}, nil,
		scriptCase{sentinel: true}),
}

func TestHostsThatAreFree(t *testing.T) {
	const proxy = unitDir + "/rke2-server.service.d/40-proxy.conf"
	const hold = unitDir + "/rke2-server.service.d/drover-data.conf"
	sameCluster := previousServer(defaultDataDir)
	maps.Copy(sameCluster, map[string]string{defaultDataDir + "/server/tls/server-ca.crt": "server cert\n", ownerPath: "server ffffffff\n"})
	for title, c := range map[string]struct {
		in          func() Input
		files, want map[string]string
	}{
		"an image with archives and settings": {firstServer,
			map[string]string{defaultDataDir + "/agent/images/a.tar": "a", configPath: "debug: true\n", proxy: "own"},
			map[string]string{defaultDataDir + "/agent/images/a.tar": "a", proxy: "own", ownerPath: ownServer}},
		"a cleaned host": {firstServer,
			map[string]string{bootstrapDir + "/used": "server ffffffff\n", proxy: "old", "/var/lib/rancher/drover/current": "old"},
			map[string]string{proxy: "", "/var/lib/rancher/drover/current": ""}},
		"a host on which a task of an adopted Machine has held RKE2": {firstServer,
			map[string]string{proxy: "own", hold: "old", "/var/lib/rancher/drover/current": "old"},
			map[string]string{proxy: "own", hold: "", "/var/lib/rancher/drover/current": ""}},
		"a restore on a server of the cluster": {restoredServer, sameCluster,
			map[string]string{defaultDataDir + "/server/db/before-restore-0a1b2c3d/member/snap/db": "keys", ownerPath: ownServer}},
	} {
		for name, shell := range shells(t) {
			t.Run(name+"/"+title, func(t *testing.T) {
				t.Parallel()
				in := c.in()
				m := usedHost(t, shell, &in, c.files)
				m.install(t, map[string]string{"rke2": resetWorks})
				got, _ := m.boot(t)
				scriptCase{sentinel: true}.compare(t, got)
				for path, want := range c.want {
					if got := m.read(t, path); got != want {
						t.Errorf("%s: %q, want %q", path, got, want)
					}
				}
			})
		}
	}
}

// TestOnlyTheOwnerRunsAgain starts a server, and then gives its host the same data again, or those of a later Machine
// with the same name.
func TestOnlyTheOwnerRunsAgain(t *testing.T) {
	for _, shell := range shells(t) {
		in := firstServer()
		in.Owner, in.Config.PostRKE2Commands = "Machine a/b uid-1", []string{writing(defaultDataDir+"/server/token", "own"), `: >"$CALLS.running"`}
		m := machineOf(t, shell, &in, stubs())
		for range 2 {
			got, _ := m.boot(t)
			scriptCase{sentinel: true}.compare(t, got)
		}
		in.Owner = "Machine a/b uid-2"
		later := machineOf(t, shell, &in, stubs())
		m.write(t, ScriptPath, []byte(later.read(t, ScriptPath)), 0o700)
		got, _ := m.boot(t)
		scriptCase{code: 1, failure: []string{refusal, "owner: Machine a/b uid-1"}}.compare(t, got)

		m.remove(t, defaultDataDir, configPath)
		got, _ = m.boot(t)
		scriptCase{code: 1, failure: []string{refusal, "a running service of RKE2"}}.compare(t, got)
	}
}
