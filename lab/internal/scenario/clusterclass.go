package scenario

import (
	"context"
	"fmt"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	"sigs.k8s.io/cluster-api/util/conditions"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/drover-project/drover/lab/internal/scenario/timeline"
)

// versionCandidate is older than versionNew also for Cluster API, which can't order versions that differ only in rke2rN.
// With such versions, Cluster API 1.14.2 never upgrades the workers of a topology (docs/operate/rollouts.md).
const versionCandidate = "v1.36.3-rc1+rke2r1"

var clusterClassUpgrade = Scenario{
	Name: "clusterclass-upgrade",
	Purpose: "A cluster of a ClusterClass is upgraded through spec.topology.version. Each machine is replaced once, and the " +
		"workers follow the servers.",
	play: playClusterClassUpgrade,
}

func playClusterClassUpgrade(ctx context.Context, r *Run) {
	s := Spec{Name: "topology", Servers: 3, Workers: 1, Version: versionCandidate, MaxSurge: 1, DrainSeconds: 300}
	c := r.createFrom(ctx, s, s.classObjects())
	c.runPods(ctx, briefSeconds)
	pods := c.runWorkerPods(ctx)
	c.startClients(ctx)
	before := must(c.plane(ctx, controlPlaneKind.Version)).GetGeneration()

	r.Note("setting spec.topology.version to %s", versionNew)
	patch(ctx, r.Management, object(clusterKind, s.Name, nil), fields{"spec": fields{"topology": fields{"version": versionNew}}})
	require(r.WaitFor(ctx, "the upgrade of the topology", c.topologyUpgraded))
	require(c.waitWorkerPods(ctx, len(pods)))
	c.end(ctx, versionNew)

	c.checkReplacedOnce(timeline.Server, s.Servers)
	c.checkReplacedOnce(timeline.Worker, s.Workers)
	early := earlyWorkers(r.Log.Events())
	r.checkNone("workers", "are upgraded after the last old server is gone", early, "%d too early", len(early))
	// More changes would mean that Drover and the topology controller overwrite each other.
	changes := must(c.plane(ctx, controlPlaneKind.Version)).GetGeneration() - before
	r.Check("control plane", "the spec has changed once", changes == 1, "%d changes", changes)
}

// classObjects returns the cluster of Objects as a ClusterClass with its templates, and a Cluster of this class.
func (s Spec) classObjects() []client.Object {
	infra, plane := templateOf(s.infraCluster()), templateOf(s.controlPlane(), "replicas", "version", "machineTemplate")
	servers, workers, config := s.infraTemplate("servers"), s.infraTemplate("workers"), s.workerConfig()
	pools := []string{"workers"}
	if s.PatchedUsers != "" {
		pools = append(pools, patchedPool)
	}
	var classes, deployments []any
	for _, pool := range pools {
		classes = append(classes, fields{
			"class": pool, "deletion": s.deletion(),
			"bootstrap": fields{"templateRef": templateRef(config)}, "infrastructure": fields{"templateRef": templateRef(workers)},
		})
		deployments = append(deployments, fields{"class": pool, "name": pool, "replicas": int64(s.Workers)})
	}
	class := object(clusterClassKind, s.Name, fields{
		"infrastructure": fields{"templateRef": templateRef(infra)},
		"controlPlane": fields{
			"templateRef": templateRef(plane), "machineInfrastructure": fields{"templateRef": templateRef(servers)}, "deletion": s.deletion(),
			// The probes find the control plane by this name.
			"naming": fields{"template": "{{ .cluster.name }}"},
		},
		"workers": fields{"machineDeployments": classes},
	})
	if s.PatchedUsers != "" {
		class.Object["spec"].(fields)["patches"] = s.classPatches()
	}
	cluster := specWithout(s.cluster(), "controlPlaneRef", "infrastructureRef")
	cluster["topology"] = fields{
		"classRef": fields{"name": class.GetName()}, "version": s.Version,
		"controlPlane": fields{"replicas": int64(s.Servers)},
		"workers":      fields{"machineDeployments": deployments},
	}
	return []client.Object{infra, plane, servers, workers, config, class, object(clusterKind, s.Name, cluster)}
}

