package repository

import (
	"fmt"
	"path"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	clusterctlv1 "sigs.k8s.io/cluster-api/cmd/clusterctl/api/v1alpha3"

	"github.com/drover-project/drover/lab/internal/machine/paths"
	"github.com/drover-project/drover/lab/internal/management/manifest"
)

// TraceFile is the decision trace on each server that has run the control-plane manager. See AdaptToServers.
const TraceFile = "/var/log/decisions.ndjson"

// portFlags are the flags of a manager, by the port that they replace.
var portFlags = map[int32]string{9443: "--webhook-port=", 9440: "--health-addr=:", 8443: "--diagnostics-address=:"}

// AdaptToServers changes the managers so that they can run in a workload cluster of the lab. Pods there have no
// images, run as root, and share the ports of their machine. Permissions, probes and leader election stay as released.
func (r Repository) AdaptToServers() error {
	for i, p := range r.providers() {
		parsed, err := manifest.Load([]string{p.path}, nil)
		if err != nil {
			return err
		}
		objects := make([]any, len(parsed))
		for j, o := range parsed {
			objects[j] = o.Object
			switch o.GetKind() {
			case "Namespace":
				unstructured.RemoveNestedField(o.Object, "metadata", "labels", "pod-security.kubernetes.io/enforce")
			case "Deployment":
				d := &appsv1.Deployment{}
				if err := runtime.DefaultUnstructuredConverter.FromUnstructured(o.Object, d); err != nil {
					return fmt.Errorf("failed to read %s: %w", o, err)
				}
				if err := p.adapt(&d.Spec.Template.Spec, int32(10*i)); err != nil {
					return fmt.Errorf("failed to adapt %s: %w", o, err)
				}
				objects[j] = d
			}
		}
		if err := writeYAML(p.path, objects...); err != nil {
			return err
		}
	}
	return nil
}

// adapt changes the pod of the provider's manager, and adds offset to its ports.
func (p provider) adapt(pod *corev1.PodSpec, offset int32) error {
	if len(pod.Containers) != 1 {
		return fmt.Errorf("the pod has %d containers, not 1", len(pod.Containers))
	}
	c := &pod.Containers[0]
	pod.SecurityContext, c.SecurityContext = nil, nil
	program := "capi-core"
	if p.Name == RKE2 {
		program = "drover"
	}
	c.Command = []string{path.Join(paths.ProgramDir, program)}
	for i := range c.Ports {
		port := &c.Ports[i].ContainerPort
		flag, known := portFlags[*port]
		if !known {
			return fmt.Errorf("no flag is known for port %d", *port)
		}
		*port += offset
		c.Args = append(c.Args, fmt.Sprint(flag, *port))
	}
	if p.Type == clusterctlv1.ControlPlaneProviderType {
		c.Args = append(c.Args, "--decision-trace="+TraceFile)
	}
	return nil
}
