package render

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	. "github.com/onsi/gomega"
	"sigs.k8s.io/yaml"

	bootstrapv1 "github.com/drover-project/drover/api/bootstrap/v1beta2"
	"github.com/drover-project/drover/internal/version"
)

// Notations of a key.
const (
	inField       = "field"
	inExtraConfig = "extraConfig"
	inFile        = "file"
)

// conflictFields contains the field of each key as YAML, with %s for the value as a list and %[2]s as one text.
var conflictFields = map[string]string{
	"cluster-cidr":                "Cluster: {PodCIDRs: %s}",
	"service-cidr":                "Cluster: {ServiceCIDRs: %s}",
	"cluster-dns":                 "Server: {clusterDNS: %[2]q}",
	"cluster-domain":              "Server: {clusterDomain: %[2]q}",
	"advertise-address":           "Server: {advertiseAddress: %[2]q}",
	"cni":                         "Server: {cni: %[2]q}",
	"ingress-controller":          "Server: {ingressController: %s}",
	"disable":                     "Server: {disableComponents: {pluginComponents: %s}}",
	"disable-kube-proxy":          "Server: {disableComponents: {kubernetesComponents: [kubeProxy]}} # %s",
	"embedded-registry":           "Server: {embeddedRegistry: %[2]s}",
	"kube-apiserver-arg":          "Server: {kubeAPIServer: {extraArgs: %s}}",
	"kube-controller-manager-arg": "Server: {kubeControllerManager: {extraArgs: %s}}",
	"container-runtime-endpoint":  "Config: {agentConfig: {containerRuntimeEndpoint: %[2]q}}",
	"profile":                     "Config: {agentConfig: {cisProfile: %[2]q}}",
}

func addFile(in *Input, path, content string) {
	in.Config.Files = append(in.Config.Files, bootstrapv1.File{Path: path, Content: content})
}

// withKeys returns a server with keys such as "a=1 b=2,3". A key that lacks the notation is in its field or in extraConfig.
func withKeys(t *testing.T, notation, keys, more string) Input {
	t.Helper()
	release, err := version.Parse("v1.36.3+rke2r1")
	NewWithT(t).Expect(err).NotTo(HaveOccurred())
	in := Input{Role: FirstServer, Version: release}
	NewWithT(t).Expect(yaml.Unmarshal([]byte(more), &in)).To(Succeed())
	for pair := range strings.FieldsSeq(keys) {
		key, text, _ := strings.Cut(strings.ReplaceAll(pair, "·", " "), "=")
		list := `["` + strings.ReplaceAll(text, ",", `", "`) + `"]`
		value, plus := fmt.Sprintf("%q", text), ""
		if keyTable[key].kind == listKey {
			value, plus = list, "+"
		}
		document, hasField := conflictFields[key]
		switch {
		case notation == inFile:
			addFile(&in, configPath+".d/"+key+".yaml", key+": "+value)
			continue
		case !hasField || (notation == inExtraConfig && refusedKey(&in, key, plus != "") == ""):
			document = fmt.Sprintf("Config: {agentConfig: {extraConfig: {%s%s: %s}}}", key, plus, value)
		default:
			document, _, _ = strings.Cut(fmt.Sprintf(document, list, text), "%!")
		}
		NewWithT(t).Expect(yaml.Unmarshal([]byte(document), &in)).To(Succeed(), document)
	}
	return in
}

// expectConflicts compares all conflicts with texts such as "fatal: PART" and "warning: PART".
func expectConflicts(t *testing.T, in Input, want ...string) {
	t.Helper()
	var got []string
	for _, f := range conflictsOf(in) {
		NewWithT(t).Expect(f.Field).NotTo(BeEmpty(), f.Text)
		got = append(got, map[bool]string{true: "fatal", false: "warning"}[f.Fatal]+": "+f.Field+": "+f.Text)
	}
	var matchers []any
	for _, text := range slices.DeleteFunc(want, func(text string) bool { return text == "" }) {
		kind, part, _ := strings.Cut(text, ": ")
		matchers = append(matchers, And(HavePrefix(kind), ContainSubstring(part)))
	}
	NewWithT(t).Expect(got).To(ConsistOf(matchers...))
}

