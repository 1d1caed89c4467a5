package controlplane

import (
	"strings"
	"testing"

	"sigs.k8s.io/yaml"

	bootstrapv1 "github.com/drover-project/drover/api/bootstrap/v1beta2"
	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/webhook/admission/bootstrap"
	"github.com/drover-project/drover/internal/webhook/admission/finding"
	"github.com/drover-project/drover/test/support/findingtest"
)

// written returns a valid control plane with more settings in YAML.
func written(t *testing.T, documents ...string) *controlPlane {
	t.Helper()
	cp := valid()
	for _, document := range documents {
		if err := yaml.UnmarshalStrict([]byte(document), &cp.Spec); err != nil {
			t.Fatalf("%s: %v", document, err)
		}
	}
	return cp
}

// nested returns the document that sets a field to a value in YAML.
func nested(path, value string) string {
	return "{" + strings.ReplaceAll(path, ".", ": {") + ": " + value + strings.Repeat("}", strings.Count(path, ".")+1)
}

// outcome returns what happens to a field, and fails for findings about other fields.
func outcome(t *testing.T, found finding.List, path string) string {
	t.Helper()
	result := "accepted"
	for _, warning := range found.Warnings {
		result = "warning"
		if !strings.Contains(warning, path) {
			t.Errorf("warning about another field than %s: %s", path, warning)
		}
	}
	for _, err := range found.Errors {
		result = "refused"
		if !strings.Contains(err.Field, path) {
			t.Errorf("error about another field than %s: %v", path, err)
		}
	}
	return result
}

const (
	backupConfig = "serverConfig.etcd.backupConfig."
	dropIn       = "path: /etc/rancher/rke2/config.yaml.d/a.yaml, "
	bucketSet    = "serverConfig: {etcd: {backupConfig: {s3: {enforceSslVerify: true}}}}"
)

