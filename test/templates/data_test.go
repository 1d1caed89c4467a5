package templates

import (
	"encoding/base64"
	"regexp"
	"strings"
	"testing"

	. "github.com/onsi/gomega"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/utils/ptr"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"
	"sigs.k8s.io/yaml"

	bootstrapv1 "github.com/drover-project/drover/api/bootstrap/v1beta2"
	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/bootstrap/bootstrapdata"
	"github.com/drover-project/drover/internal/management/desired"
	"github.com/drover-project/drover/internal/management/secrets"
	"github.com/drover-project/drover/internal/render"
)

// management returns the Secrets and ConfigMaps of a template, and the Secrets that Drover creates for its cluster.
func management(t *testing.T, all objects, cp *controlplanev1.RKE2ControlPlane, cluster client.ObjectKey) client.Client {
	t.Helper()
	g, kube := NewWithT(t), fake.NewClientBuilder().Build()
	for _, configMap := range all.ofKind("ConfigMap") {
		g.Expect(kube.Create(t.Context(), &configMap)).To(Succeed())
	}
	for _, object := range all.ofKind("Secret") {
		secret := &corev1.Secret{}
		g.Expect(runtime.DefaultUnstructuredConverter.FromUnstructured(object.Object, secret)).To(Succeed())
		if secret.Data == nil {
			secret.Data = map[string][]byte{}
		}
		for key, text := range secret.StringData {
			secret.Data[key] = []byte(text)
		}
		g.Expect(kube.Create(t.Context(), secret)).To(Succeed())
	}
	owner := desired.Controller(cp)
	for _, purpose := range secrets.Purposes(false) {
		g.Expect(secrets.EnsureCA(t.Context(), kube, kube, cluster, purpose, owner)).Error().NotTo(HaveOccurred())
	}
	g.Expect(secrets.EnsureToken(t.Context(), kube, kube, cluster, owner)).Error().NotTo(HaveOccurred())
	g.Expect(secrets.EnsureAgentToken(t.Context(), kube, kube, cluster, owner)).Error().NotTo(HaveOccurred())
	return kube
}

// rendered is the bootstrap data of a machine, and the limit that Drover has applied.
type rendered struct {
	data  string
	limit int
}

// bootstrapData renders the data of each role in the cluster of a template.
func bootstrapData(t *testing.T, name string) map[string]rendered {
	t.Helper()
	g, all := NewWithT(t), read(t, name)
	cp := only[controlplanev1.RKE2ControlPlane](t, all, "RKE2ControlPlane")
	cp.Status.AvailableServerIPs = []string{"192.0.2.11"}
	fresh := only[clusterv1.Cluster](t, all, "Cluster")
	fresh.Spec.ControlPlaneEndpoint = clusterv1.APIEndpoint{Host: "192.0.2.10", Port: 6443}
	running := fresh.DeepCopy()
	running.Status.Initialization.ControlPlaneInitialized = ptr.To(true)
	server, err := desired.Machine(cp, fresh, "server", "")
	g.Expect(err).NotTo(HaveOccurred())
	server.Spec.InfrastructureRef.Kind = strings.TrimSuffix(cp.Spec.MachineTemplate.Spec.InfrastructureRef.Kind, clusterv1.TemplateSuffix)
	workers := only[bootstrapv1.RKE2ConfigTemplate](t, all, "RKE2ConfigTemplate").Spec.Template
	worker := &clusterv1.Machine{Spec: only[clusterv1.MachineDeployment](t, all, "MachineDeployment").Spec.Template.Spec}
	worker.Spec.InfrastructureRef.Kind = strings.TrimSuffix(worker.Spec.InfrastructureRef.Kind, clusterv1.TemplateSuffix)
	workerConfig := &bootstrapv1.RKE2Config{
		ObjectMeta: metav1.ObjectMeta{Namespace: namespace, Annotations: workers.ObjectMeta.Annotations}, Spec: workers.Spec,
	}

	renderer := bootstrapdata.Renderer{Reader: management(t, all, cp, client.ObjectKeyFromObject(fresh))}
	roles := map[string]rendered{}
	for role, target := range map[string]*bootstrapdata.Target{
		"first server":   {Config: desired.Config(cp, fresh, "server"), Machine: server, Cluster: fresh},
		"joining server": {Config: desired.Config(cp, running, "server"), Machine: server, Cluster: running},
		"worker":         {Config: workerConfig, Machine: worker, Cluster: running},
	} {
		in, out, err := renderer.Render(t.Context(), target, cp, nil)
		g.Expect(err).NotTo(HaveOccurred(), role)
		roles[role] = rendered{string(out.Data), in.Limit.Bytes}
		t.Logf("%s: %d bytes", role, len(out.Data))
	}
	return roles
}

