package render

import (
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"

	"github.com/drover-project/drover/test/support/need"
)

const (
	ownCluster = "fleet/a 192.0.2.10"
	// uninstaller deletes what RKE2's script of this name deletes, as far as a bootstrap looks at it.
	uninstaller = "#!/bin/sh\nrm -rf /etc/rancher/rke2 \"${RKE2_DATA_DIR:-/var/lib/rancher/rke2}\"\n"
	dropAddress = "ip address delete 192.0.2.10/32 dev eth0"
)

// dataLayout is where a server has its data.
type dataLayout struct {
	// dataDir is the field, and command is run before RKE2 starts.
	dataDir, command string
	// used is the directory that RKE2 writes to.
	used string
}

var defaultLayout = dataLayout{used: defaultDataDir}

// serverOverSSH returns a host on which a first server of ownCluster has been bootstrapped.
func serverOverSSH(t *testing.T, shell string, l dataLayout) ignitedMachine {
	t.Helper()
	in := firstServer()
	in.Infrastructure, in.Owner = remoteMachine, "Cluster fleet/a at 192.0.2.10, Machine a-1"
	in.Config.AgentConfig.DataDir, in.Config.PreRKE2Commands = l.dataDir, []string{l.command}
	m := overSSH(t, shell, &in)
	if got, _ := m.boot(t); got.sentinel == "" {
		t.Fatalf("the bootstrap has failed: %+v", got)
	}
	m.write(t, l.used+"/server/db/etcd/member", []byte("keys"), 0o600)
	m.write(t, l.used+"/bin/kubelet", []byte("binary"), 0o700)
	m.write(t, "/var/lib/other", nil, 0o600)
	m.write(t, "/stubs/rke2-uninstall.sh", []byte(uninstaller), 0o700)
	m.write(t, "/stubs/ip", []byte(stubText("ip", `echo "ip $*" >>"$CALLS"`)), 0o700)
	return m
}

func (m ignitedMachine) cleanUp(t *testing.T, before, arguments string) scriptResult {
	t.Helper()
	// The script must not see the etcd of a lab on this computer.
	const ownProcesses = "unshare --mount --propagation unchanged sh -c 'mkdir -p /run/proc && mount --bind /run/proc /proc && exec \"$@\"' - "
	m.runs(t, before+"\n"+ownProcesses+"sh "+CleanupPath+" "+arguments)
	got, _ := m.boot(t)
	return got
}

// keptCopies counts the copies of etcd's data that a cleanup has made.
func (m ignitedMachine) keptCopies(t *testing.T) (n int) {
	t.Helper()
	for path, content := range m.filesIn(t, "/var/lib") {
		if strings.HasPrefix(path, "/var/lib/rke2-previous.") && content == "keys" {
			n++
		}
	}
	return n
}

func TestCleanupFreesTheHostAndKeepsTheDataOfAServer(t *testing.T) {
	need.Time(t)
	const (
		dropIn = "mkdir -p " + configPath + ".d && echo 'data-dir: /data # a large disk' >" + configPath + ".d/disk.yaml"
		link   = "mkdir -p /data && cp -a " + defaultDataDir + "/. /data && rm -r " + defaultDataDir + " && ln -s /data " + defaultDataDir
		// The disk is the directory /data, so that the test can look at the disk afterwards.
		mountEtcd = "mv " + defaultDataDir + "/server/db/etcd /data && mount --bind /data " + defaultDataDir + "/server/db"
	)
	for title, c := range map[string]struct {
		dataLayout
		before string
		// stays is a file of the user beside RKE2's data.
		stays map[string]string
	}{
		"the default":     {dataLayout: defaultLayout},
		"a shared disk":   {dataLayout: dataLayout{dataDir: "/data", used: "/data"}, stays: map[string]string{"/data/backups/a": "mine"}},
		"a drop-in":       {dataLayout: dataLayout{command: dropIn, used: "/data"}},
		"a link":          {dataLayout: dataLayout{command: link, used: "/data"}},
		"a disk for etcd": {dataLayout: defaultLayout, before: "mkdir /data && " + mountEtcd},
	} {
		for name, shell := range shells(t) {
			t.Run(name+"/"+title, func(t *testing.T) {
				t.Parallel()
				m := serverOverSSH(t, shell, c.dataLayout)
				for path, content := range c.stays {
					m.write(t, path, []byte(content), 0o600)
				}
				got := m.cleanUp(t, c.before, ownCluster+" eth0")
				if diff := cmp.Diff(c.stays, m.filesIn(t, configDir, "/var/lib/rancher", "/data"), cmpopts.EquateEmpty()); diff != "" {
					t.Errorf("the files that are left:\n%s", diff)
				}
				if n := m.keptCopies(t); got.code != 0 || n != 1 || !slices.Contains(got.calls, dropAddress) {
					t.Errorf("%d copies of etcd's data after %+v", n, got)
				}
			})
		}
	}
}

