package conflict

import (
	"regexp"
	"slices"

	"github.com/drover-project/drover/internal/input/address"
)

// The fields of the Cluster.
const (
	clusterPrefix = "Cluster "
	podsField     = clusterPrefix + "spec.clusterNetwork.pods.cidrBlocks"
	servicesField = clusterPrefix + "spec.clusterNetwork.services.cidrBlocks"
	domainField   = clusterPrefix + "spec.clusterNetwork.serviceDomain"
	portField     = clusterPrefix + "spec.clusterNetwork.apiServerPort"
	endpointField = clusterPrefix + "spec.controlPlaneEndpoint.host"
)

// IsOfCluster reports whether a field belongs to the Cluster, and not to the spec of the node.
func IsOfCluster(field string) bool {
	return slices.Contains([]string{podsField, servicesField, domainField, portField, endpointField}, field)
}

var domainCharacters = regexp.MustCompile(`^[\w.-]+$`)

// clusterFields names the fields of the Cluster that RKE2 does not receive, and an endpoint that is no host.
func (c *checker) clusterFields() {
	for _, item := range c.Config.Replaced {
		isRange := item.Key == podsKey || item.Key == servicesKey
		if isRange && IsOfCluster(item.Field) && !item.Expression {
			c.reading().warn(item.Field, "has no effect on RKE2, because %s sets %s: use the same ranges in both places", item.By, item.Key)
		}
		if item.Field == endpointField {
			c.reading().warn(c.fieldOf(item.By), "replaces the names to which Drover adds the Cluster's endpoint, "+
				"and clients can't verify a server at a host that the certificate lacks: write tls-san+")
		}
	}
	switch domain := c.Config.Value("cluster-domain"); {
	case domain.Field == domainField && !domainCharacters.MatchString(domain.Text):
		c.reading("cluster-domain").refuse(domainField, "names of Services can't be resolved in this domain: use a DNS name such as cluster.local")
	case domain.Field != domainField && c.Cluster.Domain != "" && domain.Text != c.Cluster.Domain:
		c.reading().warn(domainField, "has no effect, because %s sets another domain: use the same domain in both places", domain.Field)
	}
	if port := c.Cluster.APIServerPort; port != 0 && port != 6443 {
		c.reading().warn(portField, "has no effect on RKE2, whose API server always listens on port 6443: let the load balancer forward port %d to 6443", port)
	}
	if host := c.Cluster.EndpointHost; host != "" && !address.IsHost(host) {
		c.reading().refuse(endpointField, "no client can reach the API server at this host: use a host name or an address, without a scheme, a port and a path")
	}
}

// fieldOf returns the field of the user's file at a path.
func (c *checker) fieldOf(path string) string {
	f, _ := c.file(path)
	return f.Field
}
