package render

import (
	"testing"
)

func TestDataDirOf(t *testing.T) {
	for _, c := range []struct{ args, env, want string }{
		{`["server"]`, `{}`, "/var/lib/rancher/rke2"},
		{`["server","--data-dir"]`, ``, "/var/lib/rancher/rke2"},
		{`["server"]`, `{"RKE2_DATA_DIR":"/env"}`, "/env"},
		{`["server","--data-dir","/file","-d","/flag"]`, `{"RKE2_DATA_DIR":"/env"}`, "/flag"},
		{`["server","--data-dir","relative"]`, ``, ""},
		{``, ``, ""}, {`[]`, ``, ""}, {`server`, ``, ""},
	} {
		dir, known := DataDirOf(map[string]string{"rke2.io/node-args": c.args, "rke2.io/node-env": c.env})
		if known != (c.want != "") || (known && dir != c.want) {
			t.Errorf("%+v: got %q, %v", c, dir, known)
		}
	}
}
