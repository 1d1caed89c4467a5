// The modules whose CRDs the tests and the lab use. No code is built from these modules.
module github.com/drover-project/drover/tools/providers

go 1.27.0

require (
	github.com/metal3-io/baremetal-operator v0.13.2
	github.com/metal3-io/ip-address-manager v1.13.2
	sigs.k8s.io/cluster-api-provider-aws/v2 v2.13.0
	sigs.k8s.io/cluster-api-provider-openstack v0.14.7
	sigs.k8s.io/cluster-api-provider-vsphere v1.16.1
	sigs.k8s.io/cluster-api/test v1.14.2
)
