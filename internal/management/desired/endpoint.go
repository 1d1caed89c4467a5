package desired

import (
	"slices"
	"strings"

	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	"sigs.k8s.io/cluster-api/util/collections"

	bootstrapv1 "github.com/drover-project/drover/api/bootstrap/v1beta2"
	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/input/address"
	"github.com/drover-project/drover/internal/input/effective"
	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/render"
)

// EndpointHostsAnnotation contains the hosts of the Cluster's endpoint that a server has in its certificates, separated
// by commas. A server without the current host is outdated. A Machine without the annotation gets the current host.
//
// Set by Drover on: Machine.
const EndpointHostsAnnotation = "rke2.controlplane.cluster.x-k8s.io/endpoint-hosts"

// EndpointHost returns the host of the Cluster's endpoint as a certificate has the host. The result is empty without a
// host, and for a text that no certificate can contain: no server is changed for that.
func EndpointHost(cluster *clusterv1.Cluster) string {
	if host := address.Bare(cluster.Spec.ControlPlaneEndpoint.Host); address.IsHost(host) {
		return host
	}
	return ""
}

// RecordedEndpoints returns the hosts in EndpointHostsAnnotation, nothing if they are unknown.
func RecordedEndpoints(m *clusterv1.Machine) []string {
	return strings.Fields(strings.ReplaceAll(m.Annotations[EndpointHostsAnnotation], ",", " "))
}

// RecordEndpoints adds hosts to the record of a Machine that has annotations.
func RecordEndpoints(m *clusterv1.Machine, hosts ...string) {
	all := slices.DeleteFunc(append(RecordedEndpoints(m), hosts...), func(host string) bool { return host == "" })
	if len(all) > 0 {
		slices.Sort(all)
		m.Annotations[EndpointHostsAnnotation] = strings.Join(slices.Compact(all), ",")
	}
}

// KeepCertifiedEndpoint adds the Cluster's endpoint to the record of want if the settings of the server have the host, as
// with tlsSan. The host then stays in the certificates when those settings change.
func KeepCertifiedEndpoint(want *clusterv1.Machine, cluster *clusterv1.Cluster, m *clusterv1.Machine, config *bootstrapv1.RKE2Config) {
	if host := EndpointHost(cluster); mayLackEndpoint(cluster, m) && Certifies(m, config, host) {
		RecordEndpoints(want, host)
	}
}

// EndpointsOf returns the recorded hosts of all servers, sorted. A new server gets them too, because kubeconfigs and
// nodes may still use a previous endpoint.
func EndpointsOf(servers collections.Machines) []string {
	var all []string
	for _, m := range servers {
		all = append(all, RecordedEndpoints(m)...)
	}
	slices.Sort(all)
	return slices.Compact(all)
}

// Certifies reports whether the certificates of a server contain a host, as far as its records show. config may be nil.
func Certifies(m *clusterv1.Machine, config *bootstrapv1.RKE2Config, host string) bool {
	if isRecorded(m, host) {
		return true
	}
	var current State
	current.Server, _ = RecordedServerConfig(m)
	if config != nil {
		current.Config = config.Spec
	}
	return current.Certifies(host)
}

func isRecorded(m *clusterv1.Machine, host string) bool {
	registration, _ := RecordedRegistration(m)
	return slices.ContainsFunc(append(RecordedEndpoints(m), registration.Address), func(name string) bool { return address.SameHost(name, host) })
}

// Certifies reports whether the settings of a server ask for a host in the certificates.
func (s State) Certifies(host string) bool {
	in := s.input()
	in.Role = render.JoiningServer
	return slices.ContainsFunc(render.Effective(in).List("tls-san"), func(name effective.Item) bool {
		return !name.Doubtful && address.SameHost(name.Text, host)
	})
}

// LacksEndpoint reports whether the certificates of a server are known to lack the host of the Cluster's endpoint.
func LacksEndpoint(cluster *clusterv1.Cluster, m *clusterv1.Machine, config *bootstrapv1.RKE2Config) bool {
	return mayLackEndpoint(cluster, m) && !Certifies(m, config, EndpointHost(cluster))
}

// mayLackEndpoint is false without a record, so that no upgrade of Drover and no adoption changes a server.
func mayLackEndpoint(cluster *clusterv1.Cluster, m *clusterv1.Machine) bool {
	host := EndpointHost(cluster)
	return host != "" && len(RecordedEndpoints(m)) > 0 && !isRecorded(m, host)
}

// EndpointDifferences returns the difference between a server and the Cluster's endpoint, nothing for none. A restart
// is enough: RKE2 then issues the certificate of the API server again (k3s-io/k3s: pkg/daemons/control/deps).
func EndpointDifferences(cluster *clusterv1.Cluster, m *clusterv1.Machine, config *bootstrapv1.RKE2Config) []Difference {
	if !LacksEndpoint(cluster, m, config) {
		return nil
	}
	d := Difference{Part: model.PartEndpoint, Text: "the certificates lack the new control-plane endpoint " + EndpointHost(cluster)}
	if config == nil {
		d.ReplacementReasons = []string{withoutConfig}
	}
	return []Difference{d}
}

// ChangeStates is ServerStates for a change in place, which also adds the Cluster's endpoint to the certificates.
func ChangeStates(cp *controlplanev1.RKE2ControlPlane, cluster *clusterv1.Cluster, m *clusterv1.Machine, config *bootstrapv1.RKE2Config) (from, to State) {
	from, to = ServerStates(cp, m, config)
	if host := EndpointHost(cluster); mayLackEndpoint(cluster, m) && (!from.Certifies(host) || !to.Certifies(host)) {
		to.Endpoint = host
	}
	return from, to
}
