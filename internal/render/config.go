package render

import (
	"cmp"
	"slices"
	"strings"

	bootstrapv1 "github.com/drover-project/drover/api/bootstrap/v1beta2"
	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
)

// supervisorPort is the port at which nodes join. RKE2 does not allow another port.
const supervisorPort = "9345"

// DefaultSnapshotName is the default of RKE2's setting etcd-snapshot-name.
const DefaultSnapshotName = "etcd-snapshot"

// settings contains the keys of RKE2's config.yaml. RKE2 defines names and meaning:
// https://docs.rke2.io/reference/server_config and https://docs.rke2.io/reference/linux_agent_config.
type settings map[string]any

// setString, setBool, setInt and setList omit a key whose value means "not set" for RKE2.
func (s settings) setString(key, value string) {
	if value != "" {
		s[key] = value
	}
}

func (s settings) setBool(key string, value bool) {
	if value {
		s[key] = true
	}
}

func (s settings) setInt(key string, value int) {
	if value != 0 {
		s[key] = value
	}
}

func (s settings) setList(key string, values []string) {
	// A template writes an empty item for a variable without a value. The kubelet does not start with such an item.
	values = slices.DeleteFunc(slices.Clone(values), func(item string) bool { return strings.TrimSpace(item) == "" })
	if len(values) > 0 {
		s[key] = values
	}
}

// nodeSettings returns the complete config.yaml for one machine.
func nodeSettings(in *Input) settings {
	s := settings{"token": in.Token}
	if in.JoinAddress != "" {
		s["server"] = supervisorURL(in.JoinAddress)
	}
	s.addAgent(&in.Config.AgentConfig)
	s.setString("node-name", nodeName(in))
	s.setString("profile", profile(in))
	if in.Config.AgentConfig.ImageCredentialProviderConfigMap != nil {
		s["image-credential-provider-config"] = credentialConfigPath
		s["image-credential-provider-bin-dir"] = in.Contents.CredentialProviderBinaries
	}
	s.addShared(&in.Server)
	if in.Role != Worker {
		s.setString("agent-token", in.AgentToken)
		s.addCluster(in)
		s.addServer(&in.Server)
		s.addEtcd(&in.Server.Etcd, in.Cluster.SnapshotPrefix)
		s.addS3(in)
		s.addDatastore(in)
	}
	return s
}

// nodeName returns the node name of the spec. A constant name is omitted if other machines would get the same name,
// because RKE2 refuses a second node with this name. An expression that nothing replaces is also omitted. The node then
// keeps the first name of its host (sh/pin-name.sh), unless a user sets node-name on the machine.
func nodeName(in *Input) string {
	name := in.Config.AgentConfig.NodeName
	switch {
	case name == "" || isMarked(name):
		return name
	case strings.Contains(name, "{{"):
		in.warn("agentConfig.nodeName", "%q is not used, because only cloud-init replaces the expression: the node has the name of its host", name)
		return ""
	case in.Shared || in.Role == JoiningServer:
		in.warn("agentConfig.nodeName", "%q is not used, because only one node can have this name: the node has the name of its host", name)
		return ""
	default:
		return name
	}
}

// addAgent adds the settings of all nodes.
func (s settings) addAgent(agent *bootstrapv1.RKE2AgentConfig) {
	s.setString("data-dir", agent.DataDir)
	s.setList("node-label", agent.NodeLabels)
	s.setList("node-taint", agent.NodeTaints)
	s.setString("container-runtime-endpoint", agent.ContainerRuntimeEndpoint)
	s.setString("snapshotter", agent.Snapshotter)
	s.setString("pod-security-admission-config-file", agent.PodSecurityAdmissionConfigFile)
	s.setBool("protect-kernel-defaults", agent.ProtectKernelDefaults)
	s.setString("system-default-registry", agent.SystemDefaultRegistry)
	s.setBool("selinux", agent.EnableContainerdSElinux)
	s.setString("kubelet-path", agent.KubeletPath)
	s.setString("runtime-image", agent.RuntimeImage)
	s.setInt("lb-server-port", agent.LoadBalancerPort)
	s.setString("resolv-conf", agent.ResolvConfPath)
	if agent.ResolvConf != nil {
		s["resolv-conf"] = resolvConfPath
	}
	if agent.Kubelet != nil {
		// RKE2 has no options for mounts and image of the kubelet. The kubelet inherits the environment of the service.
		s.setList("kubelet-arg", agent.Kubelet.ExtraArgs)
	}
	s.addComponent("kube-proxy", "kube-proxy-arg", agent.KubeProxy)
}

// addShared adds the server settings that all nodes need.
func (s settings) addShared(server *controlplanev1.RKE2ServerConfig) {
	s.setString("cloud-provider-name", server.CloudProviderName)
	if server.CloudProviderConfigMap != nil {
		s["cloud-provider-config"] = cloudProviderConfigPath
	}
	s.setString("pause-image", server.PauseImage)
}