func TestConflictsInEveryNotation(t *testing.T) {
	const (
		dual     = "cluster-cidr=10.45.0.0/16,fd00:45::/56 service-cidr=10.46.0.0/16,fd00:46::/112 "
		reversed = "cluster-cidr=fd00:45::/56,10.45.0.0/16 service-cidr=fd00:46::/112,10.46.0.0/16 "
		onlyIPv6 = "cluster-cidr=fd00:45::/56 service-cidr=fd00:46::/112 "
		masks    = "kube-controller-manager-arg="
		mirror   = "Config: {privateRegistriesConfig: {mirrors: {docker.io: {endpoint: [m.example.org]}}}}"
		before34 = "Version: {Minor: 33}"
	)
	for _, c := range []struct{ keys, more, want string }{
		{"", "", ""},
		{dual, "", ""},
		{onlyIPv6, "", ""},
		{"cluster-cidr=192.168.0.0/18,fd00:bad:face::/48 service-cidr=10.96.0.0/12,fd00:bad:deaf:beef::/112", before34, ""},
		{"cluster-cidr=10.45.0.1/16", "", ""},
		{"cluster-cidr=10.45.0.0", "", "fatal: no address range"},
		{"service-cidr=10.46.0.0/33", "", "fatal: no address range"},

		{"cluster-cidr=10.45.0.0/16,fd00:45::/56 service-cidr=10.46.0.0/16", "", "fatal: the same IP families"},
		{"cluster-cidr=10.45.0.0/16 service-cidr=10.46.0.0/16,fd00:46::/112", "", "fatal: the same IP families"},
		{"cluster-cidr=10.45.0.0/16 service-cidr=fd00:46::/112", "", "fatal: the same IP families"},
		{"cluster-cidr=fd00:45::/56,10.45.0.0/16 service-cidr=10.46.0.0/16,fd00:46::/112", "", "fatal: the same order"},
		{"cluster-cidr=10.45.0.0/16,fd00:45::/56", "", "fatal: service-cidr is not set"},
		{"service-cidr=10.46.0.0/16,fd00:46::/112", "", "fatal: cluster-cidr is not set"},
		{"cluster-cidr=fd00:45::/56", "", "warning: set an IPv6 range"},
		{"cluster-cidr=fd00:45::/56 node-ip=fd00::1", "", ""},
		{"cluster-cidr=fd00:45::/56 node-ip=192.0.2.1,fd00::1", "", "fatal: RKE2's default 10.43.0.0/16"},
		{"cluster-cidr=10.45.0.0/16,10.47.0.0/16", "", "fatal: at most one range"},
		{"service-cidr=10.46.0.0/16,10.47.0.0/16", "", "fatal: at most one range"},

		{dual + "node-ip=192.0.2.1,fd00::1", "", ""},
		{dual + "node-ip=192.0.2.1", "", "fatal: node-ip has no IPv6 address"},
		{dual + "node-ip={{·ds.meta_data.local_ipv4·}}", "", ""},
		{"node-ip=192.0.2.1,192.0.2.2", "", "warning: one address of each IP family"},
		{dual + "node-ip=fd00::1,192.0.2.1", "", "fatal: begin node-ip with an IPv4 address"},
		{dual + "node-ip=fd00::1,192.0.2.1 advertise-address=192.0.2.1", "", ""},
		{dual + "node-ip=192.0.2.1,fd00::1 node-external-ip=2001:db8::1", "", "fatal: begin node-external-ip"},
		{onlyIPv6 + "advertise-address=192.0.2.1", "", "fatal: begin advertise-address with an IPv6 address"},
		{onlyIPv6 + "advertise-address=192.0.2.1 kube-apiserver-arg=endpoint-reconciler-type=none", "", ""},
		{"advertise-address=fd00::1 node-ip=192.0.2.1", "", "fatal: begin advertise-address with an IPv4 address"},
		{reversed, "", "warning: IPv6 address first"},
		{reversed + "node-ip=fd00::1,192.0.2.1", "", ""},

		{"service-cidr=10.46.0.0/30", "", "fatal: too small"},
		{"service-cidr=10.46.0.0/29", "", "fatal: no tenth address"},
		{"service-cidr=10.46.0.0/29 cluster-dns=10.46.0.2", "", ""},
		{"service-cidr=10.46.0.0/28", "", ""},
		{"service-cidr=10.64.0.0/11", "", ""},
		{"service-cidr=10.64.0.0/11", before34, "fatal: use /12"},
		{"service-cidr=10.64.0.0/11 kube-apiserver-arg=feature-gates=DisableAllocatorDualWrite=true", before34, ""},
		{"cluster-cidr=fd00:45::/56 service-cidr=fd00:46::/64", "", ""},
		{"cluster-cidr=fd00:45::/56 service-cidr=fd00:46::/64", before34, "fatal: use /108"},
		{"cluster-cidr=fd00:45::/56 service-cidr=fd00:46::/56", "", "fatal: at most /64"},
		{"cluster-cidr=10.45.0.0/16,fd00:45::/56 service-cidr=10.46.0.0/16,fd00:46::/56", "", "warning: at most /64"},

		{"cluster-cidr=10.45.0.0/25", "", "fatal: smaller than the range of one Node"},
		{"cluster-cidr=10.45.0.0/25 " + masks + "node-cidr-mask-size=28", "", ""},
		{"cluster-cidr=10.45.0.0/25 " + masks + "allocate-node-cidrs=false", "", ""},
		{"cluster-cidr=10.45.0.0/25 " + masks + "controllers=-node-ipam-controller", "", ""},
		{"cluster-cidr=10.45.0.0/24", "", "warning: room for only 1"},
		{"cluster-cidr=fd00:45::/112 service-cidr=fd00:46::/112", "", "fatal: smaller than the range of one Node"},
		{"cluster-cidr=fd00:45::/40 service-cidr=fd00:46::/112", "", "fatal: too large for Nodes"},
		{dual + masks + "node-cidr-mask-size-ipv6=80", "", "fatal: too large for Nodes"},
		{dual + masks + "node-cidr-mask-size-ipv4=26,node-cidr-mask-size-ipv6=72", "", ""},
		{dual + masks + "node-cidr-mask-size=24", "", "fatal: use only node-cidr-mask-size-ipv4"},
		{masks + "node-cidr-mask-size=24,node-cidr-mask-size-ipv4=24", "", "fatal: use only node-cidr-mask-size-ipv4"},
		{onlyIPv6 + masks + "node-cidr-mask-size-ipv4=24", "", "fatal: no IPv4 range"},
		{"cluster-cidr=10.45.0.0/16 " + masks + "node-cidr-mask-size-ipv6=64", "", "fatal: no IPv6 range"},
		{masks + "node-cidr-mask-size=12", "", "warning: smaller than the range of one Node"},

		{"cluster-cidr=10.45.0.0/16 service-cidr=10.45.128.0/20", "", "warning: overlaps"},
		{"cluster-cidr=10.0.0.0/8", "", "warning: overlaps the Services' range 10.43.0.0/16"},
		{"cluster-cidr=192.168.0.0/16 node-ip=192.168.1.5", "", "warning: 192.168.1.5 is inside cluster-cidr"},
		{"service-cidr=10.96.0.0/12", "Cluster: {EndpointHost: 10.100.0.1}", "warning: controlPlaneEndpoint.host: 10.100.0.1 is inside service-cidr"},
		{"service-cidr=10.46.0.0/16 cluster-dns=10.43.0.10", "", "warning: CoreDNS can't get"},
		{"service-cidr=10.46.0.0/16 cluster-dns=10.46.0.1", "", "warning: are taken"},
		{"service-cidr=10.46.0.0/16 cluster-dns=169.254.20.10 disable=rke2-coredns", "", ""},
		{dual + "cluster-dns=10.46.0.10,fd00:46::a", "", ""},

		{"cluster-domain=a.example", "Cluster: {Domain: b.example}", "warning: serviceDomain: has no effect"},
		{"cluster-domain=a.example", "Cluster: {Domain: a.example}", ""},
		{"", "Cluster: {Domain: 'a b'}", "fatal: serviceDomain"},
		{"", "Cluster: {EndpointHost: 'https://api.example.org'}", "fatal: controlPlaneEndpoint.host"},
		{"", "Cluster: {EndpointHost: 'api.example.org:6443'}", "fatal: controlPlaneEndpoint.host"},
		{"", "Cluster: {EndpointHost: '[fd00::1]'}", ""},

		{"cni=multus,cilium", "", ""},
		{"cni=multus", "", "fatal: multus followed by"},
		{"cni=cilium,multus", "", "fatal: multus followed by"},
		{"cni=canal,calico", "", "fatal: multus followed by"},
		{"cni=weave", "", "fatal: use one of"},
		{"disable-kube-proxy=true", "", "warning: network plugin canal"},
		{"disable-kube-proxy=true cni=cilium", "", ""},
		{"cni=flannel profile=cis", "", "warning: network policies"},
		{"ingress-controller=traefik,ingress-nginx", "", ""},
		{"ingress-controller=nginx", "", "fatal: no such ingress controller"},
		{"ingress-controller=none,traefik", "", "warning: none has no effect"},
		{"ingress-controller=traefik disable=rke2-traefik", "", "warning: is not installed"},

		{"embedded-registry=true", "", "warning: shares no images"},
		{"embedded-registry=true", mirror, ""},
		{"embedded-registry=true container-runtime-endpoint=/run/crio.sock", mirror, "fatal: another container runtime"},
		{"container-runtime-endpoint=/run/crio.sock", mirror, "warning: privateRegistriesConfig: has no effect"},
		{"disable-default-registry-endpoint=true", "", "warning: only to registries with a mirror"},
		{"disable-default-registry-endpoint=true", mirror, ""},
		{"private-registry=/etc/r.yaml", mirror, "warning: instead of privateRegistriesConfig"},
		{"private-registry=/etc/r.yaml embedded-registry=true", "", ""},
	} {
		for _, notation := range []string{inField, inExtraConfig, inFile} {
			t.Run(c.keys+"/"+c.more+"/"+notation, func(t *testing.T) {
				in := withKeys(t, notation, c.keys, strings.TrimPrefix(c.more, before34))
				if c.more == before34 {
					in.Version.Minor = 33
				}
				expectConflicts(t, in, c.want)
			})
		}
	}
}