// patchedPool is the class of workers to which classPatches apply.
const patchedPool = "patched"

// classPatches returns the patches of a ClusterClass that set PatchedUsers.
func (s Spec) classPatches() []any {
	return []any{fields{"name": "users", "definitions": []any{fields{
		"selector": fields{
			"apiVersion": configTemplateKind.GroupVersion().String(), "kind": configTemplateKind.Kind,
			"matchResources": fields{"machineDeploymentClass": fields{"names": []any{patchedPool}}},
		},
		"jsonPatches": []any{fields{"op": "add", "path": "/spec/template/spec/agentConfig/additionalUserData/data/users", "value": s.PatchedUsers}},
	}}}}
}

// templateOf returns a template for an object, without the fields that the topology sets.
func templateOf(o client.Object, without ...string) client.Object {
	kind := o.GetObjectKind().GroupVersionKind()
	kind.Kind += clusterv1.TemplateSuffix
	return object(kind, o.GetName(), fields{"template": fields{"spec": specWithout(o, without...)}})
}

func specWithout(o client.Object, names ...string) fields {
	spec := o.(*unstructured.Unstructured).Object["spec"].(fields)
	for _, name := range names {
		delete(spec, name)
	}
	return spec
}

func templateRef(o client.Object) fields {
	version, kind := o.GetObjectKind().GroupVersionKind().ToAPIVersionAndKind()
	return fields{"apiVersion": version, "kind": kind, "name": o.GetName()}
}

// topologyUpgraded reports whether every kubelet has the newer version, and the Cluster reports the end of the upgrade.
func (c *Cluster) topologyUpgraded(ctx context.Context) (bool, string, error) {
	machines, err := c.machines(ctx)
	if err != nil {
		return false, "", err
	}
	var open []string
	for _, m := range machines {
		if m.Status.NodeInfo == nil || m.Status.NodeInfo.KubeletVersion != versionNew {
			open = append(open, m.Name)
		}
	}
	if len(open) > 0 {
		return false, "not yet on " + strings.Join(open, ", "), nil
	}
	cluster := &clusterv1.Cluster{}
	if err := c.r.Management.Get(ctx, c.Spec.key(), cluster); err != nil {
		return false, "", err
	}
	for _, name := range []string{clusterv1.ClusterTopologyReconciledCondition, clusterv1.ClusterAvailableCondition} {
		if !conditions.IsTrue(cluster, name) {
			return false, fmt.Sprintf("%s: %s", name, conditions.GetMessage(cluster, name)), nil
		}
	}
	return true, "", nil
}

// checkReplacedOnce records that an upgrade has created one new Machine of a role for each old Machine, and no more.
func (c *Cluster) checkReplacedOnce(role timeline.Role, desired int) {
	created := map[string]int{}
	for _, e := range c.r.Log.Events() {
		if e.Kind == timeline.MachineCreated && e.Role == role {
			created[e.Version]++
		}
	}
	c.r.Check("machines", fmt.Sprintf("each %s is replaced once", role), created[c.Spec.Version] == desired && created[versionNew] == desired,
		"%d desired, %d old and %d new were created", desired, created[c.Spec.Version], created[versionNew])
}

// earlyWorkers returns the workers that got the newer version while an older server existed. A kubelet must not be newer
// than an API server. One watch reports all Machines, so the order of the events is correct.
func earlyWorkers(events []timeline.Event) []string {
	var early []string
	old := map[string]bool{}
	for _, e := range events {
		switch created := e.Kind == timeline.MachineCreated; {
		case created && e.Role == timeline.Server && e.Version != versionNew:
			old[e.Machine] = true
		case created && e.Role == timeline.Worker && e.Version == versionNew && len(old) > 0:
			early = append(early, e.Machine)
		case e.Kind == timeline.MachineGone:
			delete(old, e.Machine)
		}
	}
	return early
}