// addCluster adds the settings of the Cluster object.
func (s settings) addCluster(in *Input) {
	s.setString("cluster-cidr", strings.Join(in.Cluster.PodCIDRs, ","))
	s.setString("service-cidr", strings.Join(in.Cluster.ServiceCIDRs, ","))
	s.setString("cluster-domain", in.Cluster.Domain)
	var sans []string
	names := in.Server.TLSSan
	if !in.Cluster.OnlyServerNames {
		names = slices.Concat(names, []string{in.Cluster.EndpointHost, in.Cluster.RegistrationHost})
	}
	for _, san := range names {
		if san != "" && !slices.Contains(sans, san) {
			sans = append(sans, san)
		}
	}
	s.setList("tls-san", sans)
}

// addServer adds the settings of servers.
func (s settings) addServer(server *controlplanev1.RKE2ServerConfig) {
	if server.AuditPolicySecret != nil {
		s["audit-policy-file"] = auditPolicyPath
	}
	s.setString("bind-address", server.BindAddress)
	s.setString("advertise-address", server.AdvertiseAddress)
	s.setString("service-node-port-range", server.ServiceNodePortRange)
	s.setString("cluster-dns", server.ClusterDNS)
	s.setString("cluster-domain", server.ClusterDomain)
	s.setList("cni", cniList(server))
	s.setList("ingress-controller", texts(server.IngressController))
	s.setBool("supervisor-metrics", server.SupervisorMetrics)
	s.setBool("embedded-registry", server.EmbeddedRegistry)
	if server.SecretsEncryption != nil {
		s.setString("secrets-encryption-provider", string(server.SecretsEncryption.Provider))
	}

	disabled := server.DisableComponents.KubernetesComponents
	s.setBool("disable-scheduler", slices.Contains(disabled, controlplanev1.DisableScheduler))
	s.setBool("disable-kube-proxy", slices.Contains(disabled, controlplanev1.DisableKubeProxy))
	s.setBool("disable-cloud-controller", slices.Contains(disabled, controlplanev1.DisableCloudController))
	s.setList("disable", texts(server.DisableComponents.PluginComponents))

	s.addComponent("kube-apiserver", "kube-apiserver-arg", server.KubeAPIServer)
	s.addComponent("kube-controller-manager", "kube-controller-manager-arg", server.KubeControllerManager)
	s.addComponent("kube-scheduler", "kube-scheduler-arg", server.KubeScheduler)
	s.addComponent("cloud-controller-manager", "kube-cloud-controller-manager-arg", server.CloudControllerManager)
}

// addEtcd adds the settings of embedded etcd and of snapshots.
func (s settings) addEtcd(etcd *controlplanev1.EtcdConfig, prefix string) {
	s.setBool("etcd-expose-metrics", etcd.ExposeMetrics)
	s.addComponent("etcd", "etcd-arg", etcd.CustomConfig)
	backup := &etcd.BackupConfig
	if backup.DisableAutomaticSnapshots != nil {
		s["etcd-disable-snapshots"] = *backup.DisableAutomaticSnapshots
	}
	s.setString("etcd-snapshot-name", backup.SnapshotName)
	if backup.S3 != nil && prefix != "" {
		// In the bucket, RKE2 deletes the old files that begin with this name, also those of other clusters.
		s["etcd-snapshot-name"] = prefix + cmp.Or(backup.SnapshotName, DefaultSnapshotName)
	}
	s.setString("etcd-snapshot-schedule-cron", backup.ScheduleCron)
	s.setString("etcd-snapshot-retention", backup.Retention)
	s.setString("etcd-snapshot-dir", backup.Directory)
}

// addDatastore adds the settings of an external datastore.
func (s settings) addDatastore(in *Input) {
	store := in.Contents.Datastore
	if in.Server.ExternalDatastoreSecret == nil || store == nil {
		return
	}
	s["datastore-endpoint"] = store.Endpoint
	if len(store.CA) > 0 {
		s["datastore-cafile"] = datastoreCAPath
	}
	if len(store.Cert) > 0 {
		s["datastore-certfile"] = datastoreCertPath
		s["datastore-keyfile"] = datastoreKeyPath
	}
}

// addComponent adds the settings of one component. The key of the arguments is a parameter, because RKE2's names follow
// no pattern.
func (s settings) addComponent(name, argKey string, component *bootstrapv1.ComponentConfig) {
	if component == nil {
		return
	}
	s.setList(argKey, component.ExtraArgs)
	s.setString(name+"-image", component.OverrideImage)
	s.setList(name+"-extra-mount", joinPairs(component.ExtraMounts, ":"))
	s.setList(name+"-extra-env", joinPairs(component.ExtraEnv, "="))
}

// joinPairs converts a map to a list, sorted by key.
func joinPairs(m map[string]string, separator string) []string {
	pairs := make([]string, 0, len(m))
	for _, key := range sortedKeys(m) {
		pairs = append(pairs, key+separator+m[key])
	}
	return pairs
}

func cniList(server *controlplanev1.RKE2ServerConfig) []string {
	if server.CNI == "" {
		return nil
	}
	if server.CNIMultusEnable {
		return []string{"multus", string(server.CNI)}
	}
	return []string{string(server.CNI)}
}

func texts[T ~string](values []T) []string {
	out := make([]string, 0, len(values))
	for _, value := range values {
		out = append(out, string(value))
	}
	return out
}