// values contains values in YAML for each field that has a syntax. with contains other settings.
var values = []struct {
	path, with                 string
	accepted, warning, refused []string
}{
	{
		path: "agentConfig.nodeLabels",
		accepted: []string{
			`[a=b, a, "a=", "c=d,e=f,", " a = b ", ""]`, `[node.kubernetes.io/role=x, x.kubelet.kubernetes.io/a=b, topology.kubernetes.io/zone=a]`,
			`[node.cluster.x-k8s.io/a=b, notkubernetes.io/a=b, kubernetes.io=a]`, `["a={{ ds.meta_data.name | replace(',', '=') }}", "{{ ds.meta_data.label }}"]`,
		},
		refused: []string{
			`[node-role.kubernetes.io/worker=true]`, `[node-role.kubernetes.io/worker]`, `["a=b,kubernetes.io/role=x"]`, `[a.k8s.io/b=c]`,
			`[node-restriction.kubernetes.io/a=b]`, `["a: b"]`, `[a=b c]`, `[a=b=c]`, `[=b]`, `[a/b/c=d]`, `[a=` + strings.Repeat("x", 64) + `]`,
			`["node-role.kubernetes.io/a={{ ds.meta_data.name }}"]`, `["a=${ZONE}"]`,
		},
	},
	{
		path:     "agentConfig.nodeTaints",
		accepted: []string{`["", "a=b:NoSchedule", "a:NoExecute", "node-role.kubernetes.io/etcd=:PreferNoSchedule"]`, `["a={{ ds.meta_data.a[1:] }}:NoSchedule"]`},
		warning:  []string{`["a:NoSchedule-"]`, `[a-]`},
		refused: []string{
			`["a=b:noschedule"]`, `[a=b]`, `[a]`, `["a:"]`, `["a b:NoSchedule"]`, `["a=b=c:NoSchedule"]`, `["a:b:NoSchedule"]`,
			`["a=1:NoSchedule", "a=2:NoSchedule"]`, `["a:NoSchedule,b:NoSchedule"]`,
		},
	},
	{path: "agentConfig.nodeTaints", with: "version: v1.31.9+rke2r1", warning: []string{`["a:NoSchedule,b:NoSchedule"]`}},
	{path: "agentConfig.nodeAnnotations", accepted: []string{`{Example.com/A: "any text"}`}, warning: []string{`{a b: c}`}},
	{path: "agentConfig.nodeName", accepted: []string{`"{{ ds.meta_data.local_hostname }}"`}, warning: []string{"Node-1"}, refused: []string{"node_1", "-a"}},
	{path: "agentConfig.ntp.servers", accepted: []string{`[pool.ntp.org, "fd00::1", "a.example prefer"]`}, warning: []string{`["ntp://a"]`, `["a,b"]`}},
	{path: "agentConfig.containerRuntimeEndpoint", accepted: []string{"/run/a.sock", "unix:///run/a.sock"}, warning: []string{"unix://run/a.sock"}, refused: []string{"tcp://a:1"}},
	{path: "agentConfig.snapshotter", accepted: []string{"native"}, warning: []string{"overlay2"}},
	{path: "agentConfig.podSecurityAdmissionConfigFile", accepted: []string{"/etc/a.yaml"}, warning: []string{"a.yaml"}},
	{path: "agentConfig.systemDefaultRegistry", accepted: []string{"r.example:5000", "r.example/team", `"[fd00::1]:5000"`}, refused: []string{"https://r.example", "r.example:x", "a b", "r.example/Team"}},
	{path: "agentConfig.runtimeImage", accepted: []string{"rancher/rke2-runtime:v1.35.3-rke2r1"}, refused: []string{"rancher/rke2-runtime:v1.35.3+rke2r1"}},
	{path: "agentConfig.loadBalancerPort", accepted: []string{"6444"}, refused: []string{"-1", "65536"}},
	{path: "agentConfig.airGappedChecksum", with: "agentConfig: {airGapped: true}", accepted: []string{strings.Repeat("aB", 32)}, refused: []string{"abc", "sha256:" + strings.Repeat("a", 64)}},
	{path: "agentConfig.install.scriptURL", accepted: []string{`"https://[fd00::1]:8443/a"`}, refused: []string{`"https://"`}},
	{path: "agentConfig.install.artifactURL", refused: []string{"https://a b/c"}},
	{path: "agentConfig.install.channelURL", refused: []string{"https://a:b/c"}},
	{
		path: "agentConfig.kubelet.extraArgs",
		accepted: []string{
			`["", max-pods=200, --v=2, fail-swap-on, "feature-gates+=A=true,B=false", "node-labels=a=b,c", "register-with-taints=a:NoSchedule,b:NoSchedule", register-with-taints=]`,
			`["provider-id=metal3://{{ ds.meta_data.uuid }}", "eviction-hard=memory.available<1Gi"]`,
		},
		warning: []string{`[--v=2 --max-pods=200]`},
		refused: []string{
			`[--max-pods 200]`, `["max-pods: 200"]`, `[-v=2]`, `[=2]`, `[max-pods = 200]`, `[--node-labels=node-role.kubernetes.io/worker=]`,
			`[register-with-taints=a=b]`, `[feature-gates=A]`, `[feature-gates=A=yes]`,
		},
	},
	{
		path: "agentConfig.extraConfig",
		accepted: []string{`{kubelet-arg+: [v=2, ""], tls-san+: null}`, `{node-ip: "{{ ds.meta_data.local_ipv4 }}", etcd-extra-env+: [A=b=c]}`,
			`{control-plane-resource-limits: "etcd-memory=1Gi,etcd-cpu=", control-plane-probe-configuration: [etcd-startup-period-seconds=10]}`},
		warning: []string{`{tls-san+: ["https://a"]}`, `{control-plane-resource-requests: [kube-apiserver-memory=1GB]}`, `{etcd-extra-env+: [A]}`},
		refused: []string{
			`{kubelet-arg+: node-labels=node-role.kubernetes.io/worker}`, `{kubelet-arg+: [node-labels=a b]}`,
			`{kube-apiserver-arg+: [v 2]}`, `{etcd-extra-mount+: ["/a:"]}`, `{kubelet-arg+: ["a b", 1]}`, `{kube-apiserver-extra-env+: ["=a"]}`,
			`{node-ip: "10.0.0.5, fd00::1"}`, `{node-ip: eth0}`, `{node-external-ip: [10.0.0.5/24]}`, `{control-plane-resource-limits: [etcd-memory]}`,
			`{control-plane-probe-configuration: [etcd-startup-period-seconds=10s]}`, `{control-plane-probe-configuration: "a=1,b=-1"}`,
		},
	},
	{path: "agentConfig.kubelet.extraEnv", accepted: []string{`{A_b: "c d"}`}, warning: []string{`{a-b: c}`}},
	{path: "agentConfig.kubeProxy.extraArgs", refused: []string{`[proxy-mode ipvs]`}},
	{path: "agentConfig.kubeProxy.extraArgs", with: "serverConfig: {cni: cilium, disableComponents: {kubernetesComponents: [kubeProxy]}}", warning: []string{`[proxy-mode ipvs]`}},
	{path: "serverConfig.kubeAPIServer.overrideImage", accepted: []string{"r.example/api:v1"}, refused: []string{"https://r.example/api"}},
	{path: "serverConfig.kubeAPIServer.extraEnv", accepted: []string{`{a.b-c: d}`}, warning: []string{`{A=b: ""}`}, refused: []string{`{"": a}`, `{ä: a}`}},
	{
		path:     "serverConfig.kubeAPIServer.extraMounts",
		accepted: []string{`{/a: /a, /b: "/b:RO", /c: "/c:rw:FileOrCreate"}`},
		warning:  []string{`{/a: "/a:readonly"}`, `{a: /a}`},
		refused:  []string{`{/a: ""}`, `{/a/../b: /b}`, `{/a: /c, /b: /c}`, `{/a: "/a:ro:file"}`},
	},
	{
		path: "serverConfig.etcd.customConfig.extraArgs", with: "version: v1.36.3+rke2r1",
		accepted: []string{
			`[-quota-backend-bytes=1]`, `[auto-compaction-retention=1h]`, `[auto-compaction-mode=revision, auto-compaction-retention=1000ns]`,
			`[corrupt-check-time=3600000000000]`, `["cipher-suites=[TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256]"]`, `[enable-pprof=True]`,
			`[heartbeat-interval=2000, election-timeout=10000]`, `["listen-metrics-urls=http://0.0.0.0:2381,http://[::1]:2382"]`,
			`[feature-gates=CompactHashCheck=true]`, `[log-level=x, log-level=warn]`, `[force-new-cluster=false]`,
			`[enable-log-rotation=true, "log-outputs=[/var/log/etcd.log]"]`, `["name={{ ds.meta_data.name }}"]`,
		},
		warning: []string{
			`[--debug]`, `[a b=c]`, `[quota_backend_bytes=1]`, `[cert-file=/a]`, `[enable-v2=true]`,
			`["advertise-client-urls=https://etcd.example:2379"]`, `["--Advertise-Client-URLs=https://{{ ds.meta_data.local_ipv4 }}:2379"]`,
		},
		refused: []string{
			`[auto-compaction-mode=revision, auto-compaction-retention=1000]`, `[auto-compaction-retention=1d]`, `[auto-compaction-mode=daily]`,
			`[corrupt-check-time=1h]`, `[grpc-keepalive-timeout=20s]`, `[heartbeat-interval=500ms]`, `[Quota-Backend-Bytes=8GB]`,
			`[max-request-bytes=-1]`, `[enable-pprof=1]`, `[initial-cluster-token=123]`, `[metrics=]`, `[log-outputs=stderr]`,
			`[cipher-suites=TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256]`, `["cipher-suites=[A]"]`, `[socket-options=a]`, `[log-level=verbose]`,
			`[heartbeat-interval=2000]`, `[election-timeout=60000]`, `[tls-min-version=1.2]`, `["listen-metrics-urls=0.0.0.0:2381"]`,
			`[feature-gates=Other=true]`, `[feature-gates=InitialCorruptCheck=true]`, `[watch-progress-notify-interval=1000000000]`,
			`[force-new-cluster=true]`, `[enable-log-rotation=true]`, `[v2-deprecation=yes]`, `[discovery-srv=example.org]`,
		},
	},
	{
		path: "serverConfig.cloudControllerManager.extraArgs", with: "version: v1.34.3+rke2r1",
		accepted: []string{`[v=2]`}, refused: []string{`[feature-gates=PodDisruptionConditions=true]`},
	},
	{path: "serverConfig.etcd.customConfig.extraArgs", with: "version: v1.32.9+rke2r1", accepted: []string{`[enable-v2=true]`}, warning: []string{`[corrupt-check-time=1h]`}},
	{path: "serverConfig.etcd.customConfig.extraArgs", with: "version: v1.37.0+rke2r1", warning: []string{`[experimental-compaction-batch-limit=5]`}},
	{
		path:     "agentConfig.extraConfig",
		accepted: []string{`{control-plane-resource-requests: "kube-apiserver-cpu=500m,etcd-memory=1Gi"}`},
		warning: []string{
			`{control-plane-resource-requests: "kube-apiserver-cpu=500m, etcd-memory=1Gi"}`, `{control-plane-resource-limits: ["etcd-memory =1Gi"]}`,
			`{control-plane-resource-limits: "etcd-memory= 1Gi"}`, `{control-plane-resource-limits: apiserver-cpu=1}`,
			`{control-plane-probe-configuration: "etcd-startup-period-seconds=1, etcd-liveness-period-seconds=1"}`,
		},
		refused: []string{`{etcd-arg+: [auto-compaction-retention=1]}`},
	},
	{
		path: "agentConfig.kubelet.extraArgs", with: "version: v1.35.3+rke2r1",
		accepted: []string{`[containerd=/a]`, `["feature-gates=SidecarContainers=true"]`},
		refused: []string{
			`[pod-infra-container-image=a]`, `[--register_schedulable]`, `["feature-gates=A=true, CPUManager=true"]`,
			`["feature-gates+=SidecarContainers=false"]`,
		},
	},
	{path: "serverConfig.kubeAPIServer.extraArgs", with: "version: v1.32.9+rke2r1", accepted: []string{`[cloud-provider=external]`}},
	{path: "serverConfig.kubeAPIServer.extraArgs", with: "version: v1.33.5+rke2r1", refused: []string{`[cloud-provider=external]`}},
	{path: "agentConfig.extraConfig", with: "version: v1.37.0+rke2r1", refused: []string{`{kube-controller-manager-arg+: concurrent-service-syncs=2}`}},
	{path: "files", with: "version: v1.35.3+rke2r1", refused: []string{
		"[{" + dropIn + "content: 'kubelet-arg+: [pod-infra-container-image=a]'}]",
		"[{path: /var/lib/rancher/rke2/agent/etc/kubelet.conf.d/a.conf, content: 'featureGates: {NodeSwap: false}'}]",
	}},
	{path: "rollout.inPlace.extraPaths", accepted: []string{`[/etc/site/, /opt/*/a]`}, refused: []string{`[""]`, `[etc]`, `[/]`, `["/a["]`}},
	{path: "rollout.order", accepted: []string{`0`, `-5`, `unlimited`}, refused: []string{`first`, `"5"`, `Unlimited`}},
	{path: "agentConfig.install", with: "agentConfig: {airGapped: true}", accepted: []string{`{artifactURL: "https://a"}`}, refused: []string{`{artifactURL: "http://a b"}`}},
	{path: "serverConfig.bindAddress", accepted: []string{"0.0.0.0", `"::"`, `"[::1]"`}, warning: []string{`"[fd00::1]"`}, refused: []string{"eth0", "10.0.0.1:6443", `"[10.0.0.1]"`}},
	{path: "serverConfig.advertiseAddress", with: "replicas: 1", accepted: []string{"10.0.0.1", `"{{ ds.meta_data.local_ipv4 }}"`}, warning: []string{"127.0.0.1"}, refused: []string{"a.example", `"10.0.0.1,fd00::1"`, "10.0.0.256"}},
	{path: "serverConfig.tlsSan", accepted: []string{`["a.example,b", "*.example", "[fd00::1]", "fd00::1", A_b]`}, warning: []string{`["https://a.example"]`, `["a:6443"]`, `[10.0.0.256]`}, refused: []string{`[ä.example]`}},
	{path: "serverConfig.serviceNodePortRange", accepted: []string{"30000-32767", "30000+100"}, refused: []string{`"30000:32767"`, "2-1", "1-65536"}},
	{path: "serverConfig.clusterDNS", accepted: []string{"10.43.0.10", `"10.43.0.10,fd00::a"`, `"[fd00::a]"`}, refused: []string{"10.43.0.10/32", `"10.43.0.10, fd00::a"`, "dns.example", "10.43.0.010"}},
	{path: "serverConfig.clusterDomain", accepted: []string{"Cluster.local."}, warning: []string{".local"}, refused: []string{"a b", "https://a"}},
	{path: "serverConfig.pauseImage", accepted: []string{"pause", "r.example:5000/a/pause@sha256:" + strings.Repeat("a", 64)}, refused: []string{"https://r.example/pause", "r.example/Pause", "pause@sha256:a"}},
	{path: "serverConfig.cloudProviderName", with: "serverConfig: {cloudProviderConfigMap: {name: a}}", accepted: []string{"external"}, warning: []string{"openstack"}, refused: []string{`""`}},
	{path: backupConfig + "scheduleCron", accepted: []string{`"0 */6 * * *"`, `"@every 1h"`, `"CRON_TZ=Europe/Berlin 0 1 29 2 *"`}, warning: []string{`"0 0 */6 * * *"`, "TZ=UTC", `"0 0 30 2 *"`}},
	{path: backupConfig + "snapshotName", accepted: []string{"Nightly_1"}, warning: []string{"a/b"}},
	{path: backupConfig + "retention", accepted: []string{`"0"`}, warning: []string{`"-1"`}, refused: []string{"7d"}},
	{path: backupConfig + "s3.endpoint", with: bucketSet, accepted: []string{"s3.example:9000", `"[fd00::1]:9000"`}, refused: []string{"s3.example:x", "s3.example/a"}},
	{path: backupConfig + "s3.bucket", with: bucketSet, accepted: []string{"My_bucket"}, refused: []string{"s3://abc", "abc/d", "ab"}},
	{path: backupConfig + "s3.region", with: bucketSet, accepted: []string{"auto"}, warning: []string{"EU West"}},
	{path: backupConfig + "s3.folder", with: bucketSet, accepted: []string{"a/b c"}, warning: []string{"s3://a/b", "../a"}},
	{path: "registrationAddress", with: "registrationMethod: address", accepted: []string{`"[fd00::1]"`}, refused: []string{"10.0.0.256", `"[fd00::1]:9345"`}},
	{path: "files", accepted: []string{`[{path: /a, owner: "1000:1000"}, {path: /b, owner: etcd}]`}, warning: []string{`[{path: /a, owner: root root}]`, `[{path: /a, owner: "a:b:c"}]`}},
	{path: "privateRegistriesConfig.mirrors", accepted: []string{`{docker.io: {endpoint: [m.io], rewrite: {"^a/(.*)": b/$1}}}`}, warning: []string{`{docker.io: {endpoint: [m.io], rewrite: {"^(?!a)": b}}}`}},
	{
		path:     "machineTemplate.spec.taints",
		accepted: []string{`[{key: node.kubernetes.io/out-of-service}, {key: node-role.kubernetes.io/control-plane}]`},
		refused:  []string{`[{key: node.kubernetes.io/unreachable}]`, `[{key: node-role.kubernetes.io/master}]`, `[{key: a b}]`},
	},

	// Values that something replaces before RKE2 reads them.
	{path: "agentConfig.nodeLabels", with: `preRKE2Commands: ['sed -i "s/__zone__/$ZONE/" /etc/rancher/rke2/config.yaml']`, accepted: []string{`[a=__zone__]`}, warning: []string{`[a=@rack@]`}, refused: []string{`[a=b c]`, `[node-role.kubernetes.io/worker=true]`}},
	{path: "agentConfig.nodeLabels", with: `preRKE2Commands: ['sed -i /^node-label:/,+1d /etc/rancher/rke2/config.yaml']`, warning: []string{`[a=b c]`}},
	{path: "serverConfig.advertiseAddress", with: `files: [{path: /a.sh, content: 'sed -i "s/myip/$1/" $2'}]`, warning: []string{"myip", "NODEIP"}, refused: []string{"ip"}},
	{path: "serverConfig.clusterDNS", with: `preRKE2Commands: ['envsubst <a >b']`, warning: []string{`"${DNS:-10.0.0.1}"`}, refused: []string{"10.0.0.1/32"}},
	{path: "serverConfig.clusterDNS", with: `preRKE2Commands: ['envsubst <a >config.yaml']`, accepted: []string{`"${DNS:-10.0.0.1}"`}},
	{path: "agentConfig.nodeTaints", with: `preRKE2Commands: [sed -i /swap/d /etc/fstab, /opt/install-gpu-driver.sh]`, warning: []string{"[gpu]"}, refused: []string{"[other]"}},
	{path: "serverConfig.advertiseAddress", with: `preRKE2Commands: ["ip -4 addr show eth1 | awk '{print $2}'; echo eth2", ls /etc/rancher]`, warning: []string{"eth1", "eth2"}},
	{path: "serverConfig.advertiseAddress", with: `preRKE2Commands: [cd /etc/rancher/rke2, "sed -i -e 's|a|b|;' \\\n -e 's|myip|c|' *.yaml"]`, accepted: []string{"myip"}},
	{path: "serverConfig.cloudProviderName", with: "{serverConfig: {cloudProviderConfigMap: {name: a}}, files: [{" + dropIn + "contentFrom: {secret: {name: a, key: b}}}]}", warning: []string{`""`}},
	{path: "serverConfig.bindAddress", with: "files: [{" + dropIn + "encoding: base64, content: ZGVidWc6IHRydWU=}]", refused: []string{"eth0"}},
	{path: "serverConfig.bindAddress", with: `preRKE2Commands: ['echo "bind-address: $IP" >/etc/rancher/rke2/config.yaml.d/a.yaml']`, warning: []string{"eth0"}},
	{path: "agentConfig.nodeLabels", with: `preRKE2Commands: ['sed -i "/node-label:/a\- a=b" a', 'echo "node-label+: [a]" >b']`, refused: []string{`[kubernetes.io/role=a]`}},
	{path: "serverConfig.bindAddress", with: "agentConfig: {format: ignition}", refused: []string{`"{{ ds.meta_data.local_ipv4 }}"`}},

	// One address for all servers.
	{path: "agentConfig.extraConfig", accepted: []string{`{node-ip: "::"}`}, warning: []string{`{node-ip: 10.0.0.5}`, `{node-external-ip+: ["[fd00::1]"]}`}},
	{path: "agentConfig.extraConfig", with: "replicas: 1", accepted: []string{`{node-ip: "10.0.0.5,[fd00::1]"}`}},
	{path: "agentConfig.extraConfig", with: `preRKE2Commands: ['sed -i s/10.0.0.5/$IP/ config.yaml']`, accepted: []string{`{node-ip: 10.0.0.5}`}},
	{path: "serverConfig.advertiseAddress", with: "serverConfig: {tlsSan: [10.0.0.10]}", accepted: []string{"10.0.0.10"}, warning: []string{"10.0.0.1"}},

	// One host name for all servers.
	{
		path:     "agentConfig.additionalUserData.config",
		accepted: []string{`"hostname: '{{ ds.meta_data.name }}'"`, `"{hostname: a, preserve_hostname: true}"`, `"users: [{hostname: a}]"`},
		warning:  []string{`"hostname: abc\n"`, `"fqdn: a.example"`, `"hostname: 1"`},
	},
	{path: "agentConfig.additionalUserData.config", with: `agentConfig: {nodeName: "{{ ds.meta_data.name }}"}`, accepted: []string{`"hostname: abc"`}},
	{path: "agentConfig.additionalUserData.config", with: `preRKE2Commands: ['hostnamectl set-hostname "$(cat /a)"']`, accepted: []string{`"hostname: abc"`}},
	{path: "agentConfig.additionalUserData.config", with: `preRKE2Commands: ['echo "node-name: $A" >>/etc/rancher/rke2/config.yaml']`, accepted: []string{`"hostname: abc"`}},
	{path: "agentConfig.additionalUserData.config", with: "agentConfig: {format: ignition}", warning: []string{
		`"{variant: fcos, version: 1.4.0, storage: {files: [{path: /etc/hostname, contents: {inline: abc}}]}}"`,
		`'{"ignition": {"version": "3.3.0"}, "storage": {"files": [{"path": "/etc/hostname", "contents": {"source": "data:,abc"}}]}}'`,
	}},
	{path: "agentConfig.additionalUserData.data", warning: []string{`{hostname: abc}`, `{fqdn: a.example}`}},
	{path: "files", accepted: []string{`[{path: /etc/hostname, content: "{{ ds.meta_data.name }}"}]`}, warning: []string{`[{path: /etc/hostname, content: abc}]`}},
	{path: "preRKE2Commands", accepted: []string{`["hostnamectl set-hostname a-$ID"]`}, warning: []string{`["hostnamectl set-hostname abc"]`, `["echo abc > /etc/hostname"]`}},
}

