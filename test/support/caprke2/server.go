package caprke2

import (
	"context"
	"encoding/json"
	"fmt"
	"maps"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	"sigs.k8s.io/cluster-api/controllers/external"
	"sigs.k8s.io/controller-runtime/pkg/client"

	bootstrapv1 "github.com/drover-project/drover/api/bootstrap/v1beta2"
	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
)

// Names are the names of a server's objects. CAPRKE2 chooses three different random names.
type Names struct{ Machine, Config, Infrastructure string }

// Server consists of the objects of one control-plane node.
type Server struct {
	Machine        *clusterv1.Machine
	Config         *bootstrapv1.RKE2Config
	Infrastructure *unstructured.Unstructured
}

// NewServer returns the objects of a server whose infrastructure machine is a copy of template.
func (c Cluster) NewServer(template *unstructured.Unstructured, names Names) (Server, error) {
	owner := withoutControl(c.ControlledByControlPlane())
	annotations := c.ControlPlane.Spec.MachineTemplate.ObjectMeta.Annotations
	infrastructure, err := external.GenerateTemplate(&external.GenerateTemplateInput{
		Template: template,
		TemplateRef: &corev1.ObjectReference{
			APIVersion: template.GetAPIVersion(), Kind: template.GetKind(), Name: template.GetName(),
		},
		Namespace: c.Cluster.Namespace, Name: names.Infrastructure, ClusterName: c.Cluster.Name,
		OwnerRef: &owner, Labels: c.labels(), Annotations: annotations,
	})
	if err != nil {
		return Server{}, fmt.Errorf("failed to copy %s %s: %w", template.GetKind(), template.GetName(), err)
	}
	config := &bootstrapv1.RKE2Config{ObjectMeta: c.meta(names.Config, owner), Spec: *c.ControlPlane.Spec.RKE2ConfigSpec.DeepCopy()}
	config.Labels, config.Annotations = c.labels(), maps.Clone(annotations)
	machine, err := c.newMachine(names, infrastructure.GroupVersionKind().GroupKind())
	return Server{Machine: machine, Config: config, Infrastructure: infrastructure}, err
}

func (c Cluster) newMachine(names Names, infrastructure schema.GroupKind) (*clusterv1.Machine, error) {
	spec := c.ControlPlane.Spec
	recorded, err := recordedConfiguration(spec.ServerConfig)
	if err != nil {
		return nil, fmt.Errorf("failed to record the server configuration: %w", err)
	}
	limits := spec.MachineTemplate.Spec.Deletion
	machine := &clusterv1.Machine{
		TypeMeta:   metav1.TypeMeta{APIVersion: clusterv1.GroupVersion.String(), Kind: "Machine"},
		ObjectMeta: c.meta(names.Machine, c.ControlledByControlPlane()),
		Spec: clusterv1.MachineSpec{
			ClusterName: c.Cluster.Name, Version: spec.Version,
			Bootstrap: clusterv1.Bootstrap{ConfigRef: clusterv1.ContractVersionedObjectReference{
				APIGroup: configKind.Group, Kind: configKind.Kind, Name: names.Config,
			}},
			InfrastructureRef: clusterv1.ContractVersionedObjectReference{
				APIGroup: infrastructure.Group, Kind: infrastructure.Kind, Name: names.Infrastructure,
			},
			Deletion: clusterv1.MachineDeletionSpec{
				NodeDrainTimeoutSeconds: limits.NodeDrainTimeoutSeconds, NodeVolumeDetachTimeoutSeconds: limits.NodeVolumeDetachTimeoutSeconds,
				NodeDeletionTimeoutSeconds: limits.NodeDeletionTimeoutSeconds,
			},
		},
	}
	machine.Labels = c.labels()
	machine.Annotations = map[string]string{
		controlplanev1.ServerConfigurationAnnotation: recorded, controlplanev1.PreTerminateHookCleanupAnnotation: "",
	}
	maps.Copy(machine.Annotations, spec.MachineTemplate.ObjectMeta.Annotations)
	return machine, nil
}

// recordedConfiguration returns the annotation that CAPRKE2 compares with serverConfig to find outdated servers. Unlike
// Drover, CAPRKE2 writes objects without content.
func recordedConfiguration(config controlplanev1.RKE2ServerConfig) (string, error) {
	content, err := runtime.DefaultUnstructuredConverter.ToUnstructured(&config)
	if err != nil {
		return "", err
	}
	for _, path := range [][]string{{"disableComponents"}, {"etcd", "backupConfig"}} {
		if _, found, _ := unstructured.NestedFieldNoCopy(content, path...); !found {
			if err := unstructured.SetNestedMap(content, map[string]any{}, path...); err != nil {
				return "", err
			}
		}
	}
	text, err := json.Marshal(content)
	return string(text), err
}

// Save creates the objects of a server: the Machine with server-side apply, the others with ordinary requests.
func (s Server) Save(ctx context.Context, c client.Client) error {
	if err := Create[client.Object](ctx, c, s.Infrastructure, s.Config); err != nil {
		return err
	}
	content, err := runtime.DefaultUnstructuredConverter.ToUnstructured(s.Machine)
	if err != nil {
		return fmt.Errorf("failed to apply Machine %s: %w", s.Machine.Name, err)
	}
	delete(content, "status")
	unstructured.RemoveNestedField(content, "metadata", "creationTimestamp")
	return apply(ctx, c, &unstructured.Unstructured{Object: content}, controlplanev1.FieldManager)
}

// ApplyMetadata applies the labels and annotations of the infrastructure machine and the RKE2Config, as releases from
// 0.25 on do in each reconcile.
func (c Cluster) ApplyMetadata(ctx context.Context, api client.Client, s Server) error {
	for _, o := range []client.Object{s.Infrastructure, s.Config} {
		kind, err := api.GroupVersionKindFor(o)
		if err != nil {
			return fmt.Errorf("failed to apply the metadata of %s: %w", o.GetName(), err)
		}
		metadata := &unstructured.Unstructured{}
		metadata.SetGroupVersionKind(kind)
		metadata.SetNamespace(o.GetNamespace())
		metadata.SetName(o.GetName())
		metadata.SetLabels(c.labels())
		metadata.SetAnnotations(c.ControlPlane.Spec.MachineTemplate.ObjectMeta.Annotations)
		if err := apply(ctx, api, metadata, controlplanev1.MetadataFieldManager); err != nil {
			return err
		}
	}
	return nil
}

func apply(ctx context.Context, c client.Client, o *unstructured.Unstructured, manager client.FieldOwner) error {
	if err := c.Apply(ctx, client.ApplyConfigurationFromUnstructured(o), manager, client.ForceOwnership); err != nil {
		return fmt.Errorf("failed to apply %s %s: %w", o.GetKind(), o.GetName(), err)
	}
	return nil
}
