package nodetask

import (
	"strings"
	"testing"

	"github.com/drover-project/drover/internal/render/hostchange"
)

const dropIns = configFile + ".d/"

// Only a host with an API server needs the key file for a rotation.
func TestAHostReadsItsSettingsAsRKE2Does(t *testing.T) {
	const runs = "encryption-config.json is missing"
	type files = map[string]string
	for name, c := range map[string]struct {
		files   files
		blocked string
	}{
		"plain":               {files: files{"a.yaml": "disable-apiserver: true"}},
		"JSON":                {files: files{"a.yaml": `{"debug": false, "disable-apiserver": true}`}},
		"a quoted key":        {files: files{"a.yaml": `"disable-apiserver": "1"`}},
		"YAML 1.1":            {files: files{"a.YML": "disable-apiserver:\n  yes"}},
		"a byte order mark":   {files: files{"a.yaml": "\ufeff# why\ndisable-apiserver: true"}},
		"document markers":    {files: files{"a.yaml": "--- # why\ndisable-apiserver: true\n..."}},
		"a second document":   {files: files{"a.yaml": "debug: true\n---\ndisable-apiserver: true"}, blocked: runs},
		"a hidden file":       {files: files{".a.yaml": "disable-apiserver: true"}},
		"a later file":        {files: files{"a.yml": "disable-apiserver: true", "b.yaml": "disable-apiserver: false"}, blocked: runs},
		"no file of RKE2":     {files: files{"a.yaml.old.xml": "disable-apiserver: true"}, blocked: runs},
		"an unsupported form": {files: files{"a.yaml": "disable-apiserver: !!bool true"}, blocked: "the form of the YAML in " + dropIns + "a.yaml"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			h := newFakeHost(t, "server")
			h.run("rm data/server/cred/encryption-config.json")
			for file, content := range c.files {
				h.write(dropIns+file, content)
			}
			want := Succeeded
			if c.blocked != "" {
				want = Blocked
			}
			h.prepare("a", h.change(hostchange.Rotation{Keys: hostchange.KeysReload}), want, c.blocked)
		})
	}
}

func TestRollbackFindsTheDirectoryOfSnapshotsInJSON(t *testing.T) {
	t.Parallel()
	h := newDataHost(t, snapshotOf("stale", oldToken))
	h.write("/my snapshots/saved-1700000000", snapshotOf("saved", oldToken))
	h.write(dropIns+"50-rancher.yaml", `{"etcd-snapshot-dir": "`+h.root+`/my snapshots"}`)
	h.prepare("a", h.failingUpgrade(), Succeeded)
	h.doSwitch(Reverted)
	h.want("tail -n 1 served", "saved/saved/false")
}

func TestTheResultNamesEachFileThatOverridesAKey(t *testing.T) {
	t.Parallel()
	h := newFakeHost(t, "server")
	h.write(dropIns+"a.yaml", `{"node-label": ["a=b"]}`)
	h.write(dropIns+"b.yaml", "node-label+: [c=d]\n# node-label: []")
	h.write(dropIns+"c.yaml", "node-label: &anchor [e=f]")
	change := h.change(hostchange.Rotation{})
	change.Settings = []hostchange.Setting{{Key: "node-label", List: true, New: []string{"g=h"}}}
	want := "The file DIR/a.yaml overrides the key node-label. The file DIR/c.yaml may override the key node-label."
	h.prepare("a", change, Succeeded, strings.ReplaceAll(want, "DIR/", dropIns))
}