func TestValues(t *testing.T) {
	for _, c := range values {
		for want, texts := range map[string][]string{"accepted": c.accepted, "warning": c.warning, "refused": c.refused} {
			for _, text := range texts {
				found := Validate(nil, written(t, c.with, nested(c.path, text)), nil)
				if got := outcome(t, found, "spec."+c.path); got != want {
					t.Errorf("%s: %s with %q: %s, want %s: %v", c.path, text, c.with, got, want, found)
				}
			}
		}
	}
}

func TestStoredValuesStayUpdatable(t *testing.T) {
	for _, c := range values {
		for _, text := range c.refused {
			stored := written(t, c.with, nested(c.path, text))
			changed := stored.DeepCopy()
			replicas(5)(changed)
			if found := Validate(stored, changed, nil); outcome(t, found, "spec."+c.path) != "warning" {
				t.Errorf("%s: %s: %v", c.path, text, found)
			}
		}
	}
}

func TestFatalValuesOfExtraConfig(t *testing.T) {
	if found := FatalValues(written(t, "agentConfig: {extraConfig: {node-ip: eth0, control-plane-resource-limits: [a, etcd-memory=1GB]}}")); len(found) != 2 {
		t.Error(found)
	}
}

func TestStoredValueExcusesNoOther(t *testing.T) {
	stored := written(t, "agentConfig: {nodeLabels: [kubernetes.io/role=a]}")
	findingtest.Check(t, Validate(stored, stored, nil), want{Warnings: []string{
		"accepted because the stored object has the same error: spec.agentConfig.nodeLabels[0]",
	}})
	more := stored.DeepCopy()
	more.Spec.AgentConfig.NodeLabels = []string{"kubernetes.io/b=c", "kubernetes.io/role=a"}
	findingtest.Check(t, Validate(stored, more, nil), want{
		Errors:   []string{`spec.agentConfig.nodeLabels[0]: Invalid value: "kubernetes.io/b=c": the kubelet does not start`},
		Warnings: []string{"accepted because the stored object has the same error: spec.agentConfig.nodeLabels[1]"},
	})
}

