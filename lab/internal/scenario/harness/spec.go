package harness

import (
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	infrav1 "github.com/drover-project/drover/lab/api/v1beta2"
	"github.com/drover-project/drover/lab/internal/management"
)

// BackupSecret is the Secret with the credentials and the CA of the S3 service.
const BackupSecret = "backups"

// SettingFile is the file on the hosts that scenarios change in place.
const SettingFile = "/etc/scenario-setting"

// The two releases between which scenarios upgrade. One kube binary shows both. The flag --rke2 replaces them.
var (
	VersionOld = "v1.36.3+rke2r1"
	VersionNew = "v1.36.3+rke2r2"
)

// NextRevision returns the version with the next number of RKE2's revision.
func NextRevision(version string) string {
	kubernetes, revision, _ := strings.Cut(version, "+rke2r")
	return fmt.Sprintf("%s+rke2r%d", kubernetes, Must(strconv.Atoi(revision))+1)
}

// Balancer is a behavior of a load balancer: the name of a field in spec.loadBalancer of a LabCluster.
type Balancer string

// The behaviors other than the default.
const (
	DropDeletedMachines Balancer = "dropDeletedMachines"
	CheckOnlyPort       Balancer = "checkOnlyPort"
	VirtualAddress      Balancer = "virtualAddress"
)

// Spec is a cluster that a scenario asks for.
type Spec struct {
	Name             string
	Servers, Workers int
	Version          string
	MaxSurge         int
	// Namespace is that of the cluster's objects, if not the usual one. Steps that name an object by Object do not know it.
	Namespace string
	// PodsOnWorkers makes CoverServers cover the workers too, with the same budget.
	PodsOnWorkers bool
	// DrainSeconds bounds the drain of a machine; 0 means no limit.
	DrainSeconds int
	// NodeGraceSeconds is the time after which a Node without a heartbeat is not Ready; 0 for the default.
	NodeGraceSeconds int
	// ControlPlane is the name of the control plane, if different from the name of the cluster.
	ControlPlane string
	// Format is the format of the bootstrap data, if not the default.
	Format string
	// Users is the key users of the additional user data, if any.
	Users string
	// PatchedUsers adds a second class of workers to a ClusterClass, whose users a patch sets.
	PatchedUsers string
	// Hosts are the names of the hosts for servers, if fixed as on bare metal.
	Hosts []any
	// Pool makes the Hosts outlive their Machines, and workers use them too; nil for new hosts.
	Pool *infrav1.HostPool
	// EtcdEnv are variables of etcd's environment.
	EtcdEnv Fields
	// Datastore is the name of a Secret with an external datastore, where the servers run no etcd.
	Datastore string
	// Endpoint is the address of an existing load balancer, empty for a new one.
	Endpoint string
	// Backups is the S3 service to which servers upload their snapshots, nil for none. See Run.keepBackups.
	Backups *management.S3
	// BackupConfig contains the fields of backupConfig other than s3.
	BackupConfig Fields
	// Files are additional files of the servers.
	Files []any
	// SnapshotBefore is the kind of rollout that requires a snapshot, empty for none.
	SnapshotBefore string
	// InPlace is the mode of changes in place, empty for none. Workers then have no surge.
	InPlace string
	// Encryption is the provider that encrypts Secrets, empty for the default.
	Encryption string
	// Mirror is the address from which air-gapped machines get releases, empty for machines with a network.
	Mirror string
	// CloudController runs the cloud controller of RKE2.
	CloudController bool
	// Profile is the CIS profile, empty for none.
	Profile string
	// Windows are the maintenance windows.
	Windows []any
	// Commands run on servers before RKE2 is installed, and WorkerCommands on workers.
	Commands, WorkerCommands []any
	// PodNetwork installs the charts of flannel and CoreDNS. Only published releases have charts.
	PodNetwork bool
	// APICheck makes the load balancer check port 6443 of a server also for port 9345. Users of RKE2 need this setting
	// if their provider joins servers through the load balancer.
	APICheck bool
	// Balancer is the behavior of the load balancer, empty for the default.
	Balancer Balancer
	// Manifests are the files that RKE2 applies, by name.
	Manifests map[string]string
	// Annotations are the annotations of the control plane.
	Annotations map[string]string
}

// Objects returns the manifests of the cluster, in an order in which they can be created.
func (s Spec) Objects() []client.Object {
	objects := []client.Object{s.ClusterObject(), s.InfraCluster(), s.InfraTemplate("servers"), s.PlaneObject()}
	if len(s.Manifests) > 0 {
		manifests := &corev1.ConfigMap{ObjectMeta: metav1.ObjectMeta{Namespace: Namespace, Name: s.Name}, Data: s.Manifests}
		objects = append([]client.Object{manifests}, objects...)
	}
	if s.Workers > 0 {
		objects = append(objects, s.WorkerObjects()...)
	}
	return InNamespace(s.Key().Namespace, objects...)
}