func TestCleanupRefusesWhileEtcdRuns(t *testing.T) {
	for name, shell := range shells(t) {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			m := serverOverSSH(t, shell, defaultLayout)
			got := m.cleanUp(t, "mkdir -p /run/proc/9; printf 'etcd\\0--config-file="+defaultDataDir+"/server/db/etcd/config\\0' >/run/proc/9/cmdline", ownCluster)
			if got.code == 0 || !strings.Contains(got.output, "has not stopped etcd") || m.read(t, defaultDataDir+"/server/db/etcd/member") != "keys" {
				t.Errorf("%+v", got)
			}
		})
	}
}

func TestCleanupLeavesOtherDataAlone(t *testing.T) {
	for title, c := range map[string]struct {
		cluster   string
		isRefused bool
	}{
		"another cluster":                {cluster: "fleet/b 192.0.2.10"},
		"a shorter address":              {cluster: "fleet/a 192.0.2.1"},
		"no argument":                    {},
		"a refused Machine of a cluster": {cluster: ownCluster, isRefused: true},
	} {
		for name, shell := range shells(t) {
			t.Run(name+"/"+title, func(t *testing.T) {
				t.Parallel()
				m := serverOverSSH(t, shell, defaultLayout)
				if c.isRefused {
					m.write(t, refusedPath, []byte("script"), 0o700)
				}
				before := m.filesIn(t, configDir, "/var/lib")
				got := m.cleanUp(t, "", c.cluster)
				if diff := cmp.Diff(before, m.filesIn(t, configDir, "/var/lib")); got.code == 0 || len(got.calls) > 0 || diff != "" {
					t.Errorf("%+v\n%s", got, diff)
				}
			})
		}
	}
}

func TestFailedCleanupSaysSoAndDropsTheVirtualAddress(t *testing.T) {
	need.Time(t)
	for title, damage := range map[string]string{
		"no uninstaller":         "rm /stubs/rke2-uninstall.sh",
		"a failed uninstaller":   "echo 'exit 1' >/stubs/rke2-uninstall.sh",
		"no space for a copy":    "echo 'exit 1' >/stubs/cp && chmod +x /stubs/cp",
		"no list of directories": ": >" + bootstrapDir + "/directories",
	} {
		for name, shell := range shells(t) {
			t.Run(name+"/"+title, func(t *testing.T) {
				t.Parallel()
				m := serverOverSSH(t, shell, defaultLayout)
				got := m.cleanUp(t, damage, ownCluster+" eth0")
				if got.code == 0 || !slices.Contains(got.calls, dropAddress) || !strings.Contains(m.read(t, bootstrapDir+"/used"), "a-1") {
					t.Errorf("%+v", got)
				}
				if m.read(t, defaultDataDir+"/server/db/etcd/member") == "" && m.keptCopies(t) == 0 {
					t.Error("etcd's data are lost")
				}
			})
		}
	}
}