func TestValuesInOtherKinds(t *testing.T) {
	for _, c := range []struct{ path, value, config, configTemplate, controlPlaneTemplate string }{
		{"agentConfig.nodeLabels", "[node-role.kubernetes.io/worker=]", "refused", "refused", "warning"},
		{"agentConfig.nodeLabels", `["zone=${ZONE}", "<set by a patch>"]`, "refused", "accepted", "accepted"},
		{"agentConfig.nodeTaints", "[TO_BE_REPLACED, replaced-by-the-class]", "refused", "accepted", "accepted"},
		{"agentConfig.nodeTaints", `[""]`, "accepted", "accepted", "accepted"},
		{"agentConfig.extraConfig", "{node-ip: 10.0.0.5}", "accepted", "warning", "warning"},
		{"agentConfig.extraConfig", "{bind-address: eth0}", "refused", "refused", "warning"},
		{"agentConfig.nodeName", "a_b", "refused", "warning", "warning"},
		{"agentConfig.additionalUserData.config", `"hostname: abc"`, "accepted", "warning", "warning"},
	} {
		settings := written(t, nested(c.path, c.value)).Spec.RKE2ConfigSpec
		configTemplate, controlPlaneTemplate := &bootstrapv1.RKE2ConfigTemplate{}, &controlplanev1.RKE2ControlPlaneTemplate{}
		configTemplate.Spec.Template.Spec, controlPlaneTemplate.Spec.Template.Spec.RKE2ConfigSpec = settings, settings
		got := [3]string{
			outcome(t, bootstrap.Config(nil, &bootstrapv1.RKE2Config{Spec: settings}, nil), c.path),
			outcome(t, bootstrap.Template(nil, configTemplate, nil), c.path),
			outcome(t, ValidateTemplate(nil, controlPlaneTemplate, nil), c.path),
		}
		if want := [3]string{c.config, c.configTemplate, c.controlPlaneTemplate}; got != want {
			t.Errorf("%s: %s: got %v, want %v", c.path, c.value, got, want)
		}
	}
}

func TestFindingsContainNoPasswords(t *testing.T) {
	found := Validate(nil, written(t,
		`agentConfig: {install: {scriptURL: "https://u:hunter2@a b"}, kubelet: {extraArgs: [--token hunter2, a=hunter2 --b], extraEnv: {a b: hunter2}}}`,
		`agentConfig: {extraConfig: {node-ip: {a: hunter2}, etcd-extra-env+: [=hunter2, A hunter2]}}`,
		`serverConfig: {etcd: {customConfig: {extraArgs: [a hunter2]}, backupConfig: {s3: {enforceSslVerify: true, endpoint: "u:hunter2@a"}}}}`,
	), nil)
	text := found.Errors.ToAggregate().Error() + strings.Join(found.Warnings, "\n")
	if len(found.Errors) != 5 || len(found.Warnings) != 4 || strings.Contains(text, "hunter2") {
		t.Error(text)
	}
}