// WorkerObjects returns the MachineDeployment and its two templates.
func (s Spec) WorkerObjects() []client.Object {
	return []client.Object{s.InfraTemplate("workers"), s.workerConfig(), s.workers()}
}

// ClusterObject returns the manifest of the Cluster.
func (s Spec) ClusterObject() client.Object {
	return Object(ClusterKind, s.Name, Fields{
		"clusterNetwork": Fields{
			"pods":          Fields{"cidrBlocks": []any{"10.45.0.0/16"}},
			"services":      Fields{"cidrBlocks": []any{"10.46.0.0/16"}},
			"serviceDomain": "cluster.local",
		},
		"controlPlaneRef":   Ref(ControlPlaneKind, s.Name),
		"infrastructureRef": Ref(LabClusterKind, s.Name),
	})
}

// InfraCluster returns the manifest of the LabCluster.
func (s Spec) InfraCluster() client.Object {
	spec := Fields{}
	if s.Endpoint != "" {
		spec["controlPlaneEndpoint"] = Fields{"host": s.Endpoint, "port": int64(6443)}
	}
	balancer := Fields{}
	if s.APICheck {
		balancer["healthCheckPort"] = int64(6443)
	}
	if s.Balancer != "" {
		balancer[string(s.Balancer)] = true
	}
	if len(balancer) > 0 {
		spec["loadBalancer"] = balancer
	}
	return Object(LabClusterKind, s.Name, spec)
}

// InfraTemplate returns the LabMachineTemplate of a pool. Without a Pool, only "servers" gets the fixed Hosts.
func (s Spec) InfraTemplate(pool string) client.Object {
	spec := Fields{}
	if pool == "servers" && len(s.Hosts) > 0 {
		spec["hostnames"] = s.Hosts
	}
	if s.Pool != nil {
		spec["hostnames"], spec["pool"] = s.Hosts, Must(runtime.DefaultUnstructuredConverter.ToUnstructured(s.Pool))
	}
	return Object(LabMachineTemplateKind, s.Name+"-"+pool,
		Fields{"template": Fields{"spec": spec}})
}

// PlaneObject returns the manifest of the RKE2ControlPlane.
func (s Spec) PlaneObject() client.Object {
	spec := Fields{
		"replicas": int64(s.Servers), "version": s.Version, "registrationMethod": "control-plane-endpoint",
		"rolloutStrategy": Fields{"type": "RollingUpdate", "rollingUpdate": Fields{"maxSurge": int64(s.MaxSurge)}},
		"agentConfig":     s.AgentConfig(),
		"serverConfig":    s.serverConfig(),
		"machineTemplate": Fields{"spec": Fields{
			"infrastructureRef": Ref(LabMachineTemplateKind, s.Name+"-servers"),
			"deletion":          s.Deletion(),
		}},
	}
	rollout := Fields{}
	if s.SnapshotBefore != "" {
		rollout["snapshotBefore"] = s.SnapshotBefore
	}
	if s.InPlace != "" {
		rollout["inPlace"] = InPlaceSettings(s.InPlace)
	}
	if len(s.Windows) > 0 {
		rollout["windows"] = s.Windows
	}
	if len(rollout) > 0 {
		spec["rollout"] = rollout
	}
	if len(s.Commands) > 0 {
		spec["preRKE2Commands"] = s.Commands
	}
	if len(s.Files) > 0 {
		spec["files"] = s.Files
	}
	if len(s.Manifests) > 0 {
		spec["manifestsConfigMapReference"] = Fields{"name": s.Name, "namespace": s.Key().Namespace}
	}
	plane := Object(ControlPlaneKind, s.Name, spec)
	plane.SetAnnotations(s.Annotations)
	return plane
}

func (s Spec) serverConfig() Fields {
	disabled := Fields{}
	if !s.CloudController {
		disabled["kubernetesComponents"] = []any{"cloudController"}
	}
	// Without a network plugin, the pods of these charts never run, and their disruption budgets hold up every drain.
	cni, charts := "none", []any{
		"rke2-coredns", "rke2-ingress-nginx", "rke2-metrics-server", "rke2-snapshot-controller", "rke2-snapshot-controller-crd",
		"rke2-snapshot-validation-webhook", "rke2-traefik", "rke2-traefik-crd",
	}
	if s.PodNetwork {
		cni, charts = "flannel", slices.DeleteFunc(charts, func(chart any) bool { return chart == "rke2-coredns" })
	}
	if Published {
		disabled["pluginComponents"] = charts
	}
	config := Fields{"cni": cni, "disableComponents": disabled}
	if s.NodeGraceSeconds > 0 {
		config["kubeControllerManager"] = Fields{"extraArgs": []any{fmt.Sprintf("node-monitor-grace-period=%ds", s.NodeGraceSeconds)}}
	}
	if s.Encryption != "" {
		config["secretsEncryption"] = Fields{"provider": s.Encryption}
	}
	if s.Datastore != "" {
		config["externalDatastoreSecret"] = Fields{"name": s.Datastore, "namespace": s.Key().Namespace}
	} else {
		config["etcd"] = s.etcd()
	}
	return config
}

