package render

import (
	"strings"
	"testing"
)

const (
	pathAdvice  = ": if a restart of RKE2 is enough, add the path to spec.rollout.inPlace.extraPaths of the RKE2ControlPlane"
	unknownPath = "Drover does not know what applies the file" + pathAdvice
)

func TestFilesChangeInPlaceOnlyWhereTheyWork(t *testing.T) {
	const (
		kubelet    = defaultDataDir + "/agent/etc/kubelet.conf.d/50.conf"
		containerd = defaultDataDir + "/agent/etc/containerd/config-v3.toml.tmpl"
		trusted    = "/usr/local/share/ca-certificates/site.crt"
		everywhere = "rollout: {inPlace: {extraPaths: [/*]}}"
		keeps      = "a running node keeps its "
	)
	kubeletArgs := func(args string) string { return "agentConfig: {kubelet: {extraArgs: [" + args + "]}}" }
	for name, c := range map[string]struct{ path, from, to, both, want string }{
		"CA":                    {path: trusted, both: "preRKE2Commands: [update-ca-certificates]", want: unknownPath},
		"CA in an argument":     {path: trusted, both: "serverConfig: {kubeAPIServer: {extraArgs: [oidc-ca-file=" + trusted + "]}}", want: unknownPath},
		"another service":       {path: "/etc/ssh/sshd_config.d/a.conf", want: unknownPath},
		"beside config.yaml":    {path: configDir + "/prepare", want: unknownPath},
		"extra path":            {path: "/etc/site/a/b", both: "rollout: {inPlace: {extraPaths: [/etc/site/]}}"},
		"beside an extra path":  {path: "/etc/site2", both: "rollout: {inPlace: {extraPaths: [/etc/site]}}", want: unknownPath},
		"extra path in use":     {path: "/opt/a", both: everywhere + ", preRKE2Commands: [cat /opt/a]"},
		"state":                 {path: "/etc/rancher/node/password", both: everywhere, want: "the file belongs to the state of the node"},
		"manifest":              {path: "/data/server/manifests/a.yaml", both: "agentConfig: {dataDir: /data}"},
		"unused data directory": {path: defaultDataDir + "/server/manifests/a.yaml", both: "agentConfig: {dataDir: /data}", want: unknownPath},
		"named by a field":      {path: "/etc/psa.yaml", both: "agentConfig: {podSecurityAdmissionConfigFile: /etc/psa.yaml}"},
		"named by an argument":  {path: "/etc/auth.yaml", both: "serverConfig: {kubeAPIServer: {extraArgs: [authentication-config=/etc/auth.yaml]}}"},
		"kubelet":               {path: kubelet, from: "{cpuManagerPolicy: static}", to: "{cpuManagerPolicy: static, maxPods: 9}"},
		"CPU policy":            {path: kubelet, to: "{cpuManagerPolicy: static}", both: everywhere, want: keeps + "cpuManagerPolicy"},
		"memory policy":         {path: kubelet, to: "{memoryManagerPolicy: Static}", want: keeps + "memoryManagerPolicy"},
		"reservation":           {path: kubelet, to: "{kubeReserved: {cpu: 1}}"},
		"static reservation":    {path: kubelet, to: "{kubeReserved: {cpu: 1}}", both: kubeletArgs("cpu_manager_policy=static"), want: keeps + "kubeReserved"},
		"config file":           {path: "/etc/k.yaml", to: "{maxPods: 9}", both: kubeletArgs("config=/etc/k.yaml")},
		"policy in config file": {
			path: "/etc/k.yaml", to: "{topologyManagerPolicy: restricted}", both: kubeletArgs("--config=/etc/k.yaml"), want: keeps + "topologyManagerPolicy",
		},
		"policy in config-dir": {
			path: "/etc/k/a.conf", to: "{reservedSystemCPUs: 0-1}", both: everywhere + "," + kubeletArgs("config-dir=/etc/k"), want: keeps + "reservedSystemCPUs",
		},
		"policy in a drop-in": {path: configPath + ".d/a.yaml", to: "{kubelet-arg+: [reserved-cpus=0]}", want: keeps + "reserved-cpus"},
		"replaced policy": {
			path: configPath + ".d/a.yaml", to: "{kubelet-arg: [v=2]}", both: kubeletArgs("cpu-manager-policy=static"), want: keeps + "cpu-manager-policy",
		},
		"containerd":  {path: containerd, from: `snapshotter = "a"`, to: `snapshotter="a"`},
		"snapshotter": {path: containerd, to: `snapshotter = "zfs"`, want: "the setting snapshotter does not change in place"},
		"environment": {path: "/etc/default/rke2-server", to: "HTTP_PROXY=a"},
		"key in the environment": {
			path: "/etc/default/rke2-server", to: "RKE2_NODE_NAME=a", want: "the setting RKE2_* does not change in place",
		},
	} {
		t.Run(name, func(t *testing.T) {
			with := func(content string) Input {
				return running(t, "files: [{path: "+c.path+", content: '"+content+"'}], "+c.both)
			}
			from, to, want := running(t, c.both), with(c.to), ""
			if c.from != "" {
				from = with(c.from)
			}
			if c.want != "" {
				want = "files[" + c.path + "]: needs a replacement, because " + c.want
			}
			for _, pair := range [][2]Input{{from, to}, {to, from}} {
				if got := Problems(ReplacementReasons(pair[0], pair[1])).Error(); got != want {
					t.Errorf("got  %s\nwant %s", got, want)
				}
				if _, err := Change(pair[0], pair[1]); (err == nil) != (want == "") {
					t.Errorf("Change: %v", err)
				}
			}
		})
	}
}

