package bootstrap_test

import (
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/util/validation/field"

	bootstrapv1 "github.com/drover-project/drover/api/bootstrap/v1beta2"
	"github.com/drover-project/drover/internal/render"
	"github.com/drover-project/drover/internal/webhook/admission/bootstrap"
	"github.com/drover-project/drover/internal/webhook/admission/reference"
	"github.com/drover-project/drover/test/support/findingtest"
)

type (
	spec = bootstrapv1.RKE2ConfigSpec
	want = findingtest.Want
)

// elsewhere references an object in another namespace.
var elsewhere = corev1.ObjectReference{Name: "a", Namespace: "other"}

func TestSettings(t *testing.T) {
	fromSecret := func(ref bootstrapv1.FileSourceRef) *bootstrapv1.FileSource {
		return &bootstrapv1.FileSource{Secret: &ref}
	}
	for name, c := range map[string]struct {
		change func(*spec)
		want   want
	}{
		"nothing set": {change: func(*spec) {}},
		"files": {change: func(s *spec) {
			s.Files = []bootstrapv1.File{
				{Path: "/a", ContentFrom: fromSecret(bootstrapv1.FileSourceRef{Name: "a", Key: "k"}), Encoding: bootstrapv1.GzipBase64},
				{Path: "/b", ContentFrom: fromSecret(bootstrapv1.FileSourceRef{Name: "a", Key: "k"})},
			}
		}},
		"packed file for Ignition": {change: func(s *spec) {
			s.AgentConfig.Format = bootstrapv1.Ignition
			from := fromSecret(bootstrapv1.FileSourceRef{Name: "a", Key: "k"})
			s.Files = []bootstrapv1.File{{Path: "/a", Encoding: bootstrapv1.Gzip, ContentFrom: from}, {Path: "/b", Encoding: bootstrapv1.GzipBase64, ContentFrom: from}}
		}},
		"what can never be rendered": {change: func(s *spec) {
			s.Files = []bootstrapv1.File{{Path: "/a", Permissions: "u=rw"}, {Path: "/b", Encoding: bootstrapv1.Base64, Content: "%"}}
			s.AgentConfig.DataDir = "rke2"
		}, want: want{Errors: []string{
			`spec.files[0].permissions: Invalid value: "u=rw" is not octal: use a value such as "0640"`,
			"spec.files[1]: Invalid value: (/b) the content is not base64",
			`spec.agentConfig.dataDir: Invalid value: "rke2" is not absolute`,
		}}},
		"install with air gap": {change: func(s *spec) {
			s.AgentConfig.AirGapped, s.AgentConfig.Install = true, &bootstrapv1.Install{Method: bootstrapv1.InstallRPM}
		}, want: want{Warnings: []string{"spec.agentConfig.install: only artifactURL has an effect with airGapped: true"}}},
		"proxy": {change: func(s *spec) {
			s.AgentConfig.Proxy = &bootstrapv1.Proxy{HTTPProxy: "http://proxy:3128", NoProxy: []string{"10.0.0.0/8", ".example.org"}}
		}},
		"unfit proxy": {change: func(s *spec) {
			s.AgentConfig.Proxy = &bootstrapv1.Proxy{
				HTTPProxy: "u:hunter2@proxy", HTTPSProxy: "http://u:hunter2@proxy", NoProxy: []string{"a,b"},
			}
		}, want: want{
			Errors: []string{
				`spec.agentConfig.proxy.httpProxy: Invalid value: "(not shown)": use the URL of a proxy,`,
				`spec.agentConfig.proxy.noProxy[0]: Invalid value: "a,b": use one host,`,
			},
			Warnings: []string{"spec.agentConfig.proxy.httpsProxy: contains a password, which everyone who can"},
		}},
		"no proxy without a proxy": {change: func(s *spec) {
			s.AgentConfig.Proxy = &bootstrapv1.Proxy{NoProxy: []string{"a"}}
		}, want: want{Warnings: []string{"spec.agentConfig.proxy.noProxy: has no effect without httpProxy or httpsProxy"}}},
		"a reference that is not set": {change: func(s *spec) {
			s.Files = []bootstrapv1.File{{Path: "/a", Content: "a", ContentFrom: &bootstrapv1.FileSource{}}}
		}},
		"a file without a path": {change: func(s *spec) { s.Files = []bootstrapv1.File{{Content: "a"}} },
			want: want{Warnings: []string{"spec.files[0]: has no effect without a path"}}},
		"file from another namespace": {change: func(s *spec) {
			s.Files = []bootstrapv1.File{{Path: "/a", ContentFrom: fromSecret(bootstrapv1.FileSourceRef{Name: "a", Key: "k", Namespace: "other"})}}
		}, want: want{Errors: []string{`spec.files[0].contentFrom.secret.namespace: Invalid value: "other": references to a Secret in another namespace`}}},
		"references of the agent": {change: func(s *spec) {
			s.AgentConfig.ImageCredentialProviderConfigMap = &elsewhere
			s.AgentConfig.ResolvConf = &corev1.ObjectReference{}
		}, want: want{Errors: []string{
			`spec.agentConfig.imageCredentialProviderConfigMap.namespace: Invalid value: "other": references to a ConfigMap in another`,
			`spec.agentConfig.resolvConf.name: Required value: set the name of the`,
		}}},
		"kubelet": {change: func(s *spec) {
			s.AgentConfig.Kubelet = &bootstrapv1.ComponentConfig{
				ExtraArgs: []string{"v=2"}, ExtraMounts: map[string]string{"/a": "/b"}, OverrideImage: "image",
			}
		}, want: want{Warnings: []string{
			"spec.agentConfig.kubelet.extraMounts: has no effect, because the kubelet is a host process with access to all files",
			"spec.agentConfig.kubelet.overrideImage: has no effect, because the kubelet does not run in a container: use kubeletPath or runtimeImage",
		}}},
		"checksum without air gap": {change: func(s *spec) { s.AgentConfig.AirGappedChecksum = "abc" },
			want: want{Warnings: []string{"spec.agentConfig.airGappedChecksum: has no effect without airGapped: true"}}},
		"checksum with air gap": {change: func(s *spec) {
			s.AgentConfig.AirGappedChecksum, s.AgentConfig.AirGapped = strings.Repeat("a", 64), true
		}},
	} {
		t.Run(name, func(t *testing.T) {
			var s spec
			c.change(&s)
			findingtest.Check(t, bootstrap.Settings(field.NewPath("spec"), render.Input{Role: render.Worker, Config: s}, reference.Policy{Namespace: "own"}), c.want)
		})
	}
}

