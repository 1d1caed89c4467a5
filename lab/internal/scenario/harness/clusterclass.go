package harness

import (
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// patchedPool is the class of workers to which ClassPatches apply.
const patchedPool = "patched"

// ClassObjects returns the cluster of Objects as a ClusterClass with its templates, and a Cluster of this class.
func (s Spec) ClassObjects() []client.Object {
	infra, plane := templateOf(s.InfraCluster()), templateOf(s.PlaneObject(), "replicas", "version", "machineTemplate")
	servers, workers, config := s.InfraTemplate("servers"), s.InfraTemplate("workers"), s.workerConfig()
	pools := []string{"workers"}
	if s.PatchedUsers != "" {
		pools = append(pools, patchedPool)
	}
	var classes, deployments []any
	for _, pool := range pools {
		classes = append(classes, Fields{
			"class": pool, "deletion": s.Deletion(),
			"bootstrap": Fields{"templateRef": templateRef(config)}, "infrastructure": Fields{"templateRef": templateRef(workers)},
		})
		deployments = append(deployments, Fields{"class": pool, "name": pool, "replicas": int64(s.Workers)})
	}
	class := Object(ClusterClassKind, s.Name, Fields{
		"infrastructure": Fields{"templateRef": templateRef(infra)},
		"controlPlane": Fields{
			"templateRef": templateRef(plane), "machineInfrastructure": Fields{"templateRef": templateRef(servers)}, "deletion": s.Deletion(),
			// The probes find the control plane by this name.
			"naming": Fields{"template": "{{ .cluster.name }}"},
		},
		"workers": Fields{"machineDeployments": classes},
	})
	if s.PatchedUsers != "" {
		class.Object["spec"].(Fields)["patches"] = s.ClassPatches()
	}
	cluster := specWithout(s.ClusterObject(), "controlPlaneRef", "infrastructureRef")
	cluster["topology"] = Fields{
		"classRef": Fields{"name": class.GetName()}, "version": s.Version,
		"controlPlane": Fields{"replicas": int64(s.Servers)},
		"workers":      Fields{"machineDeployments": deployments},
	}
	return []client.Object{infra, plane, servers, workers, config, class, Object(ClusterKind, s.Name, cluster)}
}

// ClassPatches returns the patches of a ClusterClass that set PatchedUsers.
func (s Spec) ClassPatches() []any {
	return []any{Fields{"name": "users", "definitions": []any{Fields{
		"selector": Fields{
			"apiVersion": ConfigTemplateKind.GroupVersion().String(), "kind": ConfigTemplateKind.Kind,
			"matchResources": Fields{"machineDeploymentClass": Fields{"names": []any{patchedPool}}},
		},
		"jsonPatches": []any{Fields{"op": "add", "path": "/spec/template/spec/agentConfig/additionalUserData/data/users", "value": s.PatchedUsers}},
	}}}}
}

// templateOf returns a template for an object, without the fields that the topology sets.
func templateOf(o client.Object, without ...string) client.Object {
	kind := o.GetObjectKind().GroupVersionKind()
	kind.Kind += clusterv1.TemplateSuffix
	return Object(kind, o.GetName(), Fields{"template": Fields{"spec": specWithout(o, without...)}})
}

func specWithout(o client.Object, names ...string) Fields {
	spec := o.(*unstructured.Unstructured).Object["spec"].(Fields)
	for _, name := range names {
		delete(spec, name)
	}
	return spec
}

func templateRef(o client.Object) Fields {
	version, kind := o.GetObjectKind().GroupVersionKind().ToAPIVersionAndKind()
	return Fields{"apiVersion": version, "kind": kind, "name": o.GetName()}
}