// The cleanup leaves a host alone unless the bootstrap script has written this text there.
func TestCleanupOfTheSSHTemplateKnowsItsMachines(t *testing.T) {
	g, all := NewWithT(t), read(t, ssh)
	for _, host := range all.ofKind("PooledRemoteMachine") {
		commands, _, _ := unstructured.NestedStringSlice(host.Object, "spec", "machine", "cleanUpCommands")
		owner := regexp.MustCompile(`sh ` + render.CleanupPath + ` '(.+?)' '(.+?)' `).FindStringSubmatch(strings.Join(commands, ""))
		g.Expect(owner).To(HaveLen(3))
		for role, r := range bootstrapData(t, ssh) {
			g.Expect(r.data).To(And(ContainSubstring("_b_owner='Cluster "+owner[1]+" at "+owner[2]+","), ContainSubstring("path: "+render.CleanupPath)), role)
		}
	}
}

// nodeConfig is the part of RKE2's config.yaml that decides on the identity of a Node.
type nodeConfig struct {
	KubeletArgs            []string `json:"kubelet-arg"`
	CloudProvider          string   `json:"cloud-provider-name"`
	DisableCloudController bool     `json:"disable-cloud-controller"`
}

func (r rendered) nodeConfig(t *testing.T) (config nodeConfig) {
	t.Helper()
	const configPath = render.StagingDir + "/etc/rancher/rke2/config.yaml"
	var document struct {
		Files []struct{ Path, Content string } `json:"write_files"`
	}
	g := NewWithT(t)
	g.Expect(yaml.Unmarshal([]byte(r.data), &document)).To(Succeed())
	for _, file := range document.Files {
		if file.Path == configPath {
			g.Expect(yaml.Unmarshal([]byte(file.Content), &config)).To(Succeed())
			return config
		}
	}
	t.Fatalf("the data have no file %s", configPath)
	return config
}

// A Machine gets its Node only if both have the same provider ID. RKE2's own cloud controller would set another ID, and
// an external cloud provider that nothing installs leaves every Node with the taint "uninitialized".
func TestNodesGetTheProviderIDOfTheirMachines(t *testing.T) {
	for name, want := range map[string]struct{ providerID, cloudProvider string }{
		aws:       {providerID: "aws:///{{ v1.availability_zone }}/{{ v1.instance_id }}"},
		metal3:    {providerID: "metal3://{{ ds.meta_data.providerid }}"},
		openStack: {providerID: "openstack:///{{ v1.instance_id }}"},
		// RKE2 installs the cloud controller of this name instead of its own.
		vSphere: {cloudProvider: "rancher-vsphere"},
		// These providers write the ID into the Node.
		docker: {}, lab: {}, ssh: {},
	} {
		t.Run(name, func(t *testing.T) {
			g := NewWithT(t)
			for role, r := range bootstrapData(t, name) {
				config := r.nodeConfig(t)
				g.Expect(config.CloudProvider).To(Equal(want.cloudProvider), role)
				g.Expect(config.KubeletArgs).NotTo(ContainElement(HavePrefix("cloud-provider=")), role)
				if role != "worker" && want.cloudProvider == "" {
					g.Expect(config.DisableCloudController).To(BeTrue(), role)
				}
				if want.providerID != "" {
					g.Expect(config.KubeletArgs).To(ContainElement("provider-id="+want.providerID), role)
					g.Expect(r.data).To(HavePrefix("## template: jinja\n"), role)
				}
			}
		})
	}
}

// Nova refuses more than 65,535 bytes in base64. Drover has to refuse such data first, because its message names the cause.
func TestUserDataFitsIntoNova(t *testing.T) {
	g := NewWithT(t)
	for role, r := range bootstrapData(t, openStack) {
		g.Expect(len(r.data)).To(BeNumerically("<=", r.limit), role)
		g.Expect(base64.StdEncoding.EncodedLen(r.limit)).To(BeNumerically("<=", 65535), role)
	}
}

// The credentials pass through up to three YAML documents.
func TestCredentialsOfVSphereArriveUnchanged(t *testing.T) {
	g := NewWithT(t)
	var credentials []any
	for _, secret := range read(t, vSphere).ofKind("Secret") {
		charts, ok := field(secret.Object, "stringData", "charts.yaml").(string)
		if !ok {
			credentials = append(credentials, field(secret.Object, "stringData"))
			continue
		}
		for _, chart := range parse(t, charts) {
			var chartValues map[string]any
			g.Expect(yaml.Unmarshal([]byte(field(chart.Object, "spec", "valuesContent").(string)), &chartValues)).To(Succeed())
			credentials = append(credentials, chartValues["vCenter"])
		}
	}
	g.Expect(credentials).To(And(HaveLen(3), HaveEach(And(
		HaveKeyWithValue("username", values["VSPHERE_USERNAME"]), HaveKeyWithValue("password", values["VSPHERE_PASSWORD"])))))
}