// Other content of the user data may have the name or the path of a file.
func TestRegistriesChangeBesideAConfigMap(t *testing.T) {
	spec := func(secret string) string {
		return `agentConfig: {format: ignition, additionalUserData: {config: "{variant: fcos, version: 1.4.0, storage: {files: [
			{path: /var/lib/rancher/rke2/server/manifests/ca.yaml, contents: {inline: '{kind: ConfigMap, data: {ca.crt: ` + registriesPath + `}}'}}]}}"}},
			privateRegistriesConfig: {configs: {r.example: {authSecret: {name: ` + secret + `}, tls: {tlsConfigSecret: {name: cert}}}}}`
	}
	if found := ReplacementReasons(running(t, spec("password-1")), running(t, spec("password-2"))); len(found) > 0 {
		t.Errorf("a new password does not change in place: %v", found)
	}
}

func TestUpgradeNamesWhatTheReleaseHasRemoved(t *testing.T) {
	const flag = "agentConfig: {kubelet: {extraArgs: [pod-infra-container-image=hunter2]}}"
	for name, c := range map[string]struct {
		from, to, both, want string
		role                 Role
	}{
		"flag":              {"34", "35", flag, "agentConfig.kubelet.extraArgs[0]: Kubernetes 1.35 has removed the flag --pod-infra-container-image", JoiningServer},
		"worker":            {"34", "35", flag, "--pod-infra-container-image", Worker},
		"earlier release":   {"33", "34", flag, "", JoiningServer},
		"runs already":      {"35", "36", flag, "", JoiningServer},
		"extraConfig":       {"36", "37", "agentConfig: {extraConfig: {kubelet-arg+: [--containerd=a]}}", "extraConfig[kubelet-arg+][0]: Kubernetes 1.37", Worker},
		"API server":        {"32", "33", "serverConfig: {kubeAPIServer: {extraArgs: [cloud-provider=external]}}", "--cloud-provider", JoiningServer},
		"not on the worker": {"32", "33", "serverConfig: {kubeAPIServer: {extraArgs: [cloud-provider=external]}}", "", Worker},
		"removed gate":      {"36", "37", "serverConfig: {kubeScheduler: {extraArgs: [feature-gates=SchedulerQueueingHints=true]}}", "SchedulerQueueingHints", JoiningServer},
		"locked gate":       {"32", "33", "agentConfig: {kubeProxy: {extraArgs: [feature-gates=NFTablesProxyMode=false]}}", "locked to true", Worker},
		"etcd": {
			"36", "37", "serverConfig: {etcd: {customConfig: {extraArgs: [experimental-memory-mlock=true]}}}",
			"etcd 3.7 has removed experimental-memory-mlock, and ignores the argument: use memory-mlock", JoiningServer,
		},
		"drop-in": {
			"34", "35", "files: [{path: " + configPath + ".d/a.yaml, content: 'kubelet-arg+: pod-infra-container-image=a'}]", "files[0].content[kubelet-arg+]: Kubernetes 1.35", Worker,
		},
		"replaced by a drop-in": {"34", "35", flag + ", files: [{path: " + configPath + ".d/a.yaml, content: 'kubelet-arg: v=2'}]", "", Worker},
	} {
		t.Run(name, func(t *testing.T) {
			from, to := running(t, "version: v1."+c.from+".1+rke2r1, "+c.both), running(t, "version: v1."+c.to+".1+rke2r1, "+c.both)
			to.Role = c.role
			_, err := Change(from, to)
			if (err == nil) != (c.want == "") || (err != nil && (!strings.Contains(err.Error(), c.want) || strings.Contains(err.Error(), "hunter2"))) {
				t.Errorf("got %v, want %q", err, c.want)
			}
			// A new Machine would not start either.
			if found := ReplacementReasons(from, to); len(found) > 0 {
				t.Errorf("reasons for a replacement: %v", found)
			}
		})
	}
}