func TestUserData(t *testing.T) {
	for name, c := range map[string]struct {
		format bootstrapv1.Format
		data   bootstrapv1.AdditionalUserData
		want   want
	}{
		"cloud-config":        {data: bootstrapv1.AdditionalUserData{Config: "users:\n- name: root\n"}},
		"with its first line": {data: bootstrapv1.AdditionalUserData{Config: "#cloud-config\nusers: []\n"}},
		"data":                {data: bootstrapv1.AdditionalUserData{Data: map[string]string{"users": "- name: root"}}},
		"no map": {data: bootstrapv1.AdditionalUserData{Config: "hunter2"}, want: want{Errors: []string{
			"spec.agentConfig.additionalUserData.config: Invalid value: is not a YAML map: use a complete cloud-config document"}}},
		"no YAML in data": {data: bootstrapv1.AdditionalUserData{Data: map[string]string{"users": "{"}}, want: want{Errors: []string{
			"spec.agentConfig.additionalUserData.data[users]: Invalid value: is not YAML"}}},
		"parts the provider writes": {data: bootstrapv1.AdditionalUserData{Config: "runcmd: [ls]\nntp: {}\n"}, want: want{Warnings: []string{
			"spec.agentConfig.additionalUserData.config: the key ntp has no effect, because Drover generates the key: use agentConfig.ntp",
			"spec.agentConfig.additionalUserData.config: the key runcmd has no effect, because Drover generates the key: use preRKE2Commands and postRKE2Commands"}}},
		"the same in data": {data: bootstrapv1.AdditionalUserData{Data: map[string]string{"write_files": "[]"}}, want: want{Warnings: []string{
			"spec.agentConfig.additionalUserData.data: the key write_files has no effect, because Drover generates the key: use files"}}},
		"strict cloud-config": {data: bootstrapv1.AdditionalUserData{Config: "a: b", Strict: true}, want: want{Warnings: []string{
			"spec.agentConfig.additionalUserData.strict: has no effect without format: ignition"}}},
		"Butane": {format: bootstrapv1.Ignition, data: bootstrapv1.AdditionalUserData{Config: "variant: fcos\nversion: 1.4.0\n", Strict: true}},
		"data with Ignition": {format: bootstrapv1.Ignition, data: bootstrapv1.AdditionalUserData{Data: map[string]string{"users": "{"}}, want: want{Warnings: []string{
			"spec.agentConfig.additionalUserData.data: has no effect with format: ignition, because the keys belong to a cloud-config: use config"}}},
		"no Butane": {format: bootstrapv1.Ignition, data: bootstrapv1.AdditionalUserData{Config: "- a"}, want: want{Errors: []string{
			"spec.agentConfig.additionalUserData.config: Invalid value: is neither Butane YAML nor Ignition JSON: use a complete document"}}},
	} {
		t.Run(name, func(t *testing.T) {
			s := spec{AgentConfig: bootstrapv1.RKE2AgentConfig{Format: c.format, AdditionalUserData: c.data}}
			findingtest.Check(t, bootstrap.Settings(field.NewPath("spec"), render.Input{Role: render.Worker, Config: s}, reference.Policy{}), c.want)
		})
	}
}

