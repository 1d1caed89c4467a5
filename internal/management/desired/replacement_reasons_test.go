package desired_test

import (
	"encoding/json"
	"strings"
	"testing"
	"time"

	. "github.com/onsi/gomega"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	"sigs.k8s.io/yaml"

	bootstrapv1 "github.com/drover-project/drover/api/bootstrap/v1beta2"
	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/management/desired"
)

// edit merges YAML into a value.
func edit(t *testing.T, value any, text string) {
	t.Helper()
	if err := yaml.UnmarshalStrict([]byte("{"+text+"}"), value); err != nil {
		t.Fatal(err)
	}
}

// serverInPlace returns a server whose control plane allows changes in place.
func serverInPlace(t *testing.T) (*controlplanev1.RKE2ControlPlane, desired.Server) {
	t.Helper()
	cp, s := server(t)
	cp.Spec.Rollout.InPlace.Mode = controlplanev1.InPlacePrefer
	return cp, s
}

// replacementReasonsOf returns each difference as its part and its reasons for a replacement.
func replacementReasonsOf(cp *controlplanev1.RKE2ControlPlane, s desired.Server) string {
	var out []string
	for _, d := range desired.Differences(cp, s.Machine, s.Config, s.Infrastructure, now) {
		out = append(out, string(d.Part)+"("+strings.ReplaceAll(strings.Join(d.ReplacementReasons, "; "), " needs a replacement", "!")+")")
	}
	return strings.Join(out, " ")
}

// applied writes the desired state to the objects of a server.
func applied(t *testing.T, cp *controlplanev1.RKE2ControlPlane, s desired.Server) {
	t.Helper()
	_, to := desired.ServerStates(cp, s.Machine, s.Config)
	record, err := json.Marshal(to.Server)
	if err != nil {
		t.Fatal(err)
	}
	s.Machine.Spec.Version, s.Config.Spec = to.Version, to.Config
	s.Machine.Annotations[controlplanev1.ServerConfigurationAnnotation] = string(record)
}

func TestReplacementReasonsOfDifferences(t *testing.T) {
	for change, want := range map[string]string{
		"version: v1.36.2+rke2r1": "version()",
		"version: v1.37.1+rke2r1, agentConfig: {airGapped: true, airGappedChecksum: a}, gzipUserData: true": "version() config()",
		"version: v1.35.7+rke2r1":                                                                                               "version(spec.version!, because v1.35.7+rke2r1 has a lower minor version than v1.36.3+rke2r1)",
		"version: v1.38.0+rke2r1":                                                                                               "version(spec.version!, because the upgrade from v1.36.3+rke2r1 to v1.38.0+rke2r1 skips a minor version)",
		"version: v1.36.4+rke2r1, preRKE2Commands: [a]":                                                                         "version() config(spec.preRKE2Commands!)",
		"serverConfig: {cni: cilium, tlsSan: [a]}, files: [{path: /etc/motd}]":                                                  "serverConfig(spec.serverConfig.cni!) config()",
		"serverConfig: {etcd: {backupConfig: {directory: /d, retention: '3'}}}":                                                 "serverConfig(spec.serverConfig.etcd.backupConfig.directory!)",
		"serverConfig: {disableComponents: {kubernetesComponents: [scheduler]}}":                                                "serverConfig(spec.serverConfig.disableComponents.kubernetesComponents!)",
		"serverConfig: {tlsSan: ['{{ ds.name }}']}":                                                                             "serverConfig(spec.serverConfig.tlsSan!, because only cloud-init evaluates the expression in the value)",
		"agentConfig: {nodeLabels: [a=b], nodeTaints: ['a:NoSchedule']}":                                                        "config(spec.agentConfig.nodeLabels!; spec.agentConfig.nodeTaints!)",
		"agentConfig: {nodeAnnotations: {a: b}, extraConfig: {debug: true}}":                                                    "config()",
		"agentConfig: {extraConfig: {node-ip: 10.0.0.1}}":                                                                       "config(spec.agentConfig.extraConfig[node-ip]!)",
		"privateRegistriesConfig: {mirrors: {docker.io: {endpoint: [a]}, '*': {}}}":                                             "config()",
		"privateRegistriesConfig: {configs: {a.b: {tls: {tlsConfigSecret: {name: a}}}}}":                                        "config()",
		"files: [{path: /a, contentFrom: {secret: {name: a, key: b}}}, {path: /b}], rollout: {inPlace: {extraPaths: [/a, /b]}}": "config()",
		"rollout: {inPlace: {extraPaths: [/a]}}":                                                                                "",
		"registrationMethod: internal-first":                                                                                    "",
		"machineTemplate: {spec: {infrastructureRef: {name: u}}}":                                                               "infrastructure(spec.machineTemplate.spec.infrastructureRef!)",
		"rollout: {after: '2026-01-01T00:00:00Z'}":                                                                              "restart(spec.rollout.after!)",
	} {
		t.Run(change, func(t *testing.T) {
			g := NewWithT(t)
			cp, s := serverInPlace(t)
			edit(t, &cp.Spec, change)
			g.Expect(replacementReasonsOf(cp, s)).To(Equal(want))
			if !strings.Contains(want, "!") {
				applied(t, cp, s)
				g.Expect(replacementReasonsOf(cp, s)).To(BeEmpty())
			}
		})
	}
}

func TestTimesNeedAReplacement(t *testing.T) {
	cp, s := server(t)
	edit(t, &cp.Spec, "rollout: {before: {certificatesExpiryDays: 30}}")
	cp.Annotations = map[string]string{controlplanev1.RestartedAtAnnotation: now.Format(time.RFC3339)}
	s.Machine.Annotations[clusterv1.MachineCertificatesExpiryDateAnnotation] = now.Format(time.RFC3339)
	NewWithT(t).Expect(replacementReasonsOf(cp, s)).To(Equal(
		"restart(annotation " + controlplanev1.RestartedAtAnnotation + "!) certificates(spec.rollout.before.certificatesExpiryDays!)"))
}

