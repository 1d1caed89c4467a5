package render

import (
	"cmp"
	"testing"

	"github.com/drover-project/drover/test/support/need"
)

func TestFirstNodeNameIsPinned(t *testing.T) {
	need.Time(t)
	const pin, pinned, other = configPath + ".d/00-node-name.yaml", "node-name: 'Node-A'\n", configPath + ".d/50.YML"
	const previous, unit = "node-name: previous\n", `[ "$1" != cat ] || echo 'EnvironmentFile=-/etc/default/%N'`
	type files = map[string]string
	for title, c := range map[string]struct {
		change                func(*Input)
		image                 files
		host, systemctl, want string
	}{
		"a server":              {want: pinned},
		"a worker":              {change: func(in *Input) { *in = worker() }, want: pinned},
		"Ignition":              {change: func(in *Input) { in.Config.AgentConfig.Format = "ignition" }, want: pinned},
		"with-node-id":          {image: files{other: "with-node-id: true"}, want: pinned},
		"no name in the others": {image: files{other: "# node-name: a\nnode-label: [a/node-name=b]\nnode-name-from-cloud-provider-metadata: false"}, want: pinned},
		"no host name yet":      {host: "localhost.localdomain"},
		"the field":             {change: func(in *Input) { in.Config.AgentConfig.NodeName = "own" }},
		"a command":             {change: func(in *Input) { in.Config.PreRKE2Commands = []string{"echo node-name: own >>" + configPath} }},
		"a file with JSON":      {image: files{other: `{"debug":true,"node-name":"own"}`}},
		"a variable in a file":  {image: files{"/etc/default/rke2-server": "RKE2_NODE_NAME=own"}, systemctl: unit},
		"a variable of a unit":  {image: files{unitDir + "/rke2-server.service.d/a.conf": "[Service]\nEnvironment=RKE2_NODE_NAME=own"}},
		"a variable of systemd": {systemctl: `[ "$1" != show-environment ] || echo RKE2_NODE_NAME=own`},
		"the cloud provider":    {change: func(in *Input) { in.Server.CloudProviderName = "aws" }},
		"the cloud's metadata":  {image: files{other: "node-name-from-cloud-provider-metadata: true"}},
		"a corrected host name": {image: files{pin: previous}, want: pinned},
		"a registered Node":     {image: files{pin: previous, ownerPath: ownServer, defaultDataDir + "/agent/client-kubelet.crt": "x"}, want: previous},
		"a used host": {
			change: func(in *Input) { in.Config.AgentConfig.NodeName = "own" }, image: files{pin: previous, bootstrapDir + "/used": "another"},
		},
	} {
		for name, shell := range shells(t) {
			t.Run(name+"/"+title, func(t *testing.T) {
				t.Parallel()
				in, programs := firstServer(), stubs()
				if c.change != nil {
					c.change(&in)
				}
				programs["uname"] = `[ "$1" = -n ] && echo ` + cmp.Or(c.host, "Node-A") + ` || echo x86_64`
				programs["systemctl"] = cmp.Or(c.systemctl, programs["systemctl"])
				m := machineOf(t, shell, &in, programs)
				for path, content := range c.image {
					m.write(t, path, []byte(content), 0o600)
				}
				if got, _ := m.boot(t); got.code != 0 || got.failure != "" {
					t.Fatalf("%+v", got)
				}
				if got := m.read(t, pin); got != c.want {
					t.Errorf("the pin is %q, want %q", got, c.want)
				}
			})
		}
	}
}

func TestAnOptionalStepGivesWayToTheLimit(t *testing.T) {
	in := worker()
	whole, err := Bootstrap(in)
	if err != nil {
		t.Fatal(err)
	}
	in.Limit = Limit{Bytes: len(whole.Data) - 1, Reason: "of a test"}
	out, err := Bootstrap(in)
	if err != nil || len(out.Data) > in.Limit.Bytes || len(out.Warnings) != len(whole.Warnings)+1 {
		t.Errorf("%d bytes, warnings %v, error %v", len(out.Data), out.Warnings, err)
	}
}
