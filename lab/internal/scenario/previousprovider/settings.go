package previousprovider

import (
	"errors"
	"fmt"
	"reflect"
	"slices"

	bootstrapv1 "github.com/drover-project/drover/api/bootstrap/v1beta2"
	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
)

// registrationPort is the port at which nodes join.
const registrationPort = 9345

// settings returns the content of config.yaml for a server. The first server joins no other.
func (b *builder) settings(join bool) (map[string]any, error) {
	spec := b.made.ControlPlane.Spec
	supported := controlplanev1.RKE2ServerConfig{
		TLSSan: spec.ServerConfig.TLSSan, CNI: spec.ServerConfig.CNI, DisableComponents: spec.ServerConfig.DisableComponents,
		Etcd: controlplanev1.EtcdConfig{ExposeMetrics: spec.ServerConfig.Etcd.ExposeMetrics},
	}
	if !reflect.DeepEqual(spec.ServerConfig, supported) {
		return nil, errors.New("the lab's imitation of CAPRKE2 supports only cni, tlsSan, disableComponents and etcd.exposeMetrics in serverConfig: remove the other settings")
	}
	agent := bootstrapv1.RKE2AgentConfig{Format: spec.AgentConfig.Format}
	// The machines of the lab ignore users, so the bootstrap data omits them.
	if users, ok := spec.AgentConfig.AdditionalUserData.Data["users"]; ok {
		agent.AdditionalUserData.Data = map[string]string{"users": users}
	}
	if !reflect.DeepEqual(spec.AgentConfig, agent) {
		return nil, errors.New("the lab's imitation of CAPRKE2 supports only format and the users of additionalUserData.data in agentConfig: remove the other settings")
	}
	cluster := b.made.Cluster.Spec
	out := map[string]any{
		"token": b.token, "tls-san": append(slices.Clone(supported.TLSSan), cluster.ControlPlaneEndpoint.Host),
		"cluster-cidr": cluster.ClusterNetwork.Pods.String(), "service-cidr": cluster.ClusterNetwork.Services.String(),
	}
	if supported.CNI != "" {
		out["cni"] = []string{string(supported.CNI)}
	}
	if slices.Contains(supported.DisableComponents.KubernetesComponents, controlplanev1.DisableCloudController) {
		out["disable-cloud-controller"] = true
	}
	if supported.Etcd.ExposeMetrics {
		out["etcd-expose-metrics"] = true
	}
	if join {
		out["server"] = b.joinAddress()
	}
	return out, nil
}

// workerSettings returns the content of config.yaml for a worker.
func (b *builder) workerSettings() map[string]any {
	return map[string]any{"token": b.token, "server": b.joinAddress()}
}

func (b *builder) joinAddress() string {
	return fmt.Sprintf("https://%s:%d", b.made.Cluster.Spec.ControlPlaneEndpoint.Host, registrationPort)
}