func TestReplacementReasonsOfUnknownStates(t *testing.T) {
	g := NewWithT(t)
	cp, s := serverInPlace(t)
	cp.Spec.Version = "v1.36.4+rke2r1"
	delete(s.Machine.Annotations, controlplanev1.ServerConfigurationAnnotation)
	g.Expect(replacementReasonsOf(cp, s)).To(Equal("version()"))
	cp.Spec.Files, cp.Spec.Rollout.InPlace.ExtraPaths = nil, []string{"/a"}
	g.Expect(replacementReasonsOf(cp, s)).To(Equal("version() config(a Machine without the annotation " + controlplanev1.ServerConfigurationAnnotation + "!)"))
	s.Config = nil
	g.Expect(replacementReasonsOf(cp, s)).To(Equal("version(a Machine without its RKE2Config!)"))
}

func TestReplacementReasonsOfWorkers(t *testing.T) {
	for _, c := range []struct{ from, to, want string }{
		{"version: v1.33.11+rke2r1", "version: v1.33.10+rke2r1", "has a lower minor version of etcd"},
		{"version: v1.36.2", "version: v1.36.3", `"v1.36.2" is no release of RKE2`},
		{"version: v1.36.2+rke2r1", "version: v1.36.3", `"v1.36.3" is no release of RKE2`},
		{"", "config: {agentConfig: {nodeAnnotations: {a: b}}}", "spec.agentConfig.nodeAnnotations needs a replacement"},
		{"", "config: {agentConfig: {extraConfig: {bind-address: 10.0.0.1}}}", "spec.agentConfig.extraConfig[bind-address] needs a replacement"},
		{
			"version: v1.36.2+rke2r1, config: {agentConfig: {proxy: {httpProxy: '{{ ds.p }}'}}}",
			"version: v1.36.3+rke2r1, config: {agentConfig: {proxy: {httpProxy: '{{ ds.p }}'}}}", "the source of the release",
		},
	} {
		var from, to desired.State
		edit(t, &from, c.from)
		edit(t, &to, c.to)
		NewWithT(t).Expect(desired.ReplacementReasons(from, to)).To(ConsistOf(ContainSubstring(c.want)))
	}
}

func TestAdditionsOfTurtlesStay(t *testing.T) {
	g := NewWithT(t)
	cp, s := serverInPlace(t)
	delete(s.Machine.Annotations, controlplanev1.MadeByAnnotation)
	s.Config.Annotations[bootstrapv1.TurtlesSystemAgentAnnotation] = ""
	edit(t, &s.Config.Spec, "files: [{path: /a}, {path: /opt/system-agent-install.sh}], postRKE2Commands: [sh /opt/system-agent-install.sh]")
	cp.Spec.Files, cp.Spec.AgentConfig.NodeName = []bootstrapv1.File{{Path: "/b"}}, "ignored"
	cp.Spec.Rollout.InPlace.ExtraPaths = []string{"/a", "/b"}
	g.Expect(replacementReasonsOf(cp, s)).To(Equal("config()"))
	applied(t, cp, s)
	g.Expect(replacementReasonsOf(cp, s)).To(BeEmpty())
	g.Expect(s.Config.Spec.Files).To(Equal([]bootstrapv1.File{{Path: "/b"}, {Path: "/opt/system-agent-install.sh"}}))
	g.Expect(s.Config.Spec.PostRKE2Commands).To(HaveLen(1))
}

func TestDigest(t *testing.T) {
	g := NewWithT(t)
	digest := func(text string) string {
		var state desired.State
		edit(t, &state, text)
		return state.Digest()
	}
	// Machines store digests, so the value must not change between releases.
	g.Expect(digest("version: v1.36.3+rke2r1, config: {files: [{path: /a}]}, server: {cni: canal}")).To(Equal("27fe5427e96f3cb4"))
	g.Expect(digest("config: {gzipUserData: false, agentConfig: {format: cloud-config, kubelet: {extraArgs: ['']}}}, " +
		"server: {etcd: {backupConfig: {disableAutomaticSnapshots: false}}}")).To(Equal(digest("")))
	for _, text := range []string{"version: a", "config: {files: [{path: /a}]}", "server: {tlsSan: [a]}"} {
		g.Expect(digest(text)).NotTo(Equal(digest("")), text)
	}
}

// TestSnapshotNamesInPlace upgrades the same two Machines back and forth.
func TestSnapshotNamesInPlace(t *testing.T) {
	g := NewWithT(t)
	cp, first := server(t)
	machines := []*clusterv1.Machine{first.Machine, first.Machine.DeepCopy()}
	var names []string
	for _, release := range []string{"v1.36.4+rke2r1", "v1.36.3+rke2r1", "v1.36.4+rke2r1"} {
		cp.Spec.Version = release
		cp.Generation++
		name := desired.RolloutSnapshotName(cp, "c", machines, nil, now)
		g.Expect(names).NotTo(ContainElement(name))
		names = append(names, name)
		for i, m := range machines {
			m.Annotations[controlplanev1.ChangeAnnotation] = "{}"
			g.Expect(desired.RolloutSnapshotName(cp, "c", machines[i:], nil, now)).To(Equal(name))
			delete(m.Annotations, controlplanev1.ChangeAnnotation)
			m.Spec.Version = release
			metav1.SetMetaDataAnnotation(&m.ObjectMeta, controlplanev1.ChangedAtAnnotation, now.AddDate(0, 0, -9+2*len(names)+i).Format(time.RFC3339))
		}
	}
}
