package templates

import (
	"fmt"
	"maps"
	"testing"

	. "github.com/onsi/gomega"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"sigs.k8s.io/cluster-api/cmd/clusterctl/client/yamlprocessor"
	utilyaml "sigs.k8s.io/cluster-api/util/yaml"
)

const (
	folder    = "../../templates"
	namespace = "default"

	aws       = "cluster-template-aws.yaml"
	docker    = "cluster-template.yaml"
	lab       = "cluster-template-lab.yaml"
	metal3    = "cluster-template-metal3.yaml"
	openStack = "cluster-template-openstack.yaml"
	ssh       = "cluster-template-ssh.yaml"
	vSphere   = "cluster-template-vsphere.yaml"
)

// values are the variables without a default. Several have characters with a meaning in YAML, or are empty.
var values = map[string]string{
	"NAMESPACE": namespace, "CLUSTER_NAME": "demo", "KUBERNETES_VERSION": "v1.36.3+rke2r1",
	"CONTROL_PLANE_MACHINE_COUNT": "3", "WORKER_MACHINE_COUNT": "2", "CONTROL_PLANE_ENDPOINT_IP": "192.0.2.10",

	"AWS_REGION": "eu-west-1", "AWS_SSH_KEY_NAME": "", "AWS_AMI_ID": "ami-0123456789abcdef0",
	"AWS_CONTROL_PLANE_MACHINE_TYPE": "t3.large", "AWS_NODE_MACHINE_TYPE": "t3.large",

	"IMAGE_URL": "http://images.example/host.raw", "IMAGE_CHECKSUM": "http://images.example/host.raw.sha256sum",

	"OPENSTACK_CLOUD": "openstack", "OPENSTACK_EXTERNAL_NETWORK_ID": "0d3b1c52-7a54-4c0e-9d5b-3f1e8a6c2b47",
	"OPENSTACK_DNS_NAMESERVERS": "192.0.2.53", "OPENSTACK_CLOUD_YAML_B64": "Y2xvdWRzOiB7fQo=", "OPENSTACK_CLOUD_CACERT_B64": "Cg==",
	"OPENSTACK_CONTROL_PLANE_MACHINE_FLAVOR": "m1.large", "OPENSTACK_NODE_MACHINE_FLAVOR": "m1.large",
	"OPENSTACK_IMAGE_NAME": "ubuntu-24.04", "OPENSTACK_SSH_KEY_NAME": "admin",

	"SSH_USER": `EXAMPLE\admin`, "SSH_HOST_1_IP": "192.0.2.11", "SSH_HOST_2_IP": "192.0.2.12", "SSH_HOST_3_IP": "192.0.2.13",

	"VSPHERE_SERVER": "vcenter.example", "VSPHERE_TLS_THUMBPRINT": "01:23:45:67:89:AB:CD:EF:01:23:45:67:89:AB:CD:EF:01:23:45:67",
	"VSPHERE_USERNAME": `EXAMPLE\capi`, "VSPHERE_PASSWORD": `*a"b'c\n #d: e`,
	"VSPHERE_DATACENTER": "dc1", "VSPHERE_DATASTORE": "store1", "VSPHERE_FOLDER": "capi", "VSPHERE_RESOURCE_POOL": "*/Resources",
	"VSPHERE_TEMPLATE": "ubuntu-24.04", "VSPHERE_NETWORK": "VM Network", "VSPHERE_SSH_AUTHORIZED_KEY": "ssh-ed25519 AAAA admin@example",
}

type objects []unstructured.Unstructured

// read returns the objects that clusterctl makes of a template.
func read(t *testing.T, name string) objects {
	t.Helper()
	return readWith(t, name, nil)
}

// readWith is read with further variables, or other values.
func readWith(t *testing.T, name string, more map[string]string) objects {
	t.Helper()
	g, all := NewWithT(t), maps.Clone(values)
	maps.Copy(all, more)
	data, err := yamlprocessor.NewSimpleProcessor().Process(source(t, name), func(variable string) (string, error) {
		value, ok := all[variable]
		if !ok {
			return "", fmt.Errorf("the variable %s is not set", variable)
		}
		return value, nil
	})
	g.Expect(err).NotTo(HaveOccurred())
	return parse(t, string(data))
}

func parse(t *testing.T, text string) objects {
	t.Helper()
	list, err := utilyaml.ToUnstructured([]byte(text))
	NewWithT(t).Expect(err).NotTo(HaveOccurred())
	return list
}

func (o objects) ofKind(kind string) objects {
	var found objects
	for _, object := range o {
		if object.GetKind() == kind {
			found = append(found, object)
		}
	}
	return found
}

// only returns the only object of a kind as a T, which may have only some of the fields.
func only[T any](t *testing.T, o objects, kind string) *T {
	t.Helper()
	g, found, typed := NewWithT(t), o.ofKind(kind), new(T)
	g.Expect(found).To(HaveLen(1), kind)
	g.Expect(runtime.DefaultUnstructuredConverter.FromUnstructured(found[0].Object, typed)).To(Succeed())
	return typed
}

// field returns a value of an object, or nil.
func field(object map[string]any, path ...string) any {
	value, _, _ := unstructured.NestedFieldNoCopy(object, path...)
	return value
}

// manifests returns the objects that the servers of a template create in the workload cluster from its ConfigMaps.
func (o objects) manifests(t *testing.T) objects {
	t.Helper()
	var found objects
	for _, configMap := range o.ofKind("ConfigMap") {
		data, _, err := unstructured.NestedStringMap(configMap.Object, "data")
		NewWithT(t).Expect(err).NotTo(HaveOccurred())
		for _, text := range data {
			found = append(found, parse(t, text)...)
		}
	}
	return found
}