func (s Spec) etcd() Fields {
	settings := Fields{"exposeMetrics": true}
	if len(s.EtcdEnv) > 0 {
		settings["customConfig"] = Fields{"extraEnv": s.EtcdEnv}
	}
	if s.BackupConfig != nil {
		settings["backupConfig"] = s.BackupConfig
	}
	if s.Backups != nil {
		config := Fields{"s3": Fields{
			"endpoint": s.Backups.Endpoint, "bucket": s.Backups.Bucket, "folder": s.Name,
			"s3CredentialSecret": Fields{"name": BackupSecret, "namespace": s.Key().Namespace},
			"endpointCAsecret":   Fields{"name": BackupSecret, "namespace": s.Key().Namespace},
		}}
		maps.Copy(config, s.BackupConfig)
		settings["backupConfig"] = config
	}
	return settings
}

// nodeDeletionSeconds is how long Cluster API tries to delete a Node. The time starts with the deletion of the Machine
// and must include the drain. Otherwise there is only one attempt of ten seconds, and with a busy API server the Node
// remains.
const nodeDeletionSeconds = 600

// Deletion returns the timeouts for the deletion of a Machine.
func (s Spec) Deletion() Fields {
	return Fields{
		"nodeDrainTimeoutSeconds": int64(s.DrainSeconds), "nodeVolumeDetachTimeoutSeconds": int64(60),
		"nodeDeletionTimeoutSeconds": int64(nodeDeletionSeconds),
	}
}

func (s Spec) workerConfig() client.Object {
	spec := Fields{"agentConfig": s.AgentConfig()}
	if len(s.WorkerCommands) > 0 {
		spec["preRKE2Commands"] = s.WorkerCommands
	}
	return Object(ConfigTemplateKind, s.Name+"-workers", Fields{"template": Fields{"spec": spec}})
}

// AgentConfig returns the value of agentConfig for servers and workers.
func (s Spec) AgentConfig() Fields {
	config := Fields{}
	if s.Format != "" {
		config["format"] = s.Format
	}
	if s.Mirror != "" {
		config["airGapped"], config["install"] = true, Fields{"artifactURL": s.Mirror}
	}
	if s.Profile != "" {
		config["cisProfile"] = s.Profile
	}
	if s.Users != "" {
		config["additionalUserData"] = Fields{"data": Fields{"users": s.Users}}
	}
	return config
}

func (s Spec) workers() client.Object {
	spec := Fields{
		"clusterName": s.Name, "replicas": int64(s.Workers),
		"selector": Fields{"matchLabels": Fields{"cluster.x-k8s.io/cluster-name": s.Name}},
		"template": Fields{"spec": Fields{
			"clusterName": s.Name, "version": s.Version, "deletion": s.Deletion(),
			"bootstrap":         Fields{"configRef": Ref(ConfigTemplateKind, s.Name+"-workers")},
			"infrastructureRef": Ref(LabMachineTemplateKind, s.Name+"-workers"),
		}},
	}
	if s.InPlace != "" {
		spec["rollout"] = WorkerRollout(0)
	}
	return Object(MachineDeploymentKind, s.Name+"-workers", spec)
}

// WorkerRollout returns spec.rollout of a MachineDeployment with a surge of 0 or 1. Changes in place need 0.
func WorkerRollout(surge int64) Fields {
	return Fields{"strategy": Fields{"type": "RollingUpdate", "rollingUpdate": Fields{"maxSurge": surge, "maxUnavailable": 1 - surge}}}
}

// FixedHosts are all the hosts there are: a server can only be replaced by one of the same name.
var FixedHosts = []any{"rack-1", "rack-2", "rack-3"}

// InPlaceSettings returns the value of rollout.inPlace for a mode. SettingFile may change in place.
func InPlaceSettings(mode string) Fields {
	return Fields{"mode": mode, "extraPaths": []any{SettingFile}}
}

// HealthTimeout returns the fields of the spec with a number of seconds, nil for the default.
func HealthTimeout(seconds any) Fields {
	return Fields{"rollout": Fields{"inPlace": Fields{"healthTimeoutSeconds": seconds}}}
}
