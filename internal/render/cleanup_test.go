package render

import (
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
)

const (
	ownCluster = "fleet/a at 192.0.2.10"
	// uninstaller deletes what RKE2's script of this name deletes, as far as a bootstrap looks at it.
	uninstaller = "#!/bin/sh\nrm -rf /etc/rancher/rke2 \"${RKE2_DATA_DIR:-/var/lib/rancher/rke2}\"\n"
)

// serverOverSSH returns a host on which a first server of ownCluster has been bootstrapped.
func serverOverSSH(t *testing.T, shell, dataDir string) ignitedMachine {
	t.Helper()
	in := firstServer()
	in.Infrastructure, in.Owner, in.Config.AgentConfig.DataDir = remoteMachine, "Cluster "+ownCluster+", Machine a-1", dataDir
	m := overSSH(t, shell, &in)
	if got, _ := m.boot(t); got.sentinel == "" {
		t.Fatalf("the bootstrap has failed: %+v", got)
	}
	m.write(t, in.dataPath("server", "db", "etcd", "member"), []byte("keys"), 0o600)
	m.write(t, in.dataPath("bin", "kubelet"), []byte("binary"), 0o700)
	m.write(t, "/stubs/rke2-uninstall.sh", []byte(uninstaller), 0o700)
	m.write(t, "/var/lib/other", nil, 0o600)
	return m
}

func (m ignitedMachine) cleanUp(t *testing.T, cluster string) scriptResult {
	t.Helper()
	m.runs(t, "sh "+CleanupPath+" "+quote(cluster))
	got, _ := m.boot(t)
	return got
}

func TestCleanupFreesTheHostAndKeepsTheDataOfAServer(t *testing.T) {
	for name, shell := range shells(t) {
		for _, dataDir := range []string{defaultDataDir, "/data/rke2"} {
			t.Run(name+dataDir, func(t *testing.T) {
				t.Parallel()
				m := serverOverSSH(t, shell, dataDir)
				got := m.cleanUp(t, ownCluster)
				if left := m.filesIn(t, configDir, dataDir); got.code != 0 || len(left) > 0 {
					t.Errorf("files are left: %q after %+v", left, got)
				}
				var kept []string
				for path, content := range m.filesIn(t, "/var/lib") {
					if strings.HasPrefix(path, "/var/lib/rke2-previous.") && content == "keys" {
						kept = append(kept, path)
					}
				}
				if len(kept) != 1 {
					t.Errorf("want one copy of etcd's data, got %q", kept)
				}
			})
		}
	}
}

func TestCleanupLeavesOtherDataAlone(t *testing.T) {
	for title, c := range map[string]struct {
		cluster   string
		isRefused bool
	}{
		"another cluster":                {cluster: "fleet/b at 192.0.2.10"},
		"a shorter address":              {cluster: "fleet/a at 192.0.2.1"},
		"no argument":                    {},
		"a refused Machine of a cluster": {cluster: ownCluster, isRefused: true},
	} {
		for name, shell := range shells(t) {
			t.Run(name+"/"+title, func(t *testing.T) {
				t.Parallel()
				m := serverOverSSH(t, shell, "")
				if c.isRefused {
					m.write(t, refusedPath, []byte("script"), 0o700)
				}
				before := m.filesIn(t, configDir, "/var/lib")
				got := m.cleanUp(t, c.cluster)
				if diff := cmp.Diff(before, m.filesIn(t, configDir, "/var/lib")); got.code == 0 || len(got.calls) > 0 || diff != "" {
					t.Errorf("%+v\n%s", got, diff)
				}
			})
		}
	}
}

func TestCleanupFailsWithoutTheUninstaller(t *testing.T) {
	for name, shell := range shells(t) {
		m := serverOverSSH(t, shell, "")
		m.remove(t, "/stubs/rke2-uninstall.sh")
		if got := m.cleanUp(t, ownCluster); got.code == 0 || !strings.Contains(m.read(t, bootstrapDir+"/used"), ownCluster) {
			t.Errorf("%s: the host counts as cleaned: %+v", name, got)
		}
	}
}