func TestRegistries(t *testing.T) {
	login := bootstrapv1.RegistryConfig{AuthSecret: corev1.ObjectReference{Name: "login"}}
	mirror := func(endpoints ...string) map[string]bootstrapv1.Mirror {
		return map[string]bootstrapv1.Mirror{"docker.io": {Endpoint: endpoints}}
	}
	for name, c := range map[string]struct {
		registry bootstrapv1.Registry
		want     want
	}{
		"all forms": {registry: bootstrapv1.Registry{
			Mirrors: map[string]bootstrapv1.Mirror{"*": {}, "docker.io": {Endpoint: []string{"https://mirror.example.com:5000", "https://10.0.0.1/v2", "https://[fd00::1]:5000", "mirror.example.com", "mirror.example.com:5000"}}},
			Configs: map[string]bootstrapv1.RegistryConfig{
				"*": login, "registry.example.com": login, "registry_1:5000": login, "10.0.0.1:5000": login, "[fd00::1]:443": login, "Registry.Example": login,
				"insecure.example": {TLS: bootstrapv1.TLSConfig{InsecureSkipVerify: true}},
				"tls.example":      {TLS: bootstrapv1.TLSConfig{TLSConfigSecret: corev1.ObjectReference{Name: "tls"}}},
			}}},
		"an entry that says nothing": {registry: bootstrapv1.Registry{Configs: map[string]bootstrapv1.RegistryConfig{"r.example": {}}}, want: want{Errors: []string{
			"spec.privateRegistriesConfig.configs[r.example]: Required value: the entry has no settings: set authSecret, tls.tlsConfigSecret or tls.insecureSkipVerify: true, or remove the entry"}}},
		"other namespaces": {registry: bootstrapv1.Registry{Configs: map[string]bootstrapv1.RegistryConfig{
			"r.example": {AuthSecret: elsewhere, TLS: bootstrapv1.TLSConfig{TLSConfigSecret: elsewhere}}}}, want: want{Errors: []string{
			`spec.privateRegistriesConfig.configs[r.example].authSecret.namespace: Invalid value: "other": references to a Secret in another`,
			`spec.privateRegistriesConfig.configs[r.example].tls.tlsConfigSecret.namespace: Invalid value: "other"`}}},
		"a URL for a name": {registry: bootstrapv1.Registry{Configs: map[string]bootstrapv1.RegistryConfig{"https://r.example:5000": login, "r.example/team": login}}, want: want{Warnings: []string{
			`spec.privateRegistriesConfig.configs[https://r.example:5000]: RKE2 identifies registries by host and port only: use "r.example:5000"`,
			`spec.privateRegistriesConfig.configs[r.example/team]: RKE2 identifies registries by host and port only: use "r.example"`}}},
		"no names": {registry: bootstrapv1.Registry{
			Configs: map[string]bootstrapv1.RegistryConfig{"r example": login, "": login, "r:http": login, "r:0": login, "r:70000": login, "oci://r": login, "[r]:80x": login},
			Mirrors: map[string]bootstrapv1.Mirror{"docker io": {}}}, want: want{Warnings: []string{
			"spec.privateRegistriesConfig.mirrors[docker io]: has no effect, because the key is not a registry: use the host name or address",
			"spec.privateRegistriesConfig.configs[]: has no effect", "spec.privateRegistriesConfig.configs[[r]:80x]: has no effect",
			"spec.privateRegistriesConfig.configs[oci://r]: has no effect", "spec.privateRegistriesConfig.configs[r example]: has no effect",
			"spec.privateRegistriesConfig.configs[r:0]: has no effect", "spec.privateRegistriesConfig.configs[r:70000]: has no effect",
			"spec.privateRegistriesConfig.configs[r:http]: has no effect"}}},
		"no addresses": {registry: bootstrapv1.Registry{Mirrors: mirror("mirror example", "ftp://me:hunter2@mirror", "https://", "::")}, want: want{Warnings: []string{
			"spec.privateRegistriesConfig.mirrors[docker.io].endpoint[0]: has no effect, because the endpoint is invalid: use a host, or a URL such as https://mirror.example.com:5000",
			"spec.privateRegistriesConfig.mirrors[docker.io].endpoint[1]: has no effect", "spec.privateRegistriesConfig.mirrors[docker.io].endpoint[2]: has no effect",
			"spec.privateRegistriesConfig.mirrors[docker.io].endpoint[3]: has no effect"}}},
		"a password": {registry: bootstrapv1.Registry{Mirrors: mirror("https://me:hunter2@mirror")}, want: want{Warnings: []string{
			`spec.privateRegistriesConfig.mirrors[docker.io].endpoint[0]: contains a password, which everyone who can read this object can read`}}},
	} {
		t.Run(name, func(t *testing.T) {
			s := spec{PrivateRegistriesConfig: c.registry}
			findingtest.Check(t, bootstrap.Settings(field.NewPath("spec"), render.Input{Role: render.Worker, Config: s}, reference.Policy{Namespace: "own"}), c.want)
		})
	}
}
