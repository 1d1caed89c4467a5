// The infrastructure providers whose CRDs `make unit` takes from Go modules. No code is built from these modules.
module github.com/drover-project/drover/tools/providers

go 1.26.0

require (
	github.com/metal3-io/cluster-api-provider-metal3 v1.13.2
	sigs.k8s.io/cluster-api-provider-aws/v2 v2.13.0
	sigs.k8s.io/cluster-api-provider-vsphere v1.16.1
	sigs.k8s.io/cluster-api/test v1.14.2
)