// A rule never refuses a value that RKE2 may not read.
func TestConflictsThatTheHostMayResolve(t *testing.T) {
	const dropIn = configPath + ".d/99-network.yaml"
	secret := bootstrapv1.File{Path: dropIn, ContentFrom: &bootstrapv1.FileSource{Secret: &bootstrapv1.FileSourceRef{Name: "s", Key: "k"}}}
	for name, c := range map[string]struct {
		change func(*Input)
		want   []string
	}{
		"nothing else": {func(*Input) {}, []string{"fatal: Cluster spec.clusterNetwork.services.cidrBlocks: "}},
		"a command sets another key": {
			func(in *Input) { in.Config.PreRKE2Commands = []string{"echo 'node-name: a' >> " + configPath} }, []string{"fatal: IP families"},
		},
		"a command sets the key": {
			func(in *Input) { in.Config.PreRKE2Commands = []string{"echo \"service-cidr: $(ranges)\" > " + dropIn} }, []string{"warning: unless"},
		},
		"a command replaces the value": {
			func(in *Input) { in.Config.PreRKE2Commands = []string{`sed -i "s/10.46.0.0\/16/$A/" ` + configPath} }, []string{"warning: unless"},
		},
		"an unread file": {func(in *Input) { in.Config.Files = []bootstrapv1.File{secret} }, []string{"warning: unless"}},
		"the same file, read": {
			func(in *Input) {
				in.Config.Files, in.Contents.Files = []bootstrapv1.File{secret}, map[int][]byte{0: []byte("debug: true")}
			}, []string{"fatal: IP families"},
		},
		"a file adds the range": {func(in *Input) { addFile(in, dropIn, "service-cidr+: fd00:46::/112") }, nil},
		"a file replaces the ranges": {
			func(in *Input) { addFile(in, dropIn, "cluster-cidr: 10.45.0.0/16") }, []string{"warning: pods.cidrBlocks: has no effect"},
		},
		"admission, and a file with one key": {
			func(in *Input) {
				in.ClusterUnknown = true
				addFile(in, dropIn, "cluster-cidr: 10.45.0.0/16,fd00:45::/56")
			}, nil,
		},
		"admission, and a file that adds to one key": {
			func(in *Input) {
				in.ClusterUnknown = true
				addFile(in, dropIn, "cluster-cidr+: fd00:45::/56\nservice-cidr: 10.46.0.0/16,fd00:46::/112")
			}, nil,
		},
		"a worker": {
			func(in *Input) { in.Role = Worker; addFile(in, dropIn, "node-ip: 192.0.2.1") }, []string{"warning: node-ip has no IPv6 address"},
		},
	} {
		t.Run(name, func(t *testing.T) {
			in := withKeys(t, inField, "cluster-cidr=10.45.0.0/16,fd00:45::/56 service-cidr=10.46.0.0/16", "")
			c.change(&in)
			expectConflicts(t, in, c.want...)
		})
	}
}

func TestConflictsStopNoBootstrapData(t *testing.T) {
	g, in := NewWithT(t), joiningServer()
	in.Cluster.PodCIDRs, in.Cluster.APIServerPort = []string{"10.45.0.0/16", "fd00:45::/56"}, 443
	out, err := Bootstrap(in)
	g.Expect(err).NotTo(HaveOccurred())
	g.Expect(out.Warnings).To(ConsistOf(
		HaveField("Field", "Cluster spec.clusterNetwork.services.cidrBlocks"), HaveField("Field", "Cluster spec.clusterNetwork.apiServerPort")))
}

func TestDataDir(t *testing.T) {
	for content, want := range map[string]string{"": "/data", "data-dir: /srv/rke2/": "/srv/rke2", "data-dir: '/{{ v1.region }}'": ""} {
		in := Input{Config: bootstrapv1.RKE2ConfigSpec{AgentConfig: bootstrapv1.RKE2AgentConfig{DataDir: "/data"}}}
		addFile(&in, configPath+".d/a.yaml", content)
		NewWithT(t).Expect(DataDir(in.Config)).To(Equal(want), content)
	}
}
